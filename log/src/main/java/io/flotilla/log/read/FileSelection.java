package io.flotilla.log.read;

import io.flotilla.log.fs.FileBytes;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.segment.BatchHeaders;
import io.flotilla.log.segment.FileRange;
import io.flotilla.log.segment.Places;
import io.flotilla.log.segment.Selection;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.util.Arrays;

/**
 * Picks what a {@link Selection} wants out of a segment file, as ranges to be sent from it. It gives up, with null, if the batches are few,
 * scattered or corrupt: a {@link CopiedRead} then serves them, or reports the corruption. Blocking; used once.
 */
final class FileSelection {
    /** A check reads the file in pieces that stay in the processor's cache. */
    private static final int CHECK_BUFFER_BYTES = 128 << 10;

    private final FileHandle file;
    private final FileRange range;
    private final Selection selection;
    private final LogReader.Request request;
    private final Places places;
    private final long start;
    /** The position after the last batch passed. */
    private long end;
    /** Position and length of each. */
    private long[] ranges = new long[2];

    private int count;
    private boolean evicted;

    /** @param start the position of the batch that holds what is wanted, at which {@code places} stands */
    FileSelection(FileHandle file, FileRange range, LogReader.Request request, long start, Places places) {
        this.file = file;
        this.range = range;
        this.request = request;
        this.selection = request.selection();
        this.places = places;
        this.start = start;
        this.end = start;
    }

    /**
     * Takes batches whose CRCs need no check. It checks every header, because a consumer cannot detect a corrupt offset.
     *
     * @param headers stands at the first batch
     * @param cachedEnd how far the file is known to be in the page cache
     * @return null also if the batches were not all cached
     */
    FileRead takeChecked(BatchHeaders headers, long cachedEnd) throws IOException {
        long checkedEnd = Math.min(request.checked().endFrom(start), range.end());
        do {
            if (places.problemOf(headers.batch()) != null) {
                return null;
            }
        } while (end + headers.batch().sizeInBytes() <= checkedEnd && take(headers.batch()) && headers.next());
        if (!isWorthSending(headers)) {
            return null;
        }
        evicted = end > cachedEnd && file.prefetch(cachedEnd, end - cachedEnd);
        return evicted ? null : result(false, false);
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
    FileRead checkAndTake(ByteBufAllocator allocator, long expectedEnd, boolean fromDisk) throws IOException {
        ByteBuf buffer = allocator.directBuffer((int) Math.min(CHECK_BUFFER_BYTES, expectedEnd - start));
        try {
            BatchHeaders headers = new BatchHeaders(file, start, range.end(), buffer, expectedEnd);
            while (headers.next()) {
                if (places.problemOf(headers.batch()) != null) {
                    return null;
                }
                if (!take(headers.batch())) {
                    break;
                }
                if (!headers.isCrcValid()) {
                    return null;
                }
            }
            return isWorthSending(headers) ? result(fromDisk, true) : null;
        } finally {
            buffer.release();
        }
    }

    /** Passes the next batch; false if the walk ends before it. */
    private boolean take(RecordBatch batch) {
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

    private boolean isWorthSending(BatchHeaders headers) {
        return headers.problem() == null && !isFragmented() && selection.bytes() >= LogReader.LEAST_SENT_BYTES;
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
