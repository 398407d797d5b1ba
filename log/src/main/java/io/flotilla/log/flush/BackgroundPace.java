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

    /** About half of what a small cloud volume delivers. */
    private static final double MIN_STEADY_BYTES_PER_SECOND = 64 << 20;

    private final LongSupplier nanoTime;
    private final RateLimiter steady;
    private volatile double steadyBytesPerSecond = MIN_STEADY_BYTES_PER_SECOND;
    private volatile double bytesPerSecond;

    /** Null while the disk has time to spare. */
    private volatile @Nullable RateLimiter limiter;

    private int calmSeconds;
    private int contendedSeconds;

    public BackgroundPace(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.steady = new RateLimiter(() -> steadyBytesPerSecond, 0, nanoTime);
    }

    /** To be called every second, by one thread at a time. */
    public void update(DiskLoad load) {
        bytesPerSecond = (double) load.bytesPerSecond() / FairQueue.RESERVED_PARTS;
        contendedSeconds = load.saturatedShare() >= CONTENDED_SHARE ? contendedSeconds + 1 : 0;
        if (contendedSeconds >= HOLD_SECONDS) {
            // Only lasting saturation shows the speed: a cloud volume serves short bursts far faster than it can go on.
            steadyBytesPerSecond = Math.max(MIN_STEADY_BYTES_PER_SECOND, load.bytesPerSecond() / 2.0);
        }
        if (contendedSeconds > 0) {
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

    /**
     * As {@link #record}, for work that could keep the disk busy for long. Light writes do not saturate the rounds, but would
     * queue behind such work. So it gets at most 64 MiB/s, or half of the speed that the disk last showed while saturated.
     */
    public long recordSteady(long bytes) {
        return Math.max(record(bytes), steady.record(bytes));
    }
}
