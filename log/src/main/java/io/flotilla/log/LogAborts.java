package io.flotilla.log;

import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.index.AbortFile;
import io.flotilla.log.index.AbortIndex;
import io.flotilla.log.index.AbortedRanges;
import io.flotilla.log.index.AbortedSource;
import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.log.index.CorruptAbortFileException;
import io.flotilla.log.model.Damage;
import io.flotilla.log.model.DamagedLogException;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.recovery.AbortScan;
import io.flotilla.log.segment.LogState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a log's aborted transactions in {@link AbortFile}s: writes, deletes and rebuilds them, one at a time, and reads them for
 * consumers. All I/O runs in the background. Use it on the log's loop.
 */
@NullMarked
final class LogAborts {
    private static final Logger LOG = LoggerFactory.getLogger(LogAborts.class);

    /** The active segment's file is appended to once this many committed transactions are in the heap. */
    static final int MIN_APPEND = 256;

    private final PartitionLog log;
    private final LogStore store;
    private final Executor loop;
    private final PendingSnapshots snapshots;
    private final Path directory;

    /** A file is being changed. */
    private boolean busy;

    /** A write met a shortage; the next tick retries. */
    private boolean paused;

    /** A file may need a rebuild. After a failed one, only a reader sets this again. */
    private boolean rebuildWanted = true;

    /** The newest snapshot lists many transactions that are moving to files, or a file that was rebuilt. */
    private boolean snapshotWanted;

    /** The corrupt segment that stopped the last rebuild, until a reader has taken it to have it repaired. */
    private @Nullable Damage obstacle;

    /** Why the last rebuild failed. Readers retry often, so the same reason is logged once. */
    private String lastFailure = "";

    LogAborts(PartitionLog log, LogStore store, Executor loop, PendingSnapshots snapshots) {
        this.log = log;
        this.store = store;
        this.loop = loop;
        this.snapshots = snapshots;
        this.directory = store.files().directory();
    }

    private AbortIndex index() {
        return log.state().transactions().aborted();
    }

    // ---- Reads

    /** The aborted transactions that overlap these offsets now, for any thread to read. A corrupt file starts its rebuild. */
    AbortedSource source(long fromOffset, long toOffset) {
        AbortedRanges ranges = index().overlapping(fromOffset, toOffset);
        return (from, to) -> {
            try {
                return ranges.read(store.fileSystem(), directory, from, to);
            } catch (CorruptAbortFileException e) {
                loop.execute(() -> reportCorrupt(e));
                throw e;
            }
        };
    }

    /** Adds their aborted transactions to the batches that a read from an offset returns. The read may be repeated. */
    CompletableFuture<ReadResult> withAborted(long offset, Supplier<CompletableFuture<ReadResult>> read) {
        // This runs in the turn that completes the read, so no compaction comes between the records and their ranges.
        return read.get().thenCompose(result -> {
            if (!(result instanceof ReadResult.Batches batches)
                    || !batches.bytes().isReadable()) {
                return CompletableFuture.completedFuture(result);
            }
            long end = log.offsetAfter(batches.lastIndex());
            AbortedRanges ranges = index().overlapping(offset, end);
            return ranges.files().isEmpty()
                    ? CompletableFuture.completedFuture(batches.with(ranges.recent()))
                    : readFiles(ranges, offset, end).thenCompose(found -> deliver(batches, found, offset, read));
        });
    }

    /** @param failure null if the transactions are complete */
    private record Found(
            LogState state,
            List<AbortedTransaction> aborted,
            @Nullable Throwable failure) {}

    private CompletableFuture<Found> readFiles(AbortedRanges ranges, long fromOffset, long toOffset) {
        LogState state = log.state();
        CompletableFuture<Found> future = new CompletableFuture<>();
        store.reads().execute(log.reads().kindAt(fromOffset), () -> {
            try {
                Found found = new Found(state, ranges.read(store.fileSystem(), directory, fromOffset, toOffset), null);
                loop.execute(() -> future.complete(found));
            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                loop.execute(() -> future.complete(new Found(state, List.of(), e)));
            }
        });
        return future;
    }

    private CompletableFuture<ReadResult> deliver(
            ReadResult.Batches batches, Found found, long offset, Supplier<CompletableFuture<ReadResult>> read) {
        Throwable failure = found.failure();
        if (failure == null && !log.isClosed() && isCurrent(found.state())) {
            return CompletableFuture.completedFuture(batches.with(found.aborted()));
        }
        batches.bytes().release();
        if (log.isClosed()) {
            return CompletableFuture.completedFuture(new ReadResult.Closed());
        }
        Damage damage = obstacle;
        if (failure != null && damage != null) {
            obstacle = null;
            return CompletableFuture.completedFuture(new ReadResult.Damaged(damage));
        }
        if (failure == null || (failure instanceof CorruptAbortFileException corrupt && !reportCorrupt(corrupt))) {
            // A snapshot, retention, compaction or a rebuild overtook the read.
            return withAborted(offset, read);
        }
        return CompletableFuture.completedFuture(new ReadResult.Unavailable(failure));
    }

    /** Whether no snapshot has replaced the log. */
    private boolean isCurrent(LogState state) {
        return state.equals(log.state());
    }

    /** Has a file rebuilt. Returns false if the log no longer uses it. */
    private boolean reportCorrupt(CorruptAbortFileException corrupt) {
        AbortFile file = corrupt.file();
        if (!index().isCurrent(file)) {
            return false;
        }
        if (index().files().contains(file) && !file.needsRebuild()) {
            LOG.warn("{}; rebuilding it from the segments", corrupt.getMessage());
        }
        index().invalidate(file.firstMarker(), file.firstMarker() + 1);
        rebuildWanted = true;
        poll();
        return true;
    }

    // ---- Changes

    /** Whether a change waits for the next tick. */
    boolean isPaused() {
        return paused;
    }

    /** Call it every few seconds. */
    void tick() {
        paused = false;
        poll();
    }

    /** Starts the next change of a file, if one is due. Call it when the commit point has moved. */
    void poll() {
        if (busy || !log.isUsable() || (rebuildWanted && startRebuild()) || paused) {
            return;
        }
        AbortIndex index = index();
        AbortFile obsolete = index.obsoleteFile();
        if (obsolete != null) {
            change(() -> {
                store.fileSystem().delete(obsolete.path(directory));
                return () -> index.remove(obsolete);
            });
            return;
        }

        AbortIndex.Append append = log.state().nextAbortAppend(MIN_APPEND);
        if (append != null) {
            snapshotWanted |= index.recent().size() >= AbortIndex.MAX_APPEND;
            change(() -> {
                AbortFile longer = append.file().append(store.fileSystem(), directory, append.entries());
                return () -> index.written(longer);
            });
        } else if (snapshotWanted) {
            snapshotWanted = false;
            snapshots.take(log.state(), List.of());
            snapshots.writeCommitted(log.committedIndex(), log.writer());
        }
    }

    private interface Change {
        /** Blocks, and returns what the loop has to note. */
        Runnable run() throws IOException;
    }

    /** The change takes its turn in the writer, so the markers that it names are durable before it. */
    private void change(Change change) {
        busy = true;
        log.writer().steps().run(() -> {
            try {
                Runnable note = change.run();
                loop.execute(() -> finished(note));
            } catch (ShortageException e) {
                // It must not hold up the writer, whose next step may free space.
                loop.execute(() -> finished(this::pause));
            }
        });
        log.writer().kick();
    }

    private void pause() {
        paused = true;
        log.needsTick();
    }

    private void finished(Runnable note) {
        busy = false;
        if (log.isUsable()) {
            note.run();
            log.state().needsSnapshot();
            poll();
        }
    }

    /** A crash during a rebuild is harmless: no snapshot accepts the new generation until the file is complete. */
    private boolean startRebuild() {
        AbortFile corrupt = index().files().stream()
                .filter(AbortFile::needsRebuild)
                .findFirst()
                .orElse(null);
        rebuildWanted = corrupt != null;
        if (corrupt == null) {
            return false;
        }
        busy = true;
        LogState state = log.state();
        long firstIndex = log.firstIndex();
        long swaps = log.compaction().swaps();
        AbortScan scan =
                new AbortScan(store.patched(), directory, state, corrupt.firstOffset(), corrupt.lastMarker() + 1);
        store.blocking().execute(() -> {
            Runnable note = rebuild(scan, corrupt);
            loop.execute(() -> {
                boolean overtaken = !isCurrent(state)
                        || firstIndex != log.firstIndex()
                        || log.compaction().isSwappedSince(swaps);
                if (overtaken) {
                    log.compaction().afterSwap(() -> finished(() -> {}));
                } else {
                    finished(note);
                }
            });
        });
        return true;
    }

    /** Blocks, and returns what the loop has to note. */
    private Runnable rebuild(AbortScan scan, AbortFile corrupt) {
        try {
            AbortFile rebuilt = scan.rebuild(corrupt);
            return () -> {
                index().remove(corrupt);
                if (rebuilt != null) {
                    index().written(rebuilt);
                }
                obstacle = null;
                snapshotWanted = true;
            };
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            return () -> {
                if (!e.toString().equals(lastFailure)) {
                    LOG.warn("Failed to rebuild {}; the next read retries: {}", corrupt.path(directory), e.toString());
                }
                lastFailure = e.toString();
                obstacle = e instanceof DamagedLogException damaged ? damaged.damage() : null;
                rebuildWanted = false;
            };
        }
    }
}
