package io.flotilla.iceberg.parquet;

import static java.util.Objects.requireNonNull;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.data.parquet.InternalReader;
import org.apache.iceberg.expressions.Expression;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.SeekableInputStream;
import org.apache.iceberg.parquet.ParquetMetricsRowGroupFilter;
import org.apache.iceberg.parquet.ParquetValueReader;
import org.apache.parquet.column.ColumnDescriptor;
import org.apache.parquet.column.page.PageReadStore;
import org.apache.parquet.column.page.PageReader;
import org.apache.parquet.format.Util;
import org.apache.parquet.format.converter.ParquetMetadataConverter;
import org.apache.parquet.hadoop.ParquetFileWriter;
import org.apache.parquet.hadoop.metadata.BlockMetaData;
import org.apache.parquet.hadoop.metadata.ColumnChunkMetaData;
import org.apache.parquet.hadoop.metadata.ColumnPath;
import org.apache.parquet.hadoop.metadata.ParquetMetadata;
import org.apache.parquet.schema.MessageType;

/** Reads the Parquet files of an Iceberg table, whichever engine wrote them. */
public final class ParquetRows {
    /** The footer's length, and the magic bytes. */
    private static final int TAIL_BYTES = 8;

    /** The columns of a row group share so much read-ahead, in proportion to their sizes. */
    private static final long BUFFER_BYTES = 8 << 20;

    private static final int MIN_BUFFER_BYTES = 4 << 10;

    private ParquetRows() {}

    /**
     * Passes the rows, with Iceberg's internal values, to a consumer that may keep them. It blocks.
     *
     * @param filter skips row groups that cannot match it; the rows of all others are passed on, whether or not they match
     */
    public static void read(InputFile file, Schema schema, Expression filter, Consumer<StructLike> rows) {
        read(file, schema, Map.of(), filter, rows);
    }

    /** Also takes the values that the rows inherit from the file's manifest, by field id. */
    public static void read(
            InputFile file, Schema schema, Map<Integer, ?> inherited, Expression filter, Consumer<StructLike> rows) {
        try (SeekableInputStream in = file.newStream()) {
            ParquetMetadata footer = footer(in, file.getLength());
            MessageType type = footer.getFileMetaData().getSchema();
            ParquetValueReader<StructLike> reader = InternalReader.create(schema, type, inherited);
            ParquetMetricsRowGroupFilter groups = new ParquetMetricsRowGroupFilter(schema, filter, false);
            long firstRow = 0;
            for (BlockMetaData group : footer.getBlocks()) {
                if (groups.shouldRead(type, group)) {
                    reader.setPageSource(RowGroup.open(in, group, firstRow));
                    for (long i = 0; i < group.getRowCount(); i++) {
                        rows.accept(reader.read(null));
                    }
                }
                firstRow += group.getRowCount();
            }
        } catch (IOException e) {
            throw unreadable(file, e);
        } catch (UncheckedIOException e) {
            throw unreadable(file, requireNonNull(e.getCause()));
        }
    }

    /** Returns the keys and values that the writer put into the footer. It blocks. */
    public static Map<String, String> properties(InputFile file) {
        try (SeekableInputStream in = file.newStream()) {
            return footer(in, file.getLength()).getFileMetaData().getKeyValueMetaData();
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    private static UncheckedIOException unreadable(InputFile file, IOException cause) {
        return new UncheckedIOException("Cannot read " + file.location() + ": " + cause.getMessage(), cause);
    }

    private static ParquetMetadata footer(SeekableInputStream in, long length) throws IOException {
        in.seek(Math.max(0, length - TAIL_BYTES));
        ByteBuffer tail = ByteBuffer.wrap(Arrays.copyOf(in.readNBytes(TAIL_BYTES), TAIL_BYTES))
                .order(ByteOrder.LITTLE_ENDIAN);
        int footerBytes = tail.getInt();
        if (!tail.equals(ByteBuffer.wrap(ParquetFileWriter.MAGIC))
                || footerBytes < 0
                || footerBytes > length - TAIL_BYTES) {
            throw new IOException("It is incomplete, encrypted, or not a Parquet file");
        }
        in.seek(length - TAIL_BYTES - footerBytes);
        return new ParquetMetadataConverter().fromParquetMetadata(Util.readFileMetaData(new BufferedInputStream(in)));
    }

    private record RowGroup(Map<ColumnPath, PageReader> columns, long firstRow, long rows) implements PageReadStore {
        /** Fills the buffers in the file's order, so that a small row group takes one request. */
        static RowGroup open(SeekableInputStream in, BlockMetaData group, long firstRow) throws IOException {
            long refills = 1 + group.getCompressedSize() / BUFFER_BYTES;
            Map<ColumnPath, PageReader> columns = new HashMap<>();
            for (ColumnChunkMetaData chunk : group.getColumns()) {
                columns.put(chunk.getPath(), new ColumnPages(in, chunk, (int)
                        Math.max(MIN_BUFFER_BYTES, chunk.getTotalSize() / refills)));
            }
            return new RowGroup(columns, firstRow, group.getRowCount());
        }

        @Override
        public PageReader getPageReader(ColumnDescriptor column) {
            return requireNonNull(columns.get(ColumnPath.get(column.getPath())));
        }

        @Override
        public long getRowCount() {
            return rows;
        }

        @Override
        public Optional<Long> getRowIndexOffset() {
            return Optional.of(firstRow);
        }
    }
}
