package io.flotilla.broker.objectstore.read;

import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.log.model.ReadResult;
import io.flotilla.log.remote.format.ObjectIndex;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Collects the batches of one read from consecutive chunks, with their objects' aborted transactions. Used once; not thread-safe. */
final class RemoteSelection {
    private final long limitOffset;
    private final int maxBytes;
    private final boolean atLeastOne;
    private final List<ByteBuf> slices = new ArrayList<>();
    private final Set<AbortedTransaction> aborted = new LinkedHashSet<>();
    private long nextOffset;
    private int bytes;
    private boolean full;

    /** @param limitOffset where the reader's view of the log ends */
    RemoteSelection(long fromOffset, long limitOffset, int maxBytes, boolean atLeastOne) {
        this.nextOffset = fromOffset;
        this.limitOffset = limitOffset;
        this.maxBytes = maxBytes;
        this.atLeastOne = atLeastOne;
    }

    /** The first offset that is neither taken nor skipped. */
    long nextOffset() {
        return nextOffset;
    }

    /** Whether a batch was too large, or beyond the limit. */
    boolean isFull() {
        return full;
    }

    int bytes() {
        return bytes;
    }

    /** Takes what fits from the chunk that holds {@link #nextOffset}. */
    void take(Chunk chunk, ByteBuffer content, ObjectIndex index) {
        long from = nextOffset;
        ByteBuf batches = Unpooled.wrappedBuffer(content);
        BatchCursor cursor = new BatchCursor().wrap(batches, chunk.positionBefore(from), batches.writerIndex());
        while (!full && cursor.next() == BatchCursor.Step.BATCH) {
            if (cursor.batch().nextOffset() > nextOffset) {
                take(cursor.batch());
            }
        }
        if (!full && nextOffset != chunk.endOffset()) {
            throw new IllegalStateException("The index of " + chunk.object().key() + " does not match its batches");
        } else if (nextOffset > from) {
            aborted.addAll(index.abortedBetween(from, nextOffset));
        }
    }

    private void take(RecordBatch batch) {
        // As from disk, an empty batch goes out only if nothing else would move the consumer to the end.
        boolean wanted = batch.recordCount() > 0 || batch.nextOffset() == limitOffset;
        boolean fits = bytes + (long) batch.sizeInBytes() <= maxBytes || (atLeastOne && bytes == 0);
        full = batch.nextOffset() > limitOffset || (wanted && !fits);
        if (full) {
            return;
        }
        nextOffset = batch.nextOffset();
        if (wanted) {
            slices.add(batch.buffer().slice(batch.position(), batch.sizeInBytes()));
            bytes += batch.sizeInBytes();
        }
    }

    /** Copies the batches, so that a slow consumer keeps no chunk in memory. */
    ReadResult.Tiered toResult(ByteBufAllocator allocator) {
        ByteBuf copy = bytes == 0 ? Unpooled.EMPTY_BUFFER : allocator.directBuffer(bytes);
        slices.forEach(copy::writeBytes);
        List<AbortedTransaction> sorted = aborted.stream()
                .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
                .toList();
        return new ReadResult.Tiered(copy, sorted, nextOffset);
    }
}
