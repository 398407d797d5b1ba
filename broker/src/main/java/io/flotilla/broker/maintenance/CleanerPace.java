package io.flotilla.broker.maintenance;

import io.flotilla.broker.env.Clock;
import io.flotilla.log.flush.BackgroundPace;
import io.flotilla.log.rate.AdjustableRate;
import java.util.OptionalDouble;
import org.jspecify.annotations.NullMarked;

/** The rate that all compactions of a broker share: the operator's, or else one that follows each disk. Thread-safe. */
@NullMarked
public final class CleanerPace {
    private static final long MAX_STEP_BYTES = 1 << 20;

    private final AdjustableRate configured;
    private volatile OptionalDouble bytesPerSecond = OptionalDouble.empty();

    public CleanerPace(OptionalDouble bytesPerSecond, Clock clock) {
        this.configured = new AdjustableRate(0, clock::nanoTime);
        set(bytesPerSecond);
    }

    /** Sets the operator's rate, or none. One thread at a time. */
    void set(OptionalDouble next) {
        configured.set((long) next.orElse(Double.MAX_VALUE));
        bytesPerSecond = next;
    }

    /** The bytes to read between two pauses. */
    long stepBytes() {
        return Math.max(1, Math.min(MAX_STEP_BYTES, (long) bytesPerSecond.orElse(MAX_STEP_BYTES)));
    }

    /** Records bytes that were read or written on a disk, and returns how many milliseconds the caller must pause. */
    long record(BackgroundPace disk, long bytes) {
        return bytesPerSecond.isEmpty()
                ? disk.recordSteady(bytes)
                : Math.max(configured.record(bytes), disk.record(bytes));
    }
}
