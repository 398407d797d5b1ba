package io.flotilla.broker.objectstore.restore;

import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.broker.objectstore.generation.UnfinishedTransactions;
import io.flotilla.broker.objectstore.restore.PartitionPlan.Extent;
import io.flotilla.broker.objectstore.restore.PartitionPlan.Fact;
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
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Reads the facts of one saved partition for its {@link PartitionPlan}, and carries the plan out; see docs/internals/cuts.md. Used once;
 * blocks.
 */
final class PartitionCut implements PartitionPlan.Facts {
    /**
     * The saved records beyond the cut.
     *
     * @param savedMs when the last of them was saved, in milliseconds since the epoch
     */
    record Loss(long offsets, GivenUpRecords records, long savedMs) {
        static final Loss NONE = new Loss(0, GivenUpRecords.NONE, 0);
    }

    /**
     * The state in which the restored partition begins.
     *
     * @param gap the first offsets below the cut that it lacks, in words for the operator
     */
    record Result(RestorePoint base, Loss loss, Optional<String> gap) {
        static Result all(RestorePoint saved) {
            return new Result(saved, Loss.NONE, Optional.empty());
        }
    }

    /** What a cut would have said of a partition that was created after it. */
    private static final SavedCut.Partition EMPTY = new SavedCut.Partition(0, 0, 0, 0, false);

    private final ObjectStore store;
    private final Origin source;
    private final RestorePoint newest;
    private final TopicCut topic;
    private final UnaryOperator<UndoList> usable;
    private final boolean isListed;
    private final SavedCut.Partition cut;
    private final Map<Extent, Result> results = new EnumMap<>(Extent.class);
    private @Nullable UndoList undoList;

    /**
     * Reads nothing yet.
     *
     * @param newest all that the store has of the partition
     * @param usable drops the ranges of the undo list that the partition's leader may be deleting
     */
    PartitionCut(
            ObjectStore store, Origin source, RestorePoint newest, TopicCut topic, UnaryOperator<UndoList> usable) {
        this.store = store;
        this.source = source;
        // A restore to a time checks its own objects. Those of an ended backup would look like an unfinished first
        // copy.
        this.newest = topic.chosen() == null ? newest : new RestorePoint(newest.tiered(), newest.copy(), List.of());
        this.topic = topic;
        this.usable = usable;
        this.isListed = source.partition() < topic.partitions().size();
        this.cut = isListed ? topic.partitions().get(source.partition()) : EMPTY;
    }

    @Override
    public boolean holds(Fact fact) throws IOException {
        return switch (fact) {
            case TO_A_TIME ->
                topic.chosen() != null
                        && (cut.transactional()
                                || !topic.covers()
                                || topic.chosen().rules().plainPartitionsEndAtCut());
            case FORGOTTEN_SINCE ->
                topic.chosen() != null && topic.chosen().isAffectedBy(undoList().forgottenMs());
            case OBJECTS_MISSING -> result(Extent.END_AT_CUT).base().missingObjects() > 0;
            case UNCOVERED -> !topic.covers();
            case RESTORED_SINCE ->
                !isListed && new RestorePoints(store).base(source).isPresent();
            case RECOVERED_SINCE -> isListed && RecoveryTerms.isRecoveryBetween(cut.term(), newest.term());
            case HAD_TRANSACTIONS -> cut.transactional();
            case ENDS_WITH_TRANSACTIONS -> endsWithTransactions();
            case LOST_RECORDS ->
                isTrimmed()
                        || newest.endOffset() < cut.endOffset()
                        || !deletedSince().isEmpty();
            case TRIMMED -> isTrimmed();
            // Compaction leaves only each producer's last marker, so an abort can be all that shows of its commits.
            case TRANSACTIONS_FOLLOW ->
                hasBatchFrom(
                        isTrimmed() ? result(Extent.KEEP_ALL_WITH_TRIMMED).base() : newest,
                        cut.endOffset(),
                        RecordBatch::isTransactional);
            case GAP_IN_TRIMMED -> result(Extent.KEEP_ALL_WITH_TRIMMED).gap().isPresent();
            case GAP_BELOW_CUT -> result(Extent.END_AT_CUT).gap().isPresent() && !lacksOnlyDelayedRecords();
            case UPLOADS_DELAYED -> lacksOnlyDelayedRecords();
            case CUT_IS_OLD ->
                topic.isOutdatedBy(result(Extent.END_AT_CUT).loss().savedMs());
        };
    }

    /** Returns the partition with that extent. */
    Result result(Extent extent) throws IOException {
        Result result = results.get(extent);
        if (result == null) {
            result = switch (extent) {
                case KEEP_ALL -> Result.all(newest);
                case KEEP_ALL_WITH_TRIMMED -> restore(trimmedSince(), newest.endOffset(), newest.endOffset());
                case END_AT_CUT -> restore(deletedSince(), cut.stableOffset(), cut.endOffset());
            };
            results.put(extent, result);
        }
        return result;
    }

    /** Whether the first gap below a chosen cut lasts up to it, in a topic for whose uploads that cut did not wait. */
    private boolean lacksOnlyDelayedRecords() throws IOException {
        if (topic.chosen() == null
                || !topic.chosen().definition(topic.topicId()).lagsByChoice()) {
            return false;
        }
        Result saved = result(Extent.END_AT_CUT);
        return saved.gap().equals(Optional.of(lacks(saved.base().endOffset(), cut.endOffset())));
    }

    private boolean isTrimmed() {
        return newest.startOffset() > cut.startOffset();
    }

    /** Whether the last saved records have transactions, which a restore without a cut could split. An earlier restore's are settled. */
    private boolean endsWithTransactions() throws IOException {
        long probe = new UnfinishedTransactions(store, newest).startOfProbe();
        return hasBatchFrom(newest, probe, PartitionCut::mayCommit)
                && hasBatchFrom(newest, Math.max(probe, restoredEnd()), PartitionCut::mayCommit);
    }

    /** An earlier restore adds abort markers after its base, so those prove no new transaction. */
    private static boolean mayCommit(RecordBatch batch) {
        return TransactionMarker.is(batch) ? TransactionMarker.parse(batch).commit() : batch.isTransactional();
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
    private List<DeletedRange> deletedSince() throws IOException {
        return undoList()
                .retain(range -> switch (range.cause()) {
                    case LOG_START -> range.endOffset() > cut.startOffset();
                    case COMPACTION, SWITCHED_OFF -> range.endOffset() >= cut.endOffset() && !isAsAtCut();
                })
                .retain(range -> range.deletedMs() >= topic.takenMs() || !isFromBeforeRecovery(range))
                .ranges();
    }

    /** Without later records, compaction has changed no key's value. In a restore to a time, compaction itself may be the mistake. */
    private boolean isAsAtCut() {
        return topic.chosen() == null && newest.endOffset() <= cut.stableOffset();
    }

    private List<DeletedRange> trimmedSince() throws IOException {
        return deletedSince().stream()
                .filter(range -> range.cause() == DeletedRange.Cause.LOG_START)
                .toList();
    }

    private UndoList undoList() throws IOException {
        if (undoList == null) {
            undoList = usable.apply(UndoList.read(store, source));
        }
        return undoList;
    }

    private boolean isFromBeforeRecovery(DeletedRange range) {
        return range.objects().stream().allMatch(object -> RecoveryTerms.isRecoveryBetween(object.term(), cut.term()));
    }

    /** Returns the log from the cut's start up to an offset. Each transaction below {@code stableOffset} has its marker below that. */
    private Result restore(List<DeletedRange> deleted, long stableOffset, long toOffset) throws IOException {
        RestorePoint history = new PartitionRescue(store).join(deleted, newest, cut.startOffset(), toOffset);
        long start = Math.min(Math.max(history.startOffset(), cut.startOffset()), toOffset);
        long end = Math.max(start, Math.min(history.endOffset(), toOffset));
        // A log that ends early can end within any transaction.
        long stable = end == toOffset ? stableOffset : history.tiered().stableOffset();
        RestorePoint part = history.between(start, stable, end);
        Loss loss = newest.endOffset() > end
                ? new Loss(
                        newest.endOffset() - end,
                        GivenUpRecords.read(store, newest, end == toOffset ? stable : end, end),
                        savedMs())
                : Loss.NONE;
        return new Result(new RestorePoints(store).adopt(part), loss, firstGap(part));
    }

    private Optional<String> firstGap(RestorePoint part) {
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
