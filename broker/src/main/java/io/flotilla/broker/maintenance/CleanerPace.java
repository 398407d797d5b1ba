package io.flotilla.broker.maintenance;

import io.flotilla.broker.env.Clock;
import io.flotilla.log.flush.BackgroundPace;
import io.flotilla.log.rate.RateLimiter;
import java.util.OptionalDouble;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The rate that all compactions of a broker share: the operator's, or else one that follows each disk. Thread-safe. */
@NullMarked
public final class CleanerPace {
    private static final long MAX_STEP_BYTES = 1 << 20;

    private final @Nullable RateLimiter configured;
    private final long stepBytes;

    public CleanerPace(OptionalDouble bytesPerSecond, Clock clock) {
        this.configured =
                bytesPerSecond.isPresent() ? new RateLimiter(bytesPerSecond::getAsDouble, 0, clock::nanoTime) : null;
        this.stepBytes = Math.max(1, Math.min(MAX_STEP_BYTES, (long) bytesPerSecond.orElse(MAX_STEP_BYTES)));
    }

    /** The bytes to read between two pauses. */
    long stepBytes() {
        return stepBytes;
    }

    /** Records bytes that were read or written on a disk, and returns how many milliseconds the caller must pause. */
    long record(BackgroundPace disk, long bytes) {
        return configured == null ? disk.recordSteady(bytes) : Math.max(configured.record(bytes), disk.record(bytes));
    }
}
