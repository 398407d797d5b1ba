package io.flotilla.log.redo;

import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Sizes the laps of a {@link RedoJournal} by the load. During a lap, the checkpoint syncs each log of the previous one. So a lap grows until
 * it has {@link #BYTES_PER_LOG} for each of them, or lasts {@link #SECONDS_PER_LOG} for each. Durability does not depend on the size.
 *
 * <p>Any thread may set the bounds and read the size. Flush rounds call the rest, and do not overlap.
 */
@NullMarked
final class LapSize {
    /** 30 syncs per MB. A cloud volume has about 48 I/Os per MB that is written twice. */
    private static final long BYTES_PER_LOG = 32 << 10;

    /** Any disk can spare 100 syncs a second, so a slow load needs no larger journal. */
    private static final double SECONDS_PER_LOG = 0.01;

    /** The rate is that of so many recent bytes, so that a quiet past does not hide a burst. */
    private static final long SAMPLE_BYTES = 1 << 20;

    private final LongSupplier nanoTime;

    private volatile long minBytes;
    private volatile long maxBytes;

    /** 0 unless the load needs more than the minimum. It never falls within a lap, or the rest of the checkpoint would be due at once. */
    private volatile long grownBytes;

    private int previousLogs;
    private double bytesPerSecond;
    private long sampledBytes;
    private long sampleStartNanos;

    LapSize(LongSupplier nanoTime, long bytes) {
        this.nanoTime = nanoTime;
        this.sampleStartNanos = nanoTime.getAsLong();
        this.minBytes = bytes;
        this.maxBytes = bytes;
    }

    /** A minimum of 0 stops the journal at once. A lower maximum applies from the next lap. */
    void setBounds(long minBytes, long maxBytes) {
        this.minBytes = minBytes;
        this.maxBytes = maxBytes;
    }

    /** The size of the present lap. */
    long bytes() {
        long min = minBytes;
        return min == 0 ? 0 : Math.max(min, grownBytes);
    }

    long maxBytes() {
        return maxBytes;
    }

    /** The size that laps would have under a fast load on so many logs. */
    long bytesFor(long logs) {
        return Math.max(bytes(), Math.min(maxBytes, Math.min(logs, Integer.MAX_VALUE) * BYTES_PER_LOG));
    }

    /** A lap begins, after one with entries of so many logs. */
    void beginLap(int logs) {
        previousLogs = logs;
        grownBytes = neededBytes();
    }

    /** The journal has written a frame of this size. */
    void wrote(long bytes) {
        sampledBytes += bytes;
        if (sampledBytes >= SAMPLE_BYTES) {
            long now = nanoTime.getAsLong();
            bytesPerSecond = sampledBytes * 1e9 / Math.max(1, now - sampleStartNanos);
            sampledBytes = 0;
            sampleStartNanos = now;
            grownBytes = Math.max(grownBytes, neededBytes());
        }
    }

    private long neededBytes() {
        long bytesPerLog = (long) Math.min(BYTES_PER_LOG, bytesPerSecond * SECONDS_PER_LOG);
        long bytes = Math.min(maxBytes, previousLogs * bytesPerLog);
        return bytes > minBytes ? bytes : 0;
    }
}
