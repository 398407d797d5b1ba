package io.flotilla.log;

import io.flotilla.log.compact.CompactionPlan;
import io.flotilla.log.compact.Compactor;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.model.CompactionSettings;
import io.flotilla.log.segment.CompactedSegment;
import io.flotilla.log.segment.LogState;
import io.flotilla.log.segment.Segment;
import io.flotilla.log.write.LogWriter;
import io.flotilla.wire.record.RecordBatch;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The part of compaction that is the log's: what there is to compact, and the swapping in of compacted segments. The files are
 * written elsewhere ({@link io.flotilla.log.compact.Compactor}). A swap takes its turn among what the {@link LogWriter} does, so that
 * no segment goes away under it. Touched by the log's loop only; one compaction at a time.
 */
public final class LogCompaction {
    /**
     * What there is to compact.
     *
     * @param cleanBytes of segments whose keys were all looked at
     * @param dirtyBytes of closed, committed segments with others
     * @param oldestMs when the oldest record in those came, in milliseconds since the epoch; 0 if that is not known, and {@link
     *     RecordBatch#NO_TIMESTAMP} if there is none
     */
    public record Backlog(long cleanBytes, long dirtyBytes, long oldestMs) {
        /** The share of the dirty bytes, 0 to 1. */
        public double dirtyRatio() {
            return dirtyBytes == 0 ? 0 : (double) dirtyBytes / (cleanBytes + dirtyBytes);
        }
    }

    private final PartitionLog log;
    private final LogStore store;
    private final LogWriter writer;
    private final PendingSnapshots snapshots;
    private final Executor remover;
    private final List<Runnable> waiting = new ArrayList<>();
    private final TombstoneSchedule tombstones = new TombstoneSchedule();
    private Set<Segment> planned = Set.of();

    /** The planned compaction purges tombstones and markers up to this index at most. */
    private long plannedPurgeIndex;

    /** What the last compaction advised. */
    private boolean filtersKeys;

    private CompletableFuture<Boolean> swapping;
    private long swaps;
    private LongSupplier heldFrom = () -> Long.MAX_VALUE;
    /** The swap has come to the files, or is about to. */
    private volatile boolean underWay;

    private final AtomicLong begunSwaps = new AtomicLong();

    LogCompaction(PartitionLog log, LogStore store, LogWriter writer, PendingSnapshots snapshots, Executor remover) {
        this.log = log;
        this.store = store;
        this.writer = writer;
        this.snapshots = snapshots;
        this.remover = remover;
    }

    /** Leaves the records from an offset on as they are, for a reader that has not seen them yet. */
    public void holdFrom(LongSupplier offset) {
        heldFrom = offset;
    }

    /** Whether there can be anything to compact: the active segment never is. */
    public boolean hasClosedSegments() {
        return log.state().segments().size() > 1;
    }

    /** What there is to compact now, without the records that are too young. */
    public Backlog backlog(long nowMs, long minLagMs) {
        LogState state = log.state();
        int end = compactable(nowMs, minLagMs);
        long clean = 0;
        long dirty = 0;
        long oldest = RecordBatch.NO_TIMESTAMP;
        for (int i = 0; i < end; i++) {
            Segment segment = state.segments().get(i);
            if (state.endOffsetOf(i) <= state.compaction().cleanedTo()) {
                clean += segment.size();
            } else {
                oldest = dirty == 0 ? oldestMs(segment) : Math.min(oldest, oldestMs(segment));
                dirty += segment.size();
            }
        }
        return new Backlog(clean, dirty, oldest);
    }

    /** A segment that was closed before the log was opened counts as long overdue. One copied from the leader is as old as its records. */
    private static long oldestMs(Segment segment) {
        long appendedMs = Math.max(0, segment.firstAppendMs());
        return segment.firstTimestamp() >= 0 ? Math.min(appendedMs, segment.firstTimestamp()) : appendedMs;
    }

    /** When a compaction is due only to remove tombstones, in milliseconds since the epoch, or {@link Long#MAX_VALUE}. */
    public long tombstonesDueMs(long nowMs, long deleteRetentionMs) {
        return cleanSegments() == 0 ? Long.MAX_VALUE : tombstones.dueMs(nowMs, deleteRetentionMs, lastStableRecord());
    }

    private long lastStableRecord() {
        return log.lastStableOffset() - 1;
    }

    /** How many closed segments, from the first on, hold only records that a compaction has looked at. */
    private int cleanSegments() {
        LogState state = log.state();
        int clean = 0;
        while (clean + 1 < state.segments().size()
                && state.endOffsetOf(clean) <= state.compaction().cleanedTo()) {
            clean++;
        }
        return clean;
    }

    /** How many segments, from the first on, may be compacted: closed, committed, stable, durable, not held, and old enough. */
    private int compactable(long nowMs, long minLagMs) {
        LogState state = log.state();
        long held = heldFrom.getAsLong();
        if (Math.min(held, log.heldOffset()) < state.compaction().cleanedTo()) {
            // A compaction covers all clean segments, or it would lose track of their tombstones.
            return 0;
        }
        long settled = Math.min(state.committedIndex(), log.disk().syncedIndex());
        long unstable = Math.min(state.transactions().firstUnstableOffset(), log.heldOffset());
        int clean = cleanSegments();
        int end = 0;
        while (end + 1 < state.segments().size()
                && lastIndexOf(end) <= settled
                && state.endOffsetOf(end) <= Math.min(held, unstable)
                && (end < clean || isOldEnough(state.segments().get(end), nowMs, minLagMs))) {
            end++;
        }
        return end;
    }

    private static boolean isOldEnough(Segment segment, long nowMs, long minLagMs) {
        return minLagMs == 0 || nowMs - segment.newestMs() >= minLagMs;
    }

    /**
     * Plans a compaction of all that can be compacted now.
     *
     * @param everywhereIndex all members of the group have the entries up to this index, and nothing that these delete: later
     *     tombstones stay
     * @return null if there is nothing that no compaction has looked at
     */
    public CompactionPlan plan(CompactionSettings settings, long everywhereIndex, long nowMs) {
        if (log.isClosed() || swapping != null) {
            return null;
        }
        int end = listed(compactable(nowMs, settings.minLagMs()));
        return end <= cleanSegments() ? null : plan(end, settings, offsetEverywhere(everywhereIndex), nowMs);
    }

    /**
     * Plans a compaction of the clean segments only, to remove the tombstones that are {@linkplain #tombstonesDueMs due}.
     *
     * @param everywhereIndex as for {@link #plan}
     * @return null if another replica still needs them; they are due again later
     */
    public CompactionPlan planTombstoneRemoval(CompactionSettings settings, long everywhereIndex, long nowMs) {
        long below = offsetEverywhere(everywhereIndex);
        if (!tombstones.attempt(nowMs, store.rules().tombstonesBelow(below)) || log.isClosed() || swapping != null) {
            return null;
        }
        int end = listed(Math.min(cleanSegments(), compactable(nowMs, settings.minLagMs())));
        return end == 0 ? null : plan(end, settings, below, nowMs);
    }

    private long offsetEverywhere(long everywhereIndex) {
        long known = Math.max(log.firstIndex() - 1, Math.min(everywhereIndex, log.committedIndex()));
        return log.offsetAfter(known);
    }

    private CompactionPlan plan(int end, CompactionSettings settings, long offsetEverywhere, long nowMs) {
        LogState state = log.state();
        // The tail would go on serving what compaction removes, and its file positions would be wrong after a swap.
        log.tail().trim(lastIndexOf(end - 1), state.committedIndex(), 0);
        planned = new HashSet<>(state.segments().subList(0, end));
        plannedPurgeIndex =
                log.lastIndexBelow(Math.min(offsetEverywhere, state.compaction().cleanedTo()));
        List<CompactionPlan.Source> sources = new ArrayList<>();
        for (int i = 0; i < end; i++) {
            Segment segment = state.segments().get(i);
            sources.add(new CompactionPlan.Source(segment.state(), state.endOffsetOf(i), segment.newestMs()));
        }

        return new CompactionPlan(
                store.files().directory(),
                sources,
                state.compaction().cleanedTo(),
                state.termStarts().from(state.firstIndex()),
                state.producers().batchOffsets(state.committedIndex()),
                store.rules().tombstonesBelow(offsetEverywhere),
                log.abortedTransactions(0, state.endOffsetOf(end - 1)),
                store.rules().markersBelow(offsetEverywhere),
                settings.retainsMarkers(),
                lastStableRecord(),
                nowMs,
                settings.deleteRetentionMs(),
                log.config().segmentBytes(),
                settings.retentionMs(),
                log.config().indexIntervalBytes(),
                settings.keyMapBytes(),
                settings.secret(),
                filtersKeys);
    }

    /**
     * How many of the first segments the newest snapshot {@linkplain PendingSnapshots#listedIndex lists}. Recovery must not take a compacted
     * segment for one that was being written, and it recognizes a merged segment by a size that differs from the listed one.
     */
    private int listed(int end) {
        LogState state = log.state();
        // Of a log that is idle nothing else may be committed that would have them written.
        snapshots.writeCommitted(state.committedIndex(), writer);
        if (end > 0 && lastIndexOf(end - 1) > snapshots.listedIndex() && snapshots.isEmpty()) {
            snapshots.take(state, List.of());
            snapshots.writeCommitted(state.committedIndex(), writer);
        }
        int result = end;
        while (result > 0 && lastIndexOf(result - 1) > snapshots.listedIndex()) {
            result--;
        }
        return result;
    }

    /** Index of the last entry of a closed segment. */
    private long lastIndexOf(int segment) {
        return log.state().segments().get(segment + 1).baseIndex() - 1;
    }

    /** Where the files are; what cannot be read of them is damaged. */
    public FileSystem files() {
        return store.patched();
    }

    /**
     * Puts a compacted segment in the place of those that it was made of, durably.
     *
     * @return completes on the loop: false if they are no longer part of the log, or it cannot be written to any more
     */
    public CompletableFuture<Boolean> swap(CompactedSegment compacted) {
        if (!canSwap(compacted, planned)) {
            return CompletableFuture.completedFuture(false);
        }
        log.purges().purging(plannedPurgeIndex, log.lastIndexBelow(compacted.purgedOffset()));
        return startSwap(compacted, planned);
    }

    /** Returns whether the first {@code end} segments, which must be closed, can be {@linkplain #replace replaced} now. Works towards that. */
    boolean prepareSwaps(int end) {
        long last = lastIndexOf(end - 1);
        if (last > Math.min(log.committedIndex(), log.disk().syncedIndex()) || listed(end) < end) {
            log.sync();
            return false;
        }
        log.tail().trim(last, log.committedIndex(), 0);
        return true;
    }

    /** Like {@link #swap}, for a segment that no compaction has planned, and that has lost no tombstone or marker. */
    CompletableFuture<Boolean> replace(Segment segment, CompactedSegment rewritten) {
        Set<Segment> sources = Set.of(segment);
        return canSwap(rewritten, sources) ? startSwap(rewritten, sources) : CompletableFuture.completedFuture(false);
    }

    private boolean canSwap(CompactedSegment compacted, Set<Segment> sources) {
        return log.isUsable() && swapping == null && find(compacted, sources) >= 0;
    }

    private CompletableFuture<Boolean> startSwap(CompactedSegment compacted, Set<Segment> sources) {
        swapping = new CompletableFuture<>();
        underWay = false;
        writer.steps().swap(compacted, this::beginSwap, remover, () -> swapped(compacted, sources));
        writer.kick();
        return swapping;
    }

    /** On the writer's thread, before it changes a file. */
    private void beginSwap() {
        underWay = true;
        begunSwaps.incrementAndGet();
    }

    private void swapped(CompactedSegment compacted, Set<Segment> sources) {
        int from = log.isClosed() ? -1 : find(compacted, sources);
        if (from >= 0) {
            assert lastIndexOf(from + compacted.replaced().size() - 1) <= log.committedIndex()
                    : "Compacted " + compacted.replaced() + " beyond commit index " + log.committedIndex();
            log.state().compacted(from, from + compacted.replaced().size(), compacted.state());
            snapshots.compactedFrom(compacted.state().baseIndex());
            snapshots.take(log.state(), List.of());
            snapshots.writeCommitted(log.state().committedIndex(), writer);
        }
        endSwap(from >= 0);
    }

    /** The directory failed: nothing is swapped any more. */
    void failed() {
        endSwap(false);
    }

    private void endSwap(boolean done) {
        CompletableFuture<Boolean> ended = swapping;
        if (ended != null) {
            swapping = null;
            swaps++;
            log.needsTick();
            List<Runnable> tasks = List.copyOf(waiting);
            waiting.clear();
            tasks.forEach(Runnable::run);
            ended.complete(done);
        }
    }

    /** Position of the first of the segments that a compacted one was made of, or -1 if they are not all there as they were. */
    private int find(CompactedSegment compacted, Set<Segment> sources) {
        List<Segment> segments = log.state().segments();
        int from = log.state().segments().startingAt(compacted.state().baseOffset());
        for (int i = 0; from >= 0 && i < compacted.replaced().size(); i++) {
            Segment segment = from + i < segments.size() ? segments.get(from + i) : null;
            if (segment == null
                    || !sources.contains(segment)
                    || segment.baseOffset() != compacted.replaced().get(i)) {
                return -1;
            }
        }
        return from;
    }

    /** A compaction has ended. */
    public void cleaned(Compactor.Progress.Done done) {
        if (log.isUsable()) {
            tombstones.compacted(done.nextTombstone());
            filtersKeys = done.callsForFilter();
            log.state().cleaned(done.cleanedTo());
            snapshots.take(log.state(), List.of());
            snapshots.writeCommitted(log.state().committedIndex(), writer);
        }
    }

    // ---- For readers of files

    /** How many swaps have ended. */
    long swaps() {
        return swaps;
    }

    /**
     * Whether a file may have been another one than a read that began then took it for. A swap that only waits for its turn, which
     * takes long while the disk is full, is in nobody's way.
     */
    boolean isSwappedSince(long swapsThen) {
        return swaps != swapsThen || swapping != null && underWay;
    }

    /** Returns a check, for any thread, of whether a swap has touched the segments that the log lists now. */
    BooleanSupplier watchSwaps() {
        long begun = begunSwaps.get();
        boolean already = isSwappedSince(swaps);
        return () -> already || begunSwaps.get() != begun;
    }

    /** Whether a swap waits or is under way. */
    boolean isSwapping() {
        return swapping != null;
    }

    /** Runs a task once no swap is under way. */
    void afterSwap(Runnable task) {
        if (swapping == null) {
            task.run();
        } else {
            waiting.add(task);
        }
    }
}
