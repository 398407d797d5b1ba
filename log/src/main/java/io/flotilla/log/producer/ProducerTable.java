package io.flotilla.log.producer;

import io.netty.util.collection.LongObjectHashMap;
import java.util.Collection;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Producers by id. A look-up allocates nothing. Not thread-safe.
 *
 * <p>Netty's map uses a key as its own hash and probes linearly. Consecutive keys, such as producer ids, would fill one run of slots,
 * and each removal walks to the end of its run. So this table scatters the ids first.
 */
@NullMarked
final class ProducerTable {
    private LongObjectHashMap<Producer> producers = new LongObjectHashMap<>();

    /** The largest size since {@link #producers} was allocated. */
    private int peakSize;

    @Nullable
    Producer get(long id) {
        return producers.get(scatter(id));
    }

    void add(Producer producer) {
        producers.put(scatter(producer.id), producer);
        peakSize = Math.max(peakSize, producers.size());
    }

    void remove(Producer producer) {
        producers.remove(scatter(producer.id));
    }

    int size() {
        return producers.size();
    }

    Collection<Producer> values() {
        return producers.values();
    }

    /** Frees the slots of a table that has lost three quarters of its producers. Netty's map never shrinks by itself. */
    void shrink() {
        if (size() < peakSize / 4) {
            // Allocated at its final size: keys that arrive in slot order would crowd a table that is still growing.
            LongObjectHashMap<Producer> smaller = new LongObjectHashMap<>(2 * size() + 2);
            smaller.putAll(producers);
            producers = smaller;
            peakSize = size();
        }
    }

    /** SplitMix64's finalizer. It is a bijection, so different ids keep different keys. */
    private static long scatter(long id) {
        long bits = (id ^ (id >>> 30)) * 0xbf58476d1ce4e5b9L;
        bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
        return bits ^ (bits >>> 31);
    }
}
