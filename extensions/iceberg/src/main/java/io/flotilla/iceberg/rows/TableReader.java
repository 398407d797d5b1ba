package io.flotilla.iceberg.rows;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.iceberg.parquet.ParquetRows;
import io.flotilla.iceberg.rows.Decoding.DefaultSchema;
import io.flotilla.schemas.model.SchemaId;
import io.flotilla.wire.record.Record;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import net.jpountz.xxhash.XXHash64;
import net.jpountz.xxhash.XXHashFactory;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.Table;
import org.apache.iceberg.expressions.Expression;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.io.CloseableIterable;
import org.jspecify.annotations.Nullable;

/**
 * Compares a table's rows with records. Rows come in no order, so it reduces each to a fingerprint of eight bytes, which the caller keeps
 * until it reads the record. Fingerprints are valid only for the reader that made them.
 *
 * <p>Methods block, are not thread-safe, and throw unchecked exceptions if the registry or the store fails. They never change the table.
 */
public final class TableReader {
    /** Receives one row. */
    @FunctionalInterface
    public interface RowConsumer {
        void accept(long offset, long fingerprint);
    }

    private static final XXHash64 HASH = XXHashFactory.safeInstance().hash64();
    /** The bit of a fingerprint that says whether the record must be decoded for the comparison. */
    private static final long DECODED = 1;

    private static final int MAX_ORIGINS = 10_000;

    /** The schema and type that a row says it was decoded with. */
    private record Origin(String schemaId, @Nullable String recordType) {
        Optional<DefaultSchema> asDefault() {
            try {
                return Optional.of(new DefaultSchema(new SchemaId.Id(Integer.parseInt(schemaId)), recordType));
            } catch (NumberFormatException guid) {
                return Optional.empty();
            }
        }
    }

    private final Table table;
    private final RowMapper mapper;
    private final TableLayout layout;
    /** With their rows' offsets. Only the row tells which schema was the latest when a value without an id was exported. */
    private final Map<Origin, LongSummaryStatistics> origins = new HashMap<>();

    public TableReader(Table table, SchemaLookup schemas) {
        this.table = table;
        this.mapper = RowMapper.forChecking(table, schemas);
        this.layout = mapper.layout();
    }

    /** Reads the rows that a query of the snapshot finds for a topic's partition, from one offset up to, and without, another. */
    public void scan(long snapshotId, int partition, long fromOffset, long toOffset, RowConsumer rows) {
        Expression range = Expressions.and(
                Expressions.equal(TableLayout.PARTITION, partition),
                Expressions.greaterThanOrEqual(TableLayout.OFFSET, fromOffset),
                Expressions.lessThan(TableLayout.OFFSET, toOffset));
        try (CloseableIterable<FileScanTask> tasks = table.newScan()
                .useSnapshot(snapshotId)
                .caseSensitive(false)
                .filter(range)
                .planFiles()) {
            for (FileScanTask task : tasks) {
                DeletedRows deleted = new DeletedRows(table.io(), task, layout.tableSchema());
                ParquetRows.read(table.io().newInputFile(task.file()), deleted.requiredSchema(), range, row -> {
                    long offset = layout.offset(row);
                    if (layout.partition(row) == partition
                            && offset >= fromOffset
                            && offset < toOffset
                            && !deleted.contains(row)) {
                        rememberOrigin(row);
                        rows.accept(offset, fingerprint(row));
                    }
                });
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether the row holds the record. Of a row with an error, it compares the bytes and not the decoded columns. */
    public boolean matches(int partition, Record record, long fingerprint) {
        if ((fingerprint & DECODED) == 0 || record.value() == null) {
            return fingerprint(layout.rawRow(partition, record, null, null)) == fingerprint;
        }
        Row expected = mapper.toRow(partition, record);
        if (layout.isDecoded(expected)) {
            return matchesDecoded(expected, fingerprint);
        }
        return origins.entrySet().stream()
                .filter(origin -> origin.getValue().getMin() <= record.offset()
                        && record.offset() <= origin.getValue().getMax())
                .flatMap(origin -> origin.getKey().asDefault().stream())
                .anyMatch(schema -> matchesDecoded(mapper.toRow(partition, record, schema), fingerprint));
    }

    private boolean matchesDecoded(Row expected, long fingerprint) {
        if (fingerprint(expected) == fingerprint) {
            return true;
        }
        // The row may be older than this column.
        layout.setRecordType(expected, null);
        return fingerprint(expected) == fingerprint;
    }

    private void rememberOrigin(StructLike row) {
        if (layout.isDecoded(row) && origins.size() < MAX_ORIGINS) {
            origins.computeIfAbsent(
                            new Origin(layout.schemaId(row), layout.recordType(row)), _ -> new LongSummaryStatistics())
                    .accept(layout.offset(row));
        }
    }

    private long fingerprint(StructLike row) {
        return layout.isDecoded(row)
                ? hashFields(row, layout.tableSchema().columns().size()) | DECODED
                : hash(layout.rawParts(row)) & ~DECODED;
    }

    private static long hashFields(StructLike struct, int fields) {
        long hash = 1;
        for (int i = 0; i < fields; i++) {
            hash = combine(hash, hash(struct.get(i, Object.class)));
        }
        return hash;
    }

    private static long hash(@Nullable Object value) {
        if (value == null) {
            return 0;
        }
        if (value instanceof Long || value instanceof Integer) {
            return combine(1, ((Number) value).longValue());
        }
        if (value instanceof ByteBuffer bytes) {
            return HASH.hash(bytes.duplicate(), 0);
        }
        if (value instanceof StructLike struct) {
            return hashFields(struct, struct.size());
        }
        if (value instanceof List<?> list) {
            return hashFields(Row.of(list.toArray()), list.size());
        }
        if (value instanceof Map<?, ?> map) {
            // A sum, because engines may reorder the entries.
            return 1
                    + map.entrySet().stream()
                            .mapToLong(entry -> combine(hash(entry.getKey()), hash(entry.getValue())))
                            .sum();
        }
        return hash(ByteBuffer.wrap(value.toString().getBytes(UTF_8)));
    }

    private static long combine(long hash, long next) {
        long mixed = (hash * 0x9E3779B97F4A7C15L + next) * 0xBF58476D1CE4E5B9L;
        return mixed ^ (mixed >>> 31);
    }
}
