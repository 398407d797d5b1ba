package io.flotilla.log.recovery;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.index.IndexFiles;
import io.flotilla.log.index.IndexWrite;
import io.flotilla.log.index.SegmentIndex;
import io.flotilla.log.model.Damage;
import io.flotilla.log.model.DamagedLogException;
import io.flotilla.log.segment.BatchHeaders;
import io.flotilla.log.segment.IndexWriter;
import io.flotilla.log.segment.Segment;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** What {@link Recovery} does for the indexes of segments, with as little of them on the heap as a running log has. Blocking. */
@NullMarked
final class IndexRecovery {
    private final FileSystem files;
    private final Path directory;
    private final IndexWriter writer;
    private final int interval;

    /** False after a shortage. The entries then stay on the heap until the running log can spill them. */
    private boolean maySpill = true;

    IndexRecovery(FileSystem files, Path directory, int interval) {
        this.files = files;
        this.directory = directory;
        this.writer = new IndexWriter(files, directory);
        this.interval = interval;
    }

    /**
     * Returns the index of the active segment as a snapshot lists it. It reads the batch headers that the index files do not cover.
     *
     * @throws DamagedLogException if one of those is corrupt
     */
    SegmentIndex restore(FileHandle file, Segment segment, long endOffset) throws IOException {
        long base = segment.baseOffset();
        if (segment.size() == 0) {
            return new SegmentIndex(base);
        }
        SegmentIndex partial;
        try (FileHandle offsets = files.open(SegmentFiles.index(directory, base), FileSystem.Access.READ);
                FileHandle times = files.open(SegmentFiles.timeIndex(directory, base), FileSystem.Access.READ)) {
            SegmentIndex sealed = IndexFiles.load(offsets, times, base, segment.size());
            if (sealed != null) {
                return sealed;
            }
            partial = IndexFiles.loadUnsealed(
                    offsets, times, base, endOffset, segment.maxTimestamp(), segment.maxTimestampOffset());
        } catch (NoSuchFileException e) {
            partial = null;
        }
        SegmentIndex index = partial != null && complete(partial, file, segment) ? partial : rebuild(file, segment);
        if (maySpill && index.fillsFiles(endOffset)) {
            // Otherwise a second crash would read the same headers.
            spill(index, endOffset);
        }
        return index;
    }

    private SegmentIndex rebuild(FileHandle file, Segment segment) throws IOException {
        long base = segment.baseOffset();
        SegmentIndex index = new SegmentIndex(base);
        BatchHeaders headers = new BatchHeaders(file, 0, segment.size());
        addRest(index, headers);
        if (headers.problem() != null) {
            throw new DamagedLogException(
                    new Damage(SegmentFiles.log(directory, base), headers.position(), headers.problem()));
        }
        return index;
    }

    /** Adds the batches after an index's last entry. Returns false if the index does not match the segment. */
    private boolean complete(SegmentIndex index, FileHandle file, Segment segment) throws IOException {
        int last = index.size() - 1;
        if (last < 0) {
            return false;
        }
        BatchHeaders headers = new BatchHeaders(file, index.positionAt(last), segment.size());
        if (!headers.next() || headers.batch().lastOffset() != index.offsetAt(last) || !writer.spill(index.unseal())) {
            return false;
        }
        addRest(index, headers);
        return headers.problem() == null
                && index.maxTimestamp() == segment.maxTimestamp()
                && index.maxTimestampOffset() == segment.maxTimestampOffset();
    }

    private void addRest(SegmentIndex index, BatchHeaders headers) throws IOException {
        while (headers.next()) {
            RecordBatch batch = headers.batch();
            if (!batch.isRaftEntry()) {
                index.append(batch.lastOffset(), headers.position(), batch.latestTimestamp(), interval);
                spillIfDue(index, batch.nextOffset());
            }
        }
    }

    /** Whether a replay should pause for {@link #spillIfDue}. */
    boolean isDue(SegmentIndex index, long highWatermark) {
        return maySpill && index.spillDueOffset() < highWatermark;
    }

    void spillIfDue(SegmentIndex index, long highWatermark) throws IOException {
        if (isDue(index, highWatermark)) {
            spill(index, highWatermark);
        }
    }

    private void spill(SegmentIndex index, long belowOffset) throws IOException {
        IndexWrite write = index.spill(belowOffset);
        maySpill = writer.spill(write);
        if (maySpill) {
            index.spilled(write);
        }
    }

    /** Completes the index files of a segment that the replay found closed. */
    void seal(Segment closed) throws IOException {
        writer.seal(IndexFiles.seal(closed.index(), closed.size()));
    }
}
