package io.flotilla.iceberg.parquet;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.zip.CRC32;
import org.apache.iceberg.io.SeekableInputStream;
import org.apache.parquet.bytes.BytesInput;
import org.apache.parquet.column.page.DataPage;
import org.apache.parquet.column.page.DataPageV1;
import org.apache.parquet.column.page.DataPageV2;
import org.apache.parquet.column.page.DictionaryPage;
import org.apache.parquet.column.page.PageReader;
import org.apache.parquet.format.DataPageHeader;
import org.apache.parquet.format.DataPageHeaderV2;
import org.apache.parquet.format.DictionaryPageHeader;
import org.apache.parquet.format.PageHeader;
import org.apache.parquet.format.Util;
import org.apache.parquet.format.converter.ParquetMetadataConverter;
import org.apache.parquet.hadoop.metadata.ColumnChunkMetaData;
import org.apache.parquet.hadoop.metadata.CompressionCodecName;
import org.jspecify.annotations.Nullable;

/** Reads one column of a row group page by page, since other engines write row groups that a broker's heap cannot hold. */
final class ColumnPages implements PageReader {
    private static final ParquetMetadataConverter CONVERTER = new ParquetMetadataConverter();
    private static final int MAX_PAGE_BYTES = 128 << 20;

    private final ColumnChunkMetaData chunk;
    private final InputStream in;
    private final @Nullable DictionaryPage dictionary;
    /** The header whose page comes next in the stream; null if a header comes next. */
    private @Nullable PageHeader pending;

    private long valuesRead;

    ColumnPages(SeekableInputStream file, ColumnChunkMetaData chunk, int bufferBytes) throws IOException {
        this.chunk = chunk;
        this.in = new BufferedInputStream(new Range(file, chunk.getStartingPos(), chunk.getTotalSize()), bufferBytes);
        PageHeader first = Util.readPageHeader(in);
        DictionaryPageHeader header = first.dictionary_page_header;
        this.pending = header == null ? first : null;
        this.dictionary = header == null
                ? null
                : new DictionaryPage(decompressed(first), header.num_values, CONVERTER.getEncoding(header.encoding));
    }

    @Override
    public @Nullable DictionaryPage readDictionaryPage() {
        return dictionary;
    }

    @Override
    public long getTotalValueCount() {
        return chunk.getValueCount();
    }

    @Override
    public @Nullable DataPage readPage() {
        if (valuesRead >= chunk.getValueCount()) {
            return null;
        }
        try {
            PageHeader header = pending == null ? Util.readPageHeader(in) : pending;
            pending = null;
            DataPage page = header.isSetData_page_header_v2() ? version2(header) : version1(header);
            valuesRead += page.getValueCount();
            return page;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private DataPage version1(PageHeader page) throws IOException {
        DataPageHeader header = page.data_page_header;
        return new DataPageV1(
                decompressed(page),
                header.num_values,
                page.uncompressed_page_size,
                null,
                CONVERTER.getEncoding(header.repetition_level_encoding),
                CONVERTER.getEncoding(header.definition_level_encoding),
                CONVERTER.getEncoding(header.encoding));
    }

    /** Version 2 leaves the levels uncompressed. */
    private DataPage version2(PageHeader page) throws IOException {
        DataPageHeaderV2 header = page.data_page_header_v2;
        byte[] bytes = stored(page);
        int repetitions = header.repetition_levels_byte_length;
        int levels = repetitions + header.definition_levels_byte_length;
        CompressionCodecName codec = header.is_compressed ? chunk.getCodec() : CompressionCodecName.UNCOMPRESSED;
        BytesInput values = Codecs.decompress(
                codec, Arrays.copyOfRange(bytes, levels, bytes.length), page.uncompressed_page_size - levels);
        return DataPageV2.uncompressed(
                header.num_rows,
                header.num_nulls,
                header.num_values,
                BytesInput.from(bytes, 0, repetitions),
                BytesInput.from(bytes, repetitions, levels - repetitions),
                CONVERTER.getEncoding(header.encoding),
                values,
                null);
    }

    private BytesInput decompressed(PageHeader page) throws IOException {
        return Codecs.decompress(chunk.getCodec(), stored(page), page.uncompressed_page_size);
    }

    private byte[] stored(PageHeader page) throws IOException {
        if (page.uncompressed_page_size > MAX_PAGE_BYTES) {
            throw new IOException("A page of column " + chunk.getPath() + " exceeds " + MAX_PAGE_BYTES + " bytes");
        }
        byte[] bytes = in.readNBytes(page.compressed_page_size);
        CRC32 crc = new CRC32();
        crc.update(bytes);
        if (bytes.length < page.compressed_page_size || (page.isSetCrc() && page.crc != (int) crc.getValue())) {
            throw new IOException("A page of column " + chunk.getPath() + " is corrupt");
        }
        return bytes;
    }

    /** Part of a stream that all columns share. */
    private static final class Range extends InputStream {
        private final SeekableInputStream file;
        private final long end;
        private long position;

        Range(SeekableInputStream file, long start, long length) {
            this.file = file;
            this.position = start;
            this.end = start + length;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            file.seek(position);
            int read = file.readNBytes(into, offset, (int) Math.min(length, end - position));
            position += read;
            return read == 0 && length > 0 ? -1 : read;
        }
    }
}
