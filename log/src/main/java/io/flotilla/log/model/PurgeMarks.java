package io.flotilla.log.model;

import org.jspecify.annotations.NullMarked;

/**
 * How far compaction has purged tombstones and transaction markers from a log, and how far the log no longer needs them. A log may
 * continue with another's entries unless it still needs something that the other has purged. Immutable.
 *
 * @param purgedIndex tombstones and markers up to this index may be missing
 * @param cleanedIndex the log holds no record that a tombstone up to this index deletes or that a marker up to it decides. At least
 *     {@code purgedIndex}; beyond the log's end while it is a partial copy of a compacted log
 */
@NullMarked
public record PurgeMarks(long purgedIndex, long cleanedIndex) {
    /** Nothing is purged or cleaned. */
    public static final PurgeMarks NONE = new PurgeMarks(0, 0);
}
