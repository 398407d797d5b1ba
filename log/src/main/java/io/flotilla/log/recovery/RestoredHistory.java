package io.flotilla.log.recovery;

import static java.util.Objects.requireNonNull;

import io.flotilla.log.remote.format.Piece;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.EmptyBatch;
import io.flotilla.wire.record.RaftEntryBatch;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Turns the pieces of a backup into a valid log. Batches keep their bytes, and this adds what a backup lacks: the entries that open
 * terms, empty batches for lost offsets, and markers for transactions whose own are lost or lie beyond the end. The same pieces give the
 * same entries on every replica. Blocking; one thread at a time.
 */
@NullMarked
public final class RestoredHistory {
    private static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false);
    private static final long COMMITTED = Long.MAX_VALUE;
    private static final int NO_LEADER = -1;

    /** @param abortOffset where the source has its abort marker, or {@link #COMMITTED}: a backup holds only decided transactions */
    private record Open(long producerId, short epoch, long abortOffset) {}

    private final LogBuilder log;
    private final boolean joined;
    /** The transactions without a marker so far, by producer id. */
    private final Map<Long, Open> open = new TreeMap<>();
    /** The producers that have had no batch since the last gap, which may have held their markers. */
    private final Set<Long> beforeGap = new HashSet<>();

    private long timestamp = RecordBatch.NO_TIMESTAMP;

    /** @param joined the pieces come from several generations, so they may overlap, and a later one may lack an earlier one's markers */
    public RestoredHistory(LogBuilder log, boolean joined) {
        this.joined = joined;
        this.log = log;
    }

    /** Appends the piece that continues the log. */
    public void add(Piece piece) throws IOException {
        if (piece instanceof Piece.Batches batches) {
            addBatches(batches);
        } else {
            skipTo(piece.endOffset());
        }
    }

    private void addBatches(Piece.Batches batches) throws IOException {
        Map<Long, RecordBatch> last = new TreeMap<>();
        BatchCursor cursor = new BatchCursor().wrap(Unpooled.wrappedBuffer(batches.bytes()));
        while (cursor.next() == BatchCursor.Step.BATCH) {
            RecordBatch batch = cursor.batch();
            if (joined && (batch.baseOffset() < log.endOffset() || EmptyBatch.is(batch))) {
                skipTo(batch.nextOffset());
                continue;
            }
            timestamp = Math.max(timestamp, batch.maxTimestamp());
            openTerm(batch.partitionLeaderEpoch());
            if (joined && wouldAbortCommitted(batch, batches)) {
                end(List.of(requireNonNull(open.get(batch.producerId()))));
                last.remove(batch.producerId());
                skipTo(batch.nextOffset());
                continue;
            }
            log.append(batch);
            if (batch.isTransactional()) {
                beforeGap.remove(batch.producerId());
            }
            if (TransactionMarker.is(batch)) {
                open.remove(batch.producerId());
                last.remove(batch.producerId());
            } else if (batch.isTransactional()) {
                last.put(batch.producerId(), new RecordBatch().wrap(batch.buffer(), batch.position()));
            }
        }
        // Only the object that holds a batch is sure to know its outcome: compaction forgets aborted transactions.
        last.forEach((id, batch) -> open.put(id, new Open(id, batch.producerEpoch(), abortOffset(batch, batches))));
    }

    /** A short gap may have had no offset left for a commit marker. The marker then replaces its producer's next aborted batch. */
    private boolean wouldAbortCommitted(RecordBatch batch, Piece.Batches piece) {
        Open earlier = open.get(batch.producerId());
        if (earlier == null || earlier.abortOffset() != COMMITTED) {
            return false;
        }
        return TransactionMarker.is(batch)
                ? !TransactionMarker.parse(batch).commit()
                : abortOffset(batch, piece) != COMMITTED;
    }

    private long abortOffset(RecordBatch batch, Piece.Batches piece) {
        Open earlier = open.get(batch.producerId());
        if (joined && earlier != null && earlier.abortOffset() != COMMITTED) {
            // A later generation may have forgotten the abort.
            return earlier.abortOffset();
        }
        return piece.abortOffset(batch).orElse(COMMITTED);
    }

    /** A transaction whose marker is lost would take the outcome of its producer's next one. Aborts come first, and always fit. */
    private void skipTo(long offset) throws IOException {
        openTerm(1);
        List<Open> ending = open.values().stream()
                .filter(each -> each.abortOffset() < offset || each.abortOffset() == COMMITTED)
                .sorted(Comparator.comparingLong(Open::abortOffset))
                .limit(Math.max(0, offset - log.endOffset()))
                .toList();
        end(ending);
        beforeGap.addAll(open.keySet());
        while (log.endOffset() < offset) {
            ByteBuf empty = Unpooled.buffer(RecordBatch.HEADER_BYTES);
            EmptyBatch.write(
                    empty, log.endOffset(), Math.min(offset, log.endOffset() + Integer.MAX_VALUE), log.lastTerm());
            append(empty, log.lastTerm());
        }
    }

    /** Makes {@link #finish} abort the transactions whose markers lie beyond the end, because some of their batches may too. */
    public void abortUnfinished() {
        open.replaceAll((id, each) -> beforeGap.contains(id) ? each : new Open(id, each.epoch(), log.endOffset()));
    }

    /**
     * Ends the history. Each open transaction gets its marker, which takes an offset.
     *
     * @param term above the terms that clients have seen of the source
     */
    public void finish(int term) throws IOException {
        openTerm(term);
        end(List.copyOf(open.values()));
        // A recovery that cannot use the snapshot would otherwise show the deleted records of the first object.
        append(RaftEntryBatch.buildLogStart(HEAP, 0, term, timestamp, log.startOffset()), log.lastTerm());
        append(
                RaftEntryBatch.build(HEAP, 0, term, timestamp, RaftEntryBatch.Type.RESTORED, Unpooled.EMPTY_BUFFER),
                log.lastTerm());
    }

    private void end(List<Open> transactions) throws IOException {
        for (Open each : transactions) {
            open.remove(each.producerId());
            var marker = new TransactionMarker(each.producerId(), each.epoch(), each.abortOffset() == COMMITTED, 0);
            append(marker.toBatch(HEAP, timestamp), log.lastTerm());
        }
    }

    private void openTerm(int term) throws IOException {
        if (term > log.lastTerm()) {
            append(RaftEntryBatch.buildLeaderChange(HEAP, 0, term, timestamp, NO_LEADER), term);
        }
    }

    private void append(ByteBuf bytes, int term) throws IOException {
        try {
            RecordBatch batch = new RecordBatch().wrap(bytes, bytes.readerIndex());
            batch.setBaseOffset(log.endOffset());
            batch.setPartitionLeaderEpoch(term);
            log.append(batch);
        } finally {
            bytes.release();
        }
    }
}
