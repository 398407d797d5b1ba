package io.flotilla.log.segment;

/** What is remembered of a log as a whole: a file of that name is there or not. */
public enum LogFlag {
    /**
     * The replica may have acknowledged entries, or given votes, that it does not know of any more: it must neither vote nor stand for
     * election until its group has taken it in anew.
     */
    FORGETFUL("forgetful"),
    /**
     * The log has entries, but may lack later ones that this replica acknowledged. The others need not keep a tombstone that every replica
     * has had, so there may be records here that are deleted everywhere else. Set with {@link #FORGETFUL}, and until the group has taken
     * the replica in anew.
     */
    OUTDATED("outdated"),
    /**
     * The replica is {@link #FORGETFUL} because its directory is an older copy of itself. Set until the group has readmitted it, or
     * the log suffers another loss. Older releases ignore the file.
     */
    ROLLED_BACK("rolled-back"),
    /** Entries are acknowledged before they are synced. Set before the first is, and unset when none is left. */
    WRITE_CACHING("write-caching"),
    /** Acknowledged entries may be missing from the end, but term and vote are intact. The file holds the vote floor. */
    INCOMPLETE("incomplete"),
    /** The log start has moved past missing segments. A segment below it may be one that an operator has put back. */
    TRIMMED("trimmed"),
    /**
     * Others have a say in the group, or had one once, whatever this log may have lost since. Set for the cluster metadata, of which
     * nothing else tells.
     */
    SHARED("shared");

    final String file;

    LogFlag(String file) {
        this.file = file;
    }
}
