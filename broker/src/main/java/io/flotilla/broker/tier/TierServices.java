package io.flotilla.broker.tier;

import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.LogThrottle;

/** What all work of tiered storage on one broker shares. */
public record TierServices(
        Environment environment,
        StoreCalls store,
        TierSettings settings,
        TierMetrics metrics,
        StoreLosses losses,
        LogThrottle logThrottle) {
    /** Monotonic time in milliseconds. */
    public long elapsedMs() {
        return environment.clock().nanoTime() / 1_000_000;
    }
}
