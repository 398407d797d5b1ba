package io.flotilla.log.remote.format;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** A stream that holds one chunk of its bytes at a time. */
abstract class ChunkStream extends InputStream {
    private ByteBuffer chunk = ByteBuffer.allocate(0);

    /** Returns the next chunk, which is empty at the end. */
    abstract ByteBuffer nextChunk() throws IOException;

    @Override
    public int read() throws IOException {
        return fill() ? Byte.toUnsignedInt(chunk.get()) : -1;
    }

    @Override
    public int read(byte[] target, int at, int maxBytes) throws IOException {
        if (!fill()) {
            return -1;
        }
        int length = Math.min(maxBytes, chunk.remaining());
        chunk.get(target, at, length);
        return length;
    }

    private boolean fill() throws IOException {
        if (!chunk.hasRemaining()) {
            chunk = nextChunk();
        }
        return chunk.hasRemaining();
    }
}
