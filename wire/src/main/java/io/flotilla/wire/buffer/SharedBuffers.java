package io.flotilla.wire.buffer;

import io.netty.buffer.ByteBuf;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Counts each buffer once, however many of its slices are kept. Thread-safe. */
public final class SharedBuffers {
    /** Event loops rarely meet at one of so many locks. */
    private static final int STRIPES = 16;

    /** The number of kept slices, by backing buffer. Buffers compare their content, so only their identity can be a key. */
    private final List<IdentityHashMap<ByteBuf, Integer>> stripes = Stream.generate(
                    () -> new IdentityHashMap<ByteBuf, Integer>(0))
            .limit(STRIPES)
            .toList();

    /** Records a slice. Returns the bytes that it newly keeps alive: its buffer's capacity, or 0 if another slice keeps that. */
    public int add(ByteBuf slice) {
        ByteBuf buffer = Slices.backing(slice);
        Map<ByteBuf, Integer> slices = stripeOf(buffer);
        synchronized (slices) {
            return slices.merge(buffer, 1, Integer::sum) == 1 ? buffer.capacity() : 0;
        }
    }

    /** Forgets a slice, before its release. Returns its buffer's capacity if it was the last slice of that buffer, or else 0. */
    public int remove(ByteBuf slice) {
        ByteBuf buffer = Slices.backing(slice);
        Map<ByteBuf, Integer> slices = stripeOf(buffer);
        synchronized (slices) {
            Integer left = slices.computeIfPresent(buffer, (same, count) -> count == 1 ? null : count - 1);
            return left == null ? buffer.capacity() : 0;
        }
    }

    private Map<ByteBuf, Integer> stripeOf(ByteBuf buffer) {
        // The maps use the hash's low bits.
        return stripes.get((System.identityHashCode(buffer) >>> 16) % STRIPES);
    }
}
