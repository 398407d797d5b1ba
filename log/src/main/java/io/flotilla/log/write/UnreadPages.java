package io.flotilla.log.write;

import io.flotilla.log.fs.FileHandle;
import org.jspecify.annotations.NullMarked;

/**
 * Evicts a log's appends from the page cache after their sync, while no reader is expected. Flushing thread only, except for
 * {@link #expectsReaders}.
 */
@NullMarked
final class UnreadPages {
    private static final long NO_SEGMENT = -1;

    volatile boolean expectsReaders = true;

    /** The base offset of the segment whose bytes from {@link #start} to {@link #end} were written while no reader was expected. */
    private long segment = NO_SEGMENT;

    private long start;
    private long end;

    /** Notes a write to the segment with this base offset. */
    void written(long baseOffset, long from, long to) {
        if (segment != baseOffset || from != end) {
            start = from;
        }
        segment = expectsReaders ? NO_SEGMENT : baseOffset;
        end = to;
    }

    /** Call it after a sync of the segment. The range starts at the same place each time, because the kernel drops only whole folios. */
    void evict(long baseOffset, FileHandle file) {
        if (segment == baseOffset && !expectsReaders) {
            file.evict(start, end);
        }
    }
}
