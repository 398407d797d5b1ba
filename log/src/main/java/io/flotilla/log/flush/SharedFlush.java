package io.flotilla.log.flush;

import io.flotilla.log.loop.TaskBatch;
import io.flotilla.log.redo.RedoFrame;
import io.flotilla.log.redo.RedoJournal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of a round that is made durable with one sync, of the redo journal: the targets that have but a few small appends. Without
 * it each would have its file synced, and a round of many would wake up as many threads. Used by
 * one round after the other, and in each by one thread at a time.
 */
final class SharedFlush {
    /** Journaled segments stay open, and those that make way for them close only in a later round. */
    private static final int MAX_OPENED_FILES = 512;

    /** A segment syncs once its journaled bytes are worth so many syncs, because its next large append must wait for them all. */
    private static final int MAX_DEFERRED_SYNCS = 8;

    // A log that has journaled this many times its new bytes leaves the journal only in one round of so many.
    // Otherwise a falling limit would make all logs sync at once, and producers would wait for all their second writes.
    private static final int STAY_FACTOR = 4;
    private static final int ROUNDS_PER_EXIT = 4;

    private final DiskMeter meter;
    private final RedoFrame frame = new RedoFrame();
    private final List<RedoTarget> targets = new ArrayList<>();
    /** What the frame holds and is not durable yet. */
    private final List<RedoTarget> written = new ArrayList<>();

    private final TaskBatch reports = new TaskBatch();
    private RedoJournal redo;
    private int bytes;
    private long maxFrameBytes;
    private int limit;
    private boolean isExitRound;

    SharedFlush(DiskMeter meter) {
        this.meter = meter;
    }

    /** Starts to plan a round, which journals nothing if {@code journal} is null. */
    void prepare(RedoJournal journal, long round) {
        isExitRound = round % ROUNDS_PER_EXIT == 0;
        redo = journal;
        limit = 0;
        if (journal != null) {
            limit = meter.journalLimit(round);
            maxFrameBytes = journal.maxFrameBytes();
            journal.checkpoint();
        }
    }

    /** See {@link Flusher#shouldJournal}. */
    boolean accepts(long newBytes, long journaledBytes, long gapBytes) {
        if (limit == 0 || RedoFrame.size(1, newBytes) > maxFrameBytes) {
            return false;
        }
        // Each lap costs the log a sync anyway, so the rarer its appends, the less the journal saves.
        long busyLogs = gapBytes / Math.max(1, newBytes);
        double savedSyncs = 1 - (double) gapBytes / Math.max(1, redo.lapBytesFor(busyLogs));
        boolean pays = newBytes <= Math.max(Math.min(limit, SyncCost.MIN_BYTES), limit * savedSyncs);
        boolean stays = !isExitRound && newBytes <= Math.min(FlushTarget.SYNC_COST_BYTES, journaledBytes / STAY_FACTOR);
        long maxDeferredBytes =
                (long) MAX_DEFERRED_SYNCS * Math.max(meter.syncCostBytes(), FlushTarget.SYNC_COST_BYTES);
        return (pays || stays) && newBytes + journaledBytes <= maxDeferredBytes;
    }

    /**
     * Takes those that can share a sync out of a round's targets, and those that turn out to have nothing to do. What does not fit the
     * frame goes back to the queue, because the round has no time for a sync of each.
     *
     * @return false if there are none that can, or no room for them in the journal
     */
    boolean take(List<FlushTarget> from, FairQueue queue) {
        if (redo == null) {
            return false;
        }
        frame.clear();
        targets.clear();
        written.clear();
        bytes = 0;
        int opened = 0;
        int left = 0;
        for (int i = 0; i < from.size(); i++) {
            FlushTarget target = from.get(i);
            int more = target instanceof RedoTarget small ? small.redoBytes() : RedoTarget.NOT_BY_REDO;
            if (more == RedoTarget.NOT_BY_REDO) {
                from.set(left++, target);
            } else if (more > 0 && (opened == MAX_OPENED_FILES || isFullFor(more))) {
                queue.putBack(target);
            } else if (more > 0) {
                targets.add((RedoTarget) target);
                opened += ((RedoTarget) target).opensFile() ? 1 : 0;
                bytes += more;
            }
        }
        while (from.size() > left) {
            from.remove(from.size() - 1);
        }
        if (targets.isEmpty() || redo.hasRoomFor(bytes, targets.size())) {
            return !targets.isEmpty();
        }
        from.addAll(targets);
        return false;
    }

    private boolean isFullFor(int moreBytes) {
        return !targets.isEmpty() && RedoFrame.size(targets.size() + 1, (long) bytes + moreBytes) > maxFrameBytes;
    }

    List<RedoTarget> targets() {
        return targets;
    }

    /** Has a target's work written to its segment and added to the frame. */
    void write(RedoTarget target) throws IOException {
        if (target.write(frame)) {
            written.add(target);
        }
    }

    /** Makes durable what was written, which must be something. */
    void commit() throws IOException {
        meter.journalGrew(redo.commit(frame, written));
        for (int i = 0; i < written.size(); i++) {
            written.get(i).redone(reports);
        }
        written.clear();
        reports.post();
        meter.synced(bytes);
    }

    /** What was written and is not durable. */
    List<RedoTarget> uncommitted() {
        return written;
    }
}
