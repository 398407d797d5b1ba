package io.flotilla.broker.group.offsets;

import io.flotilla.broker.group.offsets.PositionEvent.Commit;
import io.flotilla.broker.group.offsets.PositionEvent.Copy;
import io.flotilla.broker.group.offsets.PositionEvent.Expiry;
import io.flotilla.broker.group.offsets.PositionEvent.Failover;
import io.flotilla.broker.group.offsets.PositionEvent.Mirroring;
import io.flotilla.broker.group.offsets.PositionEvent.Recovery;
import io.flotilla.broker.group.offsets.PositionEvent.Restore;
import io.flotilla.broker.internaltopic.LogBounds.Bounds;
import io.flotilla.broker.internaltopic.PositionTerm;
import io.flotilla.broker.resume.SafeOffset;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Decides where a group stands in a partition. Pure; a test keeps the tables in {@code docs/internals/positions.md} equal to it. */
@NullMarked
public final class Positions {
    private Positions() {}

    /**
     * Returns where a group starts in a partition without a position.
     *
     * @param log as it was when the group began to read the topic
     * @param resetsToEnd whether the broker knows that the group wants no older records, as it does only for share groups
     */
    public static PartitionStart start(Bounds log, boolean resetsToEnd) {
        return log.isEmpty() || resetsToEnd ? new PartitionStart.At(log.end()) : PartitionStart.RESET;
    }

    /** Returns the position after an event. Null stands for no position, and an event without effect returns the same instance. */
    public static @Nullable CommittedOffset after(@Nullable CommittedOffset position, PositionEvent event) {
        return switch (event) {
            case Commit(CommittedOffset sent, Mirroring topic) -> sent.from(originOfCommit(position, topic));
            case Copy(CommittedOffset read) -> position == null || replaces(read, position) ? read : position;
            case Recovery(long end, PositionTerm term) -> position == null ? null : recovered(position, end, term);
            case Failover failover -> position == null ? null : failedOver(position, failover);
            case Restore(SafeOffset safe, Bounds log) -> position == null ? null : restored(position, safe, log);
            case Expiry(Bounds log) -> position != null && log.contains(position.offset()) ? position : null;
        };
    }

    /** Remembers how much of the source's progress the group had, so that the link can report what it commits there later. */
    private static Origin originOfCommit(@Nullable CommittedOffset before, Mirroring topic) {
        if (topic == Mirroring.NONE) {
            return Origin.Local.CLIENT;
        }
        if (before == null) {
            return topic == Mirroring.COPYING ? new Origin.TakenOver(0) : Origin.Local.CLIENT;
        }
        return before.copied() && before.offset() >= 0 ? new Origin.TakenOver(before.offset()) : clientOf(before);
    }

    private static Origin clientOf(CommittedOffset before) {
        return before.copied() ? Origin.Local.CLIENT : before.origin();
    }

    /** A delayed request of an earlier round must not move the group back. */
    private static boolean replaces(CommittedOffset read, CommittedOffset position) {
        return position.origin() instanceof Origin.Copied(long stored)
                && read.origin() instanceof Origin.Copied(long round)
                && stored <= round;
    }

    private static CommittedOffset recovered(CommittedOffset position, long end, PositionTerm term) {
        return position.offset() <= end
                ? position.inTerm(PositionTerm.orLater(term.number()))
                : position.movedTo(end, "").inTerm(term);
    }

    /** Also renews an offset that stays, so that no delayed copy can follow. */
    private static CommittedOffset failedOver(CommittedOffset position, Failover event) {
        if (!(position.origin() instanceof Origin.Copied(long round)) || round >= event.round()) {
            return position;
        }
        return resumed(position, event.safe(), event.logStart())
                .from(new Origin.Copied(event.round()))
                .inTerm(event.term())
                .storedAt(event.nowMs());
    }

    /** A group may have read records that were never saved. New records reuse their offsets, and it must not skip those. */
    private static CommittedOffset restored(CommittedOffset position, SafeOffset safe, Bounds log) {
        SafeOffset saved = safe.movedTo(Math.min(safe.offset(), log.end()));
        return safe.offset() < position.offset()
                ? resumed(position, saved, log.start())
                : position.movedTo(saved.offset(), saved.metadata());
    }

    /** Before the log's start, a consumer would follow its reset policy, which may skip all records. */
    private static CommittedOffset resumed(CommittedOffset position, SafeOffset safe, long logStart) {
        SafeOffset kept = safe.movedTo(Math.max(logStart, safe.offset()));
        return position.movedTo(kept.offset(), kept.metadata());
    }
}
