package io.flotilla.log.write;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.index.IndexFiles;
import io.flotilla.log.index.IndexWrite;
import io.flotilla.log.model.PurgeMarks;
import io.flotilla.log.model.RepairResult;
import io.flotilla.log.segment.CompactedSegment;
import io.flotilla.log.segment.LogFiles;
import io.flotilla.log.segment.LogFlag;
import io.flotilla.log.segment.Segment;
import io.flotilla.log.segment.SegmentPatch;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes to a log's files that take their turn among its appends: each is queued with its {@link LogWriter}, and carried out with
 * everything before it synced. {@link LogWriter#kick} when all is queued.
 */
public final class LogSteps {
    private static final Logger LOG = LoggerFactory.getLogger(LogSteps.class);

    /** A change to the log's files. */
    @FunctionalInterface
    public interface Step {
        void run() throws IOException;
    }

    /** A step that does not depend on the appends before it, so they need no sync. */
    @FunctionalInterface
    interface IndependentStep extends Step {}

    private final LogWriter writer;
    private final ActiveFile file;
    private final LogFiles files;
    private final Executor loop;

    LogSteps(LogWriter writer, ActiveFile file, LogFiles files, Executor loop) {
        this.writer = writer;
        this.file = file;
        this.files = files;
        this.loop = loop;
    }

    /** Reports progress to an entry that is durable once the steps before it have run. */
    public void reportDone(int generation, long lastIndex) {
        writer.then(() -> writer.reportDurable(generation, lastIndex));
    }

    /** Closes a segment and begins the next. */
    public void roll(Segment closed, long next) {
        Step writeIndexes = writeIndexes(closed);
        writer.then(() -> {
            file.close();
            writeIndexes.run();
            files.createSegment(next);
        });
    }

    /** Cuts the log: removes whole segments, newest first so that no crash leaves a gap, then shortens the one before. */
    public void truncate(List<Segment> removed, Segment last) {
        long active = last.baseOffset();
        long size = last.size();
        IndexWrite unseal = last.index().unseal();
        List<Long> baseOffsets = baseOffsets(removed);
        writer.thenUndo(() -> {
            if (!baseOffsets.isEmpty()) {
                // The one before was closed, with indexes of what is cut now. It may come to the same length again.
                files.indexes().unseal(unseal);
            }
            for (long baseOffset : baseOffsets) {
                files.dropSegment(baseOffset);
            }
            FileHandle handle = file.open(active);
            UnreadableEndException.check(handle, size);
            handle.truncate(size);
            // Before anything is written there again, or a crash could mix old batches with new.
            handle.sync();
            files.removeDeleted(baseOffsets);
        });
    }

    /** Writes a snapshot, then removes the segments that it no longer lists. */
    public void snapshot(long index, byte[] bytes, List<Long> dropped, Executor remover) {
        writer.then(() -> {
            files.deleteIndexes(dropped);
            files.writeSnapshot(index, bytes);
            if (!dropped.isEmpty()) {
                files.dropSegments(dropped);
                remover.execute(() -> removeDeleted(dropped));
            }
        });
    }

    private void removeDeleted(List<Long> baseOffsets) {
        try {
            files.removeDeleted(baseOffsets);
        } catch (IOException e) {
            LOG.warn(
                    "Failed to delete old segments in {}; the next start retries: {}", files.directory(), e.toString());
        }
    }

    /**
     * Replaces everything by a snapshot and an empty segment.
     *
     * @param replaced told, in the background, which directory is to be removed
     */
    public void install(long index, byte[] bytes, long segment, Consumer<Path> replaced) {
        writer.thenUndo(() -> {
            file.close();
            files.install(index, bytes, segment, replaced);
        });
    }

    /** Repairs a segment, and tells the loop what became of it. Takes the batches over. */
    public void patch(SegmentPatch patch, ByteBuf batches, Consumer<RepairResult> done) {
        Step repair = () -> {
            RepairResult result = patch.apply(batches);
            batches.release();
            loop.execute(() -> done.accept(result));
        };
        writer.thenUndo(repair, batches);
    }

    /**
     * Puts a compacted segment in the place of those that it stands for, and calls back on the loop.
     *
     * @param begins called, in the background, before anything is changed
     */
    public void swap(CompactedSegment compacted, Runnable begins, Executor remover, Runnable done) {
        writer.then(() -> {
            begins.run();
            List<Long> others = files.swap(compacted);
            if (!others.isEmpty()) {
                remover.execute(() -> removeDeleted(others));
            }
            loop.execute(done);
        });
    }

    /** Runs a step that changes no segment. */
    public void run(Step step) {
        writer.then(step);
    }

    /** Replaces the purge marks. */
    public void savePurgeMarks(PurgeMarks marks) {
        writer.then(() -> files.writePurgeMarks(marks));
    }

    /** Unsets a flag, and calls back on the loop. */
    public void unset(LogFlag flag, Runnable done) {
        writer.then(() -> {
            files.set(flag, false);
            loop.execute(done);
        });
    }

    /** Has appends reported as durable once they are written, or no longer. The files say so before the first and until after the last. */
    public void setCaching(boolean caching) {
        writer.then(() -> {
            files.set(LogFlag.WRITE_CACHING, caching);
            writer.setCaching(caching);
        });
    }

    /** Writes the active segment's index files and closes it. */
    public void close(Segment active) {
        writer.thenClose();
        writer.then(writeIndexes(active));
    }

    /** Closes the active segment, whose index files need no update. */
    public void close() {
        writer.thenClose();
    }

    /** Encodes a segment's indexes now; the step writes them. */
    private Step writeIndexes(Segment segment) {
        IndexWrite seal = IndexFiles.seal(segment.index(), segment.size());
        return () -> files.indexes().seal(seal);
    }

    /** Appends entries to the active segment's index files, and tells the loop whether that worked. */
    public void spillIndex(IndexWrite write, Consumer<Boolean> done) {
        IndependentStep spill = () -> {
            boolean isWritten = files.indexes().spill(write);
            loop.execute(() -> done.accept(isWritten));
        };
        writer.then(spill);
    }

    /** The numbers by which the segments' files are named. */
    public static List<Long> baseOffsets(List<Segment> segments) {
        return segments.stream().map(Segment::baseOffset).toList();
    }

    /** Calls back on the loop when everything before is done. */
    public void finish(Runnable done) {
        writer.then(() -> loop.execute(done));
    }
}
