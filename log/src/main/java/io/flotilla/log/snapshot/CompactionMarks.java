package io.flotilla.log.snapshot;

/**
 * How far compaction has come in a log. To lose them costs work only.
 *
 * @param cleanedTo the keys of all records below this offset were looked at
 * @param alteredTo below this offset other replicas may hold other bytes: the log was compacted here, or by those from whom it was
 *     copied
 * @param removedTo the records that failovers gave up below this offset are gone from this replica's files
 */
public record CompactionMarks(long cleanedTo, long alteredTo, long removedTo) {
    /** Nothing was compacted. */
    public static final CompactionMarks NONE = new CompactionMarks(0, 0, 0);

    public CompactionMarks withCleanedTo(long offset) {
        return new CompactionMarks(offset, alteredTo, removedTo);
    }

    public CompactionMarks withAlteredTo(long offset) {
        return new CompactionMarks(cleanedTo, offset, removedTo);
    }

    public CompactionMarks withRemovedTo(long offset) {
        return new CompactionMarks(cleanedTo, alteredTo, offset);
    }
}
