package io.flotilla.log.segment;

import io.flotilla.log.index.AbortIndex;
import io.flotilla.log.index.AbortedTransactions;
import io.flotilla.log.index.RaftEntries;
import io.flotilla.log.index.TermStarts;
import io.flotilla.log.mirror.MirrorCodec;
import io.flotilla.log.mirror.MirrorHistory;
import io.flotilla.log.mirror.MirrorMark;
import io.flotilla.log.model.Configuration;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.producer.ProducerState;
import io.flotilla.log.producer.Transactions;
import io.flotilla.log.remote.ManifestCodec;
import io.flotilla.log.remote.ManifestState;
import io.flotilla.log.snapshot.CompactionMarks;
import io.flotilla.log.snapshot.SegmentState;
import io.flotilla.log.snapshot.Snapshot;
import io.flotilla.wire.record.RaftEntryBatch;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayList;
import java.util.List;

/**
 * All that a log knows about its entries beside their bytes: where they are, which are Raft's, terms, producers. Appending,
 * truncating and replaying after a crash go through here, so they cannot disagree. No I/O. Not thread-safe.
 */
public final class LogState {
    private final RaftEntries raftEntries;
    private final TermStarts termStarts;
    private final ProducerState producers;
    private final Configurations configurations;
    /** Never empty. */
    private final Segments segments = new Segments();

    private final ManifestState manifest;
    private final MirrorHistory mirror;

    private CompactionMarks compaction;
    private final UncommittedBatches uncommitted = new UncommittedBatches();

    /** A Raft entry that raises the log start offset once it is committed. */
    private record LogStart(long index, long offset) {}

    /** Those not committed, by index. */
    private final List<LogStart> logStarts = new ArrayList<>();

    /** Never falls. Above the high watermark only while a follower catches up after a snapshot. */
    private long logStartOffset;
    /** At least the active segment's base index minus 1. No term starts after it. */
    private long lastIndex;
    /** The offset after {@link #lastIndex}. */
    private long endOffset;
    /** From {@code firstIndex() - 1} to {@link #lastIndex}. Never falls. */
    private long committedIndex;
    /** The stable offset at the last assertion; nothing else uses it. */
    private long assertedStableOffset = Long.MIN_VALUE;

    private long listedIndex;
    private long appendedBytes;

    /** The parts of a snapshot that change when a log does more than elect leaders. */
    private record Outline(long logStartOffset, long endOffset, int segments, CompactionMarks compaction) {}

    /** As of the snapshot that this state began with; null if that one must be replaced. */
    private Outline loaded;

    /** The state as of a snapshot. The index of its last segment is still to be restored if the segment has records. */
    public LogState(Snapshot snapshot) {
        raftEntries = snapshot.raftEntries();
        termStarts = snapshot.termStarts();
        producers = snapshot.producers();
        configurations = new Configurations(snapshot.configurations());
        logStartOffset = snapshot.logStartOffset();
        lastIndex = snapshot.index();
        endOffset = snapshot.endOffset();
        committedIndex = snapshot.index();
        compaction = snapshot.compaction();
        manifest = new ManifestState(snapshot.manifest());
        mirror = snapshot.mirror();
        for (SegmentState state : snapshot.segments()) {
            segments.begin(state.size() == 0 ? new Segment(state.baseOffset(), state.baseIndex()) : new Segment(state));
        }
        listedIndex = active().baseIndex() - 1;
        configurations.dropSuperseded(committedIndex, segments);
        loaded = outline();
    }

    private Outline outline() {
        return new Outline(logStartOffset, endOffset, segments.size(), compaction);
    }

    /** Whether only Raft's own entries follow the snapshot that this state began with: replaying them is cheaper than a new one. */
    public boolean isIdleSinceSnapshot() {
        return outline().equals(loaded);
    }

    /** The snapshots on disk are not to be relied on again. */
    public void needsSnapshot() {
        loaded = null;
    }

    public long logStartOffset() {
        return logStartOffset;
    }

    public long endOffset() {
        return endOffset;
    }

    public long firstIndex() {
        return segments.get(0).baseIndex();
    }

    public long lastIndex() {
        return lastIndex;
    }

    public long committedIndex() {
        return committedIndex;
    }

    /** Index up to which the snapshot that this was restored from lists the segments as closed, and with their present sizes. */
    public long listedIndex() {
        return listedIndex;
    }

    /** Bytes appended or replayed since the snapshot that this state began with. Never falls. */
    public long appendedBytes() {
        return appendedBytes;
    }

    /** The part of {@link #appendedBytes} that came before the first uncommitted batch. */
    public long committedBytes() {
        return uncommitted.committedBytes(appendedBytes);
    }

    /** How far compaction has come. */
    public CompactionMarks compaction() {
        return compaction;
    }

    public ManifestState manifest() {
        return manifest;
    }

    public MirrorHistory mirror() {
        return mirror;
    }

    public RaftEntries raftEntries() {
        return raftEntries;
    }

    public TermStarts termStarts() {
        return termStarts;
    }

    public ProducerState producers() {
        return producers;
    }

    public Transactions transactions() {
        return producers.transactions();
    }

    /** The offset after the last committed record. */
    public long highWatermark() {
        return raftEntries.offsetAfter(committedIndex);
    }

    /**
     * The next aborted transactions to move from the heap to a file, or null. A closed segment gives up all of its own, and the active
     * one at least {@code minEntries}.
     */
    public AbortIndex.Append nextAbortAppend(int minEntries) {
        AbortedTransactions recent = transactions().aborted().recent();
        if (recent.isEmpty()) {
            return null;
        }
        int number = segments.holding(raftEntries.indexOf(recent.get(0).markerOffset()));
        long end = Math.min(endOffsetOf(number), highWatermark());
        boolean complete = number + 1 < segments.size() && end == endOffsetOf(number);
        return transactions().aborted().nextAppend(segments.get(number).baseOffset(), end, complete ? 1 : minEntries);
    }

    public Configurations configurations() {
        return configurations;
    }

    public Segments segments() {
        return segments;
    }

    public Segment active() {
        return segments.active();
    }

    /** Offset after the last record of a segment. */
    public long endOffsetOf(int segment) {
        return segment + 1 < segments.size() ? segments.get(segment + 1).baseOffset() : endOffset;
    }

    /** Begins a new segment at the end of the log. */
    public Segment roll() {
        if (endOffset == active().baseOffset()) {
            throw new IllegalStateException("Segment " + endOffset + " has no records to close it for");
        }
        Segment segment = new Segment(endOffset, lastIndex + 1);
        segments.begin(segment);
        assert holdsInvariants(segments.size() - 2);
        return segment;
    }

    /** What keeps a batch from being the log's next, or null. */
    public String objection(RecordBatch batch) {
        if (batch.baseOffset() != endOffset) {
            return "base offset " + batch.baseOffset() + " where " + endOffset + " belongs";
        }
        String wrongTerm = TermRule.objection(batch, termStarts.lastTerm());
        if (wrongTerm != null) {
            return wrongTerm;
        }
        if (!batch.isRaftEntry() && batch.lastOffsetDelta() < 0) {
            return "last offset delta " + batch.lastOffsetDelta();
        }
        return null;
    }

    /** Takes the next batch into the active segment; it must have its offset and term. */
    public void append(RecordBatch batch, LogConfig config, long nowMs) {
        String objection = objection(batch);
        if (objection != null) {
            throw new IllegalStateException("Batch at index " + (lastIndex + 1) + ": " + objection);
        }
        RaftEntryBatch raftEntry = batch.isRaftEntry() ? RaftEntryBatch.parse(batch) : null;
        Segment active = active();
        long firstIndex = lastIndex + 1;
        long bytesBefore = appendedBytes;
        appendedBytes += batch.sizeInBytes();
        if (firstIndex > committedIndex) {
            uncommitted.add(firstIndex, active, bytesBefore);
        }
        termStarts.append(batch.partitionLeaderEpoch(), firstIndex, endOffset);
        if (raftEntry != null) {
            lastIndex = firstIndex;
            raftEntries.add(firstIndex);
            note(raftEntry, batch.partitionLeaderEpoch());
            active.appendRaftEntry(batch.sizeInBytes(), nowMs);
            assert holdsInvariants(segments.size() - 1);
            return;
        }
        lastIndex += batch.offsetCount();
        endOffset = batch.nextOffset();
        producers.append(batch, lastIndex, committedIndex, nowMs);
        if (batch.isTransactional()) {
            transactions().locate(batch.producerId(), batch.baseOffset(), bytesBefore);
        }
        active.appendRecords(
                batch.sizeInBytes(), batch.lastOffset(), batch.latestTimestamp(), config.indexIntervalBytes(), nowMs);
        if (batch.recordCount() > 0) {
            active.appendedAt(nowMs);
        }
        if (batch.isCompacted()) {
            altered(endOffset);
        }
        assert holdsInvariants(segments.size() - 1);
    }

    /** Other replicas may hold other bytes below an offset. */
    private void altered(long offset) {
        compaction = compaction.withAlteredTo(Math.max(compaction.alteredTo(), offset));
    }

    /** The records that failovers gave up below an offset are gone from the files. */
    public void removed(long offset) {
        compaction = compaction.withRemovedTo(offset);
    }

    /** The keys of all records below an offset were looked at by a compaction. */
    public void cleaned(long offset) {
        compaction = compaction.withCleanedTo(Math.max(compaction.cleanedTo(), offset));
        // Their records are gone. A later pass removes the markers, and a consumer must never get a range without its
        // marker.
        transactions().forgetAbortedBelow(offset);
    }

    /**
     * Compaction has made one segment of several closed neighbours, or of one.
     *
     * @param from position of the first in {@link #segments}
     * @param to position after the last; another segment stands there
     */
    public void compacted(int from, int to, SegmentState state) {
        segments.replaceClosed(from, to, state);
        listedIndex = Math.min(listedIndex, state.baseIndex() - 1);
        altered(endOffsetOf(from));
        assert holdsInvariants(0);
    }

    private void note(RaftEntryBatch entry, int term) {
        switch (entry.type()) {
            case VOTERS -> configurations.append(new Configuration(lastIndex, ByteBufUtil.getBytes(entry.value())));
            case LOG_START -> logStarts.add(new LogStart(lastIndex, entry.logStartOffset()));
            case MANIFEST -> manifest.append(lastIndex, term, ManifestCodec.decode(entry.value()));
            case MIRROR -> note(MirrorCodec.decode(entry.value()));
            case RESTORED -> producers.clear(lastIndex);
            case LEADER_CHANGE -> {
                long firstLocal = segments.get(0).baseOffset();
                if (manifest.openTerm(lastIndex, term, endOffset, firstLocal)) {
                    logStarts.add(new LogStart(lastIndex, firstLocal));
                }
            }
        }
    }

    private void note(MirrorMark mark) {
        mirror.append(lastIndex, mark, committedIndex, index -> index < firstIndex() ? -1 : segments.holding(index));
        if (mark.clearsProducers()) {
            producers.clear(lastIndex);
        }
    }

    /**
     * Removes the batch that begins at an index, and all after it.
     *
     * @param sequencesFrom what is known of producers from this index on is forgotten
     * @return the segments removed with it, newest first; the active segment has the size it is to be cut to
     */
    public List<Segment> truncateFrom(long index, long sequencesFrom) {
        int number = index > committedIndex ? uncommitted.find(index) : -1;
        if (number < 0) {
            throw new IllegalArgumentException("Cannot truncate from index " + index + ": committed to "
                    + committedIndex + ", last " + lastIndex + ", or not the begin of a batch");
        }
        List<Segment> removed = new ArrayList<>();
        while (active().baseIndex() > index) {
            removed.add(segments.removeActive());
        }
        long offset = raftEntries.offsetAfter(index - 1);
        active().truncate(
                        uncommitted.position(number),
                        offset,
                        uncommitted.maxTimestampBefore(number),
                        uncommitted.maxTimestampOffsetBefore(number));
        uncommitted.truncate(number);
        raftEntries.truncateFrom(index);
        termStarts.truncateFrom(index);
        producers.truncateFrom(sequencesFrom);
        transactions().truncateFrom(offset);
        configurations.truncateFrom(index);
        logStarts.removeIf(start -> start.index() >= index);
        manifest.truncateFrom(index);
        mirror.truncateFrom(index);
        lastIndex = index - 1;
        endOffset = offset;
        compaction = compaction.withAlteredTo(Math.min(compaction.alteredTo(), offset));
        assert holdsInvariants(segments.size() - 1);
        return removed;
    }

    /**
     * Everything up to an index is committed and will not be truncated. A batch of which that is only a part is not committed yet: a leader
     * that has several, where compaction has made one of them here, may know only some to be.
     */
    public void committed(long index) {
        if (index > committedIndex) {
            long reached = uncommitted.committed(Math.min(index, lastIndex), lastIndex);
            assert reached >= committedIndex : "Commit index falls from " + committedIndex + " to " + reached;
            committedIndex = reached;
            manifest.commit(committedIndex);
            producers.committed(committedIndex);
            if (transactions().hasEnded()) {
                transactions().committed(highWatermark());
            }
            assert holdsInvariants(segments.size() - 1);
        }
    }

    /** Frees the space that a backlog of uncommitted batches took, if all are committed. */
    public void shrink() {
        uncommitted.shrink();
    }

    /** The log start offset that committed entries ask for: {@link #advanceLogStart} to it. Each entry is told once. */
    public long takeLogStart() {
        long start = logStartOffset;
        while (!logStarts.isEmpty() && logStarts.get(0).index() <= committedIndex) {
            start = Math.max(start, logStarts.remove(0).offset());
        }
        return start;
    }

    /** The log start offset once the whole log is committed. */
    public long latestLogStart() {
        return logStarts.stream().mapToLong(LogStart::offset).reduce(logStartOffset, Math::max);
    }

    /** Frees the indexes of closed segments that cannot change and whose index files are written. */
    public void dropIndexes(long durableIndex) {
        segments.dropIndexes(Math.min(durableIndex, committedIndex));
    }

    /** Raises the log start offset. Segments below it stay until {@link #removeSegmentsBelow}. */
    public void advanceLogStart(long offset) {
        logStartOffset = Math.max(logStartOffset, offset);
    }

    /**
     * Takes out the segments that hold nothing at or above an offset.
     *
     * @return those segments, oldest first
     */
    public List<Segment> removeSegmentsBelow(long offset) {
        int gone = segments.countBelow(offset, committedIndex);
        List<Segment> removed = segments.removeClosed(0, gone);
        if (gone > 0) {
            raftEntries.dropBefore(firstIndex());
            termStarts.dropBefore(firstIndex());
            transactions().forgetAbortedBelow(segments.get(0).baseOffset());
            configurations.dropBefore(firstIndex());
            assert holdsInvariants(0);
        }
        return removed;
    }

    /** Describes which indexes, offsets or segments are out of order, or returns null. Only a snapshot from outside can cause that. */
    public String disorder() {
        return disorder(0);
    }

    private String disorder(int fromSegment) {
        if (committedIndex < firstIndex() - 1 || committedIndex > lastIndex || active().baseIndex() > lastIndex + 1) {
            return "indexes out of order: first " + firstIndex() + ", committed " + committedIndex + ", last "
                    + lastIndex + ", active segment " + active().baseIndex();
        }
        if (endOffset != raftEntries.offsetAfter(lastIndex)) {
            return "end offset " + endOffset + " does not follow index " + lastIndex;
        }
        if (termStarts.termAt(lastIndex) != termStarts.lastTerm()) {
            return "term " + termStarts.lastTerm() + " starts after the last index " + lastIndex;
        }
        for (int i = fromSegment; i < segments.size(); i++) {
            Segment segment = segments.get(i);
            if (segment.baseOffset() != raftEntries.offsetAfter(segment.baseIndex() - 1)
                    || (i > 0 && segment.baseOffset() <= segments.get(i - 1).baseOffset())) {
                return "segment " + segment.baseOffset() + " at index " + segment.baseIndex() + " is out of order";
            }
        }
        return null;
    }

    /** Asserts the order, of the segments only from a position on, and that consumers never see the stable offset fall. */
    private boolean holdsInvariants(int fromSegment) {
        String disorder = disorder(fromSegment);
        assert disorder == null : disorder;
        long stable = Math.min(transactions().firstUnstableOffset(), highWatermark());
        assert stable >= assertedStableOffset : "Stable offset falls from " + assertedStableOffset + " to " + stable;
        assertedStableOffset = stable;
        return true;
    }

    /**
     * The state as of the last index, for when that is committed. It shares its parts: encode it before anything changes.
     */
    public Snapshot snapshot() {
        return new Snapshot(
                lastIndex,
                termStarts.lastTerm(),
                latestLogStart(),
                segments.stream().map(Segment::state).toList(),
                raftEntries,
                termStarts,
                configurations,
                producers,
                compaction,
                manifest.latest(),
                mirror);
    }
}
