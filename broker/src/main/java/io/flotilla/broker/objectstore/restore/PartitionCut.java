package io.flotilla.broker.objectstore.restore;

import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.broker.objectstore.generation.UnfinishedTransactions;
import io.flotilla.broker.objectstore.undo.DeletedRange;
import io.flotilla.broker.objectstore.undo.PartitionRescue;
import io.flotilla.broker.objectstore.undo.UndoList;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.ObjectScan;
import io.flotilla.log.remote.format.Piece;
import io.flotilla.raft.core.RecoveryTerms;
import io.flotilla.wire.message.SavedCut;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Decides where a restore ends one partition, so that it splits no transaction; see docs/internals/cuts.md. Blocks. */
final class PartitionCut {
    /**
     * The saved records beyond the cut.
     *
     * @param savedMs when the last of them was saved, in milliseconds since the epoch
     */
    record Loss(long offsets, long savedMs) {
        static final Loss NONE = new Loss(0, 0);
    }

    /**
     * The state in which the restored partition begins.
     *
     * @param obstacle why it may have a part of a transaction, in words for the operator
     */
    record Result(RestorePoint base, Loss loss, Optional<String> obstacle) {}

    /** What a cut would have said of a partition that was created after it. */
    private static final SavedCut.Partition EMPTY = new SavedCut.Partition(0, 0, 0, 0, false);

    private final ObjectStore store;
    private final Origin source;
    private final RestorePoint newest;

    /** @param newest all that the store has of the partition */
    PartitionCut(ObjectStore store, Origin source, RestorePoint newest) {
        this.store = store;
        this.source = source;
        this.newest = newest;
    }

    /** Whether the last saved records have transactions, which a restore without a cut could split. An earlier restore's are settled. */
    boolean endsWithTransactions() throws IOException {
        long probe = new UnfinishedTransactions(store, newest).startOfProbe();
        return hasBatchFrom(newest, probe, PartitionCut::mayCommit)
                && hasBatchFrom(newest, Math.max(probe, restoredEnd()), PartitionCut::mayCommit);
    }

    /** An earlier restore adds abort markers after its base, so those prove no new transaction. */
    private static boolean mayCommit(RecordBatch batch) {
        return TransactionMarker.is(batch) ? TransactionMarker.parse(batch).commit() : batch.isTransactional();
    }

    /** Begins where the log began at the cut. Ends at the cut if its transactions may differ from the cut's, and otherwise at the last save. */
    Result apply(TopicCut topic) throws IOException {
        Result all = new Result(newest, Loss.NONE, Optional.empty());
        if (!topic.covers()) {
            return all;
        }
        boolean isListed = source.partition() < topic.partitions().size();
        if (!isListed && new RestorePoints(store).base(source).isPresent()) {
            // The cut knows neither its records nor its groups' offsets.
            return new Result(newest, Loss.NONE, Optional.of("it was itself restored after the cut"));
        }
        SavedCut.Partition cut = isListed ? topic.partitions().get(source.partition()) : EMPTY;
        if (isListed && RecoveryTerms.isRecoveryBetween(cut.term(), newest.term())) {
            return cut.transactional() || endsWithTransactions()
                    ? new Result(newest, Loss.NONE, Optional.of("a forced recovery has changed it since the cut"))
                    : all;
        }
        // Trims and compaction can hide the transactions that followed the cut.
        boolean hasChanged = cut.transactional()
                && (newest.startOffset() > cut.startOffset()
                        || newest.endOffset() < cut.endOffset()
                        || !deletedSince(cut, topic.takenMs()).isEmpty());
        if (!hasChanged) {
            Result untrimmed = newest.startOffset() > cut.startOffset() ? withTrimmed(cut, topic.takenMs()) : all;
            // Compaction leaves only each producer's last marker, so an abort can be all that shows of its earlier
            // commits.
            if (!hasBatchFrom(untrimmed.base(), cut.endOffset(), RecordBatch::isTransactional)) {
                return untrimmed;
            }
        }
        return restore(cut, deletedSince(cut, topic.takenMs()), cut.stableOffset(), cut.endOffset());
    }

    /** An application whose results return to the cut needs its input again. */
    private Result withTrimmed(SavedCut.Partition cut, long takenMs) throws IOException {
        List<DeletedRange> trimmed = deletedSince(cut, takenMs).stream()
                .filter(range -> range.cause() == DeletedRange.Cause.LOG_START)
                .toList();
        return restore(cut, trimmed, newest.endOffset(), newest.endOffset());
    }

    /** Where the records end that a restore gave the partition; 0 if none did. */
    private long restoredEnd() throws IOException {
        return new RestorePoints(store)
                .base(source)
                .map(RestorePoint::endOffset)
                .orElse(0L);
    }

    private boolean hasBatchFrom(RestorePoint log, long offset, Predicate<RecordBatch> wanted)
            throws ObjectStoreException {
        if (offset >= log.endOffset()) {
            return false;
        }
        ObjectScan scan = log.scan(store, offset, Runnable::run).skippingArchived();
        for (Piece piece = scan.next(1); piece != null; piece = scan.next(1)) {
            if (piece.between(offset, log.endOffset()) instanceof Piece.Batches batches) {
                BatchCursor cursor = new BatchCursor().wrap(Unpooled.wrappedBuffer(batches.bytes()));
                while (cursor.next() == BatchCursor.Step.BATCH) {
                    if (wanted.test(cursor.batch())) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /** The ranges with records that the log had at the cut, and that the backup may have lost since. The oldest come first. */
    private List<DeletedRange> deletedSince(SavedCut.Partition cut, long takenMs) throws IOException {
        return UndoList.read(store, source)
                .retain(range -> range.cause() == DeletedRange.Cause.LOG_START
                        ? range.endOffset() > cut.startOffset()
                        : range.endOffset() >= cut.endOffset() && newest.endOffset() > cut.stableOffset())
                .retain(range -> range.deletedMs() >= takenMs || !isFromBeforeRecovery(range, cut))
                .ranges();
    }

    private static boolean isFromBeforeRecovery(DeletedRange range, SavedCut.Partition cut) {
        return range.objects().stream().allMatch(object -> RecoveryTerms.isRecoveryBetween(object.term(), cut.term()));
    }

    /** Returns the log from the cut's start up to an offset. Each transaction below {@code stableOffset} has its marker below that. */
    private Result restore(SavedCut.Partition cut, List<DeletedRange> deleted, long stableOffset, long toOffset)
            throws IOException {
        RestorePoint history = new PartitionRescue(store).join(deleted, newest, cut.startOffset(), toOffset);
        long start = Math.min(Math.max(history.startOffset(), cut.startOffset()), toOffset);
        long end = Math.max(start, Math.min(history.endOffset(), toOffset));
        // A log that ends early can end within any transaction.
        long stable = end == toOffset ? stableOffset : history.tiered().stableOffset();
        RestorePoint part = history.between(start, stable, end);
        Loss loss = newest.endOffset() > end ? new Loss(newest.endOffset() - end, savedMs()) : Loss.NONE;
        return new Result(new RestorePoints(store).adopt(part), loss, firstGap(part, cut));
    }

    private static Optional<String> firstGap(RestorePoint part, SavedCut.Partition cut) {
        long next = cut.startOffset();
        for (RemoteObject object : part.objects()) {
            long first = Math.min(Math.max(object.baseOffset(), part.startOffset()), cut.endOffset());
            if (first > next) {
                return Optional.of(lacks(next, first));
            }
            next = Math.max(next, object.endOffset());
        }
        return next < cut.endOffset() ? Optional.of(lacks(next, cut.endOffset())) : Optional.empty();
    }

    private static String lacks(long fromOffset, long toOffset) {
        return "the store lacks offsets " + fromOffset + " to " + (toOffset - 1);
    }

    private long savedMs() {
        return newest.objects().stream()
                .mapToLong(RemoteObject::uploadedMs)
                .max()
                .orElse(newest.copy().savedMs());
    }
}
