package io.flotilla.log.recovery;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.segment.LogFiles;
import io.flotilla.log.segment.LogState;
import io.flotilla.log.segment.RollRule;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.log.snapshot.Snapshot;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Writes committed batches into the files of a new log, with their indexes and a snapshot, so that opening it reads none of them. After
 * a failure or a crash, nothing of the log remains. Needs format version 4. Blocking; one thread at a time.
 */
@NullMarked
public final class LogBuilder implements Closeable {
    private static final int WRITE_BYTES = 1 << 20;
    /** Syncing a whole segment at once would stall the other logs of the disk. */
    private static final int SYNC_BYTES = 8 << 20;

    private final FileSystem files;
    private final LogFiles logFiles;
    private final Path directory;
    private final LogConfig config;
    private final long nowMs;
    private final LogState state;
    private final IndexRecovery indexes;
    private final AbortRecovery aborts;
    /** The end of the active segment, which its file still lacks. */
    private final ByteBuf unwritten = Unpooled.buffer();

    private FileHandle file;
    private long syncedBytes;

    public LogBuilder(FileSystem files, LogFiles logFiles, Snapshot first, LogConfig config, long nowMs)
            throws IOException {
        this.files = files;
        this.logFiles = logFiles;
        this.config = config;
        this.nowMs = nowMs;
        this.state = new LogState(first);
        this.directory = logFiles.beginCreate(first.endOffset(), Set.of());
        this.indexes = new IndexRecovery(files, directory, config.indexIntervalBytes());
        this.aborts = new AbortRecovery(files, directory);
        this.file = openActive();
    }

    long startOffset() {
        return state.logStartOffset();
    }

    long endOffset() {
        return state.endOffset();
    }

    int lastTerm() {
        return state.termStarts().lastTerm();
    }

    /** Appends the log's next batch or Raft entry. */
    void append(RecordBatch batch) throws IOException {
        if (RollRule.shouldRoll(state, batch, config, nowMs)) {
            roll();
        }
        state.append(batch, config, nowMs);
        state.committed(state.lastIndex());
        unwritten.writeBytes(batch.buffer(), batch.position(), batch.sizeInBytes());
        if (unwritten.readableBytes() >= WRITE_BYTES) {
            write(SYNC_BYTES);
            freeHeap();
        }
    }

    private void write(int syncBytes) throws IOException {
        long size = state.active().size();
        file.write(new ByteBuffer[] {unwritten.nioBuffer()}, 1, size - unwritten.readableBytes());
        unwritten.clear();
        if (size - syncedBytes >= syncBytes) {
            file.sync();
            syncedBytes = size;
        }
    }

    private void freeHeap() throws IOException {
        indexes.spillIfDue(state.active().index(), state.endOffset());
        if (aborts.isDue(state)) {
            aborts.write(state);
        }
        state.producers().expire(nowMs, Long.MAX_VALUE, config.maxProducerIds(), state.lastIndex());
    }

    private void roll() throws IOException {
        write(0);
        file.close();
        indexes.seal(state.active());
        state.roll();
        state.dropIndexes(state.lastIndex());
        freeHeap();
        file = openActive();
        syncedBytes = 0;
    }

    private FileHandle openActive() throws IOException {
        return files.open(SegmentFiles.log(directory, state.active().baseOffset()), FileSystem.Access.WRITE);
    }

    /** Makes the log durable under its own name. It closes the last segment, so that compaction and retention can take it. */
    public void finish() throws IOException {
        if (state.endOffset() > state.active().baseOffset()) {
            roll();
        } else {
            write(0);
        }
        file.close();
        logFiles.finishCreate(state.lastIndex(), state.snapshot().encode());
    }

    /** Removes the files, unless the log is finished. */
    @Override
    public void close() throws IOException {
        file.close();
        logFiles.cancelCreate();
    }
}
