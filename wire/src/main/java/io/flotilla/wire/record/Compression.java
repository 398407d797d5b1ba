package io.flotilla.wire.record;

import com.github.luben.zstd.RecyclingBufferPool;
import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4FrameInputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import net.jpountz.xxhash.XXHashFactory;
import org.xerial.snappy.SnappyOutputStream;

/**
 * How the records of a batch are compressed. The constants are in the order of the protocol's ids. Codec libraries and
 * their native code are loaded when first used.
 */
public enum Compression {
    /** The records as they are. */
    NONE {
        @Override
        InputStream reader(ByteBuf compressed, int maxBytes) {
            return new ByteBufInputStream(compressed);
        }

        @Override
        OutputStream writer(OutputStream target, int level, long plainBytes) {
            return target;
        }

        @Override
        void write(ByteBuf source, ByteBuf target, int level) {
            target.writeBytes(source);
        }
    },
    /** RFC 1952. */
    GZIP {
        @Override
        InputStream reader(ByteBuf compressed, int maxBytes) throws IOException {
            return new GZIPInputStream(new ByteBufInputStream(compressed), chunkBytes(compressed.readableBytes()));
        }

        @Override
        OutputStream writer(OutputStream target, int level, long plainBytes) throws IOException {
            return new GZIPOutputStream(target, chunkBytes(plainBytes)) {
                {
                    def.setLevel(level);
                }
            };
        }
    },
    /** Snappy blocks in the framing of snappy-java; read also without framing, as librdkafka writes it. */
    SNAPPY {
        @Override
        InputStream reader(ByteBuf compressed, int maxBytes) {
            return new SnappyBlocks(compressed, maxBytes);
        }

        @Override
        OutputStream writer(OutputStream target, int level, long plainBytes) {
            return new SnappyOutputStream(target);
        }
    },
    /** One LZ4 frame of independent blocks. */
    LZ4 {
        @Override
        InputStream reader(ByteBuf compressed, int maxBytes) throws IOException {
            return new LZ4FrameInputStream(new ByteBufInputStream(compressed), true);
        }

        @Override
        OutputStream writer(OutputStream target, int level, long plainBytes) throws IOException {
            // As in Kafka, the default level selects the fast compressor and every other level the thorough one.
            LZ4Factory lz4 = LZ4Factory.fastestInstance();
            return new LZ4FrameOutputStream(
                    target,
                    LZ4FrameOutputStream.BLOCKSIZE.SIZE_64KB,
                    UNKNOWN_SIZE,
                    level == defaultLevel() ? lz4.fastCompressor() : lz4.highCompressor(level),
                    XXHashFactory.fastestInstance().hash32(),
                    LZ4FrameOutputStream.FLG.Bits.BLOCK_INDEPENDENCE);
        }
    },
    /** RFC 8878. */
    ZSTD {
        @Override
        InputStream reader(ByteBuf compressed, int maxBytes) throws IOException {
            return new ZstdInputStreamNoFinalizer(new ByteBufInputStream(compressed), RecyclingBufferPool.INSTANCE);
        }

        @Override
        OutputStream writer(OutputStream target, int level, long plainBytes) {
            return new ZstdFrameWriter(target, level, plainBytes);
        }

        @Override
        void write(ByteBuf source, ByteBuf target, int level) {
            // In one call: without the input's size, high levels allocate hundreds of megabytes for each batch.
            target.writeBytes(Zstd.compress(ByteBufUtil.getBytes(source), level));
        }
    };

    private static final long UNKNOWN_SIZE = -1;
    private static final int CHUNK_BYTES = 8 * 1024;
    private static final int MIN_CHUNK_BYTES = 512;
    private static final int MIN_BUFFER_BYTES = 2 * 1024;
    private static final Compression[] BY_ID = values();

    /** The id in the attributes of a batch. */
    public int id() {
        return ordinal();
    }

    /** The default of Kafka's {@code compression.*.level}; 0 for codecs without levels. */
    public int defaultLevel() {
        return switch (this) {
            case GZIP -> Deflater.DEFAULT_COMPRESSION;
            case LZ4 -> 9;
            case ZSTD -> 3;
            case NONE, SNAPPY -> 0;
        };
    }

    /** Whether an id has a meaning. */
    public static boolean isKnown(int id) {
        return id >= 0 && id < BY_ID.length;
    }

    /**
     * The compression with an id.
     *
     * @throws InvalidBatchException {@link BatchFault#UNKNOWN_COMPRESSION} if there is none
     */
    public static Compression forId(int id) {
        if (!isKnown(id)) {
            throw new InvalidBatchException(BatchFault.UNKNOWN_COMPRESSION, "unknown compression id " + id);
        }
        return BY_ID[id];
    }

    /**
     * Decompresses, in steps, so that a small input which claims to be huge costs no more than the limit.
     *
     * @param source holds the compressed bytes, not changed
     * @param position absolute index of the first
     * @param length how many
     * @param maxBytes refuse to produce more than this
     * @return a heap buffer that the caller releases
     * @throws InvalidBatchException {@link BatchFault#DECOMPRESSED_TOO_LARGE} or {@link BatchFault#DECOMPRESSION_FAILED}
     */
    public ByteBuf decompress(ByteBuf source, int position, int length, int maxBytes) {
        long most = maxBytes + 1L; // one byte past the limit proves that it is exceeded
        int ceiling = (int) Math.min(most, Integer.MAX_VALUE);
        int guess = (int) Math.min(Math.max(4L * length, MIN_BUFFER_BYTES), ceiling);
        ByteBuf target = source.alloc().heapBuffer(guess, ceiling);
        boolean done = false;
        try (InputStream reader = reader(source.slice(position, length), maxBytes)) {
            while (target.readableBytes() < ceiling) {
                // Grows only when it is full: the read that finds the end must not copy the buffer.
                int free = target.isWritable() ? target.writableBytes() : CHUNK_BYTES;
                int room = Math.min(free, ceiling - target.readableBytes());
                if (target.writeBytes(reader, room) <= 0) {
                    break;
                }
            }
            done = target.readableBytes() <= maxBytes;
        } catch (InvalidBatchException e) {
            throw e;
        } catch (IOException | RuntimeException | StackOverflowError e) {
            // The JDK's reader of GZIP goes one call deeper for each empty member.
            throw failure(e);
        } finally {
            if (!done) {
                target.release();
            }
        }
        if (!done) {
            throw tooLarge(length, maxBytes);
        }
        return target;
    }

    InvalidBatchException failure(Throwable cause) {
        return new InvalidBatchException(
                BatchFault.DECOMPRESSION_FAILED, "%s data does not decompress: %s".formatted(this, cause), cause);
    }

    InvalidBatchException tooLarge(int length, int maxBytes) {
        return new InvalidBatchException(
                BatchFault.DECOMPRESSED_TOO_LARGE,
                "%s data of %d bytes decompresses to more than %d".formatted(this, length, maxBytes));
    }

    /** Compresses all readable bytes of one buffer to the end of another, at the default level. */
    void compress(ByteBuf source, ByteBuf target) {
        compress(source, target, defaultLevel());
    }

    /** Compresses all readable bytes of one buffer to the end of another. Codecs without levels ignore the level. */
    void compress(ByteBuf source, ByteBuf target, int level) {
        try {
            write(source, target, level);
        } catch (IOException e) {
            throw new IllegalStateException(this + " failed to compress into memory", e);
        }
    }

    /** A small batch needs no whole chunk. */
    private static int chunkBytes(long inputBytes) {
        return (int) Math.min(CHUNK_BYTES, Math.max(MIN_CHUNK_BYTES, inputBytes));
    }

    void write(ByteBuf source, ByteBuf target, int level) throws IOException {
        try (OutputStream writer = writer(new ByteBufOutputStream(target), level, source.readableBytes())) {
            source.readBytes(writer, source.readableBytes());
        }
    }

    abstract InputStream reader(ByteBuf compressed, int maxBytes) throws IOException;

    /** Returns a stream that takes exactly {@code plainBytes}, and finishes the data when it is closed. */
    abstract OutputStream writer(OutputStream target, int level, long plainBytes) throws IOException;
}
