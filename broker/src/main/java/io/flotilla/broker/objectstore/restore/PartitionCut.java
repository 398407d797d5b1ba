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
        return hasBatchFrom(probe, PartitionCut::mayCommit)
                && hasBatchFrom(Math.max(probe, atCreation().endOffset()), PartitionCut::mayCommit);
    }

    /** An earlier restore adds abort markers after its base, so those prove no new transaction. */
    private static boolean mayCommit(RecordBatch batch) {
        return TransactionMarker.is(batch) ? TransactionMarker.parse(batch).commit() : batch.isTransactional();
    }

    /** Keeps all saved records, unless the cut covers the topic and transactions may differ from the cut's. */
    Result apply(TopicCut topic) throws IOException {
        Result all = new Result(newest, Loss.NONE, Optional.empty());
        if (!topic.covers()) {
            return all;
        }
        boolean isListed = source.partition() < topic.partitions().size();
        SavedCut.Partition cut = isListed ? topic.partitions().get(source.partition()) : atCreation();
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
        // Compaction leaves only each producer's last marker, so an abort can be all that shows of its earlier commits.
        return hasChanged || hasBatchFrom(cut.endOffset(), RecordBatch::isTransactional)
                ? endAt(cut, topic.takenMs())
                : all;
    }

    /** What a cut would have said of a partition at its creation: it was empty, or had what a restore gave it. */
    private SavedCut.Partition atCreation() throws IOException {
        return new RestorePoints(store)
                .base(source)
                .map(base -> new SavedCut.Partition(base.startOffset(), base.endOffset(), base.endOffset(), 0, false))
                .orElse(new SavedCut.Partition(0, 0, 0, 0, false));
    }

    private boolean hasBatchFrom(long offset, Predicate<RecordBatch> wanted) throws ObjectStoreException {
        if (offset >= newest.endOffset()) {
            return false;
        }
        ObjectScan scan = newest.scan(store, offset, Runnable::run).skippingArchived();
        for (Piece piece = scan.next(1); piece != null; piece = scan.next(1)) {
            if (piece.between(offset, newest.endOffset()) instanceof Piece.Batches batches) {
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

    private Result endAt(SavedCut.Partition cut, long takenMs) throws IOException {
        RestorePoint history =
                new PartitionRescue(store).join(deletedSince(cut, takenMs), newest, cut.startOffset(), cut.endOffset());
        long start = Math.min(Math.max(history.startOffset(), cut.startOffset()), cut.endOffset());
        long end = Math.max(start, Math.min(history.endOffset(), cut.endOffset()));
        // A log that ends early can end within any transaction.
        long stable =
                end == cut.endOffset() ? cut.stableOffset() : history.tiered().stableOffset();
        RestorePoint part = history.between(start, stable, end);
        Optional<String> lack = PartitionRescue.gaps(part).stream().findFirst();
        if (end < cut.endOffset()) {
            lack = Optional.of(lacks(end, cut.endOffset()));
        } else if (start > cut.startOffset() && cut.transactional()) {
            lack = Optional.of(lacks(cut.startOffset(), start));
        }
        RestorePoint base = new RestorePoints(store).adopt(part);
        Loss loss = newest.endOffset() > end ? new Loss(newest.endOffset() - end, savedMs()) : Loss.NONE;
        return new Result(base, loss, lack);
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
