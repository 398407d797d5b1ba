package io.flotilla.log.recovery;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.segment.BatchFileScan;
import io.flotilla.log.segment.LogState;
import io.flotilla.log.verdict.LossEvidence;
import io.flotilla.log.verdict.VoteFloor;
import io.flotilla.log.write.LogWriter;
import io.flotilla.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Reads the batches of a segment file that no snapshot vouches for into the log's state, and where that ends before the file
 * does, judges whether an interrupted write explains it.
 */
final class TailScan {
    private static final int PIECE_BYTES = 1 << 20;

    /** Ends a scan without being a problem. */
    private static final String PAUSE = "pause";

    private final FileHandle file;
    private final LogState state;
    private final LogConfig config;
    private final long nowMs;
    private final long commitMark;
    private final TornWrite torn;
    private final long size;
    private final long start;
    private final AbortRecovery aborts;
    private final IndexRecovery indexes;
    private long lastBatch;

    TailScan(
            FileHandle file,
            LogState state,
            LogConfig config,
            long nowMs,
            long commitMark,
            LastStop lastStop,
            AbortRecovery aborts,
            IndexRecovery indexes)
            throws IOException {
        this.file = file;
        this.state = state;
        this.aborts = aborts;
        this.indexes = indexes;
        this.config = config;
        this.nowMs = nowMs;
        this.commitMark = commitMark;
        this.size = file.size();
        this.torn = new TornWrite(file, size, lastStop);
        this.start = state.active().size();
        this.lastBatch = start;
    }

    /** Reads from the end of what the state knows of the active segment. Returns why it stopped before the file's end, or null. */
    String run() throws IOException {
        BatchFileScan scan = new BatchFileScan(file, start, size);
        String reason = scan.run(this::take);
        while (reason != null) {
            if (reason.equals(PAUSE)) {
                indexes.spillIfDue(state.active().index(), state.highWatermark());
                if (aborts.isDue(state)) {
                    aborts.write(state);
                }
            } else if (!torn.restoreTail(state.active().size(), state.endOffset())) {
                break;
            }
            reason = scan.run(this::take);
        }
        return reason;
    }

    private String take(RecordBatch batch) {
        if (aborts.isDue(state) || indexes.isDue(state.active().index(), state.highWatermark())) {
            return PAUSE;
        }
        String objection = state.objection(batch);
        if (objection == null) {
            lastBatch = state.active().size();
            state.append(batch, config, nowMs);
            state.committed(commitMark);
        }
        return objection;
    }

    /**
     * Writes again what one round may have written. After a failed sync its pages can be read though they are not on disk,
     * and count as clean, so that a sync alone would not write them (Rebello et al., ATC 2020).
     */
    void rewriteEnd() throws IOException {
        long end = state.active().size();
        long position = Math.max(start, Math.min(lastBatch, end - LogWriter.MOST_UNSYNCED_BYTES));
        while (position < end) {
            int length = (int) Math.min(PIECE_BYTES, end - position);
            ByteBuffer bytes = ByteBuffer.allocate(length);
            file.read(bytes, position);
            file.write(new ByteBuffer[] {bytes.flip()}, 1, position);
            position += length;
        }
        // What should have been cut may come back as well, unless the file changes its length once more.
        file.write(new ByteBuffer[] {ByteBuffer.allocate(1)}, 1, end);
        file.truncate(end);
    }

    /** Classifies the bytes at which the scan stopped. */
    LossEvidence evidence() throws IOException {
        return torn.classify(state.active().size(), state.endOffset(), start);
    }

    /** The last batch of an ambiguous tail. */
    VoteFloor floor() throws IOException {
        return torn.lastBatch(state);
    }

    /** Whether a flipped bit explains an ambiguous tail better than a torn write does. */
    boolean hasFlippedBit() throws IOException {
        return torn.hasFlippedBit(state.active().size(), state.endOffset());
    }
}
