package io.flotilla.iceberg.rows;

import io.flotilla.iceberg.parquet.ParquetAppender;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.MetricsConfig;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.encryption.EncryptedOutputFile;
import org.apache.iceberg.io.DataWriter;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.io.OutputFileFactory;
import org.apache.iceberg.util.PropertyUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a table's data files one after the other. Not thread-safe. */
final class RollingFiles {
    private static final Logger LOG = LoggerFactory.getLogger(RollingFiles.class);
    private static final int MAX_ROW_GROUPS = 16;
    private static final int SIZE_CHECKS_PER_ROW_GROUP = 16;
    /** Their values are mostly unique or repeat in runs, so compression does a dictionary's work for less CPU. */
    private static final List<String> WITHOUT_DICTIONARY = List.of(
            TableLayout.OFFSET,
            TableLayout.VALUE,
            TableLayout.KAFKA + ".timestamp",
            TableLayout.KAFKA + ".headers.list.element.value");

    /** What all rows of a file have in common. */
    record Destination(Schema schema, PartitionSpec spec, StructLike partition) {}

    private record OpenFile(ParquetAppender appender, DataWriter<StructLike> writer) {}

    private final Table table;
    private final OutputFileFactory factory;
    private final long memoryBytes;
    private final long targetBytes;
    private final List<DataFile> complete = new ArrayList<>();
    /** Of all files that were started and not handed over. */
    private final List<String> locations = new ArrayList<>();

    private @Nullable OpenFile open;
    private long uncheckedBytes;
    /** Of the open file. */
    private long largestRowBytes;

    RollingFiles(Table table, long memoryBytes) {
        this.table = table;
        this.factory = OutputFileFactory.builderFor(table, 0, 0)
                .format(FileFormat.PARQUET)
                .suffix(OwnFiles.of(table).mark())
                .build();
        this.memoryBytes = memoryBytes;
        this.targetBytes = PropertyUtil.propertyAsLong(
                table.properties(),
                TableProperties.WRITE_TARGET_FILE_SIZE_BYTES,
                TableProperties.WRITE_TARGET_FILE_SIZE_BYTES_DEFAULT);
    }

    /** The caller must call {@link #endFile} before it changes the destination. */
    void write(Destination destination, StructLike row) throws IOException {
        if (open == null) {
            open = create(destination);
            largestRowBytes = 0;
        }
        ParquetAppender appender = open.appender();
        appender.add(row);
        long rowBytes = Row.heapBytes(row);
        largestRowBytes = Math.max(largestRowBytes, rowBytes);
        uncheckedBytes += rowBytes;
        if (uncheckedBytes >= memoryBytes / SIZE_CHECKS_PER_ROW_GROUP) {
            uncheckedBytes = 0;
            appender.flushIfFull();
            // Until the file ends, Parquet keeps each row group's lowest and highest values whole.
            long statisticsBytes = 2 * largestRowBytes * appender.rowGroups();
            if (appender.length() >= targetBytes
                    || appender.rowGroups() == MAX_ROW_GROUPS
                    || statisticsBytes > memoryBytes / 2) {
                endFile();
            }
        }
    }

    void endFile() throws IOException {
        if (open != null) {
            open.writer().close();
            complete.add(open.writer().toDataFile());
            open = null;
        }
    }

    int count() {
        return complete.size() + (open == null ? 0 : 1);
    }

    /** Returns the files, which {@link #abort} then leaves alone. */
    List<DataFile> handOver() throws IOException {
        endFile();
        locations.clear();
        return List.copyOf(complete);
    }

    /** Deletes the files. It stops at the first failure, since the store is probably unavailable. */
    void abort() {
        try {
            if (open != null) {
                open.appender().abort();
            }
            locations.forEach(table.io()::deleteFile);
        } catch (IOException | RuntimeException e) {
            LOG.info(
                    "Could not delete up to {} uncommitted files of table {} ({})",
                    locations.size(),
                    table.name(),
                    e.getClass().getSimpleName());
        }
        open = null;
        locations.clear();
    }

    private OpenFile create(Destination to) {
        EncryptedOutputFile file = to.spec().isUnpartitioned()
                ? factory.newOutputFile()
                : factory.newOutputFile(to.spec(), to.partition());
        OutputFile output = file.encryptingOutputFile();
        locations.add(output.location());
        ParquetAppender appender = new ParquetAppender(
                output, to.schema(), MetricsConfig.forTable(table), WITHOUT_DICTIONARY, memoryBytes);
        return new OpenFile(
                appender,
                new DataWriter<>(
                        appender,
                        FileFormat.PARQUET,
                        output.location(),
                        to.spec(),
                        to.partition(),
                        file.keyMetadata()));
    }
}
