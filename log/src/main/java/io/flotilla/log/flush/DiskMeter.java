package io.flotilla.log.flush;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Times the flush rounds of a disk, and derives how many bytes the next one may write and journal. Small rounds show the latency of a sync,
 * and the others the bandwidth. Thread-safe; rounds do not overlap.
 */
@NullMarked
final class DiskMeter {
    /** A round writes for so many sync latencies, within the bounds below, so that syncs take a small part of the disk's time. */
    private static final int LATENCIES_PER_ROUND = 4;

    private static final long MIN_WRITE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long MAX_WRITE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long MIN_BUDGET = 32 << 10;
    private static final long FIRST_BUDGET = 6 << 20;
    private static final long MAX_BUDGET = 256 << 20;

    /** The first budget is a guess that can cost a slow disk seconds, so rounds start smaller. */
    private static final long FIRST_PROVEN_BYTES = 512 << 10;

    private static final long SMALL_ROUND_BYTES = 64 << 10;
    private static final int SMALL_ROUND_SYNCS = 16;

    /** A saturated disk has no small rounds of its own, so one is forced after so many full ones. */
    private static final int FULL_ROUNDS_PER_PROBE = 32;

    private final LongSupplier nanoTime;
    private final FlushRules rules;

    private volatile long budget = FIRST_BUDGET;
    private volatile int syncCostBytes = FlushTarget.SYNC_COST_BYTES;
    private volatile long plannedBytes;
    private volatile long zeroBytes;
    private volatile long peakBytesPerSecond;
    private volatile long syncNanos;
    private volatile double busyShare;
    private volatile double saturatedShare;

    // Touched by the thread that begins or ends a round.
    private final SyncCost syncCost = new SyncCost();
    private final long[] latencies = new long[3];
    private int oldestLatency;
    private long endedAtNanos;
    private int fullRounds;

    /** Four times the largest round that ended in time, and at least {@link #FIRST_PROVEN_BYTES}. No round is larger. */
    private long provenBytes = FIRST_PROVEN_BYTES;

    /** Guards the fields below, which {@link #sample} shares with the rounds. */
    private final ReentrantLock lock = new ReentrantLock();

    private int syncs;
    private long syncedBytes;
    private boolean running;
    private boolean full;
    private long begunAtNanos;
    private long sampledAtNanos;
    private long busyNanos;
    private long saturatedNanos;

    DiskMeter(LongSupplier nanoTime, FlushRules rules) {
        this.rules = rules;
        this.nanoTime = nanoTime;
        this.sampledAtNanos = nanoTime.getAsLong();
        this.endedAtNanos = sampledAtNanos;
    }

    /** The most bytes of one log that the next round should journal. Only between rounds. */
    int journalLimit(long round) {
        return rules.journalLimit(syncCost.journalLimit(), round);
    }

    /** See {@link SyncCost#bytes}. */
    int syncCostBytes() {
        return syncCostBytes;
    }

    /** The bytes that the next round may write. */
    long budget() {
        if (!rules.boundsFlushRounds()) {
            return Long.MAX_VALUE;
        }
        return isProbing() ? MIN_BUDGET : Math.min(budget, provenBytes);
    }

    private boolean isProbing() {
        return fullRounds >= FULL_ROUNDS_PER_PROBE;
    }

    /** @param leavesWork whether the budget kept some work out of the round */
    void beginRound(long bytes, boolean leavesWork) {
        plannedBytes = bytes;
        zeroBytes = 0;
        lock.lock();
        try {
            syncs = 0;
            syncedBytes = 0;
            running = true;
            full = leavesWork;
            begunAtNanos = nanoTime.getAsLong();
        } finally {
            lock.unlock();
        }
    }

    /** Counts a sync that wrote so many bytes. */
    void synced(long bytes) {
        lock.lock();
        try {
            syncs++;
            syncedBytes += bytes;
        } finally {
            lock.unlock();
        }
    }

    /** The round wrote zeros to extend the redo journal. They take bandwidth, but are no part of a budget. */
    void journalGrew(long bytes) {
        zeroBytes = bytes;
    }

    /** A write of this round failed, as on a full disk. Its planned bytes took no time, so they say nothing about the disk's speed. */
    void stalled() {
        plannedBytes = 0;
    }

    void endRound() {
        lock.lock();
        try {
            long now = nanoTime.getAsLong();
            countRoundUntil(now);
            running = false;
            learn(now - begunAtNanos);
            if (syncs > 0) {
                learnSyncCost(now - begunAtNanos, begunAtNanos - endedAtNanos);
                endedAtNanos = now;
            }
        } finally {
            lock.unlock();
        }
    }

    private void learnSyncCost(long tookNanos, long idleNanos) {
        // The journal syncs its growth before its frame, so such a round has two latencies: it counts as the mean of
        // two.
        double parts = zeroBytes > 0 ? 2 : 1;
        syncCost.addRound(
                (syncedBytes + zeroBytes) / parts, (syncs + parts - 1) / parts, tookNanos / parts, idleNanos / parts);
        syncCostBytes = syncCost.bytes();
    }

    private void learn(long tookNanos) {
        long reached = (long) (syncedBytes * 1e9 / Math.max(1, tookNanos));
        if (reached > peakBytesPerSecond) {
            peakBytesPerSecond = reached;
        }
        boolean probed = isProbing();
        boolean small = syncedBytes <= SMALL_ROUND_BYTES && syncs <= SMALL_ROUND_SYNCS;
        if (small && syncs > 0) {
            addLatency(tookNanos);
        }
        if (small || probed) {
            fullRounds = 0;
        } else if (full) {
            fullRounds++;
        }
        if (!probed && (full || !small)) {
            resize(Math.max(plannedBytes, syncedBytes), tookNanos);
        }
    }

    /** Keeps the median of the last three, which ignores a single pause. */
    private void addLatency(long nanos) {
        latencies[oldestLatency] = nanos;
        oldestLatency = (oldestLatency + 1) % latencies.length;
        syncNanos = clamp(latencies[0], Math.min(latencies[1], latencies[2]), Math.max(latencies[1], latencies[2]));
    }

    /** Takes limited steps, because a pause or a device's cache can make one round untypical. */
    private void resize(long bytes, long tookNanos) {
        long before = budget;
        long fitting = (long) ((double) bytes * roundNanos() / Math.max(1, tookNanos));
        long next = tookNanos > roundNanos() ? clamp(fitting, before / 4, before) : clamp(fitting, before, before * 2);
        budget = clamp(next, MIN_BUDGET, MAX_BUDGET);
        if (tookNanos <= roundNanos()) {
            provenBytes = Math.max(provenBytes, 4 * bytes);
        }
    }

    /** How long a full round should take. */
    private long roundNanos() {
        return syncNanos + clamp(LATENCIES_PER_ROUND * syncNanos, MIN_WRITE_NANOS, MAX_WRITE_NANOS);
    }

    private void countRoundUntil(long now) {
        long uncounted = Math.max(0, Math.min(now - begunAtNanos, now - sampledAtNanos));
        busyNanos += uncounted;
        if (full || now - begunAtNanos > roundNanos()) {
            saturatedNanos += uncounted;
        }
    }

    /** Computes the shares of the time since the last call. */
    void sample() {
        lock.lock();
        try {
            long now = nanoTime.getAsLong();
            if (running) {
                countRoundUntil(now);
            }
            double period = (double) Math.max(1, now - sampledAtNanos);
            busyShare = Math.min(1, busyNanos / period);
            saturatedShare = Math.min(1, saturatedNanos / period);
            busyNanos = 0;
            saturatedNanos = 0;
            sampledAtNanos = now;
        } finally {
            lock.unlock();
        }
    }

    DiskLoad load() {
        long bytesPerSecond = Math.max(1, budget * TimeUnit.SECONDS.toNanos(1) / roundNanos());
        return new DiskLoad(
                bytesPerSecond, Math.min(bytesPerSecond, peakBytesPerSecond), syncNanos, busyShare, saturatedShare);
    }

    private static long clamp(long value, long min, long max) {
        return Math.max(min, Math.min(value, max));
    }
}
