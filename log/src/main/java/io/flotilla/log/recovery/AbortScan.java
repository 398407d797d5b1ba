package io.flotilla.log.recovery;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.index.AbortFile;
import io.flotilla.log.index.AbortIndex;
import io.flotilla.log.index.AbortedTransactions;
import io.flotilla.log.index.TermStart;
import io.flotilla.log.model.Damage;
import io.flotilla.log.model.DamagedLogException;
import io.flotilla.log.segment.BatchFileScan;
import io.flotilla.log.segment.LogState;
import io.flotilla.log.segment.Places;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.log.snapshot.SegmentState;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.TransactionMarker;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the transactions of committed offsets in the segments themselves, in place of a corrupt {@link AbortFile}. A transaction begins
 * with the first batch that retention and compaction have left of it. Create it where the log's state may be read; any thread may then
 * use it, once. Its methods block, and throw {@link DamagedLogException} if a segment is corrupt too.
 */
@NullMarked
public final class AbortScan {
    // These end a scan without being a problem.
    private static final String COMPLETE = "complete";
    private static final String FULL = "full";

    private final FileSystem files;
    private final Path directory;
    private final long endOffset;
    private final List<SegmentState> segments = new ArrayList<>();
    private final List<TermStart> terms;

    /** First offsets by producer id, oldest first. */
    private final Map<Long, Long> open = new LinkedHashMap<>();

    /** Found and not yet written. */
    private AbortedTransactions found = new AbortedTransactions();

    /** The file that is being rebuilt, if any. */
    private @Nullable AbortFile target;

    /** Covers the transactions that begin at or after {@code fromOffset}, and their markers below {@code endOffset}. */
    public AbortScan(FileSystem files, Path directory, LogState state, long fromOffset, long endOffset) {
        this.files = files;
        this.directory = directory;
        this.endOffset = endOffset;
        this.terms = state.termStarts().from(state.firstIndex());
        for (int i = 0; i < state.segments().size(); i++) {
            if (state.endOffsetOf(i) > fromOffset && state.segments().get(i).baseOffset() < endOffset) {
                segments.add(state.segments().get(i).state());
            }
        }
    }

    /** Writes the next generation of a file in its place, durably. Returns null if none of its transactions has records any more. */
    public @Nullable AbortFile rebuild(AbortFile corrupt) throws IOException {
        target = AbortFile.empty(corrupt.firstMarker(), corrupt.generation() + 1);
        files.delete(corrupt.path(directory));
        scan();
        writeFound();
        files.syncDirectory(directory);
        return target == null || target.count() == 0 ? null : target;
    }

    /** Returns the first offsets, by producer id, of the transactions without a marker. */
    Map<Long, Long> openAtEnd() throws IOException {
        scan();
        return open;
    }

    private void scan() throws IOException {
        for (SegmentState segment : segments) {
            Path path = SegmentFiles.log(directory, segment.baseOffset());
            try (FileHandle file = files.open(path, FileSystem.Access.READ)) {
                BatchFileScan scan = new BatchFileScan(file, 0, segment.size());
                Places places = new Places(segment.baseIndex(), segment.baseOffset(), terms);
                String end = scan.run(batch -> take(batch, places));
                while (FULL.equals(end)) {
                    writeFound();
                    end = scan.run(batch -> take(batch, places));
                }
                // What follows the last offset may be uncommitted, and change meanwhile.
                if (end != null && places.offset() < endOffset) {
                    throw new DamagedLogException(new Damage(path, scan.position(), end));
                }
            } catch (NoSuchFileException e) {
                throw new DamagedLogException(new Damage(path, 0, "is missing"));
            }
        }
    }

    private @Nullable String take(RecordBatch batch, Places places) {
        if (places.offset() >= endOffset) {
            return COMPLETE;
        } else if (found.size() >= AbortIndex.MAX_APPEND) {
            return FULL;
        }
        String misplaced = places.problemOf(batch);
        if (misplaced != null) {
            return misplaced;
        }
        places.pass(batch);
        if (TransactionMarker.is(batch)) {
            end(TransactionMarker.parse(batch), batch.baseOffset());
        } else if (batch.isTransactional()) {
            open.putIfAbsent(batch.producerId(), batch.baseOffset());
        }
        return null;
    }

    private void end(TransactionMarker marker, long offset) {
        Long first = open.get(marker.producerId());
        if (first != null && !marker.commit() && target != null && offset >= target.firstMarker()) {
            found.add(
                    marker.producerId(), first, offset, open.values().iterator().next());
        }
        open.remove(marker.producerId());
    }

    private void writeFound() throws IOException {
        if (target != null && !found.isEmpty()) {
            target = target.append(files, directory, found);
            found = new AbortedTransactions();
        }
    }
}
