package io.flotilla.log.read;

import org.jspecify.annotations.NullMarked;

/**
 * The kinds of file reads. Each has its own {@linkplain ReadQueues queue}, so a read waits only for reads of its kind. The kind is a
 * prediction, because Java cannot ask what the page cache holds; a wrong one costs time and never changes a result.
 */
@NullMarked
public enum ReadKind {
    /** Any read of {@linkplain RecentAppends recent appends}, which are almost surely cached. */
    RECENT(4),

    /** The broker's own reads of older records, as when a coordinator loads. */
    INTERNAL(2),

    /** Older entries for a replica that catches up, for a repair or for the scrub. */
    CATCH_UP(2),

    /** Clients' reads of older records that may still be cached, and searches by time. */
    OLDER(4),

    /** The reads of a consumer whose previous read waited for the disk. */
    COLD(4);

    private final int slots;

    ReadKind(int slots) {
        this.slots = slots;
    }

    /** How many reads of this kind a directory runs at a time. */
    int slots() {
        return slots;
    }
}
