package io.flotilla.log.recovery;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.index.AbortFile;
import io.flotilla.log.index.AbortIndex;
import io.flotilla.log.index.AbortedRanges;
import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.log.index.CorruptAbortFileException;
import io.flotilla.log.producer.Transactions;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.segment.LogState;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.log.segment.Snapshots;
import io.flotilla.log.snapshot.Snapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** What {@link Recovery} does for a log's {@link AbortFile}s. Blocking; used once. */
@NullMarked
final class AbortRecovery {
    private final FileSystem files;
    private final Path directory;
    private final Set<Long> written = new HashSet<>();
    private boolean hasSpace = true;

    AbortRecovery(FileSystem files, Path directory) {
        this.files = files;
        this.directory = directory;
    }

    /** Whether a replay should pause for {@link #write}. One segment can hold more aborted transactions than the heap. */
    boolean isDue(LogState state) {
        AbortIndex index = state.transactions().aborted();
        return hasSpace
                && index.recent().size() >= AbortIndex.MAX_APPEND
                && index.recent().get(AbortIndex.MAX_APPEND - 1).markerOffset() < state.highWatermark();
    }

    /** Moves the committed aborted transactions from the heap to files. They stay in the heap if the disk is full. */
    void write(LogState state) throws IOException {
        try {
            for (AbortIndex.Append next = state.nextAbortAppend(1); next != null; next = state.nextAbortAppend(1)) {
                written.add(next.file().firstMarker());
                state.transactions().aborted().written(next.file().append(files, directory, next.entries()));
                state.needsSnapshot();
            }
        } catch (ShortageException e) {
            hasSpace = false;
        }
    }

    /**
     * Encodes the state before a segment. Aborted transactions that span its start are open there, so that their records stay hidden
     * if their markers are lost. If their file is corrupt, all transactions that span the start are open.
     *
     * @throws io.flotilla.log.model.DamagedLogException if an earlier segment is corrupt too
     */
    byte[] snapshotBefore(LogState state, int segment, Manifest manifest) throws IOException {
        Snapshot before =
                Snapshot.decode(Snapshots.before(state, segment, manifest).encode());
        Transactions transactions = before.producers().transactions();
        long offset = before.endOffset();
        AbortedRanges spanning = state.transactions().aborted().overlapping(offset, offset);
        try {
            for (AbortedTransaction aborted : spanning.read(files, directory, offset, offset)) {
                transactions.reopen(aborted.producerId(), aborted.firstOffset());
            }
        } catch (CorruptAbortFileException e) {
            long from = spanning.files().stream()
                    .mapToLong(AbortFile::firstOffset)
                    .min()
                    .orElseThrow();
            new AbortScan(files, directory, state, from, offset).openAtEnd().forEach(transactions::reopen);
        }
        return before.encode();
    }

    /** Deletes the files that the state does not list, of those that were found or written. */
    void removeUnlisted(LogState state, List<String> names) throws IOException {
        Set<Long> unlisted = new HashSet<>(written);
        unlisted.addAll(SegmentFiles.numbers(names, AbortFile.SUFFIX));
        state.transactions().aborted().files().forEach(file -> unlisted.remove(file.firstMarker()));
        for (long firstMarker : unlisted) {
            files.delete(AbortFile.empty(firstMarker, 0).path(directory));
        }
    }
}
