package io.flotilla.log;

import io.flotilla.log.index.IndexWrite;
import io.flotilla.log.index.SegmentIndex;
import org.jspecify.annotations.NullMarked;

/**
 * Moves the older index entries of a log's active segment from the heap to its index files: when they are many, and after a snapshot,
 * because recovery reads the header of every batch that the files do not cover. Used on the log's loop.
 */
@NullMarked
final class IndexSpills {
    private final PartitionLog log;
    private final PendingSnapshots snapshots;
    private boolean isWriting;

    /** The index of the last snapshot that a spill has followed. */
    private long followedIndex;

    /** The last spill met a shortage, so the next one waits for a tick. */
    private boolean isPaused;

    IndexSpills(PartitionLog log, PendingSnapshots snapshots) {
        this.snapshots = snapshots;
        this.log = log;
    }

    /** Starts a spill if one is due. */
    void poll() {
        SegmentIndex index = log.state().active().index();
        boolean isAfterSnapshot = snapshots.newestIndex() > followedIndex;
        if ((!isAfterSnapshot && index.spillDueOffset() == Long.MAX_VALUE)
                || isWriting
                || isPaused
                || !log.isUsable()) {
            return;
        }
        long settledIndex = Math.min(log.committedIndex(), log.durableIndex());
        long settledOffset = log.offsetAfter(settledIndex);
        boolean isDue = index.spillDueOffset() < settledOffset;
        if (isAfterSnapshot && settledIndex >= snapshots.newestIndex()) {
            followedIndex = snapshots.newestIndex();
            isDue |= index.fillsFiles(settledOffset);
        }
        if (!isDue) {
            return;
        }
        IndexWrite write = index.spill(settledOffset);
        int generation = log.generation();
        isWriting = true;
        log.writer().steps().spillIndex(write, isWritten -> {
            isWriting = false;
            isPaused = !isWritten;
            // A seal or a truncation that was queued meanwhile cuts these entries off the files again.
            if (isWritten
                    && generation == log.generation()
                    && index == log.state().active().index()) {
                index.spilled(write);
            }
            poll();
        });
        log.writer().kick();
    }

    void tick() {
        isPaused = false;
        poll();
    }
}
