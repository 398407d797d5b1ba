package io.flotilla.log.write;

import io.flotilla.log.fs.FileHandle;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a log's appends out of the page cache while no reader is expected: large writes bypass it, and the others leave it after their sync.
 * Flushing thread only, except for {@link #expectsReaders}.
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

    /** Whether to use {@link #writeDirect} for so many bytes that are about to be synced. */
    boolean bypassesCache(FileHandle file, long bytes) {
        return !expectsReaders && bytes >= file.minDirectBytes();
    }

    /**
     * Writes the whole pages past the page cache, and the rest through it. The three parts go in order, so a killed process leaves a prefix
     * of the bytes, as after one write.
     */
    static void writeDirect(FileHandle file, ByteBuffer[] sources, int count, long from, long to) throws IOException {
        long firstPage = Math.min(to, Math.ceilDiv(from, FileHandle.PAGE_BYTES) * FileHandle.PAGE_BYTES);
        long lastPage = Math.max(firstPage, to / FileHandle.PAGE_BYTES * FileHandle.PAGE_BYTES);
        writePart(file, sources, count, from, firstPage);
        file.setDirect(true);
        try {
            writePart(file, sources, count, firstPage, lastPage);
        } finally {
            file.setDirect(false);
        }
        writePart(file, sources, count, lastPage, to);
    }

    /** Takes the next bytes out of the sources, and writes them to a range. */
    private static void writePart(FileHandle file, ByteBuffer[] sources, int count, long from, long to)
            throws IOException {
        List<ByteBuffer> part = new ArrayList<>();
        long missing = to - from;
        for (int i = 0; i < count; i++) {
            ByteBuffer source = sources[i];
            int length = (int) Math.min(missing, source.remaining());
            if (length > 0) {
                part.add(source.slice(source.position(), length));
                source.position(source.position() + length);
                missing -= length;
            }
        }
        if (!part.isEmpty()) {
            file.write(part.toArray(ByteBuffer[]::new), part.size(), from);
        }
    }
}
