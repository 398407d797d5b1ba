package io.flotilla.broker.tier;

import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.tier.undo.Loans;
import io.flotilla.log.remote.ObjectStore;

/** What all work of tiered storage on one broker shares. */
public record TierServices(
        Environment environment,
        MetadataCache metadata,
        StoreCalls store,
        TierSettings settings,
        TierMetrics metrics,
        StoreLosses losses,
        LogThrottle logThrottle) {
    /** The loans in a store, as of now. Any thread. */
    public Loans loans(ObjectStore objects) {
        return new Loans(objects, metadata.image(), environment.clock().millis());
    }

    /** Monotonic time in milliseconds. */
    public long elapsedMs() {
        return environment.clock().nanoTime() / 1_000_000;
    }
}
