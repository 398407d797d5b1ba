package io.flotilla.log.segment;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.index.TermStart;
import io.flotilla.log.model.DamagedSpot;
import io.flotilla.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;

/**
 * Looks through a part of a segment file for the first batch that is not what was written: its CRC, its base offset and its
 * term, which the CRC does not cover, are checked. Blocking; used once.
 */
public final class SegmentCheck {
    private final FileRange range;
    private final Places places;
    private final List<TermStart> terms;
    private final long lastIndex;

    /**
     * @param range from its start, which must be known, to its end
     * @param index index of the first entry of the batch at the start
     * @param offset base offset of that batch
     * @param terms the terms of all entries in the range
     * @param lastIndex damage found may be repaired up to this index
     */
    public SegmentCheck(FileRange range, long index, long offset, List<TermStart> terms, long lastIndex) {
        this.range = range;
        this.places = new Places(index, offset, terms);
        this.terms = terms;
        this.lastIndex = lastIndex;
    }

    /** Where the damage begins, or null if there is none. */
    public DamagedSpot run(FileSystem files) throws IOException {
        long position;
        try (FileHandle file = files.open(range.file(), FileSystem.Access.READ)) {
            BatchFileScan scan = new BatchFileScan(file, range.start(), range.end());
            if (scan.run(this::take) == null) {
                return null;
            }
            position = scan.position();
        } catch (NoSuchFileException e) {
            position = range.start();
        }
        return new DamagedSpot(
                range.baseOffset(),
                position,
                range.end(),
                places.index(),
                places.offset(),
                TermStart.termAt(terms, places.index() - 1),
                lastIndex);
    }

    private String take(RecordBatch batch) {
        String problem = places.problemOf(batch);
        if (problem == null) {
            places.pass(batch);
        }
        return problem;
    }
}
