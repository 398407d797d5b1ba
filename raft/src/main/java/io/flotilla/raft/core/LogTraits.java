package io.flotilla.raft.core;

import io.flotilla.raft.message.Purged;
import org.jspecify.annotations.NullMarked;

/** What a log holds beyond its terms and indexes, as far as {@link LogChecks} needs it. Called on the group's loop; nothing blocks. */
@NullMarked
public interface LogTraits {
    /** Whether tombstones delete records of this log, and the other replicas purge those tombstones. */
    boolean hasTombstones();

    /** Whether the log kept entries when the replica lost its state, and has not been readmitted since. */
    boolean isOutdated();

    /** Whether the log lists objects in a store. A snapshot brings a list that is ahead of the entries. */
    boolean hasManifest();

    /** Whether the log is the cluster metadata, whose uncommitted entries have no value. */
    boolean isMetadata();

    /**
     * Prepares for a leader's entries after an index, up to which the logs agree.
     *
     * @return false if this log is stale: it depends on records that the leader has purged
     */
    boolean continueFrom(long index, Purged leader);
}
