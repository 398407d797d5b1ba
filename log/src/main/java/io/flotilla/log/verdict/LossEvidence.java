package io.flotilla.log.verdict;

/** A sign that a replica may lack entries or votes that it acknowledged. {@link KeepOrAbstain} decides what follows from it. */
public enum LossEvidence {
    /** After a crash, the log ends with the beginning of a batch, or with sectors that were never written. */
    UNFINISHED_WRITE,
    /** After a power loss, the log's tail has a bad batch with a sector of zeros. A torn write and corruption both explain that. */
    AMBIGUOUS_TAIL,
    /** After a power loss, a torn write and a flipped bit both explain the redo journal's last frame. */
    AMBIGUOUS_REDO_FRAME,
    /** The log acknowledged entries before syncing them, and then the page cache was lost. */
    LOST_WRITE_CACHE,
    /** The redo journal or a clean stop recorded an end that the log does not reach. */
    SHORT_LOG,
    /** The log has corruption beyond its commit mark that no crash explains. */
    CORRUPT_TAIL,
    /** A repair restores the log up to its commit mark, but the corruption or truncation goes beyond the mark. */
    LOST_END,
    /** The vote journal knows a log whose directory is gone. */
    MISSING_LOG,
    /** The log lost its {@code partition.metadata}, so the recovery of the log directory skipped it. */
    UNIDENTIFIED_LOG,
    /** After a power loss, the redo journal is missing or corrupt, or does not connect to the log's end. */
    LOST_REDO_JOURNAL,
    /** The vote journal is missing, corrupt or outdated. */
    LOST_VOTE_JOURNAL,
    /** The replica may have run on newer files than these. */
    OUTDATED_DIRECTORY,
    /** The directory is an older copy of itself. The log's purge marks show whether it has missed a tombstone. */
    ROLLED_BACK_DIRECTORY,
    /** The same for a copy without a counter, which may also predate the purge marks. */
    ROLLED_BACK_WITHOUT_COUNTER,
    /** An operator has given up the log's corrupt entries. */
    ACCEPTED_LOSS
}
