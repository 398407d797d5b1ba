package io.flotilla.broker.balance;

import io.flotilla.log.flush.DiskLoad;
import io.flotilla.wire.message.DescribeLogDirsResponse.LogDir;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Decides whether one disk stays much slower than the other brokers' disks, from a comparison every second. Not thread-safe. */
@NullMarked
final class SlowDiskVerdict {
    private static final double SATURATED_SHARE = 0.7;
    private static final int SPARE_PERCENT = 50;
    private static final int SPEED_FACTOR = 2;

    private static final long SLOW_SYNC_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final double BUSY_SHARE = 0.5;
    private static final int SYNC_FACTOR = 5;

    private static final int SLOW_AFTER_SECONDS = 3;
    private static final int MIN_RECOVERY_SECONDS = 30;
    private static final int MAX_RECOVERY_SECONDS = 960;

    private boolean slow;
    private long slowerSeconds;
    private long goodSeconds;

    /** How long the disk must keep up to count as recovered. Each relapse doubles it; 0 for a disk without a recent past. */
    private int recoverySeconds;

    /** Whether the disk delays writes. Otherwise the peers need not be asked. */
    static boolean isStrained(DiskLoad load) {
        return isSaturated(load) || hasSlowSyncs(load);
    }

    private static boolean isSaturated(DiskLoad load) {
        return load.saturatedShare() >= SATURATED_SHARE;
    }

    private static boolean hasSlowSyncs(DiskLoad load) {
        return load.syncNanos() >= SLOW_SYNC_NANOS && load.busyShare() >= BUSY_SHARE;
    }

    /**
     * Takes this second's comparison, and returns whether the disk counts as slow.
     *
     * @param peers the other brokers' disks
     */
    boolean update(DiskLoad load, List<LogDir> peers) {
        // Older releases, failed disks and unused disks report no speed.
        List<LogDir> measured =
                peers.stream().filter(peer -> peer.bytesPerSecond() > 0).toList();
        boolean slower =
                measured.stream().filter(peer -> isMuchFaster(peer, load)).count() > measured.size() / 2;
        slowerSeconds = slower ? slowerSeconds + 1 : 0;
        if (slowerSeconds >= SLOW_AFTER_SECONDS) {
            if (!slow) {
                recoverySeconds = Math.max(MIN_RECOVERY_SECONDS, Math.min(2 * recoverySeconds, MAX_RECOVERY_SECONDS));
            }
            slow = true;
            goodSeconds = 0;
        } else if (!slower && ++goodSeconds >= recoverySeconds) {
            slow = false;
            if (goodSeconds >= 2 * MAX_RECOVERY_SECONDS) {
                recoverySeconds = 0;
            }
        }
        return slow;
    }

    private static boolean isMuchFaster(LogDir peer, DiskLoad load) {
        boolean writesFaster = isSaturated(load) && peer.bytesPerSecond() >= SPEED_FACTOR * load.bytesPerSecond();
        boolean syncsFaster = hasSlowSyncs(load) && SYNC_FACTOR * peer.syncNanos() <= load.syncNanos();
        return peer.saturatedPercent() < SPARE_PERCENT && (writesFaster || syncsFaster);
    }
}
