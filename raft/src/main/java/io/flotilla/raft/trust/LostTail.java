package io.flotilla.raft.trust;

import org.jspecify.annotations.NullMarked;

/** Where an incomplete replica's log may have ended. A candidate that is as up to date as that would have got its vote before the loss. */
@NullMarked
public record LostTail(int lastTerm, long lastIndex) {
    /** No candidate is as up to date as this. */
    public static final LostTail UNBOUNDED = new LostTail(Integer.MAX_VALUE, Long.MAX_VALUE);
}
