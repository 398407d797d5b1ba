package io.flotilla.broker.objectstore.read;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.ObjectIndex;
import io.flotilla.log.remote.format.ObjectReader;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The indexes of recently read objects. Objects and indexes never change, so an entry needs no invalidation and no lock. Thread-safe. */
final class ObjectIndexes {
    /** Short, so that the cache is seldom full: a full one prefers what was read often to what is needed next. */
    private static final Duration EXPIRY = Duration.ofMinutes(1);

    // What a parsed index takes of the heap.
    private static final int BYTES_PER_STORED_BYTE = 3;
    private static final int BYTES_PER_ENTRY = 400;

    private final ObjectReader reader;
    private final Counter downloadedBytes;
    private final Cache<RemoteObject, ObjectIndex> cache;

    ObjectIndexes(ObjectReader reader, long maxBytes, Clock clock, Counter downloadedBytes) {
        this.reader = reader;
        this.downloadedBytes = downloadedBytes;
        this.cache = Caffeine.newBuilder()
                .maximumWeight(maxBytes)
                // Capped, because the cache would never admit an index that outweighs it.
                .weigher((RemoteObject object, ObjectIndex index) -> (int)
                        Math.min(maxBytes / 4, BYTES_PER_ENTRY + (long) BYTES_PER_STORED_BYTE * object.indexBytes()))
                .expireAfterAccess(EXPIRY)
                .ticker(clock::nanoTime)
                .executor(Runnable::run)
                .build();
    }

    @Nullable
    ObjectIndex getIfPresent(RemoteObject object) {
        return cache.getIfPresent(object);
    }

    /** Blocks if it has to download the index, though without the cache's lock, which would stall event loops. */
    ObjectIndex get(RemoteObject object) throws IOException {
        ObjectIndex index = cache.getIfPresent(object);
        if (index == null) {
            index = reader.index(object);
            downloadedBytes.add(object.indexBytes());
            cache.put(object, index);
        }
        return index;
    }
}
