package io.flotilla.iceberg.rows;

import static java.util.Objects.requireNonNull;

import io.flotilla.iceberg.parquet.ParquetRows;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableUtil;
import org.apache.iceberg.expressions.Expressions;

/** Copies the rows of data files into larger files, which have the table's current columns. */
public final class FileMerger {
    private FileMerger() {}

    /**
     * Returns the new files, which the caller commits. It blocks, and applies no delete files.
     *
     * @param sources all of one partition spec and partition, which the new files keep
     * @param memoryBytes roughly the heap that it takes for writing
     */
    public static List<DataFile> merge(Table table, List<DataFile> sources, long memoryBytes) {
        Schema schema = TableUtil.supportsRowLineage(table)
                ? MetadataColumns.schemaWithRowLineage(table.schema())
                : table.schema();
        DataFile first = sources.get(0);
        var destination = new RollingFiles.Destination(
                schema, requireNonNull(table.specs().get(first.specId())), first.partition());
        RollingFiles files = new RollingFiles(table, memoryBytes);
        try {
            for (DataFile source : sources) {
                ParquetRows.read(
                        table.io().newInputFile(source), schema, lineage(source), Expressions.alwaysTrue(), row -> {
                            try {
                                files.write(destination, row);
                            } catch (IOException e) {
                                throw new IllegalStateException("Cannot write a merged file", e);
                            }
                        });
            }
            return files.handOver();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            files.abort();
        }
    }

    /** In Iceberg's format version 3, rows inherit these values from their first file, and keep them when they move. */
    private static Map<Integer, Long> lineage(DataFile file) {
        return file.firstRowId() == null
                ? Map.of()
                : Map.of(
                        MetadataColumns.ROW_ID.fieldId(), file.firstRowId(),
                        MetadataColumns.LAST_UPDATED_SEQUENCE_NUMBER.fieldId(), file.dataSequenceNumber());
    }
}
