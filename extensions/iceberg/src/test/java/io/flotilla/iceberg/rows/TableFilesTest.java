package io.flotilla.iceberg.rows;

import static io.flotilla.iceberg.rows.TestTable.MEMORY;
import static io.flotilla.iceberg.rows.TestTable.NOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.iceberg.parquet.ParquetAppender;
import io.flotilla.schemas.model.SchemaId;
import io.flotilla.schemas.model.SchemaType;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Random;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.FileMetadata;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.MetricsConfig;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.types.Conversions;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("ci")
class TableFilesTest {
    private static final long DAY = 86_400_000;

    private final TestTable table = new TestTable();

    @Test
    void rawRowsKeepEveryPartOfARecord() throws IOException {
        table.add(5, new byte[] {1}, RecordHeader.of("h", "a"), new RecordHeader("h", null));
        table.add(-1, new byte[0]);
        table.add(Long.MAX_VALUE, null);
        table.add(-2, null);
        assertThat(table.commit(null, MEMORY))
                .extracting(file -> file.partition().get(0, Integer.class))
                .containsExactly(0, null, -1);
        assertThat(table.rows())
                .map(TestTable::text)
                .containsExactly(
                        "((0, 0, 5000, null, 0x07, [(h, 0x61), (h, null)], null), 0x01, null)",
                        "((0, 1, null, -1, 0x07, [], null), 0x, null)",
                        "((0, 2, null, 9223372036854775807, 0x07, [], null), null, null)",
                        "((0, 3, -2000, null, 0x07, [], null), null, null)");
    }

    @Test
    void interleavedDaysGetOneFileEachWithItsStatistics() {
        IntStream.range(0, 1_000).forEach(i -> table.add(i % 20 * DAY, new byte[10]));
        int offset = table.load().schema().findField(TableLayout.OFFSET).fieldId();
        assertThat(table.commit(null, MEMORY)).hasSize(20).allSatisfy(file -> {
            long day = file.partition().get(0, Integer.class);
            assertThat(file.recordCount()).isEqualTo(50);
            assertThat(file.lowerBounds()).containsEntry(offset, Conversions.toByteBuffer(Types.LongType.get(), day));
            assertThat(file.upperBounds())
                    .containsEntry(offset, Conversions.toByteBuffer(Types.LongType.get(), 980 + day));
            assertThat(file.fileSizeInBytes())
                    .isEqualTo(table.load().io().newInputFile(file.location()).getLength());
        });
    }

    @Test
    void littleMemoryGivesMoreFilesAndRowGroups() {
        addRandomValues(3_000, 1);
        assertThat(table.commit(null, 200_000))
                .hasSize(3)
                .allMatch(file -> file.splitOffsets().size() > 1);
        addRandomValues(600, 3);
        assertThat(table.commit(null, 200_000)).hasSizeBetween(6, 30);
    }

    @Test
    void largeRecordsGetFewRowGroupsPerFile() {
        Random random = new Random(1);
        for (int i = 0; i < 20; i++) {
            byte[] value = new byte[60_000];
            random.nextBytes(value);
            table.add(NOON, value);
        }
        assertThat(table.commit(null, 200_000))
                .as("each row group keeps two values in the heap")
                .allMatch(file -> file.splitOffsets().size() == 1);
    }

    @Test
    void aWideTableKeepsTheStatisticsOfPositionAndTime() throws Exception {
        String properties =
                IntStream.range(0, 120).mapToObj(i -> "'c" + i + "':{}").collect(Collectors.joining(","));
        table.add(table.register(SchemaType.JSON, "{'properties':{" + properties + "}}"), "{}");
        DataFile file = table.commit(table, MEMORY).get(0);
        assertThat(file.lowerBounds().keySet())
                .map(table.load().schema()::findColumnName)
                .contains("_kafka.partition", "_kafka.offset", "_kafka.timestamp");
    }

    @Test
    void statisticsCountTheNullsOfAnAbsentStruct() throws Exception {
        SchemaId id = table.avro(
                "{'name':'after','type':['null',{'type':'record','name':'V','fields':[{'name':'price','type':'double'}]}]}");
        table.add(id, "{'after':{'price':1.5}}");
        table.add(id, "{'after':null}");
        DataFile file = table.commit(table, MEMORY).get(0);
        int price = table.load().schema().findField("after.price").fieldId();
        assertThat(file.nullValueCounts()).containsEntry(price, 1L);
        assertThat(file.valueCounts()).containsEntry(price, 2L);
    }

    @Test
    void filesFollowTheUsersPartitioning() throws Exception {
        SchemaId id = table.avro("{'name':'region','type':'string'}");
        table.add(id, "{'region':'a'}");
        table.commit(table, MEMORY);
        table.load().updateSpec().removeField("_day").addField("region").commit();
        for (String region : List.of("a", "b", "a")) {
            table.add(id, "{'region':'" + region + "'}");
        }
        assertThat(table.commit(table, MEMORY))
                .extracting(file -> TestTable.text(file.partition()) + file.recordCount())
                .containsExactly("(a)2", "(b)1");
    }

    @Test
    void anAbsentRegistryGivesNoErrorRow() throws Exception {
        table.add(NOON, null);
        table.add(table.avro("{'name':'f','type':'int'}"), "{'f':1}");
        SchemaLookup absent = id -> {
            throw new IllegalStateException("away");
        };
        assertThatThrownBy(() -> table.commit(absent, MEMORY)).hasMessage("away");
        assertThat(table.values()).containsExactly("null", "1");
    }

    @Test
    void aRowMatchesOnlyItsOwnRecordInEitherMode() throws Exception {
        SchemaId id = table.avro("{'name':'f','type':'int'}");
        table.add(id, "{'f':1}");
        table.commit(null, MEMORY);
        Record same = table.add(id, "{'f':1}");
        table.commit(table, MEMORY);
        ByteBuf other = table.add(id, "{'f':2}").value();
        List<LongFunction<Record>> changes = List.of(
                offset -> new Record(offset, NOON, same.key(), other, List.of()),
                offset -> new Record(offset, NOON, same.key(), null, List.of()),
                offset -> new Record(offset, NOON, null, same.value(), List.of()),
                offset -> new Record(offset, NOON + 1, same.key(), same.value(), List.of()),
                offset -> new Record(offset, NOON, same.key(), same.value(), List.of(RecordHeader.of("", ""))));
        for (var change : changes) {
            table.records.replaceAll(record -> change.apply(record.offset()));
            assertThat(table.matchingOffsets()).isEmpty();
        }
    }

    @Test
    void deleteFilesHideRows() throws IOException {
        addRandomValues(300, 1);
        DataFile data = table.commit(null, 200_000).get(0);
        Table stored = table.load();
        Schema positions = new Schema(MetadataColumns.DELETE_FILE_PATH, MetadataColumns.DELETE_FILE_POS);
        Schema offsets = stored.schema().select(TableLayout.OFFSET);
        stored.newRowDelta()
                .addDeletes(deleteFile(data, "positions", positions, Row.of(data.location(), 250L))
                        .ofPositionDeletes()
                        .build())
                .addDeletes(deleteFile(data, "offsets", offsets, Row.of(Row.of(7L)))
                        .ofEqualityDeletes(offsets.findField(TableLayout.OFFSET).fieldId())
                        .build())
                .commit();
        assertThat(table.matchingOffsets()).hasSize(298).doesNotContain(7L, 250L);
    }

    @Test
    void aCorruptFileIsNamed() throws IOException {
        addRandomValues(100, 1);
        String location = table.commit(null, MEMORY).get(0).location();
        FileIO io = table.load().io();
        try (InputStream in = io.newInputFile(location).newStream();
                var out = io.newOutputFile(location).createOrOverwrite()) {
            byte[] bytes = in.readAllBytes();
            bytes[bytes.length / 2]++;
            out.write(bytes);
        }
        assertThatThrownBy(table::matchingOffsets).hasMessageContainingAll(location, "corrupt");
    }

    @ParameterizedTest
    @ValueSource(strings = {"snappy-v1", "snappy-v2", "gzip-v1", "lz4-v1"})
    void readsWhatAnotherEngineCompressed(String name) throws IOException {
        appendPyArrowFile(name);
        assertThat(table.matchingOffsets()).hasSize(100);
    }

    @Test
    void anUnsupportedCodecIsNamed() {
        assertThatThrownBy(() -> appendPyArrowFile("brotli-v1"))
                .hasMessageContainingAll("brotli-v1.parquet", "compressed with BROTLI", "rewrite them with zstd");
    }

    /** Adds a file of {@code pyarrow/write.py}, and its records. */
    private void appendPyArrowFile(String name) throws IOException {
        IntStream.range(0, 100).forEach(i -> table.add(5, new byte[i]));
        OutputFile file = table.load().io().newOutputFile(name + ".parquet");
        try (InputStream in = TableFilesTest.class.getResourceAsStream("/pyarrow/" + file.location());
                var out = file.createOrOverwrite()) {
            in.transferTo(out);
        }
        table.append(List.of(DataFiles.builder(table.load().spec())
                .withInputFile(file.toInputFile())
                .withPartition(Row.of(0))
                .withRecordCount(100)
                .build()));
    }

    private FileMetadata.Builder deleteFile(DataFile data, String name, Schema schema, Row row) throws IOException {
        OutputFile file = table.load().io().newOutputFile(name + ".parquet");
        try (ParquetAppender appender =
                new ParquetAppender(file, schema, MetricsConfig.getDefault(), List.of(), MEMORY)) {
            appender.add(row);
        }
        return FileMetadata.deleteFileBuilder(table.load().spec())
                .withInputFile(file.toInputFile())
                .withPartition(data.partition())
                .withRecordCount(1);
    }

    private void addRandomValues(int count, int days) {
        Random random = new Random(1);
        for (int i = 0; i < count; i++) {
            byte[] value = new byte[1_000];
            random.nextBytes(value);
            table.add(NOON + i % days * DAY, value);
        }
    }
}
