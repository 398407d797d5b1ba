package io.flotilla.iceberg.upkeep;

import static io.flotilla.iceberg.upkeep.UpkeepFixture.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.iceberg.parquet.ParquetAppender;
import io.flotilla.iceberg.parquet.ParquetRows;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.FileMetadata;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.MetricsConfig;
import org.apache.iceberg.Schema;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.io.DeleteSchemaUtil;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.types.Types;
import org.apache.parquet.format.FileMetaData;
import org.apache.parquet.format.KeyValue;
import org.apache.parquet.format.Util;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("ci")
final class SmallFileMergeTest {
    @AutoClose
    private final UpkeepFixture lake = new UpkeepFixture();

    SmallFileMergeTest() throws IOException {}

    enum Deletion {
        COPY_ON_WRITE,
        POSITION,
        EQUALITY,
        VECTOR
    }

    @Test
    void aClockThatIsAheadDelaysTheMerge() {
        lake.export(6);
        long exported = lake.snapshot();
        lake.clusterTime.systemAheadMs = 600_000;
        lake.step();
        lake.step();
        assertThat(lake.snapshot()).isEqualTo(exported);
        assertThat(lake.upkeep.problem()).contains("over a minute ahead");
        lake.clusterTime.systemAheadMs = 0;
        lake.settle();
        assertThat(lake.files()).hasSize(1);
        assertThat(lake.offsets()).isEqualTo(range(0, 12));
    }

    @ParameterizedTest
    @EnumSource
    void aDeletedRowStaysDeleted(Deletion kind) throws IOException {
        lake.export(6);
        DataFile first = lake.files().get(0);
        deletionOfOffsetZero(kind, first).run();
        lake.settle();
        assertDeleted(kind, first);
    }

    @ParameterizedTest
    @EnumSource
    void aRowDeletedDuringTheCommitStaysDeleted(Deletion kind) throws IOException {
        lake.export(6);
        DataFile first = lake.files().get(0);
        Runnable deletion = deletionOfOffsetZero(kind, first);
        lake.server.interceptNextCommit(merge -> {
            deletion.run();
            return merge.get();
        });
        lake.settle();
        assertDeleted(kind, first);
    }

    private void assertDeleted(Deletion kind, DataFile first) {
        assertThat(lake.files()).hasSize(2);
        if (kind == Deletion.VECTOR) {
            // Our reader cannot apply a vector, which holds as long as its data file does.
            assertThat(lake.files()).map(DataFile::location).contains(first.location());
        } else {
            assertThat(lake.offsets()).isEqualTo(range(1, 12));
        }
    }

    private Runnable deletionOfOffsetZero(Deletion kind, DataFile file) throws IOException {
        if (kind == Deletion.COPY_ON_WRITE) {
            DataFile rest = lake.rename(lake.write(1), "spark.parquet");
            return () ->
                    lake.table().newOverwrite().deleteFile(file).addFile(rest).commit();
        }
        FileMetadata.Builder deletes =
                FileMetadata.deleteFileBuilder(lake.table().spec()).withPartition(file.partition());
        if (kind == Deletion.EQUALITY) {
            Schema schema = lake.table().schema().select("_kafka.offset");
            GenericRecord kafka = GenericRecord.create(schema.findType("_kafka").asStructType());
            write(
                    deletes.ofEqualityDeletes(schema.findField("_kafka.offset").fieldId()),
                    schema,
                    Map.of("_kafka", kafka.copy("offset", 0L)));
        } else if (kind == Deletion.POSITION) {
            write(
                    deletes.ofPositionDeletes().withReferencedDataFile(file.location()),
                    DeleteSchemaUtil.pathPosSchema(),
                    Map.of("file_path", file.location(), "pos", 0L));
        } else {
            lake.set("format-version", "3");
            deletes.ofPositionDeletes()
                    .withReferencedDataFile(file.location())
                    .withPath("vector.puffin")
                    .withFileSizeInBytes(50)
                    .withRecordCount(1)
                    .withContentOffset(4)
                    .withContentSizeInBytes(40);
        }
        return () -> lake.table().newRowDelta().addDeletes(deletes.build()).commit();
    }

    private void write(FileMetadata.Builder deletes, Schema schema, Map<String, Object> row) throws IOException {
        OutputFile file = lake.store.newOutputFile(lake.table().location() + "/data/deletes.parquet");
        ParquetAppender appender = new ParquetAppender(file, schema, MetricsConfig.getDefault(), List.of(), 1 << 20);
        appender.add(GenericRecord.create(schema).copy(row));
        appender.close();
        deletes.withInputFile(file.toInputFile()).withMetrics(appender.metrics());
    }

    @Test
    void rowsKeepTheirLineage() {
        lake.export(1);
        lake.set("format-version", "3");
        lake.export(4);
        List<Long> firstIds = lake.files().stream().map(DataFile::firstRowId).toList();
        lake.step();
        List<Long> ids = new ArrayList<>();
        ParquetRows.read(
                lake.store.newInputFile(lake.files().get(0)),
                new Schema(MetadataColumns.ROW_ID),
                Map.of(MetadataColumns.ROW_ID.fieldId(), 1_000L),
                Expressions.alwaysTrue(),
                row -> ids.add(row.get(0, Long.class)));
        assertThat(ids)
                .isEqualTo(
                        firstIds.stream().flatMap(id -> Stream.of(id, id + 1)).toList());
    }

    @Test
    void mergesTheFilesOfAnEarlierReleaseButNoOtherWriters() throws IOException {
        lake.export(1);
        List<DataFile> foreign = List.of(lake.rename(lake.write(2), "spark.parquet"), withFooterProperty(unmarked(3)));
        AppendFiles append = lake.table().newAppend();
        foreign.forEach(append::appendFile);
        range(4, 12).forEach(offset -> append.appendFile(unmarked(offset)));
        append.commit();
        lake.step();
        lake.settle();
        assertThat(lake.offsets()).isEqualTo(range(0, 12));
        assertThat(lake.files()).hasSize(3);

        lake.table().newDelete().deleteFromRowFilter(Expressions.alwaysTrue()).commit();
        lake.export(1);
        lake.settle();
        assertThat(lake.stored("data")).hasSize(1);
    }

    private DataFile unmarked(long offset) {
        return lake.rename(lake.write(offset), "00000-0-" + new UUID(0, offset) + "-00001.parquet");
    }

    /** As Iceberg's own writer leaves it. */
    private DataFile withFooterProperty(DataFile file) throws IOException {
        byte[] bytes = lake.bytes(file.location());
        int tail = bytes.length - 8;
        int start = tail - Integer.reverseBytes(ByteBuffer.wrap(bytes).getInt(tail));
        FileMetaData footer = Util.readFileMetaData(new ByteArrayInputStream(bytes, start, tail - start));
        footer.addToKey_value_metadata(new KeyValue("iceberg.schema").setValue("{}"));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(bytes, 0, start);
        Util.writeFileMetaData(footer, out);
        out.write(ByteBuffer.allocate(8)
                .putInt(Integer.reverseBytes(out.size() - start))
                .put(bytes, tail + 4, 4)
                .array());
        lake.store.addFile(file.location(), out.toByteArray());
        return DataFiles.builder(lake.table().spec())
                .copy(file)
                .withFileSizeInBytes(out.size())
                .build();
    }

    @Test
    void filesKeepTheirSpecAcrossChangesOfTheTable() {
        lake.export(2);
        lake.table()
                .updateSchema()
                .addColumn("note", Types.StringType.get())
                .addColumn("gone", Types.LongType.get())
                .commit();
        lake.export(3);
        lake.table().updateSpec().addField("note").commit();
        lake.export(5);
        lake.table().updateSchema().deleteColumn("gone").moveFirst("note").commit();
        var rows = lake.rows(lake.snapshot());
        lake.settle();
        assertThat(lake.files()).map(DataFile::specId).containsExactlyInAnyOrder(0, 1);
        assertThat(lake.rows(lake.snapshot())).isEqualTo(rows);
    }

    @Test
    void aCommitThatSucceedsAfterItsTimeoutFindsItsFiles() {
        lake.export(5);
        AtomicReference<Supplier<Object>> late = new AtomicReference<>();
        lake.server.interceptNextCommit(merge -> {
            late.set(merge);
            throw new IllegalStateException("timed out");
        });
        lake.step();
        assertThat(late.get().get()).isNotNull();
        lake.settle();
        assertThat(lake.offsets()).isEqualTo(range(0, 10));
    }

    @Test
    void aDeposedCommittersMergeDoublesNoRow() {
        lake.export(5);
        lake.server.interceptNextCommit(late -> {
            lake.newUpkeep(UpkeepFixture.TOPIC, "on").step().join();
            return late.get();
        });
        lake.step();
        assertThat(lake.offsets()).isEqualTo(range(0, 10));
    }

    @Test
    void aMergeCarriesTheNewestProgress() {
        lake.export(5);
        ListedStore.AFTER_DATA_FILE.set(() -> lake.export(1));
        lake.step();
        lake.export(1);
        assertThat(lake.files()).hasSize(3);
        assertThat(lake.offsets()).isEqualTo(range(0, 14));
    }

    @Test
    void aRollbackDuringAMergeHolds() {
        lake.export(1);
        long first = lake.snapshot();
        lake.export(4);
        ListedStore.AFTER_DATA_FILE.set(
                () -> lake.table().manageSnapshots().rollbackTo(first).commit());
        lake.step();
        lake.export(1);
        assertThat(lake.offsets()).isEqualTo(range(0, 4));
    }
}
