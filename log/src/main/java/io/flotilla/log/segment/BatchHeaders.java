package io.flotilla.log.segment;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.wire.record.BatchHeader;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Walks the batch headers of a segment file without reading the records. It checks that each batch lies within the range,
 * and its CRC only on request. Blocking; not thread-safe.
 */
public final class BatchHeaders {
    /** How much a walk reads at a time, unless it {@linkplain #readInBulkTo reads in bulk}. */
    public static final int CHUNK_BYTES = 8 << 10;

    private final FileHandle file;
    private final long end;
    private final ByteBuffer chunk;
    private final ByteBuf view;
    private final CRC32C crc = new CRC32C();
    private final RecordBatch batch = new RecordBatch();
    private BatchHeader header;
    private long bulkEnd;
    private long chunkStart;
    private int chunkLength;
    private long position = -1;
    private long next;
    /** Of the batch found last, in bytes. */
    private int size;

    private String problem;

    /** Walks from a batch's position up to the end of the range. */
    public BatchHeaders(FileHandle file, long start, long end) {
        this(file, start, end, Unpooled.wrappedBuffer(new byte[CHUNK_BYTES]));
    }

    /** @param buffer takes what is read, and stays the caller's; it must hold a header at least */
    public BatchHeaders(FileHandle file, long start, long end, ByteBuf buffer) {
        this.file = file;
        this.next = start;
        this.end = end;
        this.view = buffer;
        this.chunk = buffer.nioBuffer(0, buffer.capacity());
    }

    /** Makes each later read fill the buffer, up to a position in the file. */
    public void readInBulkTo(long bulkEnd) {
        this.bulkEnd = bulkEnd;
    }

    /** Moves to the next header; false at the end of the range, or where there is no batch ({@link #problem}). */
    public boolean next() throws IOException {
        position = next;
        if (position == end) {
            return false;
        }
        if (end - position < RecordBatch.HEADER_BYTES) {
            problem = "no room for a batch header";
            return false;
        }
        if (position < chunkStart || position + RecordBatch.HEADER_BYTES > chunkStart + chunkLength) {
            // After a batch that is larger than a chunk the header is all of the next one that will be looked at.
            read(position, size > CHUNK_BYTES ? RecordBatch.HEADER_BYTES : CHUNK_BYTES);
            if (chunkLength < RecordBatch.HEADER_BYTES) {
                problem = "the file ends early";
                return false;
            }
        }
        int index = (int) (position - chunkStart);
        batch.wrap(view, index);
        header = BatchHeader.read(chunk.clear(), index);
        size = header.sizeInBytes();
        if (header.magic() != RecordBatch.MAGIC_V2 || size < RecordBatch.HEADER_BYTES || size > end - position) {
            problem = "no batch begins here";
            return false;
        }
        next = position + size;
        return true;
    }

    /** Reads the rest of the batch found, and checks its CRC. That may overwrite what {@link #batch} views. */
    public boolean isCrcValid() throws IOException {
        crc.reset();
        long at = position + RecordBatch.CRC_START;
        while (at < next) {
            if (at == chunkStart + chunkLength && read(at, next - at) == 0) {
                return false;
            }
            int to = (int) Math.min(next - chunkStart, chunkLength);
            crc.update(chunk.limit(to).position((int) (at - chunkStart)));
            at = chunkStart + to;
        }
        return crc.getValue() == header.crc();
    }

    private int read(long from, long wantedBytes) throws IOException {
        int length = (int) Math.min(chunk.capacity(), Math.max(wantedBytes, bulkEnd - from));
        chunkStart = from;
        chunkLength = file.read(chunk.clear().limit(length), from);
        return chunkLength;
    }

    /** The header found; only the header can be read. The same object every time. */
    public RecordBatch batch() {
        return batch;
    }

    /** The header found, decoded. */
    public BatchHeader header() {
        return header;
    }

    /** Where the header found begins, or where the walk stopped. */
    public long position() {
        return position;
    }

    /** What ended the walk early, or null. */
    public String problem() {
        return problem;
    }
}
