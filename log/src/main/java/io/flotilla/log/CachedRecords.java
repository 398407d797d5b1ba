package io.flotilla.log;

import io.flotilla.log.read.LogReader;
import io.flotilla.log.segment.FileRange;
import io.flotilla.log.segment.Segment;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Has what a leader appends stay in the page cache for longer than what followers append, for consumers that come late read from the
 * leader. Where memory is short, Linux first drops the pages that were not read twice (its inactive list). Followers are sent their
 * entries from the {@link io.flotilla.log.read.Tail}, so nobody has read a leader's pages, and they would have to share the cache with
 * twice as many that nobody will read. So they are read twice here, which copies nothing.
 *
 * <p>It is a hint: what is left out, cut off or deleted meanwhile does no harm. Touched by the log's loop only.
 */
final class CachedRecords {
    /** So much is read at a time, in bytes: a wake-up and a few system calls are little beside what it took to write that. */
    static final int PIECE_BYTES = 2 << 20;

    /** Less, as at the end of a segment, is not worth that. */
    private static final int LEAST_BYTES = PIECE_BYTES / 8;

    private static final int READS = 2;

    private final LogStore store;
    private final LogReader reader;
    /** A piece waits for a thread, or is being read. Behind a slow disk no more pile up. */
    private final AtomicBoolean reading = new AtomicBoolean();

    /** The piece that grows: its segment's base offset, and its positions there. */
    private long segment;

    private long start;
    private long end;
    /** The piece before, or null. It is read when this one is whole: by then it has been written. */
    private FileRange whole;

    CachedRecords(LogStore store, LogReader reader) {
        this.store = store;
        this.reader = reader;
    }

    /** As the leader, the log has appended a batch of so many bytes; it is the last of its segment. */
    void appended(Segment to, int bytes) {
        long position = to.size() - bytes;
        if (to.baseOffset() != segment || position != end || end - start >= PIECE_BYTES) {
            endPiece();
            segment = to.baseOffset();
            start = position;
        }
        end = to.size();
    }

    private void endPiece() {
        FileRange written = whole;
        whole = end - start < LEAST_BYTES ? null : new FileRange(store.files().directory(), segment, start, end, false);
        if (written != null && reading.compareAndSet(false, true)) {
            store.reads().execute(() -> read(written));
        }
    }

    private void read(FileRange piece) {
        try {
            for (int i = 0; i < READS; i++) {
                reader.prefetch(piece, piece.start(), piece.end() - piece.start());
            }
        } finally {
            reading.set(false);
        }
    }
}
