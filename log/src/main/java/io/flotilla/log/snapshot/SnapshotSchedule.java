package io.flotilla.log.snapshot;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.NullMarked;

/**
 * Chooses the logs of a directory that write a snapshot, so that a start after a crash has a bounded amount to replay. Every snapshot
 * costs about three syncs, so the logs with the most to replay go first. One thread at a time.
 */
@NullMarked
public final class SnapshotSchedule {
    /** A smaller replay costs the disk less than a snapshot does. */
    public static final long MIN_REPLAY_BYTES = 256 << 10;

    /** All logs together may have this many seconds of the disk's bandwidth to replay. */
    private static final int BUDGET_SECONDS = 20;

    /** On a faster disk, the processors limit a replay. */
    private static final long MAX_BYTES_PER_SECOND = 500_000_000;

    /** A snapshot after this many bytes costs about 1% of their writing, so each sweep takes it even within the budget. */
    private static final long LARGE_REPLAY_BYTES = 32 << 20;

    private static final int SWEEP_SECONDS = 30;

    /** The pace allows each log a snapshot this often. Even a saturated disk then averages half as many seconds of replay. */
    private static final int ROTATION_SECONDS = 32;

    private static final int MIN_PER_SECOND = 8;

    /** A second's snapshots run in chains of this length, so that they do not fill a flush round. */
    private static final int CHAIN_LENGTH = 8;

    /** A log, as any thread sees it. No method blocks. */
    public interface Target {
        /** About how many bytes follow its newest snapshot. */
        long replayBytes();

        /** False while a snapshot waits for its commit, or would cost more than it saves. */
        boolean wantsSnapshot();

        /** Takes a snapshot if it still wants one. Runs {@code next} afterwards, or never if the log fails or cannot commit. */
        void requestSnapshot(Runnable next);
    }

    /** Holds a value still for sorting. */
    private record Candidate(Target log, long replayBytes) {}

    private final long scale;
    private Queue<Target> chosen = new ConcurrentLinkedQueue<>();
    private long seconds;

    /** @param scale divides the sizes; 1, except in simulations */
    public SnapshotSchedule(long scale) {
        this.scale = scale;
    }

    /** To be called every second. Does not block. */
    public void tick(Iterable<? extends Target> logs, long diskBytesPerSecond) {
        chosen.clear();
        Queue<Target> queue = new ConcurrentLinkedQueue<>(choose(logs, diskBytesPerSecond));
        chosen = queue;
        for (int left = queue.size(); left > 0; left -= CHAIN_LENGTH) {
            requestNext(queue);
        }
    }

    private List<Target> choose(Iterable<? extends Target> logs, long diskBytesPerSecond) {
        long excess = -BUDGET_SECONDS * Math.min(diskBytesPerSecond, MAX_BYTES_PER_SECOND) / scale;
        int count = 0;
        List<Candidate> candidates = new ArrayList<>();
        for (Target log : logs) {
            count++;
            excess += log.replayBytes();
            if (log.wantsSnapshot()) {
                candidates.add(new Candidate(log, log.replayBytes()));
            }
        }
        long largeBytes = ++seconds % SWEEP_SECONDS == 0 ? LARGE_REPLAY_BYTES / scale : Long.MAX_VALUE;
        int limit = Math.max(MIN_PER_SECOND, count / ROTATION_SECONDS);
        candidates.sort(Comparator.comparingLong(Candidate::replayBytes).reversed());
        List<Target> result = new ArrayList<>();
        for (Candidate candidate : candidates) {
            if (result.size() == limit || (excess <= 0 && candidate.replayBytes < largeBytes)) {
                break;
            }
            result.add(candidate.log);
            excess -= candidate.replayBytes;
        }
        return result;
    }

    private static void requestNext(Queue<Target> queue) {
        Target log = queue.poll();
        if (log != null) {
            log.requestSnapshot(() -> requestNext(queue));
        }
    }
}
