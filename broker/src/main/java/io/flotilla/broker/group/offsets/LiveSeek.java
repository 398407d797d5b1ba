package io.flotilla.broker.group.offsets;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Protects the seek of one partition from members that remember their old positions and keep committing them. It lasts until the next
 * commit that takes effect. Belongs to the coordinator's loop.
 */
@NullMarked
public final class LiveSeek {
    /** Stands for "no live seek" in place of {@link #replaced}. */
    public static final long NONE = -1;

    /** The seek, its key and a few old positions. */
    static final int HEAP_BYTES = 400;

    /** How long a member that reads nothing else may need to get its first records from the target. */
    public static final long FIRST_READ_MS = 2_000;

    private static final int MAX_OLD_POSITIONS = 8;

    private final long target;
    private final long replaced;

    /** Holds {@link #replaced}, and what members without partitions have committed since. */
    private final Set<Long> oldPositions = new HashSet<>();

    private boolean fetched;

    /** Whether a member has committed an old position that it cannot have read again. Such an application will also repeat it later. */
    private boolean repeated;

    /** When the members last had other work than this partition, in milliseconds since the epoch. */
    private long busyMs;

    LiveSeek(long target, long replaced) {
        this.target = target;
        this.replaced = replaced;
        oldPositions.add(replaced);
    }

    /** Returns the last offset that a member committed before the seek. */
    public long replaced() {
        return replaced;
    }

    /** Returns whether a member may have started to read at the target. */
    public boolean isFetched() {
        return fetched;
    }

    public void markFetched(long nowMs) {
        if (!fetched) {
            fetched = true;
            busyMs = nowMs;
        }
    }

    /** Notes that the members have advanced in other partitions, which can keep them from this one for minutes. */
    public void markBusy(long nowMs) {
        busyMs = nowMs;
    }

    public void markRepeated() {
        repeated = true;
    }

    public boolean isOldPosition(long offset) {
        return oldPositions.contains(offset);
    }

    /** Returns whether a commit probably repeats an old position, and the application will send it again if it is progress after all. */
    public boolean mayRepeat(long offset, long nowMs) {
        return repeated && isOldPosition(offset) && nowMs - busyMs < FIRST_READ_MS;
    }

    /** Notes a position that a member reached before the seek. */
    public void addOldPosition(long offset) {
        if (oldPositions.size() < MAX_OLD_POSITIONS) {
            oldPositions.add(offset);
        }
    }

    /** Returns whether a commit repeats an old position. One above the target is progress once a member may have read up to it again. */
    public boolean supersedes(long offset) {
        return isOldPosition(offset) && (!fetched || offset < target);
    }
}
