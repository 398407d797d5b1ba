package io.flotilla.log.read;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.index.IndexFiles;
import io.flotilla.log.index.IndexFiles.TimeEntry;
import io.flotilla.log.index.IndexWrite;
import io.flotilla.log.index.SegmentIndex;
import io.flotilla.log.model.Damage;
import io.flotilla.log.model.DamagedLogException;
import io.flotilla.log.segment.BatchHeaders;
import io.flotilla.log.segment.FileRange;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks positions up in index files, and makes those anew that are missing or damaged. Blocking; thread-safe. */
public final class IndexLookup {
    private static final Logger LOG = LoggerFactory.getLogger(IndexLookup.class);

    private final FileSystem files;
    private final int interval;
    private final AtomicLong rebuilds = new AtomicLong();

    /**
     * @param files where the indexes are; one that cannot be read is to be damaged, not a failure
     * @param interval bytes between entries of indexes made anew
     */
    public IndexLookup(FileSystem files, int interval) {
        this.files = files;
        this.interval = interval;
    }

    /** Position of a batch that ends before an offset, near it if the index file is good; at worst 0. */
    public long positionBefore(FileHandle segment, FileRange range, long offset) throws IOException {
        try (FileHandle index =
                files.open(SegmentFiles.index(range.directory(), range.baseOffset()), FileSystem.Access.READ_SHARED)) {
            long entry = IndexFiles.floor(index, range.baseOffset(), offset);
            if (entry < 0) {
                return 0;
            }
            long lastOffset = range.baseOffset() + (entry >>> Integer.SIZE);
            long position = entry & 0xFFFFFFFFL;
            BatchHeaders headers = new BatchHeaders(segment, position, range.end());
            if (position < range.end() && headers.next() && headers.batch().lastOffset() == lastOffset) {
                return position;
            }
        } catch (NoSuchFileException e) {
            LOG.info("{} has no offset index", range.file());
        }
        return range.closed() ? rebuild(segment, range).positionBefore(offset) : 0;
    }

    /** See {@link SegmentIndex#positionBeforeTime}. The position is at most the range's end; at worst 0. */
    long positionBeforeTime(FileHandle segment, FileRange range, long timestamp, long limitOffset) throws IOException {
        if (range.closed()) {
            SegmentIndex loaded = loadFiles(range);
            int position =
                    (loaded != null ? loaded : rebuild(segment, range)).positionBeforeTime(timestamp, limitOffset);
            if (position != SegmentIndex.IN_FILES) {
                return position;
            }
        }
        try (FileHandle times =
                files.open(SegmentFiles.timeIndex(range.directory(), range.baseOffset()), FileSystem.Access.READ)) {
            TimeEntry entry = IndexFiles.floorOfTime(times, range.baseOffset(), timestamp, limitOffset);
            // The entry's batch may lie after the range, in the part that the log also holds in memory.
            FileRange whole = new FileRange(range.directory(), range.baseOffset(), 0, segment.size(), false);
            return entry == null ? 0 : Math.min(range.end(), Math.max(0, locate(segment, whole, entry)));
        } catch (NoSuchFileException e) {
            LOG.info("{} has no time index", range.file());
            return 0;
        }
    }

    /** A position shortly before the batch that a time entry names, or -1 if the segment has no such batch. */
    private long locate(FileHandle segment, FileRange range, TimeEntry entry) throws IOException {
        long position = positionBefore(segment, range, entry.offset());
        BatchHeaders headers = new BatchHeaders(segment, position, range.end());
        while (headers.next() && headers.batch().baseOffset() <= entry.offset()) {
            RecordBatch batch = headers.batch();
            if (!batch.isRaftEntry()
                    && batch.lastOffset() == entry.offset()
                    && batch.latestTimestamp() == entry.timestamp()) {
                return position;
            }
        }
        return -1;
    }

    private SegmentIndex loadFiles(FileRange range) throws IOException {
        Path index = SegmentFiles.index(range.directory(), range.baseOffset());
        Path timeIndex = SegmentFiles.timeIndex(range.directory(), range.baseOffset());
        try (FileHandle offsets = files.open(index, FileSystem.Access.READ);
                FileHandle times = files.open(timeIndex, FileSystem.Access.READ)) {
            return IndexFiles.load(offsets, times, range.baseOffset(), range.end());
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    private SegmentIndex rebuild(FileHandle segment, FileRange range) throws IOException {
        SegmentIndex index = scan(segment, range, interval);
        IndexWrite sealed = IndexFiles.seal(index, range.end());
        try {
            write(SegmentFiles.index(range.directory(), range.baseOffset()), sealed.offsets());
            write(SegmentFiles.timeIndex(range.directory(), range.baseOffset()), sealed.times());
            LOG.info("Rebuilt the indexes of {}", range.file());
        } catch (IOException e) {
            // Whoever reads now has them; the next one makes them again. It says nothing about the segment.
            LOG.info("Failed to save the indexes of {}: {}", range.file(), e.toString());
        }
        return index;
    }

    private void write(Path file, ByteBuffer content) throws IOException {
        // Two reads may do this at once: each under a name of its own.
        Path temporary =
                file.resolveSibling(file.getFileName() + "." + rebuilds.incrementAndGet() + SmallFiles.TEMPORARY);
        try {
            SmallFiles.write(files, temporary, content);
            files.rename(temporary, file);
        } catch (IOException e) {
            files.delete(temporary);
            throw e;
        }
    }

    /** Indexes a segment's batches by their headers. */
    private static SegmentIndex scan(FileHandle segment, FileRange range, int interval) throws IOException {
        SegmentIndex index = new SegmentIndex(range.baseOffset());
        BatchHeaders headers = new BatchHeaders(segment, 0, range.end());
        while (headers.next()) {
            RecordBatch batch = headers.batch();
            if (!batch.isRaftEntry()) {
                index.append(batch.lastOffset(), headers.position(), batch.latestTimestamp(), interval);
            }
        }
        if (headers.problem() != null) {
            throw new DamagedLogException(new Damage(range.file(), headers.position(), headers.problem()));
        }
        return index;
    }
}
