package io.flotilla.log.buffer;

import io.netty.buffer.ByteBuf;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts each buffer once, however many of its slices are kept. A slice that nearly fills its buffer is the usual case, and counts that
 * buffer by itself without a look-up; small slices beside it count the buffer a second time. Thread-safe.
 */
public final class SharedBuffers {
    /** Buffers compare their content, so only their identity can be a key. */
    private record Identity(ByteBuf buffer) {
        @Override
        @SuppressWarnings("ReferenceEquality")
        public boolean equals(Object other) {
            return other instanceof Identity that && buffer == that.buffer;
        }

        @Override
        public int hashCode() {
            return System.identityHashCode(buffer);
        }
    }

    /** The number of kept slices, by backing buffer. */
    private final Map<Identity, Integer> slices = new ConcurrentHashMap<>();

    /** Records a slice. Returns the bytes that it newly keeps alive: its buffer's capacity, or 0 if another slice keeps that. */
    public int add(ByteBuf slice) {
        ByteBuf buffer = Slices.backing(slice);
        boolean first = nearlyFills(slice, buffer) || slices.merge(new Identity(buffer), 1, Integer::sum) == 1;
        return first ? buffer.capacity() : 0;
    }

    /** Forgets a slice, before its release. Returns its buffer's capacity if it was the last slice of that buffer, or else 0. */
    public int remove(ByteBuf slice) {
        ByteBuf buffer = Slices.backing(slice);
        boolean last = nearlyFills(slice, buffer)
                || slices.computeIfPresent(new Identity(buffer), (same, count) -> count == 1 ? null : count - 1)
                        == null;
        return last ? buffer.capacity() : 0;
    }

    private static boolean nearlyFills(ByteBuf slice, ByteBuf buffer) {
        return slice.capacity() >= buffer.capacity() - buffer.capacity() / 8;
    }
}
