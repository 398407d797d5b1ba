package io.flotilla.log;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.log.compact.TailRemover;
import io.flotilla.log.mirror.Removal;
import io.flotilla.log.segment.CompactedSegment;
import io.flotilla.log.segment.LogState;
import io.flotilla.log.segment.Segment;
import io.flotilla.log.snapshot.SegmentState;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;

/** Carries out a failover's {@link Removal} in this replica's files. Use it on the log's loop, for one attempt at a time. */
@NullMarked
public final class LogRemovals {
    private final PartitionLog log;
    private final LogStore store;
    private final Executor loop;
    private final PendingSnapshots snapshots;

    LogRemovals(PartitionLog log, LogStore store, Executor loop, PendingSnapshots snapshots) {
        this.log = log;
        this.store = store;
        this.loop = loop;
        this.snapshots = snapshots;
    }

    /**
     * Tries to carry out the {@linkplain LogView#pendingRemoval pending removal}. Completes on the loop, with false if the caller must
     * try again soon. Fails if a segment is corrupt or the disk is full.
     */
    public CompletableFuture<Boolean> attempt(Removal removal, long nowMs) {
        if (!log.isUsable()) {
            return completedFuture(false);
        }
        LogState state = log.state();
        if (state.active().baseOffset() < removal.endOffset()) {
            log.roll();
            log.writer().kick();
        }
        int first = 0;
        while (first + 1 < state.segments().size() && state.endOffsetOf(first) <= removal.startOffset()) {
            first++;
        }
        int end = first;
        while (state.segments().get(end).baseOffset() < removal.endOffset()) {
            end++;
        }
        if (end > first && !log.compaction().prepareSwaps(end)) {
            return completedFuture(false);
        }
        return rewrite(removal, List.copyOf(state.segments().subList(first, end)), nowMs)
                .thenApply(done -> done && state.equals(log.state()) && finish(removal));
    }

    private CompletableFuture<Boolean> rewrite(Removal removal, List<Segment> segments, long nowMs) {
        TailRemover remover = new TailRemover(
                store.patched(),
                store.files().directory(),
                log.state().termStarts().from(log.firstIndex()),
                log.config().indexIntervalBytes(),
                removal);
        List<SegmentState> listed = segments.stream().map(Segment::state).toList();
        CompletableFuture<Boolean> done = inBackground(() -> {
            for (SegmentState segment : listed) {
                remover.readMarkers(segment);
            }
            return true;
        });
        for (int i = 0; i < segments.size(); i++) {
            Segment segment = segments.get(i);
            SegmentState before = listed.get(i);
            done = done.thenCompose(goesOn -> goesOn && log.isUsable()
                    ? inBackground(() -> remover.rewrite(before, nowMs)).thenCompose(file -> swap(segment, file))
                    : completedFuture(false));
        }
        return done;
    }

    private CompletableFuture<Boolean> swap(Segment segment, Optional<CompactedSegment> rewritten) {
        if (rewritten.isEmpty()) {
            return completedFuture(true);
        }
        return log.compaction()
                .replace(segment, rewritten.get())
                .thenCompose(swapped -> swapped ? completedFuture(true) : inBackground(() -> discard(rewritten.get())));
    }

    private boolean discard(CompactedSegment unused) throws IOException {
        store.patched().delete(unused.file());
        return false;
    }

    /** Notes that the files no longer have the records, and so ends the hold. Until the snapshot is written, a crash repeats the work. */
    public boolean finish(Removal removal) {
        if (log.isUsable()) {
            log.state().removed(removal.endOffset());
            snapshots.take(log.state(), List.of());
            snapshots.writeCommitted(log.committedIndex(), log.writer());
        }
        return log.isUsable();
    }

    private <T> CompletableFuture<T> inBackground(Callable<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        store.blocking().execute(() -> {
            try {
                T value = work.call();
                loop.execute(() -> result.complete(value));
            } catch (Exception | OutOfMemoryError e) {
                loop.execute(() -> result.completeExceptionally(e));
            }
        });
        return result;
    }
}
