package io.flotilla.log.compact;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.index.IndexFiles;
import io.flotilla.log.index.SegmentIndex;
import io.flotilla.log.segment.CompactedSegment;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.log.snapshot.SegmentState;
import io.flotilla.wire.record.EmptyBatch;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * The file that compaction writes: what stays of the batches of some segments, and an empty batch for each run of those that
 * go. A run is of one term, and ends where a batch or Raft entry stays.
 *
 * <p>A segment that loses nothing is not rewritten, so the output is only measured until it is {@linkplain #require required}. Blocking; not thread-safe.
 */
final class CompactedFile implements Closeable {
    private static final int PIECE_BYTES = 1 << 20;
    /** Synced at a time: a whole segment at once would have those wait who write to this disk what producers wait for. */
    private static final int SYNC_BYTES = 4 << 20;

    private static final long NO_RUN = -1;
    /** The time of a segment that has no records left: retention by time may take it at once. */
    static final long LONG_AGO = 0;

    private final SegmentState first;
    private final int indexIntervalBytes;
    private final FileSystem files;
    private final Path path;
    private final SegmentIndex index;
    private final ByteBuf out = Unpooled.buffer();
    private final RecordBatch view = new RecordBatch();
    /** Null until the first write. */
    private FileHandle file;

    private boolean required;
    /** Bytes of output that came before it was required, and are gone. */
    private long dropped;

    private long written;
    private long synced;
    private boolean hasRecords;
    private long purgedOffset;

    private long runStart = NO_RUN;
    private long runEnd;
    private int runTerm;

    CompactedFile(FileSystem files, Path path, SegmentState first, int indexIntervalBytes) {
        this.first = first;
        this.indexIntervalBytes = indexIntervalBytes;
        this.index = new SegmentIndex(first.baseOffset());
        this.files = files;
        this.path = path;
    }

    /** Where a segment's compacted file is until it takes the segment's place; no other compaction uses the same. */
    static Path path(Path directory, long baseOffset, long nowMs) {
        Path log = SegmentFiles.log(directory, baseOffset);
        return log.resolveSibling(log.getFileName() + "." + nowMs + SegmentFiles.CLEANED);
    }

    /** The output differs from the segment, so it must be written. */
    void require() {
        required = true;
    }

    boolean isRequired() {
        return required;
    }

    /** Whether the output is required and its start is gone, so that the caller must start again with another file. */
    boolean lacksStart() {
        return required && dropped > 0;
    }

    /** A batch stays as it is. */
    void keep(RecordBatch batch) throws IOException {
        put(target -> target.writeBytes(batch.buffer(), batch.position(), batch.sizeInBytes()));
    }

    /** A batch stays in another form, which is to be written at the end of a buffer. */
    void put(Consumer<ByteBuf> batch) throws IOException {
        endRun();
        write(batch);
    }

    /** Nothing of a batch stays but its place. */
    void remove(RecordBatch batch) throws IOException {
        boolean goesOn = runStart != NO_RUN
                && runTerm == batch.partitionLeaderEpoch()
                && batch.lastOffset() - runStart <= Integer.MAX_VALUE;
        if (!goesOn) {
            endRun();
            runStart = batch.baseOffset();
            runTerm = batch.partitionLeaderEpoch();
        }
        runEnd = batch.nextOffset();
    }

    /** An expired tombstone or marker at this offset goes. */
    void purged(long offset) {
        purgedOffset = offset + 1;
    }

    /** Writes the empty batch for the batches that went last. */
    void endRun() throws IOException {
        if (runStart != NO_RUN) {
            long start = runStart;
            runStart = NO_RUN;
            write(target -> EmptyBatch.write(target, start, runEnd, runTerm));
        }
    }

    private void write(Consumer<ByteBuf> batch) throws IOException {
        int begin = out.writerIndex();
        batch.accept(out);
        view.wrap(out, begin);
        if (!view.isRaftEntry()) {
            hasRecords |= view.recordCount() > 0;
            int position = Math.toIntExact(dropped + written + begin);
            index.append(view.lastOffset(), position, view.latestTimestamp(), indexIntervalBytes);
        }
        if (out.writerIndex() >= PIECE_BYTES) {
            writeOut();
        }
    }

    private void writeOut() throws IOException {
        if (!required) {
            dropped += out.readableBytes();
            out.clear();
            return;
        }
        if (file == null) {
            file = files.open(path, FileSystem.Access.WRITE);
            file.truncate(0);
        }
        if (out.isReadable()) {
            file.write(new ByteBuffer[] {out.nioBuffer()}, 1, written);
            written += out.readableBytes();
            out.clear();
            if (written - synced >= SYNC_BYTES) {
                file.sync();
                synced = written;
            }
        }
    }

    /** Bytes of output so far. */
    long size() {
        return dropped + written + out.readableBytes();
    }

    long bytesWritten() {
        return written;
    }

    /**
     * If the file would end with so many bytes, and with an empty batch that goes on over this offset, that one becomes two, of which
     * the second begins there. To be called when nothing more will come.
     */
    void splitRunAt(long offset, long size) throws IOException {
        boolean wouldBe = runStart != NO_RUN && size() + RecordBatch.HEADER_BYTES == size;
        if (wouldBe && runStart < offset && offset < runEnd) {
            long end = runEnd;
            runEnd = offset;
            endRun();
            runStart = offset;
            runEnd = end;
        }
    }

    /** Makes the file durable. It must be required, have its start, and have {@linkplain #endRun ended its run}. */
    CompactedSegment finish(List<Long> replaced) throws IOException {
        writeOut();
        file.sync();
        SegmentState state = new SegmentState(
                first.baseOffset(),
                first.baseIndex(),
                written,
                hasRecords ? index.maxTimestamp() : LONG_AGO,
                index.maxTimestampOffset());
        return new CompactedSegment(path, replaced, state, IndexFiles.seal(index, written), purgedOffset);
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
