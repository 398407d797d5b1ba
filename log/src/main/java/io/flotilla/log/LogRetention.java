package io.flotilla.log;

import io.flotilla.log.model.LogListener;
import io.flotilla.log.producer.ProducerState;
import io.flotilla.log.segment.LogState;
import io.flotilla.log.segment.RollRule;
import io.flotilla.log.segment.Segment;
import io.flotilla.log.write.LogWriter;
import java.util.List;

/**
 * The part of retention that is the log's: letting go of whole segments below the log start offset, and of producers that were silent too
 * long. What is to go is said elsewhere ({@link io.flotilla.log.compact.Retention}). A snapshot tells the next start of it. Touched by
 * the log's loop only.
 */
public final class LogRetention {
    /** So many producers may be read again after a crash though they were forgotten, or a quarter as many as the log still has. */
    static final int MOST_FORGOTTEN_PRODUCERS = 128;

    /** Bounds one call of {@link #forgetProducers}. */
    static final int PRODUCERS_PER_SLICE = 512;

    private final PartitionLog log;
    private final LogWriter writer;
    private final PendingSnapshots snapshots;
    private final LogRules rules;
    private final LogListener listener;

    /** The offset below which segments were last released. */
    private long releasedBelow;

    /** Those forgotten since that was last written down. */
    private int forgottenProducers;

    LogRetention(PartitionLog log, LogWriter writer, PendingSnapshots snapshots, LogRules rules, LogListener listener) {
        this.listener = listener;
        this.rules = rules;
        this.releasedBelow = rules.dropsSegmentsBelow(log.state());
        this.log = log;
        this.writer = writer;
        this.snapshots = snapshots;
    }

    /**
     * Raises the log start offset and lets go of whole segments below it. Remembered at the latest with the segments that
     * go; to have it remembered at once and on all replicas append a {@code LOG_START} entry instead, which does this when
     * it is committed.
     *
     * @param offset not above the high watermark; nothing happens if it is not above the log start offset
     */
    public void advanceLogStart(long offset) {
        assert offset <= Math.max(log.logStartOffset(), log.state().highWatermark())
                : "Log start " + offset + " after high watermark " + log.state().highWatermark();
        applyLogStart(offset);
    }

    /** Like {@link #advanceLogStart}, for the offset of a committed entry, which is another broker's input. */
    void applyLogStart(long offset) {
        LogState state = log.state();
        if (offset <= state.logStartOffset()) {
            return;
        }
        if (offset > state.endOffset()) {
            throw new IllegalArgumentException("Log start " + offset + " after log end " + state.endOffset());
        }
        state.advanceLogStart(offset);
        releaseSegments();
    }

    /** Drops the segments below the log start or the local start, if one of them has moved. */
    void releaseSegments() {
        LogState state = log.state();
        long offset = rules.dropsSegmentsBelow(state);
        if (offset == releasedBelow) {
            return;
        }
        releasedBelow = offset;
        boolean allGone = offset == state.endOffset() && state.committedIndex() == state.lastIndex();
        if (allGone && offset > state.active().baseOffset() && log.isUsable()) {
            // Else the active segment would be kept with nothing in it that counts.
            log.roll();
        }
        if (log.compaction().isSwapping()) {
            // During a swap the file of one that goes may hold records of the next one already, which stay.
            log.compaction().afterSwap(this::removeOldSegmentsAndReport);
        } else {
            removeOldSegments();
        }
    }

    private void removeOldSegmentsAndReport() {
        long firstIndex = log.firstIndex();
        removeOldSegments();
        if (log.firstIndex() > firstIndex) {
            listener.droppedSegments();
        }
    }

    /**
     * Closes the active segment if its first batch came this long ago. Retention deletes whole segments, so each new record would
     * otherwise keep the expired ones before it.
     */
    public void rollIfOlderThan(long ageMs, long nowMs) {
        if (log.isUsable() && RollRule.isActiveOlderThan(log.state(), ageMs, nowMs)) {
            log.roll();
            writer.kick();
        }
    }

    /** The time from which {@link #rollIfOlderThan} closes the active segment. */
    public long nextRollMs(long ageMs) {
        return RollRule.activeReachesAgeMs(log.state(), ageMs);
    }

    /** Drops the whole segments below the log start and the local start. */
    void removeOldSegments() {
        if (!log.isUsable()) {
            return;
        }
        List<Segment> removed = log.state().removeSegmentsBelow(rules.dropsSegmentsBelow(log.state()));
        if (!removed.isEmpty()) {
            writeSnapshot(removed);
        }
    }

    /**
     * Forgets idempotent producers that were silent for this long. Once they are many a snapshot says so: after a crash they
     * would all be read from the active segment again, which may be more than there is room for.
     *
     * @return true if this call did a full slice of work. The caller should call again, in another task of the loop.
     */
    public boolean forgetProducers(long nowMs, long silentMs) {
        if (!log.isUsable()) {
            return false;
        }
        ProducerState producers = log.state().producers();
        int count = producers.expire(
                nowMs, silentMs, log.config().maxProducerIds(), log.committedIndex(), PRODUCERS_PER_SLICE);
        forgottenProducers += count;
        if (count == PRODUCERS_PER_SLICE) {
            return true;
        }
        if (forgottenProducers < Math.max(MOST_FORGOTTEN_PRODUCERS, producers.size() / 4)) {
            return false;
        }
        forgottenProducers = 0;
        writeSnapshot(List.of());
        // The snapshot has encoded every producer that is left.
        return producers.size() >= PRODUCERS_PER_SLICE;
    }

    private void writeSnapshot(List<Segment> dropped) {
        snapshots.take(log.state(), dropped);
        snapshots.writeCommitted(log.committedIndex(), writer);
    }
}
