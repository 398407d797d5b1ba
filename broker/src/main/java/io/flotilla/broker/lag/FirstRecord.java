package io.flotilla.broker.lag;

import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.log.model.ReadResult;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordReader;
import io.flotilla.wire.record.TimestampType;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The first batch of records from an offset on. Markers, aborted records and what compaction has removed do not count: a consumer that has
 * read every record still stands before the last transaction's marker.
 *
 * @param offset no record lies between the start of the search and it
 * @param timestamp that of the first unread record, or {@link RecordBatch#NO_TIMESTAMP} if the search found none or gave up
 */
record FirstRecord(long offset, long timestamp) {
    /** Covers the markers of dozens of transactions, so most searches end with this read. */
    private static final int FIRST_READ_BYTES = 4 << 10;

    private static final int READ_BYTES = 128 << 10;
    private static final int MAX_READS = 64;

    /** A batch that holds records. */
    private record Batch(long offset, long timestamp, long producerId, boolean isTransactional) {
        boolean isIn(AbortedTransaction aborted) {
            return isTransactional
                    && producerId == aborted.producerId()
                    && offset >= aborted.firstOffset()
                    && offset < aborted.markerOffset();
        }
    }

    /** What one read found, and the offset after it. */
    private record Chunk(List<Batch> batches, long nextOffset) {}

    static FirstRecord notBefore(long offset) {
        return new FirstRecord(offset, RecordBatch.NO_TIMESTAMP);
    }

    /** Searches the committed records, tiered ones included, and gives up where it cannot read. Call it on the replica's loop. */
    static CompletableFuture<FirstRecord> from(ReplicaView replica, long offset) {
        return search(replica, offset, 0);
    }

    private static CompletableFuture<FirstRecord> search(ReplicaView replica, long offset, int reads) {
        long start = Math.max(offset, replica.logStartOffset());
        if (reads == MAX_READS || start >= replica.highWatermark()) {
            return CompletableFuture.completedFuture(notBefore(start));
        }
        int maxBytes = reads == 0 ? FIRST_READ_BYTES : READ_BYTES;
        return replica.reads().readCopy(start, maxBytes).thenCompose(result -> {
            Chunk chunk = chunk(replica, start, result);
            if (chunk.nextOffset() <= start) {
                return CompletableFuture.completedFuture(notBefore(start));
            }
            return aborted(replica, chunk, maxBytes)
                    .thenCompose(aborted -> chunk.batches().stream()
                            .filter(batch -> aborted.stream().noneMatch(batch::isIn))
                            .findFirst()
                            .map(batch -> CompletableFuture.completedFuture(
                                    new FirstRecord(batch.offset(), batch.timestamp())))
                            .orElseGet(() -> search(replica, chunk.nextOffset(), reads + 1)));
        });
    }

    private static Chunk chunk(ReplicaView replica, long start, ReadResult result) {
        if (result instanceof ReadResult.Batches read) {
            // A read without batches may have passed what compaction has emptied.
            long passed = read.bytes().isReadable() ? start : replica.offsets().offsetAfter(read.lastIndex());
            return parse(read.bytes(), Math.max(start, Math.min(passed, replica.highWatermark())));
        }
        if (result instanceof ReadResult.Damaged damaged) {
            replica.damaged(damaged.damage());
        }
        return result instanceof ReadResult.Tiered read ? parse(read.bytes(), start) : new Chunk(List.of(), start);
    }

    /** Releases the bytes. */
    private static Chunk parse(ByteBuf bytes, long start) {
        try {
            List<Batch> batches = new ArrayList<>();
            long next = start;
            BatchCursor cursor = new BatchCursor().wrap(bytes);
            while (cursor.next() == BatchCursor.Step.BATCH) {
                RecordBatch batch = cursor.batch();
                if (!batch.isControl() && batch.recordCount() > 0 && batch.nextOffset() > next) {
                    long first = Math.max(next, batch.baseOffset());
                    batches.add(
                            new Batch(first, timestampAt(batch, first), batch.producerId(), batch.isTransactional()));
                }
                next = Math.max(next, batch.nextOffset());
            }
            return new Chunk(batches, next);
        } finally {
            bytes.release();
        }
    }

    /**
     * One batch can span hours. A loop must not decompress, so in a compressed batch the first record stands for all, or the newest if
     * compaction has overwritten the first one's time.
     */
    private static long timestampAt(RecordBatch batch, long offset) {
        if (batch.timestampType() == TimestampType.LOG_APPEND_TIME || batch.baseTimestamp() < 0) {
            return batch.maxTimestamp();
        }
        long first = batch.hasDeleteHorizon() ? batch.maxTimestamp() : batch.baseTimestamp();
        boolean startsThere = offset == batch.baseOffset() && !batch.isCompacted();
        if (startsThere || batch.compressionId() != Compression.NONE.id()) {
            return first;
        }
        try (RecordReader record = new RecordReader(batch)) {
            while (record.next()) {
                if (record.offset() >= offset) {
                    return record.timestamp() < 0 ? first : record.timestamp();
                }
            }
            return batch.maxTimestamp();
        } catch (InvalidBatchException e) {
            return first;
        }
    }

    /** Asks as a {@code read_committed} consumer does, if the chunk's first batch may be aborted. */
    private static CompletableFuture<List<AbortedTransaction>> aborted(ReplicaView replica, Chunk chunk, int maxBytes) {
        Batch first = chunk.batches().isEmpty() ? null : chunk.batches().get(0);
        if (first == null || !first.isTransactional() || first.offset() >= replica.lastStableOffset()) {
            return CompletableFuture.completedFuture(List.of());
        }
        return replica.reads().readStable(first.offset(), maxBytes, true).thenApply(result -> {
            if (result instanceof ReadResult.Batches read) {
                read.bytes().release();
                return read.aborted();
            }
            if (result instanceof ReadResult.Tiered read) {
                read.bytes().release();
                return read.aborted();
            }
            return List.of();
        });
    }
}
