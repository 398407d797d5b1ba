package io.flotilla.wire.record;

import com.github.luben.zstd.EndDirective;
import com.github.luben.zstd.ZstdCompressCtx;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/** Streams one zstd frame that states its content's size, which some clients need and the library's stream omits. Not thread-safe. */
@NullMarked
final class ZstdFrameWriter extends OutputStream {
    /** Higher levels take hundreds of megabytes for a large input. */
    private static final int MAX_LEVEL = 12;

    private static final int CHUNK_BYTES = 32 << 10;

    private final ZstdCompressCtx context = new ZstdCompressCtx();
    private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
    private final OutputStream target;

    /** The caller must write exactly {@code plainBytes}. */
    ZstdFrameWriter(OutputStream target, int level, long plainBytes) {
        this.target = target;
        context.setLevel(Math.min(level, MAX_LEVEL)).setPledgedSrcSize(plainBytes);
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        ByteBuffer plain = ByteBuffer.wrap(bytes, offset, length);
        while (plain.hasRemaining()) {
            compress(plain, EndDirective.CONTINUE);
        }
    }

    /** Returns whether the context has nothing left to flush. */
    private boolean compress(ByteBuffer plain, EndDirective directive) throws IOException {
        boolean flushed = context.compressByteBufferStream(chunk.clear(), plain, directive);
        target.write(chunk.array(), chunk.arrayOffset(), chunk.position());
        return flushed;
    }

    @Override
    public void close() throws IOException {
        try (context) {
            boolean ended = false;
            while (!ended) {
                ended = compress(ByteBuffer.allocate(0), EndDirective.END);
            }
        }
    }
}
