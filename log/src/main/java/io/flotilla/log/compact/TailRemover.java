package io.flotilla.log.compact;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.index.TermStart;
import io.flotilla.log.mirror.Removal;
import io.flotilla.log.segment.CompactedSegment;
import io.flotilla.log.snapshot.SegmentState;
import io.flotilla.wire.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Rewrites segments without the records of a {@link Removal}. Empty batches take their place, as in compaction. All bytes before the
 * removal keep their position. Repeating the work changes nothing more. Blocking; not thread-safe.
 */
@NullMarked
public final class TailRemover {
    private final FileSystem files;
    private final Path directory;
    private final List<TermStart> terms;
    private final int indexIntervalBytes;
    private final Removal removal;

    /** By producer id, the offset of its last marker below the cut. */
    private final Map<Long, Long> lastMarkers = new HashMap<>();

    public TailRemover(
            FileSystem files, Path directory, List<TermStart> terms, int indexIntervalBytes, Removal removal) {
        this.files = files;
        this.directory = directory;
        this.terms = terms;
        this.indexIntervalBytes = indexIntervalBytes;
        this.removal = removal;
    }

    /** Finds the transactions that ended before the cut. Call it for all segments, in order, before the first {@link #rewrite}. */
    public void readMarkers(SegmentState segment) throws IOException {
        if (removal.startOffset() == removal.cutOffset() || segment.baseOffset() >= removal.cutOffset()) {
            return;
        }
        try (SourceScan scan = new SourceScan(files, directory, segment, terms)) {
            scan.run(batch -> {
                boolean isBeforeCut = batch.baseOffset() < removal.cutOffset();
                if (isBeforeCut && !batch.isRaftEntry() && batch.isControl()) {
                    lastMarkers.put(batch.producerId(), batch.baseOffset());
                }
                return isBeforeCut;
            });
        }
    }

    /**
     * Writes and syncs the file that replaces a closed segment. Returns nothing if the segment loses no record.
     *
     * @throws io.flotilla.log.model.DamagedLogException if the segment is corrupt
     */
    public Optional<CompactedSegment> rewrite(SegmentState segment, long nowMs) throws IOException {
        Path path = CompactedFile.path(directory, segment.baseOffset(), nowMs);
        Optional<CompactedSegment> rewritten = Optional.empty();
        try (SourceScan scan = new SourceScan(files, directory, segment, terms);
                CompactedFile target = new CompactedFile(files, path, segment, indexIntervalBytes)) {
            target.require();
            scan.run(batch -> copy(batch, target));
            target.endRun();
            if (target.size() != segment.size()) {
                rewritten = Optional.of(target.finish(List.of(segment.baseOffset())));
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } finally {
            if (rewritten.isEmpty()) {
                files.delete(path);
            }
        }
        return rewritten;
    }

    private boolean copy(RecordBatch batch, CompactedFile target) {
        try {
            if (isRemoved(batch)) {
                target.remove(batch);
            } else {
                target.keep(batch);
            }
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean isRemoved(RecordBatch batch) {
        long offset = batch.baseOffset();
        if (batch.isRaftEntry() || batch.isControl() || batch.recordCount() == 0) {
            return false;
        }
        return offset >= removal.cutOffset()
                ? offset < removal.endOffset()
                : offset >= removal.startOffset()
                        && batch.isTransactional()
                        && offset > lastMarkers.getOrDefault(batch.producerId(), -1L);
    }
}
