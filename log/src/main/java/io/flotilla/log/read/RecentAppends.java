package io.flotilla.log.read;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Knows which entries this process appended to a log lately. An entry is recent for at least one period of 5 s, and for less than two.
 * It needs no timer, so an idle log costs nothing. Not thread-safe.
 */
@NullMarked
public final class RecentAppends {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long NONE = Long.MAX_VALUE;

    private final LongSupplier nanoTime;

    // The first index and the start of the last two periods. A period starts with an append.
    private long currentIndex = NONE;
    private long currentNanos;
    private long previousIndex = NONE;
    private long previousNanos;

    public RecentAppends(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** The log has appended entries from this index on. */
    public void add(long firstIndex) {
        long now = nanoTime.getAsLong();
        // A lower index is the first append, or follows a truncation.
        if (firstIndex < currentIndex || now - currentNanos >= PERIOD_NANOS) {
            previousIndex = currentIndex;
            previousNanos = currentNanos;
            currentIndex = firstIndex;
            currentNanos = now;
        }
    }

    public boolean contains(long index) {
        if (index >= currentIndex) {
            return isRecent(currentNanos);
        }
        return index >= previousIndex && isRecent(previousNanos);
    }

    private boolean isRecent(long periodStartNanos) {
        return nanoTime.getAsLong() - periodStartNanos < 2 * PERIOD_NANOS;
    }
}
