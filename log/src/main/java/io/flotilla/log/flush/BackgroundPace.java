package io.flotilla.log.flush;

import io.flotilla.log.rate.RateLimiter;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Paces the work that uses a disk outside its flush rounds: compaction, uploads, moves between directories and the scrub. It runs
 * freely while the rounds keep up, and shares a fixed part of the disk's speed while they do not. Thread-safe.
 */
@NullMarked
public final class BackgroundPace {
    private static final double CONTENDED_SHARE = 0.25;

    /** The limit outlasts the contention, because the limit may be what ended it. */
    private static final int HOLD_SECONDS = 5;

    private static final long MAX_PAUSE_MS = 10_000;

    private final LongSupplier nanoTime;
    private volatile double bytesPerSecond;

    /** Null while the disk has time to spare. */
    private volatile @Nullable RateLimiter limiter;

    private int calmSeconds;

    public BackgroundPace(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** To be called every second, by one thread at a time. */
    public void update(DiskLoad load) {
        bytesPerSecond = (double) load.bytesPerSecond() / FairQueue.RESERVED_PARTS;
        if (load.saturatedShare() >= CONTENDED_SHARE) {
            calmSeconds = 0;
            if (limiter == null) {
                limiter = new RateLimiter(() -> bytesPerSecond, 0, nanoTime);
            }
        } else if (limiter != null && ++calmSeconds >= HOLD_SECONDS) {
            limiter = null;
        }
    }

    /** Records bytes that were read or written, and returns how many milliseconds the caller must pause. */
    public long record(long bytes) {
        RateLimiter current = limiter;
        return current == null ? 0 : Math.min(MAX_PAUSE_MS, current.record(bytes));
    }
}
