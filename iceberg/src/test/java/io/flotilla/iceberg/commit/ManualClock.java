package io.flotilla.iceberg.commit;

import io.flotilla.broker.env.Clock;

final class ManualClock implements Clock {
    long nowMs;
    long skewMs;

    @Override
    public long skewMs() {
        return skewMs;
    }

    @Override
    public long millis() {
        return nowMs;
    }

    @Override
    public long nanoTime() {
        return nowMs * 1_000_000;
    }
}
