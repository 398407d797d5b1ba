package io.flotilla.log.compact;

import org.jspecify.annotations.NullMarked;

/**
 * A tombstone that a compaction kept.
 *
 * @param offset its offset
 * @param horizonMs when it may go, in milliseconds since the epoch
 */
@NullMarked
public record KeptTombstone(long offset, long horizonMs) {
    /** There is none. */
    public static final KeptTombstone NONE = new KeptTombstone(Long.MAX_VALUE, Long.MAX_VALUE);
}
