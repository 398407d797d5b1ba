package io.flotilla.log.read;

import io.flotilla.log.fs.FileBytes;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.segment.BatchHeaders;
import io.flotilla.log.segment.FileRange;
import io.flotilla.log.segment.Places;
import io.flotilla.log.segment.Selection;
import io.flotilla.wire.record.BatchHeader;
import java.io.IOException;
import java.util.Arrays;

/**
 * Picks what a {@link Selection} wants out of a segment file, as ranges to be sent from it. It gives up, with null, if the batches are few,
 * scattered or corrupt: a {@link CopiedRead} then serves them, or reports the corruption. Blocking; used once.
 */
final class FileSelection {
    /** Below this size, a system call for each header costs more than copying the records between them. */
    private static final int MIN_SKIPPED_BATCH_BYTES = 12 << 10;

    private final FileHandle file;
    private final FileRange range;
    private final Selection selection;
    private final LogReader.Request request;
    private final BatchHeaders headers;
    private final Places places;
    private final long start;
    /** The position after the last batch passed. */
    private long end;
    /** Position and length of each. */
    private long[] ranges = new long[2];

    private int count;
    private boolean evicted;

    /** {@code headers} and {@code places} stand at the batch that holds what is wanted. */
    FileSelection(FileHandle file, FileRange range, LogReader.Request request, BatchHeaders headers, Places places) {
        this.file = file;
        this.range = range;
        this.request = request;
        this.selection = request.selection();
        this.places = places;
        this.headers = headers;
        this.start = headers.position();
        this.end = start;
    }

    /**
     * Takes batches whose CRCs need no check. It checks every header, because a consumer cannot detect a corrupt offset.
     *
     * @param cachedEnd how far the file is known to be in the page cache
     * @param expectedEnd the position up to which it will probably read
     * @return null also if the batches were not all cached
     */
    FileRead takeChecked(long cachedEnd, long expectedEnd) throws IOException {
        // Ask before the walk, whose reads bring evicted pages back.
        if (findsEvicted(cachedEnd, expectedEnd)) {
            return null;
        }
        long askedEnd = Math.max(cachedEnd, expectedEnd);
        if (headers.header().sizeInBytes() < MIN_SKIPPED_BATCH_BYTES) {
            headers.readInBulkTo(askedEnd);
        }
        if (!walk(request.checked().endFrom(start), false)) {
            return null;
        }
        // Skipped batches do not count against the size limit, so the walk can go further than expected.
        return findsEvicted(askedEnd, end) ? null : result(false, false);
    }

    private boolean findsEvicted(long from, long to) throws IOException {
        evicted = to > from && file.prefetch(from, to - from);
        return evicted;
    }

    /** Whether {@link #takeChecked} gave up because it had to read the disk. */
    boolean wasEvicted() {
        return evicted;
    }

    /**
     * Takes batches, and checks the CRC of each. It keeps no copy, because a slow consumer would hold that in memory.
     *
     * @param expectedEnd the position up to which it will probably read
     * @param fromDisk whether the caller has waited for the disk
     */
    FileRead checkAndTake(long expectedEnd, boolean fromDisk) throws IOException {
        headers.readInBulkTo(expectedEnd);
        return walk(range.end(), true) ? result(fromDisk, true) : null;
    }

    /** Takes batches that end at or before a position; false if it gives up. */
    private boolean walk(long maxEnd, boolean checksCrcs) throws IOException {
        do {
            BatchHeader batch = headers.header();
            if (places.problemOf(batch) != null) {
                return false;
            }
            if (end + batch.sizeInBytes() > maxEnd || !take(batch)) {
                break;
            }
            if (checksCrcs && !headers.isCrcValid()) {
                return false;
            }
        } while (headers.next());
        return headers.problem() == null && !isFragmented() && selection.bytes() >= LogReader.LEAST_SENT_BYTES;
    }

    /** Passes the next batch; false if the walk ends before it. */
    private boolean take(BatchHeader batch) {
        long last = Selection.lastIndexOf(batch, places.index());
        if (isFragmented() || selection.endsBefore(batch, last)) {
            return false;
        }
        if (!selection.isBefore(last)) {
            if (selection.isWanted(batch, last)) {
                add(batch.sizeInBytes());
            }
            selection.pass(batch, places.index(), last);
        }
        places.pass(batch);
        end += batch.sizeInBytes();
        return true;
    }

    private boolean isFragmented() {
        return LogReader.isFragmented(count, selection.bytes());
    }

    private FileRead result(boolean fromDisk, boolean crcChecked) {
        ReadResult result = new ReadResult.Batches(
                FileBytes.of(file, Arrays.copyOf(ranges, 2 * count)),
                selection.firstIndex(),
                selection.passedIndex(),
                selection.isFull() || range.closed() && end == range.end());
        return new FileRead(result, start, end, fromDisk, crcChecked);
    }

    /** Adds the next bytes of the file to the result. */
    private void add(int size) {
        if (count > 0 && ranges[2 * count - 2] + ranges[2 * count - 1] == end) {
            ranges[2 * count - 1] += size;
            return;
        }
        if (2 * count == ranges.length) {
            ranges = Arrays.copyOf(ranges, 2 * ranges.length);
        }
        ranges[2 * count] = end;
        ranges[2 * count + 1] = size;
        count++;
    }
}
