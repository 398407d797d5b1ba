package io.flotilla.broker.internaltopic;

import java.util.function.LongSupplier;

/**
 * How long coordinators keep idle state, in milliseconds. Nothing expires before the first {@link #update}: until the broker's metadata
 * is current, it may not know that an operator has raised the time. Any thread may read it.
 */
public final class ExpiryTime implements LongSupplier {
    private static final long NEVER = Long.MAX_VALUE;

    private volatile long millis = NEVER;

    /** Takes the current setting, on the metadata loop. A shortened time takes effect at once. */
    public void update(long nextMillis, Coordinators<?> coordinators) {
        boolean shortened = millis != NEVER && nextMillis < millis;
        millis = nextMillis;
        if (shortened) {
            coordinators.expireNow();
        }
    }

    @Override
    public long getAsLong() {
        return millis;
    }
}
