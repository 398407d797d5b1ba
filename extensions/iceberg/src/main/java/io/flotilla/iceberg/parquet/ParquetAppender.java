package io.flotilla.iceberg.parquet;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.Metrics;
import org.apache.iceberg.MetricsConfig;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.data.parquet.InternalWriter;
import org.apache.iceberg.io.FileAppender;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.io.PositionOutputStream;
import org.apache.iceberg.parquet.ParquetSchemaUtil;
import org.apache.iceberg.parquet.ParquetUtil;
import org.apache.iceberg.parquet.ParquetValueWriter;
import org.apache.parquet.column.ColumnWriteStore;
import org.apache.parquet.column.ParquetProperties;
import org.apache.parquet.hadoop.ColumnChunkPageWriteStore;
import org.apache.parquet.hadoop.ParquetFileWriter;
import org.apache.parquet.io.DelegatingPositionOutputStream;
import org.apache.parquet.schema.MessageType;

/** Writes one Parquet file. Rows hold Iceberg's internal values, such as microseconds for a timestamp. It blocks, and is not thread-safe. */
public final class ParquetAppender implements FileAppender<StructLike> {
    private static final int MIN_PAGE_BYTES = 4 << 10;
    /** Small enough for the garbage collector to treat a page as an ordinary object. */
    private static final int MAX_PAGE_BYTES = 256 << 10;

    private final MessageType type;
    private final MetricsConfig metricsConfig;
    private final ParquetProperties properties;
    private final ParquetValueWriter<StructLike> values;
    private final long rowGroupBytes;
    private final PositionOutputStream out;
    private final ParquetFileWriter file;

    private ColumnChunkPageWriteStore pages;
    private ColumnWriteStore columns;
    private long bufferedRows;
    private int rowGroups;
    private long writtenBytes;

    /**
     * Creates the file.
     *
     * @param uniqueColumns whose values rarely repeat, so that a dictionary would be wasted work
     * @param memoryBytes roughly the heap that it takes, if the caller calls {@link #flushIfFull} often
     */
    public ParquetAppender(
            OutputFile target,
            Schema schema,
            MetricsConfig metricsConfig,
            List<String> uniqueColumns,
            long memoryBytes) {
        this.type = ParquetSchemaUtil.convert(schema, "table");
        this.metricsConfig = metricsConfig;
        this.values = InternalWriter.createWriter(schema, type);
        // The other half is for dictionaries, which take several times their encoded size.
        this.rowGroupBytes = memoryBytes / 2;
        int pageBytes = (int) Math.max(
                MIN_PAGE_BYTES,
                Math.min(MAX_PAGE_BYTES, rowGroupBytes / 4 / type.getColumns().size()));
        ParquetProperties.Builder builder = ParquetProperties.builder()
                .withPageSize(pageBytes)
                .withDictionaryPageSize(pageBytes)
                .withMinRowCountForPageSizeCheck(1)
                .withSizeStatisticsEnabled(false);
        uniqueColumns.forEach(column -> builder.withDictionaryEncoding(column, false));
        this.properties = builder.build();
        startRowGroup();
        this.out = target.createOrOverwrite();
        try {
            this.file = new ParquetFileWriter(
                    new Target(), type, ParquetFileWriter.Mode.OVERWRITE, rowGroupBytes, 0, null, properties);
            file.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void add(StructLike row) {
        values.write(0, row);
        columns.endRecord();
        bufferedRows++;
    }

    /** Writes the buffered rows if they fill a row group. It asks every column for its size, which is too slow to do for each row. */
    public void flushIfFull() throws IOException {
        if (columns.getBufferedSize() >= rowGroupBytes) {
            endRowGroup();
            startRowGroup();
        }
    }

    /** How many row groups it has written. Their statistics stay in memory until the file is closed. */
    public int rowGroups() {
        return rowGroups;
    }

    @Override
    public long length() {
        return writtenBytes;
    }

    @Override
    public Metrics metrics() {
        return ParquetUtil.footerMetrics(file.getFooter(), values.metrics(), metricsConfig);
    }

    @Override
    public List<Long> splitOffsets() {
        return ParquetUtil.getSplitOffsets(file.getFooter());
    }

    @Override
    public void close() throws IOException {
        endRowGroup();
        file.end(Map.of());
        writtenBytes = out.storedLength();
        out.close();
    }

    /** Releases the stream. That may store an incomplete file, which the caller should delete. */
    public void abort() throws IOException {
        out.close();
    }

    private void startRowGroup() {
        pages = new ColumnChunkPageWriteStore(
                Codecs.ZSTD, type, properties.getAllocator(), properties.getColumnIndexTruncateLength());
        columns = properties.newColumnWriteStore(type, pages);
        values.setColumnStore(columns);
    }

    private void endRowGroup() throws IOException {
        if (bufferedRows > 0) {
            file.startBlock(bufferedRows);
            columns.flush();
            pages.flushToFileWriter(file);
            file.endBlock();
            bufferedRows = 0;
            rowGroups++;
            writtenBytes = out.getPos();
        }
    }

    /** Presents Iceberg's stream to Parquet. */
    private final class Target implements org.apache.parquet.io.OutputFile {
        @Override
        public DelegatingPositionOutputStream create(long blockSize) {
            return new DelegatingPositionOutputStream(out) {
                @Override
                public long getPos() throws IOException {
                    return out.getPos();
                }

                // The appender closes the stream, after it has taken the length.
                @Override
                public void close() {}
            };
        }

        @Override
        public DelegatingPositionOutputStream createOrOverwrite(long blockSize) {
            return create(blockSize);
        }

        @Override
        public boolean supportsBlockSize() {
            return false;
        }

        @Override
        public long defaultBlockSize() {
            return 0;
        }
    }
}
