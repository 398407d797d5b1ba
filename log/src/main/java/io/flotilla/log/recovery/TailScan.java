package io.flotilla.log.recovery;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.segment.BatchFileScan;
import io.flotilla.log.segment.LogState;
import io.flotilla.log.write.LogWriter;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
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

    /**
     * How the scan ended.
     *
     * @param reason why before the file's end; null if it got there
     * @param torn whether an interrupted write explains it
     */
    record Result(String reason, boolean torn) {}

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

    /** Reads from the end of what the state knows of the active segment. */
    Result run() throws IOException {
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
        return reason == null ? new Result(null, false) : judge(reason);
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

    /** Judges a place where no good batch begins. */
    private Result judge(String reason) throws IOException {
        long position = state.active().size();
        boolean lacksSectors = torn.lacksSectors(position, state.endOffset());
        if (lacksSectors && !torn.isFarFromEnd(position)) {
            return new Result(reason, true);
        }
        if (!lacksSectors && !torn.isCutShort(position, state.endOffset())) {
            return new Result(reason, false);
        }
        long found = goodBatchAfter(position);
        return found < 0
                ? new Result(reason, true)
                : new Result(reason + ", but a good batch follows at byte " + found, false);
    }

    private long goodBatchAfter(long bad) throws IOException {
        RecordBatch batch = new RecordBatch();
        for (long position = bad + 1; position <= size - RecordBatch.HEADER_BYTES; ) {
            ByteBuf piece = read(position, (int) Math.min(PIECE_BYTES, size - position));
            int last = piece.readableBytes() - RecordBatch.HEADER_BYTES;
            for (int at = 0; at <= last; at++) {
                batch.wrap(piece, at);
                if (isPlausible(batch, size - position - at) && isGood(position + at, batch.sizeInBytes())) {
                    return position + at;
                }
            }
            position += last + 1;
        }
        return -1;
    }

    private boolean isPlausible(RecordBatch batch, long room) {
        long ahead = batch.baseOffset() - state.endOffset();
        return batch.magic() == RecordBatch.MAGIC_V2
                && ahead >= 0
                && ahead <= Integer.MAX_VALUE
                && batch.sizeInBytes() >= RecordBatch.HEADER_BYTES
                && batch.sizeInBytes() <= room;
    }

    private boolean isGood(long position, int length) throws IOException {
        return new RecordBatch().wrap(read(position, length), 0).isCrcValid();
    }

    private ByteBuf read(long position, int length) throws IOException {
        ByteBuf bytes = Unpooled.buffer(length);
        file.read(bytes.nioBuffer(0, length), position);
        return bytes.setIndex(0, length);
    }
}
