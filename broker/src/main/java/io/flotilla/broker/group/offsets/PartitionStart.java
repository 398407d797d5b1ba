package io.flotilla.broker.group.offsets;

import io.flotilla.broker.internaltopic.PositionTerm;
import org.jspecify.annotations.NullMarked;

/** Where a group starts in a partition while it has no offset there. */
@NullMarked
public sealed interface PartitionStart {
    /** For a partition that has never had a record. */
    PartitionStart FIRST_RECORD = new At(0);

    PartitionStart RESET = new Reset();

    record At(long offset) implements PartitionStart {}

    /** The partition had records when the group began to read, so the consumers' reset policy decides. */
    record Reset() implements PartitionStart {}

    /** The partition's leader has yet to say what the log held. The group began to read before any later term. */
    record Pending(PositionTerm term) implements PartitionStart {}
}
