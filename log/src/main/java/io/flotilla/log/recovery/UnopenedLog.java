package io.flotilla.log.recovery;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.PatchedFiles;
import io.flotilla.log.model.DamagedSpot;
import io.flotilla.log.segment.BatchFileScan;
import io.flotilla.log.segment.BatchHeaders;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.log.segment.Selection;
import io.flotilla.log.segment.Snapshots;
import io.flotilla.log.snapshot.InvalidSnapshotException;
import io.flotilla.log.snapshot.SegmentState;
import io.flotilla.log.snapshot.Snapshot;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads the intact batches of a log that corruption keeps from opening, so that replicas with different corruption can repair each other.
 *
 * <p>A read follows the batch headers from a position that the snapshot lists. It passes corrupt records, but stops at a corrupt header:
 * a search for the next batch could find one inside a record's value. That blocks no repair, because the replica whose corruption comes
 * first needs only what precedes the others'. Blocking; thread-safe.
 */
@NullMarked
public final class UnopenedLog {
    /** Where a batch begins, and its first index and offset. */
    private record Place(long segment, long position, long index, long offset) {
        Place after(RecordBatch batch) {
            return new Place(
                    segment,
                    position + batch.sizeInBytes(),
                    Selection.lastIndexOf(batch, index) + 1,
                    batch.nextOffset());
        }
    }

    private final FileSystem files;
    private final Path directory;
    private final Snapshot snapshot;
    private final long committedIndex;
    private final long startOffset;
    /** Where the last successful read began. A long repair would otherwise walk its segment once per request. */
    private volatile @Nullable Place lastRead;

    /** @param commitMark the vote journal's */
    public UnopenedLog(FileSystem files, Path directory, long commitMark) throws IOException {
        this.files = new PatchedFiles(files);
        this.directory = directory;
        this.snapshot = newestSnapshot(this.files, directory);
        this.committedIndex = Math.max(commitMark, snapshot.index());
        this.startOffset = SegmentFiles.numbers(files, directory, SegmentFiles.LOG).stream()
                .findFirst()
                .orElse(0L);
    }

    /** Returns the base offset of the oldest segment that existed before any repair; 0 if none did. */
    public long startOffset() {
        return startOffset;
    }

    /** Returns the newest intact snapshot, or that of an empty log. */
    static Snapshot newestSnapshot(FileSystem files, Path directory) throws IOException {
        List<Long> indexes = SegmentFiles.numbers(files, directory, SegmentFiles.SNAPSHOT);
        for (int i = indexes.size() - 1; i >= 0; i--) {
            try {
                return Snapshot.read(files, SegmentFiles.snapshot(directory, indexes.get(i)));
            } catch (InvalidSnapshotException e) {
                // Recovery reports it, and uses an older one too.
            }
        }
        return Snapshots.empty(new byte[0]);
    }

    /** Whether an index precedes the segment at {@link #startOffset}. */
    public boolean startsAfter(long index) {
        return snapshot.segments().stream()
                .anyMatch(segment -> segment.baseOffset() == startOffset && segment.baseIndex() > index);
    }

    /** Creates the first missing segment at or after an offset, empty. Recovery then trims only earlier ones, and has the rest repaired. */
    public void keepFrom(long offset) throws IOException {
        for (SegmentState segment : snapshot.segments()) {
            if (segment.baseOffset() >= offset && segment.baseOffset() < startOffset) {
                files.open(SegmentFiles.log(directory, segment.baseOffset()), FileSystem.Access.WRITE)
                        .close();
                return;
            }
        }
    }

    /** Returns the index up to which this log is known to be committed. */
    public long committedIndex() {
        return committedIndex;
    }

    /** Returns the part of a peer's batches that belongs at a corrupt spot of this log; see {@link LogMatch}. */
    public LogMatch match(DamagedSpot spot, ByteBuf batches, long peerCommittedIndex) throws IOException {
        return LogMatch.of(files, directory, snapshot, spot, batches, peerCommittedIndex);
    }

    /**
     * Returns consecutive intact batches, committed or not, up to the first that reaches {@code maxBytes}. The buffer is empty if no intact
     * batch begins at the index, or compaction may have changed it.
     */
    public ByteBuf read(long index, int maxBytes) throws IOException {
        ByteBuf batches = Unpooled.buffer();
        Place place = find(index);
        if (place == null || place.offset() < snapshot.compaction().alteredTo()) {
            return batches;
        }
        try (FileHandle file = open(place)) {
            new BatchFileScan(file, place.position(), file.size()).run(batch -> {
                if (batch.isCompacted() || batches.readableBytes() >= maxBytes) {
                    return "enough";
                }
                batches.writeBytes(batch.buffer(), batch.position(), batch.sizeInBytes());
                lastRead = place;
                return null;
            });
        }
        return batches;
    }

    private @Nullable Place find(long index) throws IOException {
        Place place = knownPlaceBefore(index);
        while (place != null && files.exists(SegmentFiles.log(directory, place.segment()))) {
            try (FileHandle file = open(place)) {
                BatchHeaders headers = new BatchHeaders(file, place.position(), file.size());
                while (headers.next()) {
                    if (headers.batch().baseOffset() != place.offset() || place.index() > index) {
                        return null;
                    } else if (place.index() == index) {
                        return place;
                    }
                    place = place.after(headers.batch());
                }
                boolean mayContinue = headers.problem() == null && place.offset() > place.segment();
                place = mayContinue ? new Place(place.offset(), 0, place.index(), place.offset()) : null;
            }
        }
        return null;
    }

    private @Nullable Place knownPlaceBefore(long index) {
        List<SegmentState> segments = snapshot.segments();
        SegmentState last = segments.getLast();
        Place snapshotEnd = new Place(last.baseOffset(), last.size(), snapshot.index() + 1, snapshot.endOffset());
        Stream<Place> starts = segments.stream()
                .map(segment -> new Place(segment.baseOffset(), 0, segment.baseIndex(), segment.baseOffset()));
        return Stream.concat(starts, Stream.of(snapshotEnd, lastRead))
                .filter(place -> place != null && place.index() <= index)
                .max(Comparator.comparingLong(Place::index))
                .orElse(null);
    }

    private FileHandle open(Place place) throws IOException {
        return files.open(SegmentFiles.log(directory, place.segment()), FileSystem.Access.READ);
    }
}
