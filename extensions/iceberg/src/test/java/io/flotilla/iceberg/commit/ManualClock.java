package io.flotilla.iceberg.commit;

import io.flotilla.broker.env.Clock;

final class ManualClock implements Clock {
    long nowMs;

    @Override
    public long millis() {
        return nowMs;
    }

    @Override
    public long nanoTime() {
        return nowMs * 1_000_000;
    }
}
