package io.flotilla.log.remote.format;

import io.flotilla.log.fs.Checksum;
import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.log.remote.EpochStart;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Builds an object on the heap from the batches of stored ones. The result has the bytes that {@link ObjectWriter} gives the same offsets,
 * so a leader can rebuild it from its log. Used once; not thread-safe.
 */
public final class ObjectMerger {
    private final long blockBytes;
    private final ByteBuf out;
    private final List<Block> blocks = new ArrayList<>();
    private final List<EpochStart> epochs = new ArrayList<>();
    private final Set<AbortedTransaction> aborted = new LinkedHashSet<>();

    private long nextOffset;
    private long blockBaseOffset;
    private int blockPosition;
    private long blockMaxTimestamp = RecordBatch.NO_TIMESTAMP;

    /** A finished object and its bytes. */
    public record Merged(RemoteObject object, ObjectStore.Content content) {}

    /**
     * @param expectedBytes the size of the first buffer
     * @param maxObjectBytes as in {@link ObjectWriter.Plan#maxBytes}; decides the size of blocks
     */
    public ObjectMerger(long baseOffset, int expectedBytes, long maxObjectBytes) {
        this.blockBytes = ObjectWriter.blockBytes(maxObjectBytes);
        this.out = Unpooled.buffer(expectedBytes);
        this.nextOffset = baseOffset;
        this.blockBaseOffset = baseOffset;
    }

    /** The offset after the last batch so far. */
    public long endOffset() {
        return nextOffset;
    }

    /** The bytes of the batches so far. */
    public int dataBytes() {
        return out.writerIndex();
    }

    /** Adds the batches of an object that continue at {@link #endOffset}, up to an offset. */
    public void add(ObjectReader.Whole source, long toOffset) {
        long fromOffset = nextOffset;
        BatchCursor cursor = new BatchCursor().wrap(Unpooled.wrappedBuffer(source.batches()));
        while (cursor.next() == BatchCursor.Step.BATCH) {
            if (cursor.batch().baseOffset() == nextOffset && cursor.batch().nextOffset() <= toOffset) {
                add(cursor.batch());
            }
        }
        aborted.addAll(source.index().abortedBetween(fromOffset, nextOffset));
    }

    private void add(RecordBatch batch) {
        if (epochs.isEmpty() || epochs.getLast().epoch() != batch.partitionLeaderEpoch()) {
            epochs.add(new EpochStart(batch.partitionLeaderEpoch(), nextOffset));
        }
        out.writeBytes(batch.buffer(), batch.position(), batch.sizeInBytes());
        blockMaxTimestamp = Math.max(blockMaxTimestamp, batch.maxTimestamp());
        nextOffset = batch.nextOffset();
        if (dataBytes() - blockPosition >= blockBytes) {
            endBlock();
        }
    }

    private void endBlock() {
        int length = dataBytes() - blockPosition;
        int crc = Checksum.of(out.nioBuffer(blockPosition, length));
        blocks.add(new Block(blockBaseOffset, nextOffset, blockPosition, length, blockMaxTimestamp, crc));
        blockBaseOffset = nextOffset;
        blockPosition = dataBytes();
        blockMaxTimestamp = RecordBatch.NO_TIMESTAMP;
    }

    /**
     * Appends the index. Requires at least one batch.
     *
     * @param term the merging leader's, because a deposed leader sweeps unknown objects of its own and earlier terms
     * @param uploadedMs of the newest source, so that retention deletes no record early
     */
    public Merged finish(Origin origin, int term, long nonce, long uploadedMs) {
        if (dataBytes() > blockPosition) {
            endBlock();
        }
        List<AbortedTransaction> sorted = aborted.stream()
                .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
                .toList();
        ObjectIndex index = new ObjectIndex(origin.topicId(), origin.partition(), blocks, epochs, sorted);
        byte[] encoded = index.encode();
        byte[] bytes = ByteBufUtil.getBytes(out.writeBytes(encoded));
        RemoteObject object = new RemoteObject(
                origin,
                index.baseOffset(),
                nextOffset,
                term,
                ObjectName.mergedNonce(nonce),
                bytes.length,
                encoded.length,
                index.maxTimestamp(),
                uploadedMs);
        return new Merged(object, ObjectStore.Content.of(bytes));
    }
}
