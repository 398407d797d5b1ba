package io.flotilla.broker.share;

import io.flotilla.log.buffer.Slices;
import io.flotilla.log.fs.FileBytes;
import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.wire.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The result of one read of the log, with the place of each batch, so that several fetches can take parts of it. Immutable. */
final class Chunk {
    /** Reading headers from a file in pieces of this size saves a system call for each small batch. */
    private static final int HEADER_READ_BYTES = 8 << 10;

    private final ByteBuf bytes;

    /** Not empty, ascending and without holes. */
    private final List<Extent> extents;

    /**
     * A batch, or offsets between batches that compaction has emptied.
     *
     * @param position of its bytes in the chunk
     * @param deliverable false for markers, aborted records and offsets without records
     * @param maxTimestamp in milliseconds since the epoch; negative if there is none
     */
    record Extent(long first, long last, int position, int size, boolean deliverable, long maxTimestamp) {}

    private Chunk(ByteBuf bytes, List<Extent> extents) {
        this.bytes = bytes;
        this.extents = extents;
    }

    /**
     * Reads the headers of the batches. Blocks if they are in a file.
     *
     * @param offset where the read began
     * @param batches at least one; they pass to the chunk if this returns
     * @param aborted the transactions whose records are not deliverable, by first offset
     */
    static Chunk of(long offset, ByteBuf batches, List<AbortedTransaction> aborted) {
        Map<Long, Deque<AbortedTransaction>> byProducer = new HashMap<>();
        aborted.forEach(transaction -> byProducer
                .computeIfAbsent(transaction.producerId(), id -> new ArrayDeque<>())
                .add(transaction));
        List<Extent> extents = new ArrayList<>();
        RecordBatch batch = new RecordBatch();
        boolean inFile = FileBytes.areIn(batches);
        ByteBuf headers = inFile ? Unpooled.buffer(HEADER_READ_BYTES) : batches;
        int headersStart = 0;
        int size = 0;
        long next = offset;
        for (int position = batches.readerIndex(); position < batches.writerIndex(); position += size) {
            if (position + RecordBatch.HEADER_BYTES > headersStart + headers.writerIndex()) {
                int wanted = size > HEADER_READ_BYTES ? RecordBatch.HEADER_BYTES : HEADER_READ_BYTES;
                headersStart = position;
                headers.clear().writeBytes(batches, position, Math.min(wanted, batches.writerIndex() - position));
            }
            batch.wrap(headers, position - headersStart);
            size = batch.sizeInBytes();
            if (batch.baseOffset() > next) {
                extents.add(new Extent(next, batch.baseOffset() - 1, position, 0, false, RecordBatch.NO_TIMESTAMP));
            }
            boolean deliverable = batch.recordCount() > 0 && !batch.isControl() && !isAborted(batch, byProducer);
            extents.add(new Extent(
                    batch.baseOffset(), batch.lastOffset(), position, size, deliverable, batch.maxTimestamp()));
            next = batch.nextOffset();
        }
        return new Chunk(batches, extents);
    }

    private static boolean isAborted(RecordBatch batch, Map<Long, Deque<AbortedTransaction>> byProducer) {
        Deque<AbortedTransaction> aborted = batch.isTransactional() ? byProducer.get(batch.producerId()) : null;
        if (aborted == null) {
            return false;
        }
        while (!aborted.isEmpty() && aborted.element().markerOffset() < batch.baseOffset()) {
            aborted.remove();
        }
        return !aborted.isEmpty() && aborted.element().firstOffset() <= batch.lastOffset();
    }

    /** Returns the offset after the last batch. */
    long end() {
        return extents.getLast().last() + 1;
    }

    boolean holds(long offset) {
        return extents.get(0).first() <= offset && offset < end();
    }

    /** Returns the extents from the one that holds an offset on. */
    List<Extent> from(long offset) {
        int found = Collections.binarySearch(
                extents, new Extent(offset, offset, 0, 0, false, 0), Comparator.comparingLong(Extent::last));
        return extents.subList(found < 0 ? -found - 1 : found, extents.size());
    }

    int bytesFrom(long offset) {
        return bytes.writerIndex() - from(offset).get(0).position();
    }

    /**
     * Returns some of the bytes; the caller releases the result. Copies only a small part of a chunk in memory.
     *
     * @param bounds the start and end position of each part
     */
    ByteBuf retainedParts(List<Integer> bounds) {
        List<ByteBuf> parts = new ArrayList<>();
        for (int i = 0; i < bounds.size(); i += 2) {
            FileBytes.addRetainedPart(bytes, bounds.get(i), bounds.get(i + 1), parts);
        }
        ByteBuf joined = parts.size() == 1 ? parts.get(0) : Unpooled.wrappedBuffer(parts.toArray(ByteBuf[]::new));
        if (!FileBytes.areIn(bytes)) {
            return Slices.compact(joined);
        }
        // The encoder copies small records unless they are read-only, and a copy from a file blocks.
        return joined.isReadOnly() ? joined : joined.asReadOnly();
    }

    /** Returns the memory that it keeps alive. */
    long memoryBytes() {
        return FileBytes.areIn(bytes) ? 0 : Slices.retainedBytes(bytes);
    }

    void release() {
        bytes.release();
    }
}
