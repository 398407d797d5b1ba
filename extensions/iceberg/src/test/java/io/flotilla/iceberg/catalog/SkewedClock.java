package io.flotilla.iceberg.catalog;

import io.flotilla.broker.env.Clock;

/** The cluster's time, on a broker whose system clock may be wrong. */
public final class SkewedClock implements Clock {
    public volatile long systemAheadMs;

    @Override
    public long millis() {
        return System.currentTimeMillis() - systemAheadMs;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }
}
