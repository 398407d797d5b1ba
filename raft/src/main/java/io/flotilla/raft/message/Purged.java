package io.flotilla.raft.message;

import org.jspecify.annotations.NullMarked;

/**
 * What compaction has done to a leader's log. Raft only carries it to the follower's storage, which decides whether its log can
 * continue with the entries. Immutable.
 *
 * @param index entries up to this one may have lost records that earlier entries depend on
 * @param cleanedIndex no entry depends on such a record up to this index
 */
@NullMarked
public record Purged(long index, long cleanedIndex) {
    /** Compaction has not reached the entries. */
    public static final Purged NOTHING = new Purged(0, 0);
}
