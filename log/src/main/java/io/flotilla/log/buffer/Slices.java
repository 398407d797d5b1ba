package io.flotilla.log.buffer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

/**
 * A slice keeps its whole buffer alive. So whoever keeps one beyond its request counts {@link #retainedBytes}, or {@linkplain #compact
 * copies} it. All sizes are in bytes.
 */
public final class Slices {
    /** Wasting this much costs less than a copy. */
    private static final int TOLERATED_BYTES = 4 << 10;

    private Slices() {}

    /** Returns the buffer whose memory a slice shares, or the argument if it is no slice. */
    public static ByteBuf backing(ByteBuf slice) {
        ByteBuf buffer = slice;
        for (ByteBuf inner = buffer.unwrap(); inner != null; inner = buffer.unwrap()) {
            buffer = inner;
        }
        return buffer;
    }

    /** Returns the memory that a reference to these bytes keeps alive. A buffer that several components share counts once. */
    public static long retainedBytes(ByteBuf bytes) {
        ByteBuf backing = backing(bytes);
        return backing instanceof CompositeByteBuf composite
                ? retainedBytes(composite, Collections.newSetFromMap(new IdentityHashMap<>(composite.numComponents())))
                : backing.capacity();
    }

    private static long retainedBytes(CompositeByteBuf composite, Set<ByteBuf> counted) {
        long bytes = 0;
        for (int i = 0; i < composite.numComponents(); i++) {
            ByteBuf backing = backing(composite.internalComponent(i));
            if (counted.add(backing)) {
                bytes += backing instanceof CompositeByteBuf inner ? retainedBytes(inner, counted) : backing.capacity();
            }
        }
        return bytes;
    }

    /** Like {@link #compact(ByteBuf, int)}, for bytes that use under half of what they keep alive. */
    public static ByteBuf compact(ByteBuf bytes) {
        return compact(bytes, 2);
    }

    /**
     * Takes over some bytes, and returns a copy in their place if they keep over {@code maxRatio} times their size alive. Returns them
     * as they are otherwise, and also if there is no memory for the copy.
     *
     * @param bytes in memory, not in a file
     */
    public static ByteBuf compact(ByteBuf bytes, int maxRatio) {
        int size = bytes.readableBytes();
        if (retainedBytes(bytes) <= (long) size * maxRatio + TOLERATED_BYTES) {
            return bytes;
        }
        ByteBuf source = firstBacking(bytes);
        ByteBuf copy;
        try {
            copy = source.isDirect()
                    ? source.alloc().directBuffer(size, size)
                    : source.alloc().heapBuffer(size, size);
        } catch (OutOfMemoryError e) {
            return bytes;
        }
        copy.writeBytes(bytes, bytes.readerIndex(), size);
        bytes.release();
        return copy;
    }

    /** A composite does not know the allocator of its components. */
    private static ByteBuf firstBacking(ByteBuf bytes) {
        ByteBuf backing = backing(bytes);
        return backing instanceof CompositeByteBuf composite ? firstBacking(composite.internalComponent(0)) : backing;
    }
}
