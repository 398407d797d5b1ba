package io.flotilla.wire.message;

import org.jspecify.annotations.NullMarked;

/**
 * An OffsetCommit with this member id sets where a group starts in partitions without a position, also while it has members. A pause sends
 * it first, because a member that gets such a partition back follows {@code auto.offset.reset}, and may skip what arrived meanwhile.
 */
@NullMarked
public final class FirstOffsets {
    public static final String MEMBER_ID = "flotilla-first-offsets";

    private FirstOffsets() {}
}
