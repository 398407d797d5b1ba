package io.flotilla.broker.mirror.copy;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.log.mirror.MirrorMark;
import io.flotilla.log.mirror.MirrorMark.Progress;
import io.flotilla.log.mirror.Removal;
import io.flotilla.log.model.SegmentInfo;
import io.flotilla.log.producer.OpenTransaction;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.TransactionMarker;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The life of a copy in its log, from its start to its promotion, for one generation and one term of its leader. Every step reads the log
 * first, so the next leader can repeat it. A step that returns false must be tried again.
 */
final class CopyLog {
    private final ReplicaView replica;
    private final MirrorTopic topic;
    private final int partition;
    private final CopyHold hold;

    /** The highest log start that this leader has proposed. */
    private long proposedStart;

    CopyLog(ReplicaView replica, MirrorTopic topic, Clock clock) {
        this.hold = new CopyHold(replica, clock);
        this.replica = replica;
        this.topic = topic;
        this.partition = replica.id().partition();
    }

    /** The state of this generation, committed or not; null until it has begun. */
    @Nullable
    MirrorMark mark() {
        MirrorMark latest = replica.mirror().latestMark();
        return latest != null && latest.generation() == topic.generation() ? latest : null;
    }

    /** Whether the log is in a later generation than this broker's metadata. */
    boolean isAheadOfMetadata() {
        MirrorMark latest = replica.mirror().latestMark();
        return latest != null && latest.generation() > topic.generation();
    }

    /** Whether the log takes the source's records, or may begin to. */
    boolean isOpenToSource() {
        MirrorMark mark = mark();
        return mark == null ? !isAheadOfMetadata() && adoptionTrouble() == null : mark.end() == null;
    }

    /** Why the copy cannot begin with what the log holds, or null. A shorter log without records has nothing that could differ. */
    @Nullable
    Trouble adoptionTrouble() {
        List<Long> ends = topic.adoptedAt();
        long adoptedAt = partition < ends.size() ? ends.get(partition) : 0;
        long end = replica.offsets().logEndOffset();
        return mark() != null || end == adoptedAt || (end < adoptedAt && isEmpty())
                ? null
                : Trouble.notAdoptable(end, adoptedAt);
    }

    /** Whether the copy is about to continue records that this cluster wrote. */
    boolean isAdopting() {
        return mark() == null && !isEmpty();
    }

    /** Whether the log's last record has this leader epoch. Another log that got the same offset in that epoch has the same records. */
    boolean endsInEpoch(int epoch) {
        long end = replica.offsets().logEndOffset();
        return replica.offsets().endOffsetForEpoch(epoch).endOffset() == end
                && replica.offsets().endOffsetForEpoch(epoch - 1).endOffset() < end;
    }

    /** Whether the log holds no offset. */
    boolean isEmpty() {
        return replica.offsets().logStartOffset() >= replica.offsets().logEndOffset();
    }

    /** The next offset to fetch. The log ends before it until the first batch shows how wide the gap is. */
    long position() {
        MirrorMark mark = mark();
        return Math.max(
                replica.offsets().logEndOffset(),
                mark == null ? 0 : mark.progress().resumeOffset());
    }

    /** The source's leader epoch of the offset before the {@link #position}, or {@link MirrorMark#NO_EPOCH}. */
    int lastEpoch() {
        MirrorMark mark = mark();
        return mark == null || position() > replica.offsets().logEndOffset()
                ? MirrorMark.NO_EPOCH
                : mark.progress().lastEpoch(replica.offsets().logEndOffset());
    }

    /** Begins the copy, and skips what the source has deleted. The source must be known not to have diverged. */
    boolean resumeAt(long sourceStart, long nowMs) {
        long end = replica.offsets().logEndOffset();
        if (mark() == null) {
            Progress progress = end == 0
                    ? Progress.startingAt(sourceStart, nowMs)
                    : Progress.startingAt(end, newestRecordMs(nowMs));
            if (!replica.mirror().append(first(progress))) {
                return false;
            }
        }
        if (sourceStart <= position()) {
            return true;
        }
        MirrorMark mark = Objects.requireNonNull(mark());
        if (hold.defersTrims(mark)) {
            // A failover at the cut still needs the records, so they go with a later cut.
            mark = hold.beforeSkip(mark);
        } else if (!followStart(end) || !isEmpty()) {
            // The markers of open transactions may be lost. Their records must go first, or they would count as
            // committed.
            return false;
        }
        return replica.mirror()
                .append(mark.with(mark.progress().skipping(end, sourceStart)).clearingProducers());
    }

    /** The source took over an adopted log no earlier than this. */
    private long newestRecordMs(long nowMs) {
        return Math.min(
                nowMs,
                replica.stored().segments().stream()
                        .mapToLong(SegmentInfo::newestMs)
                        .max()
                        .orElse(0));
    }

    private MirrorMark first(Progress progress) {
        MirrorMark earlier = replica.mirror().latestMark();
        List<Removal> removals = earlier == null
                ? List.of()
                : earlier.removals().stream()
                        .filter(removal ->
                                removal.endOffset() > replica.offsets().logStartOffset())
                        .toList();
        return new MirrorMark(topic.generation(), topic.sourceClusterId(), topic.sourceTopicId(), progress, removals);
    }

    /** Deletes what the source has deleted, as far as it is copied and no failover needs it. */
    boolean followStart(long sourceStart) {
        return startAt(hold.limitTrim(Objects.requireNonNull(mark()), sourceStart));
    }

    private boolean startAt(long offset) {
        long start = Math.min(offset, replica.offsets().logEndOffset());
        if (start > Math.max(proposedStart, replica.offsets().logStartOffset())) {
            if (!replica.mirror().startLogAt(start)) {
                return false;
            }
            proposedStart = start;
        }
        return true;
    }

    /** Follows the source's cuts from now on, if the link does. Call it before the batches of each fetch. */
    boolean followCuts(long sourceEnd) {
        MirrorMark mark = Objects.requireNonNull(mark());
        return change(mark, hold.afterFetch(mark, sourceEnd));
    }

    /** See {@link CopyHold#before}. */
    boolean holdFor(RecordBatch batch, boolean isCompacted, long sourceEnd) {
        MirrorMark mark = Objects.requireNonNull(mark());
        return change(mark, hold.before(mark, batch, isCompacted, sourceEnd));
    }

    private boolean change(MirrorMark mark, MirrorMark next) {
        return Objects.equals(next.hold(), mark.hold()) || replica.mirror().append(next);
    }

    void describeHold(DescribeMirrorsResponse.Partition.Builder report) {
        MirrorMark committed = replica.mirror().committedMark();
        if (committed != null && committed.generation() == topic.generation()) {
            hold.describe(committed, report);
        }
    }

    /** Notes the source's epoch of the offsets from the log's end on, if it is a new one. */
    boolean enterEpoch(int epoch, long completeMs) {
        MirrorMark mark = Objects.requireNonNull(mark());
        Progress progress = mark.progress();
        return epoch == progress.epoch()
                || replica.mirror()
                        .append(mark.with(
                                progress.withEpoch(epoch, replica.offsets().logEndOffset())
                                        .completeAt(completeMs)));
    }

    /** Stores the time for the next leader, if the stored one is older by an interval. */
    void saveComplete(long completeMs, long intervalMs) {
        MirrorMark mark = Objects.requireNonNull(mark());
        if (mark.end() == null && completeMs - mark.progress().completeMs() >= intervalMs) {
            replica.mirror().append(mark.with(mark.progress().completeAt(completeMs)));
        }
    }

    /** Ends a copy that has begun, for every later leader too. */
    void stop(Trouble why) {
        MirrorMark mark = mark();
        if (mark != null && mark.end() == null) {
            replica.mirror()
                    .append(mark.endedBy(new MirrorMark.Stopped(Objects.requireNonNull(why.cause()), why.problem())));
        }
    }

    /** Whether some leader has begun the promotion, which this one must finish whatever its metadata says. */
    boolean isOpening() {
        MirrorMark mark = mark();
        return mark != null && mark.end() instanceof MirrorMark.Opening;
    }

    /** Ends the copy, at the metadata's cut if it has one. Aborts the source's open transactions, and appends the entry that opens the partition. */
    boolean promote() {
        MirrorMark latest = replica.mirror().latestMark();
        MirrorMark mark = mark();
        if (isAheadOfMetadata() || (mark != null && mark.isPromoted())) {
            return true;
        }
        // Of a copy that never began, no offset is known to match the source.
        long end = mark == null ? 0 : replica.offsets().logEndOffset();
        mark = mark == null ? first(Progress.startingAt(0, 0)) : mark;
        if (latest == null || latest.isPromoted()) {
            // Nothing was copied, so the producers and transactions are this cluster's own.
            return replica.mirror().append(mark.endedBy(new MirrorMark.Promoted(end)));
        }
        if (mark.end() instanceof MirrorMark.Opening opening) {
            end = opening.offset();
        } else {
            boolean started = !mark.isHolding() || startAt(hold.startAtPromotion(mark));
            mark = mark.opening(end, hold.removal(mark, end));
            if (!started || !replica.mirror().append(mark)) {
                return false;
            }
        }
        for (OpenTransaction open : replica.transactions().open()) {
            int coordinatorEpoch = Math.max(0, open.coordinatorEpoch());
            if (!replica.mirror()
                    .appendMarker(
                            new TransactionMarker(open.producerId(), open.producerEpoch(), false, coordinatorEpoch))) {
                return false;
            }
        }
        // Otherwise the batches of a local producer with the id of a mirrored one would count as duplicates.
        return replica.mirror()
                .append(mark.endedBy(new MirrorMark.Promoted(end)).clearingProducers());
    }
}
