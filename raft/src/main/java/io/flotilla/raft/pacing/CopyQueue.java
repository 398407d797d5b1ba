package io.flotilla.raft.pacing;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * A shard's turns at copying old entries to new replicas, which wait for the broker's {@link CopyRate}. In a turn, a leader reads entries,
 * or a follower lets its leader read more. The shard pays after each read and then pauses, so busy shards take turns and a single one gets
 * the whole rate. Used on the shard's loop only.
 */
@NullMarked
public final class CopyQueue {
    private static final int READS_PER_SECOND = 50;

    private final ReadQueue<Runnable> waiting = new ReadQueue<>();
    private final LongSupplier nanoTime;
    private final Runnable onWaiting;
    private CopyRate rate = CopyRate.UNLIMITED;
    private long resumeNanos;

    /** A read began since the last tick and is not paid for yet. One that hangs or is cancelled delays the next by a tick only. */
    private boolean unpaid;

    private boolean releasing;

    /** @param onWaiting runs whenever a read has to wait for a tick */
    public CopyQueue(LongSupplier nanoTime, Runnable onWaiting) {
        this.nanoTime = nanoTime;
        this.onWaiting = onWaiting;
    }

    public void setRate(CopyRate newRate) {
        rate = newRate;
        resumeNanos = nanoTime.getAsLong();
        release();
    }

    public boolean isLimited() {
        return rate.bytesPerSecond() != Long.MAX_VALUE;
    }

    /** The size of a read that keeps the traffic even. */
    public int readBytes(int maxBytes) {
        return (int) Math.min(maxBytes, Math.max(1, rate.bytesPerSecond() / READS_PER_SECOND));
    }

    /** Runs a read now or later. */
    public void add(ReadRank rank, Runnable read) {
        waiting.add(read, rank);
        release();
        if (!isEmpty()) {
            onWaiting.run();
        }
    }

    public boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Pays for a finished read. */
    public void pay(int bytes) {
        long pauseMs = rate.bucket().applyAsLong(bytes);
        resumeNanos = nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(pauseMs);
        unpaid = false;
        release();
    }

    public void tick() {
        unpaid = false;
        release();
    }

    private void release() {
        if (releasing) {
            return;
        }
        releasing = true;
        try {
            while (!waiting.isEmpty() && mayRead()) {
                unpaid = true;
                waiting.remove().run();
            }
        } finally {
            releasing = false;
        }
    }

    private boolean mayRead() {
        return !isLimited() || (!unpaid && nanoTime.getAsLong() - resumeNanos >= 0);
    }
}
