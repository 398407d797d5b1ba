package io.flotilla.log;

import io.flotilla.log.snapshot.SnapshotSchedule;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What recovery would replay of a log. The directory's {@link SnapshotSchedule} calls from any thread; the rest runs on the log's loop. */
@NullMarked
final class ReplayBacklog implements SnapshotSchedule.Target {
    private final PartitionLog log;
    private final PendingSnapshots snapshots;
    private final long minBytes;

    /** Null until the log starts. */
    private volatile @Nullable Executor loop;

    private volatile long bytes;
    private volatile boolean wantsSnapshot;

    ReplayBacklog(PartitionLog log, PendingSnapshots snapshots, LogRules rules) {
        this.log = log;
        this.snapshots = snapshots;
        this.minBytes = SnapshotSchedule.MIN_REPLAY_BYTES / rules.replayScale();
    }

    /** Takes a snapshot of what recovery has just replayed, so that a second crash does not repeat that work. */
    void start(Executor logLoop) {
        loop = logLoop;
        snapshot(() -> {});
    }

    /** Publishes the log's state to other threads. */
    void update() {
        long behind = snapshots.bytesAfterNewest(log.state());
        bytes = behind;
        wantsSnapshot =
                log.isUsable() && snapshots.isEmpty() && behind > Math.max(minBytes, 2L * snapshots.newestSize());
    }

    @Override
    public long replayBytes() {
        return bytes;
    }

    @Override
    public boolean wantsSnapshot() {
        return wantsSnapshot;
    }

    @Override
    public void requestSnapshot(Runnable next) {
        Executor started = loop;
        if (started != null) {
            started.execute(() -> snapshot(next));
        }
    }

    private void snapshot(Runnable next) {
        update();
        if (!wantsSnapshot) {
            next.run();
            return;
        }
        snapshots.take(log.state(), List.of());
        snapshots.afterNextWrite(next);
        snapshots.writeCommitted(log.committedIndex(), log.writer());
        log.settle();
    }
}
