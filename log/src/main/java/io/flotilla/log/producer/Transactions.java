package io.flotilla.log.producer;

import io.flotilla.log.index.AbortIndex;
import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.log.index.AbortedTransactions;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The transactions of one log. A transaction is open from its first batch, ended once its marker is appended, and decided once that
 * marker is committed. A truncation undoes the first two. Not thread-safe.
 */
@NullMarked
public final class Transactions {
    private static final long NO_MARKER = Long.MAX_VALUE;

    /** In place of a marker's offset: an uncommitted entry has cleared the transaction. */
    private static final long ABANDONED = -1;

    /** Overestimates a record's size. That costs a waiting fetch one early read, while too few bytes would keep it waiting. */
    private static final long UNKNOWN_RECORD_BYTES = 1 << 20;

    /** A transaction that is not decided. */
    static final class Undecided {
        final long producerId;
        final long firstOffset;
        final long startedMs;

        /** Base offset of the last batch that was appended or replayed since the log was opened, else the first offset. */
        private long lastBatchOffset;

        private long markerOffset = NO_MARKER;

        /** The log's appended bytes before the first batch. */
        private long bytesBefore;

        private Undecided(long producerId, long firstOffset, long startedMs) {
            this.producerId = producerId;
            this.firstOffset = firstOffset;
            this.startedMs = startedMs;
            this.lastBatchOffset = firstOffset;
            // Stands if it began before the log was opened: far before all known counts, and far from its neighbours.
            this.bytesBefore = Long.MIN_VALUE / 2 + firstOffset * UNKNOWN_RECORD_BYTES;
        }
    }

    /** By first offset. Each is also in exactly one of {@link #open} and {@link #ended}, unless it is abandoned. */
    private final NavigableMap<Long, Undecided> undecided = new TreeMap<>();

    /** By producer id. */
    private final Map<Long, Undecided> open = new HashMap<>();

    /** In the order of their markers. */
    private final Deque<Undecided> ended = new ArrayDeque<>(0);

    /** Includes ended ones; no read below the last stable offset overlaps those. */
    private final AbortIndex aborted = new AbortIndex();

    Transactions() {}

    /** Returns the first offset of the oldest undecided transaction, or {@link Long#MAX_VALUE}. */
    public long firstUnstableOffset() {
        return undecided.isEmpty() ? Long.MAX_VALUE : undecided.firstKey();
    }

    /** Returns the log's appended bytes before {@link #firstUnstableOffset}, or {@link Long#MAX_VALUE}. */
    public long firstUnstableBytes() {
        Undecided first = undecided.isEmpty() ? null : undecided.get(undecided.firstKey());
        return first == null ? Long.MAX_VALUE : first.bytesBefore;
    }

    /** Notes the log's appended bytes before a batch, if that batch has opened its producer's transaction. */
    public void locate(long producerId, long baseOffset, long bytesBefore) {
        Undecided transaction = open.get(producerId);
        if (transaction != null && transaction.firstOffset == baseOffset) {
            transaction.bytesBefore = bytesBefore;
        }
    }

    /** Whether a producer has a transaction without a marker. */
    public boolean isOpen(long producerId) {
        return !open.isEmpty() && open.containsKey(producerId);
    }

    /** Returns the first offset of a producer's open transaction, or -1. */
    public long firstOffsetOf(long producerId) {
        Undecided transaction = open.get(producerId);
        return transaction == null ? -1 : transaction.firstOffset;
    }

    /** Returns the number of transactions without a marker. */
    public int openCount() {
        return open.size();
    }

    /** Returns when the oldest undecided transaction began, in milliseconds since the epoch, or {@link Long#MAX_VALUE}. */
    public long oldestStartMs() {
        return undecided.isEmpty() ? Long.MAX_VALUE : undecided.firstEntry().getValue().startedMs;
    }

    public AbortIndex aborted() {
        return aborted;
    }

    /** Opens a transaction again whose marker may be lost. Does nothing if the producer has an open one. */
    public void reopen(long producerId, long firstOffset) {
        if (!isOpen(producerId)) {
            appendBatch(producerId, firstOffset, 0);
        }
    }

    /** Whether any marker waits for its commit. */
    public boolean hasEnded() {
        return !ended.isEmpty();
    }

    /** Decides the transactions whose markers are below the high watermark. */
    public void committed(long highWatermark) {
        while (!ended.isEmpty() && ended.getFirst().markerOffset < highWatermark) {
            undecided.remove(ended.removeFirst().firstOffset);
        }
    }

    /** Undoes the batches and markers from an offset on, none of which is committed. */
    public void truncateFrom(long offset) {
        aborted.recent().truncateFrom(offset);
        while (!ended.isEmpty() && ended.getLast().markerOffset >= offset) {
            ended.removeLast().markerOffset = NO_MARKER;
        }
        undecided.tailMap(offset, true).clear();
        open.clear();
        open().forEach(transaction -> open.put(transaction.producerId, transaction));
    }

    /** Forgets the aborted transactions whose marker is below an offset. The log must hold none of their records. */
    public void forgetAbortedBelow(long offset) {
        aborted.forgetBelow(offset);
    }

    /** Forgets the open transactions that have no batch from an offset on. The caller must know that they were decided. */
    public void forgetOpenBelow(long offset) {
        for (Undecided transaction : open()) {
            if (transaction.lastBatchOffset < offset) {
                open.remove(transaction.producerId);
                undecided.remove(transaction.firstOffset);
            }
        }
    }

    /** Detaches the open transactions from their producers. They stay undecided until {@link #forget} or {@link #resume}. */
    List<Undecided> abandonOpen() {
        List<Undecided> abandoned = open();
        abandoned.forEach(transaction -> transaction.markerOffset = ABANDONED);
        open.clear();
        return abandoned;
    }

    void forget(List<Undecided> abandoned) {
        abandoned.forEach(transaction -> undecided.remove(transaction.firstOffset));
    }

    /** {@link #truncateFrom} must follow, which gives them back to their producers. */
    void resume(List<Undecided> abandoned) {
        abandoned.forEach(transaction -> transaction.markerOffset = NO_MARKER);
    }

    boolean isEmpty() {
        return undecided.isEmpty() && aborted.recent().isEmpty();
    }

    /** Returns those without a marker, oldest first. */
    List<Undecided> open() {
        return undecided.values().stream()
                .filter(transaction -> transaction.markerOffset == NO_MARKER)
                .toList();
    }

    void appendBatch(long producerId, long baseOffset, long nowMs) {
        Undecided transaction = open.get(producerId);
        if (transaction == null) {
            transaction = new Undecided(producerId, baseOffset, nowMs);
            open.put(producerId, transaction);
            undecided.put(baseOffset, transaction);
        }
        transaction.lastBatchOffset = baseOffset;
    }

    /** A marker may find nothing open: it was repeated, the transaction wrote nothing here, or compaction settled its batches. */
    void appendMarker(long producerId, long offset, boolean commit) {
        Undecided transaction = open.remove(producerId);
        if (transaction != null) {
            transaction.markerOffset = offset;
            ended.addLast(transaction);
            if (!commit) {
                aborted.recent().add(producerId, transaction.firstOffset, offset, firstUnstableOffset());
            }
        }
    }

    /**
     * Writes the state of a committed log that ends at an offset: the open transactions (count int32; each: producer id, first offset
     * and start time, all int64), then the {@link AbortedTransactions} in the heap. A transaction that spans the offset is left out if it is
     * known to have committed, because readers may see its records in any case. So is an aborted one that has moved to a file: a follower
     * gets no records below the offset, and finds the others in its own entries.
     */
    void writeTo(ByteBuf out, long endOffset) {
        List<Undecided> spanning = new ArrayList<>();
        for (Undecided transaction : undecided.headMap(endOffset, false).values()) {
            if (transaction.markerOffset >= endOffset) {
                spanning.add(transaction);
            }
        }
        for (AbortedTransaction transaction : aborted.recent().overlapping(endOffset, endOffset)) {
            if (!undecided.containsKey(transaction.firstOffset())) {
                spanning.add(new Undecided(transaction.producerId(), transaction.firstOffset(), 0));
            }
        }
        out.writeInt(spanning.size());
        for (Undecided transaction : spanning) {
            out.writeLong(transaction.producerId).writeLong(transaction.firstOffset);
            out.writeLong(transaction.startedMs);
        }
        aborted.recent().writeTo(out, endOffset);
    }

    void readFrom(ByteBuf in) {
        for (int count = in.readInt(); count > 0; count--) {
            appendBatch(in.readLong(), in.readLong(), in.readLong());
        }
        aborted.recent().readFrom(in);
    }
}
