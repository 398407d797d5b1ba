package io.flotilla.log;

import io.flotilla.log.index.EpochEnd;
import io.flotilla.log.index.TermStart;
import io.flotilla.log.mirror.MirrorHistory;
import io.flotilla.log.mirror.MirrorMark;
import io.flotilla.log.mirror.Removal;
import io.flotilla.log.model.Configuration;
import io.flotilla.log.model.LogId;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.model.RecordPosition;
import io.flotilla.log.model.SegmentInfo;
import io.flotilla.log.producer.ProducerState;
import io.flotilla.log.remote.EpochStart;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.segment.LogHeap;
import io.flotilla.log.segment.LogState;
import io.flotilla.log.segment.Segment;
import io.flotilla.log.segment.Selection;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** All that can be asked of a {@link PartitionLog} without changing it. Like that, it belongs to one loop. */
public abstract class LogView implements StoredRecords {
    private final LogId id;
    private LogState state;
    private final DiskProgress disk;
    private LogReads reads;
    private volatile long releasedOffset;

    LogView(LogId id, LogState state) {
        this.id = id;
        this.state = state;
        this.disk = new DiskProgress(state.lastIndex());
    }

    // ---- Positions

    public LogId id() {
        return id;
    }

    @Override
    public long logStartOffset() {
        return state.logStartOffset();
    }

    @Override
    public long localStartOffset() {
        return Math.max(state.logStartOffset(), state.segments().get(0).baseOffset());
    }

    @Override
    public Manifest manifest() {
        return state.manifest().committed();
    }

    /** Whose copy this log is or was; {@link #append} keeps it up to date. */
    public MirrorHistory mirror() {
        return state.mirror();
    }

    @Override
    public long logEndOffset() {
        return state.endOffset();
    }

    @Override
    public long firstIndex() {
        return state.firstIndex();
    }

    /** Index of the last entry; {@code firstIndex() - 1} when empty. */
    public long lastIndex() {
        return state.lastIndex();
    }

    /** Term of the last entry; 0 if there has never been one. */
    public int lastTerm() {
        return state.termStarts().lastTerm();
    }

    /** Everything up to here is durable (with {@code write.caching}: written). */
    public long durableIndex() {
        return disk.durableIndex();
    }

    @Override
    public long committedIndex() {
        return state.committedIndex();
    }

    /**
     * Term of an entry.
     *
     * @param index from {@code firstIndex() - 1} to {@code lastIndex()}
     */
    public int termAt(long index) {
        if (index < firstIndex() - 1 || index > lastIndex()) {
            throw new IllegalArgumentException(
                    "Index " + index + " is outside of " + firstIndex() + " to " + lastIndex());
        }
        return state.termStarts().termAt(index);
    }

    @Override
    public long offsetAfter(long index) {
        return state.raftEntries().offsetAfter(index);
    }

    /** Index of the record at an offset; for the log end offset the index it gets if it is appended next. */
    public long indexOf(long offset) {
        return state.raftEntries().indexOf(offset);
    }

    @Override
    public int epochAt(long offset) {
        return offset < localStartOffset() ? manifest().epochAt(offset) : termAt(indexOf(offset));
    }

    /** Where each term begins, oldest first. */
    public List<TermStart> termStarts() {
        return state.termStarts().list();
    }

    @Override
    public EpochEnd endOffsetForEpoch(int epoch) {
        EpochEnd local = state.termStarts().endOffset(epoch, state.endOffset());
        if (local.equals(EpochEnd.UNDEFINED) || epoch >= state.termStarts().firstTerm()) {
            return local;
        }
        // The segments no longer have this epoch, but the objects may.
        int found = epoch;
        for (EpochStart start : manifest().epochs()) {
            if (start.epoch() > epoch) {
                return new EpochEnd(found, Math.min(start.offset(), local.endOffset()));
            }
            found = start.epoch();
        }
        return new EpochEnd(found, local.endOffset());
    }

    /** The configuration in force before the first entry, the last of each segment, and all recent ones, by index. */
    public List<Configuration> configurations() {
        return List.copyOf(state.configurations());
    }

    /** Whether {@link #configurations} lists the one of this index. */
    public boolean hasConfiguration(long index) {
        return state.configurations().stream().anyMatch(configuration -> configuration.index() == index);
    }

    /** Index of the newest configuration. */
    public long configurationIndex() {
        return state.configurations().get(state.configurations().size() - 1).index();
    }

    /** The idempotent producers; {@link #append} keeps it up to date. */
    public ProducerState producers() {
        return state.producers();
    }

    @Override
    public long lastStableOffset() {
        long unstable = Math.max(state.transactions().firstUnstableOffset(), state.logStartOffset());
        return Math.min(Math.min(unstable, heldOffset()), offsetAfter(state.committedIndex()));
    }

    /** The first offset of a mirror that a failover may still remove, or {@link Long#MAX_VALUE}. Nothing may use the records from here on. */
    public long heldOffset() {
        MirrorMark mark = state.mirror().at(state.committedIndex());
        if (mark == null) {
            return Long.MAX_VALUE;
        }
        Removal removal = pendingRemoval();
        long held = removal == null ? mark.heldOffset(releasedOffset, logStartOffset()) : removal.startOffset();
        return Math.max(held, logStartOffset());
    }

    /** The oldest committed removal whose records this replica may still have, or null. */
    public Removal pendingRemoval() {
        MirrorMark mark = state.mirror().at(state.committedIndex());
        for (Removal removal : mark == null ? List.<Removal>of() : mark.removals()) {
            // A log that begins with its leader's snapshot has no record of earlier removals, and needs none.
            if (removal.endOffset() > Math.max(state.compaction().removedTo(), localStartOffset())) {
                return removal;
            }
        }
        return null;
    }

    /** No failover will remove the records below this offset. A lower offset than before is ignored. One thread at a time. */
    public void release(long offset) {
        releasedOffset = Math.max(releasedOffset, offset);
    }

    /**
     * A running count of the bytes before the high watermark. Only differences mean anything: the difference between two readings is at
     * least the size of the records that were committed in between. Installing a snapshot starts the count again.
     */
    public long committedBytes() {
        return state.committedBytes();
    }

    /** The same count as {@link #committedBytes}, at the last stable offset. */
    public long stableBytes() {
        return Math.min(state.committedBytes(), state.transactions().firstUnstableBytes());
    }

    @Override
    public List<SegmentInfo> segments() {
        List<SegmentInfo> result = new ArrayList<>();
        for (int i = 0; i < state.segments().size(); i++) {
            Segment segment = state.segments().get(i);
            result.add(new SegmentInfo(segment.baseOffset(), state.endOffsetOf(i), segment.size(), segment.newestMs()));
        }
        return result;
    }

    /** About how much heap its segments, indexes, terms and remote objects take. {@link #producers} count their own. */
    public long heapBytes() {
        return LogHeap.bytes(state);
    }

    @Override
    public long sizeInBytes() {
        return state.segments().sizeInBytes();
    }

    /** Index up to which other replicas may hold other bytes, because of compaction here or where this log was copied from; else 0. */
    public long alteredIndex() {
        return lastIndexBelow(state.compaction().alteredTo());
    }

    @Override
    public long cleanedOffset() {
        return state.compaction().cleanedTo();
    }

    /** Index up to which compaction has removed what later entries up to there make obsolete. */
    public long cleanedIndex() {
        return lastIndexBelow(state.compaction().cleanedTo());
    }

    long lastIndexBelow(long mark) {
        long offset = Math.min(mark, state.endOffset());
        return offset <= offsetAfter(firstIndex() - 1) ? firstIndex() - 1 : indexOf(offset - 1);
    }

    /**
     * Entries of a leader as they fit this log: an empty batch that goes beyond where the two logs are known to agree, because
     * the leader's compaction made it of several, is made two.
     *
     * @param firstIndex index of the first entry
     * @param entries whole batches, their CRCs good; stay the caller's
     * @return the same buffer, or another one that the caller releases
     */
    public ByteBuf fitting(long firstIndex, ByteBuf entries) {
        return firstIndex > lastIndex() ? entries : EmptyEntries.split(this, firstIndex, entries);
    }

    // ---- Reads

    /**
     * Reads entries for replication: whole batches, Raft's entries among them, from the one that holds an index. Of an empty batch
     * that compaction made of several, that is the part from there on.
     *
     * @param lastIndex read nothing that ends after it
     * @param maxBytes stop before more than this, but not before the first batch
     */
    public CompletableFuture<ReadResult> readEntries(long fromIndex, long lastIndex, int maxBytes) {
        return reads.entries(fromIndex, lastIndex, maxBytes)
                .thenApply(result -> EmptyEntries.from(state, fromIndex, result));
    }

    /**
     * Reads records for the broker's own use: whole batches from the one that holds an offset, without Raft's entries.
     *
     * @param limitOffset read nothing that ends after the record before it: the high watermark
     * @param maxBytes stop before more than this
     * @param atLeastOne read one batch even if it is larger
     */
    public CompletableFuture<ReadResult> fetch(long offset, long limitOffset, int maxBytes, boolean atLeastOne) {
        return reads.fetch(offset, limitOffset, maxBytes, atLeastOne, Selection.Content.BATCHES);
    }

    /**
     * Reads records to be sent to a consumer: like {@link #fetch}, but it skips empty batches, across segments, unless
     * one ends at the limit. Where the file is known to be as it was written, the bytes
     * may be {@link io.flotilla.log.fs.FileBytes} that stay in it.
     */
    public CompletableFuture<ReadResult> fetchToSend(long offset, long limitOffset, int maxBytes, boolean atLeastOne) {
        return reads.fetch(offset, limitOffset, maxBytes, atLeastOne, Selection.Content.RECORDS);
    }

    /**
     * Finds the first record below an offset that has a timestamp or a later one.
     *
     * @return fails with {@link io.flotilla.log.model.DamagedLogException} if a file does not hold what was written, with
     *     another exception if it cannot be read for the time being; is cancelled when the log is closed
     */
    public CompletableFuture<RecordPosition> findByTimestamp(long timestamp, long limitOffset) {
        return reads.findByTimestamp(timestamp, limitOffset);
    }

    /**
     * Finds the first record of those below an offset that have the largest timestamp.
     *
     * @return fails with {@link io.flotilla.log.model.DamagedLogException} if a file does not hold what was written, with
     *     another exception if it cannot be read for the time being; is cancelled when the log is closed
     */
    public CompletableFuture<RecordPosition> findMaxTimestamp(long limitOffset) {
        return reads.findMaxTimestamp(limitOffset);
    }

    // ---- For the rest of the package

    LogState state() {
        return state;
    }

    /** The whole log is another one. */
    void replaceState(LogState another) {
        state = another;
    }

    DiskProgress disk() {
        return disk;
    }

    LogReads reads() {
        return reads;
    }

    /** Reads go this way from now on. */
    void readBy(LogReads logReads) {
        reads = logReads;
    }
}
