package io.flotilla.broker.objectstore.read;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.flotilla.broker.env.Clock;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.RemoteObject;
import java.time.Duration;
import java.util.concurrent.ConcurrentMap;

/** The objects that reads have recently failed to find, so that their leaders need not wait for the next audit. Thread-safe. */
public final class MissedObjects {
    /** Readers retry, so a dropped entry comes back. */
    private static final int MAX_OBJECTS = 100;

    private static final Duration EXPIRY = Duration.ofSeconds(10);

    private final ConcurrentMap<RemoteObject, Boolean> missed;

    MissedObjects(Clock clock) {
        this.missed = Caffeine.newBuilder()
                .maximumSize(MAX_OBJECTS)
                .expireAfterWrite(EXPIRY)
                .ticker(clock::nanoTime)
                .executor(Runnable::run)
                .<RemoteObject, Boolean>build()
                .asMap();
    }

    void add(RemoteObject object) {
        missed.put(object, true);
    }

    /** Forgets the missed objects that a manifest names, and returns whether there were any. */
    public boolean takeFrom(Manifest manifest) {
        return !missed.isEmpty()
                && missed.keySet()
                        .removeIf(object -> manifest.find(object.baseOffset())
                                .filter(object::equals)
                                .isPresent());
    }
}
