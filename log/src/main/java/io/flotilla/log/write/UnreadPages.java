package io.flotilla.log.write;

import io.flotilla.log.fs.FileHandle;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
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
     * Writes all pages but a partial last one past the page cache, and then that one through it. The first page is written whole, with the
     * bytes that it has already: if it waited in the cache, a power loss would leave a hole before the others, which recovery cannot tell
     * from corruption. For the same reason, the file must have no unsynced appends.
     */
    static void writeDirect(FileHandle file, ByteBuffer[] sources, int count, long from, long to) throws IOException {
        long firstPage = from - from % FileHandle.PAGE_BYTES;
        long lastPage = to - to % FileHandle.PAGE_BYTES;
        ByteBuffer present = ByteBuffer.allocate((int) (from - firstPage));
        if (lastPage <= from || !tryRead(file, present, firstPage)) {
            file.write(sources, count, from);
            return;
        }
        List<ByteBuffer> all = new ArrayList<>(List.of(present.flip()));
        all.addAll(Arrays.asList(sources).subList(0, count));
        file.setDirect(true);
        try {
            writePart(file, all, firstPage, lastPage);
        } finally {
            file.setDirect(false);
        }
        writePart(file, all, lastPage, to);
    }

    /** An ordinary write then finds out whether the page is really unreadable. */
    private static boolean tryRead(FileHandle file, ByteBuffer target, long position) {
        try {
            return file.read(target, position) == target.capacity();
        } catch (IOException e) {
            return false;
        }
    }

    /** Takes the next bytes out of the sources, and writes them to a range. */
    private static void writePart(FileHandle file, List<ByteBuffer> sources, long from, long to) throws IOException {
        List<ByteBuffer> part = new ArrayList<>();
        long missing = to - from;
        for (ByteBuffer source : sources) {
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
