package io.flotilla.log.inspect;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.Records;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Reads the records of a closed log straight from its segments, and changes nothing. */
@NullMarked
public final class SegmentRecords {
    private static final int MAX_DECOMPRESSED_BYTES = 1 << 29;

    private SegmentRecords() {}

    /**
     * Shows each record to the consumer, committed or not, in the order of the log. A record is valid only during that call. Blocks.
     *
     * @param directory a partition's directory
     * @throws IOException also if a segment is corrupt, or ends within a batch
     */
    public static void forEach(FileSystem files, Path directory, Consumer<Record> consumer) throws IOException {
        for (long baseOffset : SegmentFiles.numbers(files, directory, SegmentFiles.LOG)) {
            Path segment = SegmentFiles.log(directory, baseOffset);
            try (SegmentWalk walk = new SegmentWalk(files, segment)) {
                for (SegmentWalk.Step step = walk.next(); step != SegmentWalk.Step.END; step = walk.next()) {
                    if (step == SegmentWalk.Step.GAP || !walk.isCrcValid()) {
                        throw new IOException(segment + " is corrupt at byte " + walk.position());
                    }
                    RecordBatch batch = walk.batch();
                    if (!batch.isRaftEntry() && !batch.isControl()) {
                        Records.forEach(batch, MAX_DECOMPRESSED_BYTES, consumer);
                    }
                }
            }
        }
    }
}
