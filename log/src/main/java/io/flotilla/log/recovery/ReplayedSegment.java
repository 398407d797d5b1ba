package io.flotilla.log.recovery;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.redo.RedoLap;
import io.flotilla.log.segment.SegmentFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/**
 * A log's newest segment during a {@link RedoReplay}. It stays open until its sync, because a later descriptor may miss a write error.
 * Blocking; for one thread at a time.
 */
@NullMarked
final class ReplayedSegment implements Closeable {
    private static final int READ_BYTES = 128 << 10;

    private final FileSystem files;
    private final Path file;
    private final long baseOffset;
    private final long modifiedMs;
    private final FileHandle handle;
    private long size = -1;
    private boolean hasGap;

    ReplayedSegment(FileSystem files, Path directory, long baseOffset) throws IOException {
        this.files = files;
        this.file = SegmentFiles.log(directory, baseOffset);
        this.baseOffset = baseOffset;
        this.modifiedMs = files.lastModifiedMs(file);
        this.handle = files.open(file, FileSystem.Access.WRITE);
    }

    /** Reads the pages that the appends will overwrite in part. Otherwise each small write would wait for a read of its own. */
    void prefetch(JournaledAppends.Range range) throws IOException {
        long end = Math.min(handle.size(), range.start() + range.bytes());
        ByteBuffer discarded = ByteBuffer.allocate((int) Math.min(READ_BYTES, range.bytes()));
        for (long position = range.start(); position < end; position += discarded.capacity()) {
            handle.read(discarded.clear(), position);
        }
    }

    /** Writes an append, unless it belongs to another segment or follows a gap. */
    void write(RedoLap.Entry entry, ByteBuffer bytes) throws IOException {
        if (entry.baseOffset() != baseOffset) {
            return;
        }
        if (size < 0) {
            size = handle.size();
        }
        hasGap |= entry.position() > size;
        if (!hasGap) {
            size = Math.max(size, entry.position() + entry.length());
            handle.write(new ByteBuffer[] {bytes}, 1, entry.position());
        }
    }

    /** Whether the segment ended before an append began. */
    boolean hasGap() {
        return hasGap;
    }

    void sync() throws IOException {
        if (files.lastModifiedMs(file) < modifiedMs) {
            // The system clock is behind, and would expire a segment without timestamps early.
            files.trySetLastModifiedMs(file, modifiedMs);
        }
        handle.sync();
    }

    @Override
    public void close() throws IOException {
        handle.close();
    }
}
