package io.flotilla.log;

import io.flotilla.log.segment.LogState;
import io.flotilla.log.segment.Segment;
import io.flotilla.log.write.LogSteps;
import io.flotilla.log.write.LogWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Snapshots that were taken and wait for their index to be committed: only then may they be written, because recovery takes
 * what a snapshot says for final. Segments that retention dropped go when the snapshot that no longer lists them is there.
 * Not thread-safe.
 */
final class PendingSnapshots {
    /**
     * @param listedIndex index up to which it lists the segments as closed, and with their present sizes
     * @param appendedBytes {@link LogState#appendedBytes} when it was taken
     */
    private record Pending(long index, long listedIndex, long appendedBytes, byte[] bytes, List<Long> dropped) {
        Pending listingUpTo(long limit) {
            return new Pending(index, Math.min(listedIndex, limit), appendedBytes, bytes, dropped);
        }
    }

    private final Deque<Pending> queue = new ArrayDeque<>(0);
    private final Executor remover;
    private final LogRules rules;
    private long listedIndex;

    // Of the newest snapshot that this has passed to the writer; 0 before the first.
    private long newestIndex;
    private long newestAppendedBytes;
    private int newestSize;

    /** Null if nobody waits. */
    private Runnable afterWrite;

    /**
     * @param remover frees the space of segments, in the background
     * @param listedIndex see {@link #listedIndex()}
     */
    PendingSnapshots(Executor remover, long listedIndex, LogRules rules) {
        this.rules = rules;
        this.remover = remover;
        this.listedIndex = listedIndex;
    }

    /** Takes a snapshot of the state now. */
    void take(LogState state, List<Segment> dropped) {
        add(state, LogSteps.baseOffsets(dropped));
    }

    private void add(LogState state, List<Long> dropped) {
        queue.add(new Pending(
                state.lastIndex(),
                state.active().baseIndex() - 1,
                state.appendedBytes(),
                rules.encode(state.snapshot()),
                dropped));
    }

    /** Has the last one written whose index is committed; it stands for those before it. */
    void writeCommitted(long committedIndex, LogWriter writer) {
        if (queue.isEmpty()) {
            return;
        }
        Pending last = null;
        List<Long> dropped = new ArrayList<>();
        while (!queue.isEmpty() && queue.peek().index() <= committedIndex) {
            last = queue.remove();
            dropped.addAll(last.dropped());
        }
        if (last != null) {
            writer.steps().snapshot(last.index(), last.bytes(), dropped, remover);
            listedIndex = last.listedIndex();
            newestIndex = last.index();
            newestAppendedBytes = last.appendedBytes();
            newestSize = last.bytes().length;
            if (afterWrite != null) {
                writer.steps().finish(afterWrite);
                afterWrite = null;
            }
            writer.kick();
        }
    }

    /** Runs a task on the loop once the next snapshot is durable. Replaces an earlier task. */
    void afterNextWrite(Runnable task) {
        afterWrite = task;
    }

    long newestIndex() {
        return newestIndex;
    }

    /** In bytes. */
    int newestSize() {
        return newestSize;
    }

    /** What recovery would replay; truncated batches still count. */
    long bytesAfterNewest(LogState state) {
        return state.appendedBytes() - newestAppendedBytes;
    }

    /** Whether none waits. */
    boolean isEmpty() {
        return queue.isEmpty();
    }

    /**
     * Index up to which the newest snapshot lists the segments as closed, and with their present sizes. That snapshot is written, or will
     * be before anything that is queued from now on.
     */
    long listedIndex() {
        return listedIndex;
    }

    /** Compaction has replaced the segment that begins at this index, so all snapshots so far list its old size. */
    void compactedFrom(long baseIndex) {
        listedIndex = Math.min(listedIndex, baseIndex - 1);
        for (int i = queue.size(); i > 0; i--) {
            queue.add(queue.remove().listingUpTo(baseIndex - 1));
        }
    }

    /** Forgets those that stand for entries just truncated; what they were to drop is dropped with one of the state now. */
    void truncatedFrom(long index, LogState state) {
        List<Long> dropped = new ArrayList<>();
        while (!queue.isEmpty() && queue.peekLast().index() >= index) {
            dropped.addAll(0, queue.removeLast().dropped());
        }
        if (!dropped.isEmpty()) {
            add(state, dropped);
        }
    }

    /** Has the last snapshot of a log written, whose state is all committed, in place of those that wait. */
    void writeLast(LogState state, LogWriter writer) {
        List<Long> dropped = new ArrayList<>();
        queue.forEach(pending -> dropped.addAll(pending.dropped()));
        queue.clear();
        writer.steps().snapshot(state.lastIndex(), rules.encode(state.snapshot()), dropped, remover);
    }

    /** Forgets all: the log was replaced by a snapshot at this index. */
    void replacedAt(long index) {
        queue.clear();
        listedIndex = index;
        newestAppendedBytes = 0;
    }
}
