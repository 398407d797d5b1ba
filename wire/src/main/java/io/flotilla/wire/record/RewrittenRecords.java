package io.flotilla.wire.record;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.NullMarked;

/**
 * The records of a batch that is rebuilt from another. Small ones are gathered and compressed in one step. Larger ones are measured
 * first, because zstd's frame states their size, and then stream from one codec to the other. Used once; not thread-safe.
 */
@NullMarked
final class RewrittenRecords {
    /** Twice the default of {@code max.message.bytes}. */
    static final int MAX_GATHERED_BYTES = 2 << 20;

    /** Larger output is measured first and then reserved at once, because a buffer that grows holds its bytes twice. */
    private static final int MAX_UNRESERVED_BYTES = 16 << 20;

    /** Writes the records uncompressed, the same ones each time. */
    interface Source {
        void writeTo(OutputStream out) throws IOException;
    }

    private final Source source;
    private final ByteBuf gathered;
    private final long plainBytes;

    /** Reads the source once. */
    RewrittenRecords(int likelyBytes, Source source) {
        this.source = source;
        this.gathered = Unpooled.buffer(Math.min(likelyBytes, MAX_GATHERED_BYTES));
        Capped measured = new Capped(gathered, MAX_GATHERED_BYTES);
        try {
            source.writeTo(measured);
        } catch (IOException e) {
            throw new IllegalStateException("failed to write into memory", e);
        }
        this.plainBytes = measured.size;
    }

    /** Their size before compression. */
    long plainBytes() {
        return plainBytes;
    }

    /** Compresses them to the end of a buffer, and returns their size. If that exceeds {@code maxBytes}, the buffer may lack some. */
    long compressTo(ByteBuf out, Compression codec, int level, long maxBytes) {
        int start = out.writerIndex();
        if (plainBytes <= MAX_GATHERED_BYTES) {
            codec.compress(gathered, out, level);
            return (long) out.writerIndex() - start;
        }
        long size = stream(out, codec, level, Math.min(maxBytes, MAX_UNRESERVED_BYTES));
        if (size <= MAX_UNRESERVED_BYTES || size > maxBytes) {
            return size;
        }
        out.writerIndex(start).ensureWritable(Math.toIntExact(size));
        return stream(out, codec, level, maxBytes);
    }

    private long stream(ByteBuf out, Compression codec, int level, long maxBytes) {
        Capped compressed = new Capped(out, maxBytes);
        try (OutputStream plain = new BufferedOutputStream(codec.writer(compressed, level, plainBytes))) {
            source.writeTo(plain);
        } catch (IOException e) {
            throw new IllegalStateException(codec + " failed to compress into memory", e);
        }
        return compressed.size;
    }

    /** Appends to a buffer up to a limit, and only counts the rest. */
    private static final class Capped extends OutputStream {
        private final ByteBuf target;
        private final long maxBytes;
        private long size;

        Capped(ByteBuf target, long maxBytes) {
            this.target = target;
            this.maxBytes = maxBytes;
        }

        @Override
        public void write(int value) {
            if (++size <= maxBytes) {
                target.writeByte(value);
            }
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            size += length;
            if (size <= maxBytes) {
                target.writeBytes(bytes, offset, length);
            }
        }
    }
}
