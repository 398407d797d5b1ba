package io.flotilla.log.compact;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.index.TermStart;
import io.flotilla.log.model.Damage;
import io.flotilla.log.model.DamagedLogException;
import io.flotilla.log.segment.BatchFileScan;
import io.flotilla.log.segment.Places;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.log.snapshot.SegmentState;
import io.flotilla.wire.record.RecordBatch;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/** Walks the batches of a closed segment, in pieces, each checked: CRC, place and term. Blocking; not thread-safe. */
final class SourceScan implements Closeable {
    /** What the walk is told where it pauses. */
    private static final String PAUSE = "pause";

    private final Path path;
    private final FileHandle file;
    private final BatchFileScan scan;
    private final Places places;

    /** Opens a segment that is as it is listed. */
    SourceScan(FileSystem files, Path directory, SegmentState segment, List<TermStart> terms) throws IOException {
        this.path = SegmentFiles.log(directory, segment.baseOffset());
        this.file = files.open(path, FileSystem.Access.READ);
        this.scan = new BatchFileScan(file, 0, segment.size());
        this.places = new Places(segment.baseIndex(), segment.baseOffset(), terms);
    }

    /**
     * Goes on.
     *
     * @param visitor takes a batch, valid during the call, and says whether to go on at once
     * @return whether the segment's end is reached
     * @throws DamagedLogException if something else stands there than was written
     */
    boolean run(Predicate<RecordBatch> visitor) throws IOException {
        boolean[] pause = {false};
        String problem = scan.resume(batch -> {
            if (pause[0]) {
                return PAUSE;
            }
            String misplaced = places.problemOf(batch);
            if (misplaced == null) {
                pause[0] = !visitor.test(batch);
                places.pass(batch);
            }
            return misplaced;
        });
        if (problem != null && !problem.equals(PAUSE)) {
            throw new DamagedLogException(new Damage(path, scan.position(), problem));
        }
        return problem == null;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
