package io.flotilla.broker.logdir;

import io.flotilla.log.dir.LogDirectory;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Counts the moves to each log directory that have failed in a row, and derives the balancer's backoff. Thread-safe. */
@NullMarked
public final class MoveFailures {
    private static final long FIRST_BACKOFF_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Limits the backoff to 32 minutes. */
    private static final int MAX_DOUBLINGS = 5;

    private final LongSupplier nanoTime;
    private final Map<LogDirectory, Streak> streaks = new ConcurrentHashMap<>();

    private record Streak(int count, String cause, long lastNanos) {}

    /**
     * The recent failures of moves to one directory.
     *
     * @param count how many have failed in a row
     * @param cause of the last one, for people
     * @param backingOff whether the balancer must send no replica there yet
     */
    public record Report(int count, String cause, boolean backingOff) {}

    MoveFailures(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Returns how many moves to this directory have now failed in a row. */
    int failed(LogDirectory target, String cause) {
        long now = nanoTime.getAsLong();
        return streaks.merge(
                        target,
                        new Streak(1, cause, now),
                        (before, first) -> new Streak(before.count() + 1, cause, now))
                .count();
    }

    void succeeded(LogDirectory target) {
        streaks.remove(target);
    }

    /** Returns null if the last move succeeded, or if no retry has failed within twice the backoff. */
    public @Nullable Report of(LogDirectory target) {
        Streak streak = streaks.get(target);
        if (streak == null) {
            return null;
        }
        long backoff = FIRST_BACKOFF_NANOS << Math.min(streak.count() - 1, MAX_DOUBLINGS);
        long age = nanoTime.getAsLong() - streak.lastNanos();
        return age < 2 * backoff ? new Report(streak.count(), streak.cause(), age < backoff) : null;
    }
}
