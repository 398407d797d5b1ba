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
    /** @param listedIndex index of the last entry of the segments that are closed in it */
    private record Pending(long index, long listedIndex, byte[] bytes, List<Long> dropped) {}

    private final Deque<Pending> queue = new ArrayDeque<>(0);
    private final Executor remover;
    private final LogRules rules;
    private long listedIndex;

    /**
     * @param remover frees the space of segments, in the background
     * @param listedIndex index of the last entry of the segments that are closed in the newest snapshot that is written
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
                state.lastIndex(), state.active().baseIndex() - 1, rules.encode(state.snapshot()), dropped));
    }

    /** Has the last one written whose index is committed; it stands for those before it. */
    void writeCommitted(long committedIndex, LogWriter writer) {
        Pending last = null;
        List<Long> dropped = new ArrayList<>();
        while (!queue.isEmpty() && queue.peek().index() <= committedIndex) {
            last = queue.remove();
            dropped.addAll(last.dropped());
        }
        if (last != null) {
            writer.steps().snapshot(last.index(), last.bytes(), dropped, remover);
            listedIndex = last.listedIndex();
            writer.kick();
        }
    }

    /** Whether none waits. */
    boolean isEmpty() {
        return queue.isEmpty();
    }

    /**
     * Index of the last entry of the segments that are closed in the newest snapshot that is written, or will be before anything
     * that is queued from now on.
     */
    long listedIndex() {
        return listedIndex;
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
    }
}
