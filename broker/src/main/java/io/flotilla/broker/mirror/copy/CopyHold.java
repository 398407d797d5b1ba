package io.flotilla.broker.mirror.copy;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.metadata.mirror.MirrorCut;
import io.flotilla.broker.replica.MirrorRules;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.log.mirror.Hold;
import io.flotilla.log.mirror.MirrorMark;
import io.flotilla.log.mirror.Removal;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import io.flotilla.wire.record.RecordBatch;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides, for one term of a mirror's leader, which records a failover may remove. The {@link Hold} is in the log and the cut in the
 * metadata. A stale cut only holds more. Methods that return a mark leave it to the caller to append it.
 */
final class CopyHold {
    private final ReplicaView replica;
    private final MirrorRules rules;
    private final Clock clock;

    /** No batch from here on needs the hold. */
    private long neededUntilOffset;

    private long neededNanos;

    CopyHold(ReplicaView replica, Clock clock) {
        this.replica = replica;
        this.rules = replica.mirror().rules();
        this.clock = clock;
        this.neededUntilOffset = replica.offsets().logEndOffset();
        this.neededNanos = clock.nanoTime();
    }

    private @Nullable MirrorCut cut() {
        return Objects.requireNonNull(replica.mirror().topic()).cut();
    }

    private MirrorCut.Mark cutMark() {
        MirrorCut cut = cut();
        return cut == null ? MirrorCut.Mark.EMPTY : cut.mark(replica.id().partition());
    }

    /** The mark once the source has answered a fetch: it begins to follow cuts, or ends a hold that nothing needs. */
    MirrorMark afterFetch(MirrorMark mark, long sourceEnd) {
        Hold hold = mark.hold();
        if (hold == null) {
            boolean isEmpty =
                    replica.offsets().logStartOffset() >= replica.offsets().logEndOffset();
            return cut() == null ? mark : mark.with(new Hold(Hold.NONE, isEmpty ? 0 : sourceEnd));
        }
        boolean ends = hold.isActive()
                && TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - neededNanos) >= rules.holdQuietMs()
                && heldOffset(mark) >= neededUntilOffset
                && replica.offsets().logStartOffset() >= mark.progress().skippedTo();
        return ends ? mark.with(hold.from(Hold.NONE)) : mark;
    }

    /**
     * The mark that must precede a batch.
     *
     * @param isCompacted whether the source's compaction has removed records in or before it
     */
    MirrorMark before(MirrorMark mark, RecordBatch batch, boolean isCompacted, long sourceEnd) {
        Hold hold = mark.hold();
        if (hold == null) {
            return mark;
        }
        // Compaction replaces a committed batch's transactional bit with a delete horizon.
        boolean wasTransactional = batch.hasProducerId() && batch.hasDeleteHorizon();
        if ((isCompacted || wasTransactional) && rules.notesGaps()) {
            hold = hold.forCutsFrom(sourceEnd);
        }
        // A record must never be ahead of its schema.
        if ((batch.isTransactional() || wasTransactional)
                && !replica.topic().equals(TopicNames.SCHEMAS)
                && rules.holds()) {
            neededUntilOffset = batch.nextOffset();
            neededNanos = clock.nanoTime();
            hold = hold.isActive() ? hold : hold.from(replica.offsets().logEndOffset());
        }
        return hold.equals(mark.hold()) ? mark : mark.with(hold);
    }

    /** The mark before a skip. No cut releases anything more until the records before the skip are deleted. */
    MirrorMark beforeSkip(MirrorMark mark) {
        long held = Math.min(heldOffset(mark), replica.offsets().logEndOffset());
        return mark.with(Objects.requireNonNull(mark.hold()).from(held));
    }

    private long heldOffset(MirrorMark mark) {
        return mark.heldOffset(cutMark().stableOffset(), replica.offsets().logStartOffset());
    }

    /** Whether the copy keeps records that its source has deleted. */
    boolean defersTrims(MirrorMark mark) {
        return mark.isHolding() && rules.defersTrims();
    }

    /** How far the copy may follow the source's log start. */
    long limitTrim(MirrorMark mark, long sourceStart) {
        return defersTrims(mark) ? Math.min(sourceStart, cutMark().startOffset()) : sourceStart;
    }

    /** The log start that a promotion needs: the records that it keeps must not lie before a skip. */
    long startAtPromotion(MirrorMark mark) {
        return endsAtCut(mark) ? cutMark().startOffset() : mark.progress().skippedTo();
    }

    private boolean endsAtCut(MirrorMark mark) {
        MirrorCut cut = cut();
        return mark.isHolding() && cut != null && cut.reached();
    }

    /** What a failover at the cut removes from a copy that ends at an offset; null if it keeps everything. */
    @Nullable
    Removal removal(MirrorMark mark, long endOffset) {
        if (!endsAtCut(mark)) {
            return null;
        }
        long start =
                Math.max(Objects.requireNonNull(mark.hold()).offset(), cutMark().stableOffset());
        return start < endOffset
                ? new Removal(start, Math.clamp(cutMark().endOffset(), start, endOffset), endOffset)
                : null;
    }

    /** Adds what the metadata leader and previews need to know of a committed mark. */
    void describe(MirrorMark committed, DescribeMirrorsResponse.Partition.Builder report) {
        Hold hold = committed.hold();
        Removal removal = removal(committed, replica.committedOffset());
        report.transactional(committed.isHolding() || replica.stored().backup().hasTransactions())
                .heldOffset(committed.isHolding() ? replica.highWatermark() : -1)
                .cutEnd(removal == null ? -1 : removal.cutOffset())
                .minCutOffset(hold == null ? -1 : hold.minCutOffset())
                .resumeOffset(missingBelow(committed.progress()));
    }

    /** The source had deleted the records below this offset before they were copied. An adopted log has its own from before the copy. */
    private long missingBelow(MirrorMark.Progress progress) {
        List<Long> ends = Objects.requireNonNull(replica.mirror().topic()).adoptedAt();
        int partition = replica.id().partition();
        boolean continuesOwnLog = partition < ends.size() && ends.get(partition) == progress.resumeOffset();
        return continuesOwnLog ? 0 : progress.resumeOffset();
    }
}
