package io.flotilla.log;

import io.flotilla.log.segment.LogFlag;
import io.flotilla.log.verdict.VoteFloor;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The flags of a {@link PartitionLog}, which say how far its group can count on it. Use it on the log's loop. */
@NullMarked
public final class LogFlags {
    private final PartitionLog log;

    /** A flag leaves the set only once its removal is on disk. */
    private final Set<LogFlag> flags;

    private final VoteFloor voteFloor;

    LogFlags(PartitionLog log, Set<LogFlag> flags, VoteFloor voteFloor) {
        this.voteFloor = voteFloor;
        this.log = log;
        this.flags = flags;
    }

    /**
     * Whether this replica may have acknowledged entries, or given votes, that it does not know of any more: it must neither
     * vote nor stand for election until its group has taken it in anew. Survives restarts.
     */
    public boolean isForgetful() {
        return flags.contains(LogFlag.FORGETFUL);
    }

    /** The group has taken this replica in anew, knowing that it remembered nothing: it is like any other again. */
    public void remember() {
        unset(LogFlag.FORGETFUL);
    }

    /**
     * Whether this log holds entries from before its replica became forgetful. If the others compact theirs, what deletes some of its
     * records may be gone there. Survives restarts.
     */
    public boolean isOutdated() {
        return flags.contains(LogFlag.OUTDATED);
    }

    /** Whether the replica lost its vote because its directory was rolled back. Survives restarts. */
    public boolean isRolledBack() {
        return flags.contains(LogFlag.ROLLED_BACK);
    }

    /** The group counts on this log again, as it is. */
    public void takenIn() {
        unset(LogFlag.ROLLED_BACK);
        unset(LogFlag.OUTDATED);
    }

    /** Whether entries that this replica acknowledged may be missing from the end. Survives restarts. */
    public boolean isIncomplete() {
        return flags.contains(LogFlag.INCOMPLETE);
    }

    /** How far the missing entries can reach while the log {@link #isIncomplete}. */
    public VoteFloor voteFloor() {
        return voteFloor;
    }

    /** What may have been missing is there again. */
    public void complete() {
        unset(LogFlag.INCOMPLETE);
    }

    /** Whether others had a say in the group when this log was opened ({@link io.flotilla.log.dir.DirectoryLogs#setShared}). */
    public boolean isShared() {
        return flags.contains(LogFlag.SHARED);
    }

    /** Whether the log was opened with write caching on. */
    boolean hadWriteCaching() {
        return flags.contains(LogFlag.WRITE_CACHING);
    }

    private void unset(LogFlag flag) {
        if (flags.contains(flag) && log.isUsable()) {
            log.writer().steps().unset(flag, () -> flags.remove(flag));
            log.writer().kick();
        }
    }
}
