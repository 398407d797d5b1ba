package io.flotilla.log.remote.format;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.index.AbortedSource;
import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.log.model.Damage;
import io.flotilla.log.model.DamagedLogException;
import io.flotilla.log.remote.EpochStart;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.segment.BatchFileScan;
import io.flotilla.log.segment.BatchHeaders;
import io.flotilla.log.segment.FileRange;
import io.flotilla.wire.record.EmptyBatch;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Makes an object of a range of offsets. It reads the segment files once to check every batch and to build the index; the upload
 * reads them again. So an object needs neither memory nor disk space of its size.
 */
public final class ObjectWriter {
    private static final int MAX_BLOCK_BYTES = 256 << 10;

    /** Small objects get small blocks. */
    private static final int MIN_BLOCKS = 8;

    /** From this {@link Plan#maxBytes} on, the limit has no effect on the blocks. */
    public static final int FULL_BLOCKS_BYTES = MIN_BLOCKS * MAX_BLOCK_BYTES;

    /** An object ends with this many abort markers, because readers hold its whole index in memory. */
    static final int MAX_ABORTS = 50_000;

    /** Ends a scan without being a problem. */
    private static final String COMPLETE = "complete";

    /**
     * What to put into an object.
     *
     * @param term the uploading leader's
     * @param fromOffset the object starts with the batch that holds this offset
     * @param limitOffset it holds no offset from here on; at most the last stable offset
     * @param maxBytes it ends with the batch that reaches this size
     * @param epochs the log's leader epochs from {@code fromOffset} on, oldest first, to check the batches against
     * @param aborted knows the aborted transactions that overlap the offsets
     */
    public record Plan(
            Origin origin,
            int term,
            long nonce,
            long nowMs,
            long fromOffset,
            long limitOffset,
            long maxBytes,
            List<EpochStart> epochs,
            AbortedSource aborted) {}

    private final Plan plan;
    private final long blockBytes;
    private final List<PreparedObject.Run> runs = new ArrayList<>();
    private final List<Block> blocks = new ArrayList<>();
    private final List<EpochStart> epochs = new ArrayList<>();
    private final CRC32C blockCrc = new CRC32C();

    /** The offset at which the next batch must start; -1 until the first is found. */
    private long nextOffset = -1;

    /** A first batch that is in no file, or nothing. */
    private byte[] head = new byte[0];

    private long bytes;
    private long blockBaseOffset;
    private long blockPosition;
    private long blockMaxTimestamp = RecordBatch.NO_TIMESTAMP;
    private int plannedEpoch;
    private int aborts;

    private ObjectWriter(Plan plan) {
        this.plan = plan;
        this.blockBytes = blockBytes(plan.maxBytes());
    }

    /** A block ends with the batch that reaches this size. */
    static long blockBytes(long maxObjectBytes) {
        return Math.min(MAX_BLOCK_BYTES, maxObjectBytes / MIN_BLOCKS);
    }

    /**
     * Checks the batches of a plan and indexes them, leaving out Raft's entries. Blocks.
     *
     * @param ranges parts of consecutive segments, of which the first may start before the plan's first offset
     * @return empty if the ranges hold no batch of the plan
     * @throws DamagedLogException if a batch fails its CRC, offset or term check
     */
    public static Optional<PreparedObject> prepare(FileSystem files, List<FileRange> ranges, Plan plan)
            throws IOException {
        ObjectWriter writer = new ObjectWriter(plan);
        for (FileRange range : ranges) {
            try (FileHandle file = files.open(range.file(), FileSystem.Access.READ)) {
                if (writer.scan(file, range)) {
                    break;
                }
            }
        }
        return writer.finish(files);
    }

    /** Returns whether the object is complete. */
    private boolean scan(FileHandle file, FileRange range) throws IOException {
        Path path = range.file();
        long start = nextOffset < 0 ? seek(file, range) : Math.max(0, range.start());
        BatchFileScan scan = new BatchFileScan(file, start, range.end());
        String end = scan.run(batch -> take(batch, path, scan.position()));
        if (end != null && !end.equals(COMPLETE)) {
            throw new DamagedLogException(new Damage(path, scan.position(), end));
        }
        return end != null || bytes >= plan.maxBytes() || nextOffset >= plan.limitOffset();
    }

    /** The position of the batch that holds the first offset, or the end of the range. */
    private long seek(FileHandle file, FileRange range) throws IOException {
        BatchHeaders headers = new BatchHeaders(file, Math.max(0, range.start()), range.end());
        long expected = range.start() <= 0 ? range.baseOffset() : -1;
        while (headers.next()) {
            RecordBatch batch = headers.batch();
            if (batch.nextOffset() > plan.fromOffset()) {
                if (expected < 0) {
                    // No CRC covers the base offset, and an index entry's batch ends before the wanted one.
                    String problem = "base offset " + batch.baseOffset() + " contradicts the index";
                    throw new DamagedLogException(new Damage(range.file(), headers.position(), problem));
                }
                nextOffset = Math.min(expected, plan.fromOffset());
                blockBaseOffset = nextOffset;
                return headers.position();
            }
            expected = batch.nextOffset();
        }
        if (headers.problem() != null) {
            throw new DamagedLogException(new Damage(range.file(), headers.position(), headers.problem()));
        }
        return range.end();
    }

    /** Returns null to go on, {@link #COMPLETE}, or what is wrong with the batch. */
    private @Nullable String take(RecordBatch batch, Path file, long position) {
        if (batch.baseOffset() != nextOffset) {
            return "base offset " + batch.baseOffset() + " where " + nextOffset + " belongs";
        } else if (batch.isRaftEntry()) {
            return null;
        } else if (batch.nextOffset() > plan.limitOffset()) {
            return COMPLETE;
        }
        int epoch = plannedEpochAt(batch.lastOffset());
        if (batch.partitionLeaderEpoch() != epoch) {
            return "term " + batch.partitionLeaderEpoch() + " where " + epoch + " belongs";
        }
        boolean isSplit = nextOffset < plan.fromOffset() && EmptyBatch.is(batch);
        if (isSplit) {
            nextOffset = plan.fromOffset();
            blockBaseOffset = nextOffset;
        }
        if (epochs.isEmpty() || epochs.getLast().epoch() != epoch) {
            epochs.add(new EpochStart(epoch, nextOffset));
        }
        if (isSplit) {
            addRestOf(batch);
        } else {
            addRun(file, position, batch.sizeInBytes());
            addToBlock(batch);
        }
        if (TransactionMarker.is(batch) && !TransactionMarker.parse(batch).commit()) {
            aborts++;
        }
        return bytes >= plan.maxBytes() || aborts >= MAX_ABORTS || nextOffset == plan.limitOffset() ? COMPLETE : null;
    }

    private int plannedEpochAt(long offset) {
        List<EpochStart> planned = plan.epochs();
        while (plannedEpoch + 1 < planned.size()
                && planned.get(plannedEpoch + 1).offset() <= offset) {
            plannedEpoch++;
        }
        return planned.get(plannedEpoch).epoch();
    }

    /** Each replica's compaction merges other batches, so another leader's object may have ended within this empty one. */
    private void addRestOf(RecordBatch empty) {
        head = new byte[RecordBatch.HEADER_BYTES];
        ByteBuf rest = Unpooled.wrappedBuffer(head).clear();
        EmptyBatch.writePart(empty, nextOffset, empty.nextOffset(), rest);
        addToBlock(new RecordBatch().wrap(rest, 0));
    }

    private void addRun(Path file, long position, int length) {
        int last = runs.size() - 1;
        if (last >= 0
                && runs.get(last).end() == position
                && runs.get(last).file().equals(file)) {
            runs.set(last, new PreparedObject.Run(file, runs.get(last).start(), position + length));
        } else {
            runs.add(new PreparedObject.Run(file, position, position + length));
        }
    }

    private void addToBlock(RecordBatch batch) {
        blockCrc.update(batch.buffer().nioBuffer(batch.position(), batch.sizeInBytes()));
        blockMaxTimestamp = Math.max(blockMaxTimestamp, batch.maxTimestamp());
        bytes += batch.sizeInBytes();
        nextOffset = batch.nextOffset();
        if (bytes - blockPosition >= blockBytes) {
            endBlock();
        }
    }

    private void endBlock() {
        int length = Math.toIntExact(bytes - blockPosition);
        blocks.add(new Block(
                blockBaseOffset, nextOffset, blockPosition, length, blockMaxTimestamp, (int) blockCrc.getValue()));
        blockBaseOffset = nextOffset;
        blockPosition = bytes;
        blockMaxTimestamp = RecordBatch.NO_TIMESTAMP;
        blockCrc.reset();
    }

    private Optional<PreparedObject> finish(FileSystem files) throws IOException {
        if (bytes == 0) {
            return Optional.empty();
        } else if (bytes > blockPosition) {
            endBlock();
        }
        Origin origin = plan.origin();
        long baseOffset = blocks.get(0).baseOffset();
        List<AbortedTransaction> aborted = plan.aborted().between(baseOffset, nextOffset);
        ObjectIndex index = new ObjectIndex(origin.topicId(), origin.partition(), blocks, epochs, aborted);
        byte[] encoded = index.encode();
        RemoteObject object = new RemoteObject(
                origin,
                baseOffset,
                nextOffset,
                plan.term(),
                plan.nonce(),
                bytes + encoded.length,
                encoded.length,
                index.maxTimestamp(),
                plan.nowMs());
        return Optional.of(new PreparedObject(files, head, runs, index, encoded, object));
    }
}
