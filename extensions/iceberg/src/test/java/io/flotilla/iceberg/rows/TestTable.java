package io.flotilla.iceberg.rows;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.iceberg.parquet.ParquetRows;
import io.flotilla.schemas.Schemas;
import io.flotilla.schemas.model.InvalidDataException;
import io.flotilla.schemas.model.InvalidSchemaException;
import io.flotilla.schemas.model.SchemaFinder.Found;
import io.flotilla.schemas.model.SchemaId;
import io.flotilla.schemas.model.SchemaLimits;
import io.flotilla.schemas.model.SchemaSource;
import io.flotilla.schemas.model.SchemaType;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.inmemory.InMemoryCatalog;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.types.Types.NestedField;

/** A table and a registry in memory. Every commit checks that the rows match their records. */
final class TestTable implements SchemaLookup {
    static final long MEMORY = 8 << 20;
    static final long NOON = Instant.parse("2026-03-01T12:00:00Z").toEpochMilli();
    private static final TableIdentifier NAME = TableIdentifier.of("flotilla", "orders");

    private final InMemoryCatalog catalog = new InMemoryCatalog();
    private final Map<SchemaId, io.flotilla.schemas.model.Schema> schemas = new HashMap<>();
    final List<Record> records = new ArrayList<>();
    final Set<SchemaId> foreign = new HashSet<>();
    Supplier<Decoding.DefaultSchema> defaultSchema;
    private int committed;

    TestTable() {
        catalog.initialize("test", Map.of());
        catalog.createNamespace(NAME.namespace());
        catalog.createTable(NAME, TableLayout.schema(), TableLayout.spec(), TableLayout.properties());
    }

    Table load() {
        return catalog.loadTable(NAME);
    }

    /** Replaces the table with one whose files are in memory already. */
    void adopt(String metadataLocation) {
        catalog.dropTable(NAME);
        catalog.registerTable(NAME, metadataLocation);
    }

    @Override
    public Found find(SchemaId id) throws InvalidSchemaException {
        if (!schemas.containsKey(id)) {
            throw new InvalidSchemaException("no such schema");
        }
        return new Found(id, schemas.get(id), foreign.contains(id));
    }

    /** Here and in values, single quotes stand for double ones. */
    SchemaId register(SchemaType type, String text, SchemaSource.Reference... references)
            throws InvalidSchemaException {
        SchemaId id = new SchemaId.Id(schemas.size() + 1);
        schemas.put(
                id,
                Schemas.parse(
                        new SchemaSource(type, text.replace('\'', '"'), List.of(references)), SchemaLimits.DEFAULT));
        return id;
    }

    SchemaId avro(String fields) throws InvalidSchemaException {
        return register(SchemaType.AVRO, "{'type':'record','name':'R','fields':[" + fields + "]}");
    }

    /** JSON goes in unchecked, as a producer may send it. */
    Record add(SchemaId id, String value) throws InvalidSchemaException, InvalidDataException {
        String json = value.replace('\'', '"');
        return add(
                NOON,
                id.frame(
                        find(id).schema().type() == SchemaType.JSON
                                ? json.getBytes(UTF_8)
                                : find(id).schema().encode(json, null)));
    }

    Record add(long timestamp, byte[] value, RecordHeader... headers) {
        Record record = new Record(
                records.size(),
                timestamp,
                Unpooled.wrappedBuffer(new byte[] {7}),
                value == null ? null : Unpooled.wrappedBuffer(value),
                List.of(headers));
        records.add(record);
        return record;
    }

    Decoding decoding(SchemaLookup lookup) {
        return lookup == null ? null : new Decoding(lookup, defaultSchema);
    }

    List<DataFile> commit(SchemaLookup lookup, long memory) {
        try (TableWriter writer = new TableWriter(load(), decoding(lookup), memory)) {
            records.subList(committed, records.size()).forEach(record -> writer.write(0, record));
            List<DataFile> files = writer.finish();
            append(files);
            return files;
        }
    }

    void append(List<DataFile> files) {
        AppendFiles append = load().newFastAppend();
        files.forEach(append::appendFile);
        append.commit();
        committed = records.size();
        assertThat(matchingOffsets())
                .isEqualTo(records.stream().map(Record::offset).toList());
    }

    List<Long> matchingOffsets() {
        Table table = load();
        TableReader reader = new TableReader(table, this);
        List<Long> offsets = new ArrayList<>();
        reader.scan(table.currentSnapshot().snapshotId(), 0, 0, Long.MAX_VALUE, (offset, fingerprint) -> {
            if (reader.matches(0, records.get((int) offset), fingerprint)) {
                offsets.add(offset);
            }
        });
        return offsets.stream().sorted().toList();
    }

    /** Commits, and returns each row's decoded columns, then "+bytes" and the error if it has them. */
    List<String> values() throws IOException {
        commit(this, MEMORY);
        int recordType = load().schema().columns().stream()
                .map(NestedField::name)
                .toList()
                .indexOf(TableLayout.RECORD_TYPE);
        return rows().stream()
                .map(row -> fields(row, i -> i >= 3 && i != recordType)
                        + (row.get(1, Object.class) == null ? "" : " +bytes")
                        + (row.get(2, Object.class) == null ? "" : " " + row.get(2, Object.class)))
                .map(String::strip)
                .toList();
    }

    List<String> recordTypes() throws IOException {
        return rows().stream().map(TableLayout.check(load())::recordType).toList();
    }

    List<StructLike> rows() throws IOException {
        Table table = load();
        List<StructLike> rows = new ArrayList<>();
        try (CloseableIterable<FileScanTask> tasks = table.newScan().planFiles()) {
            tasks.forEach(task -> ParquetRows.read(
                    table.io().newInputFile(task.file()), table.schema(), Expressions.alwaysTrue(), rows::add));
        }
        rows.sort(Comparator.comparingLong(TableLayout.check(table)::offset));
        return rows;
    }

    /** The decoded columns and their types. */
    String columns() {
        return load().schema().columns().stream()
                .skip(3)
                .filter(column -> !column.name().equals(TableLayout.RECORD_TYPE))
                .map(NestedField::toString)
                .collect(Collectors.joining(", "))
                .replaceAll("\\b\\d+: |optional | \\(Field: [^)]*\\)", "");
    }

    static String text(Object value) {
        if (value instanceof StructLike struct) {
            return "(" + fields(struct, i -> true) + ")";
        }
        if (value instanceof List<?> list) {
            return list.stream().map(TestTable::text).toList().toString();
        }
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .map(entry -> entry.getKey() + "=" + text(entry.getValue()))
                    .collect(Collectors.joining(", ", "{", "}"));
        }
        return value instanceof ByteBuffer bytes
                ? "0x" + ByteBufUtil.hexDump(Unpooled.wrappedBuffer(bytes))
                : String.valueOf(value).replace('"', '\'');
    }

    private static String fields(StructLike struct, IntPredicate shown) {
        return IntStream.range(0, struct.size())
                .filter(shown)
                .mapToObj(i -> text(struct.get(i, Object.class)))
                .collect(Collectors.joining(", "));
    }
}
