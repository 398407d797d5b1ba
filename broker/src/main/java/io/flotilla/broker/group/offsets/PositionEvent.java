package io.flotilla.broker.group.offsets;

import io.flotilla.broker.internaltopic.LogBounds.Bounds;
import io.flotilla.broker.internaltopic.PositionTerm;
import io.flotilla.broker.resume.SafeOffset;
import org.jspecify.annotations.NullMarked;

/** Something that can move a group's position in one partition. {@link Positions#after} says how. */
@NullMarked
public sealed interface PositionEvent {
    /** How a topic relates to mirror links. */
    enum Mirroring {
        NONE,
        /** A link still copies it. */
        COPYING,
        /** A link has copied it, until a promotion or a failover. */
        ENDED
    }

    /** A consumer commits, or an operator seeks. */
    record Commit(CommittedOffset sent, Mirroring topic) implements PositionEvent {}

    /** A mirror link has read the group's offset at its source. */
    record Copy(CommittedOffset read) implements PositionEvent {}

    /** The log may have lost records, and continues at {@code end} in this term. */
    record Recovery(long end, PositionTerm term) implements PositionEvent {}

    /** A standby takes over in a round of its link, at a time in milliseconds since the epoch and in a term of the partition. */
    record Failover(SafeOffset safe, long logStart, long round, long nowMs, PositionTerm term)
            implements PositionEvent {}

    /** A backup returns with this much of the log. */
    record Restore(SafeOffset safe, Bounds log) implements PositionEvent {}

    /** The default time for offsets has passed while the group did not read the topic. */
    record Expiry(Bounds log) implements PositionEvent {}
}
