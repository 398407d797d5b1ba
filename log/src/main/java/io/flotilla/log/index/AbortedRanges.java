package io.flotilla.log.index;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.ShortageException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The aborted transactions that overlap some offsets, as a log knew them at one moment. Immutable, so any thread may read them.
 *
 * @param files the files that may hold some
 * @param forgottenBelow entries of the files with a lower marker do not count
 * @param recent those that were in the heap, by first offset
 */
@NullMarked
public record AbortedRanges(List<AbortFile> files, long forgottenBelow, List<AbortedTransaction> recent) {
    /** Like {@link AbortedSource#between}, for a part of those offsets. Blocks. */
    public List<AbortedTransaction> read(FileSystem disk, Path directory, long fromOffset, long toOffset)
            throws CorruptAbortFileException, ShortageException {
        List<AbortedTransaction> found = new ArrayList<>();
        long from = Math.max(fromOffset, forgottenBelow);
        for (AbortFile file : files) {
            if (file.lastMarker() >= from && file.firstOffset() < toOffset) {
                file.read(disk, directory, from, toOffset, found::add);
            }
        }
        for (AbortedTransaction transaction : recent) {
            if (transaction.markerOffset() >= fromOffset && transaction.firstOffset() < toOffset) {
                found.add(transaction);
            }
        }
        found.sort(Comparator.comparingLong(AbortedTransaction::firstOffset));
        return found;
    }
}
