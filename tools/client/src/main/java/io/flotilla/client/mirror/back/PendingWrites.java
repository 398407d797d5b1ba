package io.flotilla.client.mirror.back;

import io.flotilla.client.ClientException;
import io.flotilla.client.records.FetchedBatches;
import io.flotilla.wire.fetched.AbortedBatches;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.TimestampType;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Turns one fetch of a partition into the writes that take the same offsets on Kafka. For one thread at a time. */
final class PendingWrites {
    private static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false);

    /** A request holds one batch for each partition, so smaller batches are merged. */
    private static final int SMALL_BYTES = 128 << 10;

    /** Above this size, compressing a batch again costs more than a request of its own. */
    private static final int SMALL_COMPRESSED_BYTES = 8 << 10;

    private static final int MAX_MERGED_BYTES = 1 << 20;

    /** Bounds a record's lengths and deltas, and those of a header. */
    private static final int OVERHEAD_BYTES = 32;

    /** A batch of consecutive records or, without a batch, a run of fillers. */
    record Write(long offsets, @Nullable ByteBuf batch) {}

    final ReturnPartition partition;

    /** In offset order, without gaps. No two runs of fillers are adjacent. */
    final Deque<Write> writes = new ArrayDeque<>();

    /** Kept here, because the thread that reads must not change the partition. */
    @Nullable
    ClientException readFailure;

    private long end;
    private long purgedTo;
    private long fetchedBytes;

    private boolean hasCompactedGap;
    private @Nullable RecordBatchBuilder merged;

    PendingWrites(ReturnPartition partition, long start) {
        this.partition = partition;
        this.end = start;
    }

    /** The offset after the last write. */
    long end() {
        return end;
    }

    void reportFailure() {
        if (readFailure != null) {
            partition.fail(readFailure);
        }
    }

    /** Takes the answer that Streams has purged the offsets from {@link #end} to this one. They need no write. */
    void purgeTo(long logStart) {
        end = logStart;
        purgedTo = logStart;
    }

    /** Returns 0 unless the fetch found its offset purged. */
    long purgedTo() {
        return purgedTo;
    }

    long fetchedBytes() {
        return fetchedBytes;
    }

    boolean hasCompactedGap() {
        return hasCompactedGap;
    }

    /** Takes the answer to a {@code read_committed} fetch at {@link #end}, and keeps its buffer. */
    void add(FetchResponse.Partition fetched) {
        fetchedBytes = length(fetched.records());
        AbortedBatches aborted = new AbortedBatches(fetched);
        FetchedBatches.forEach(partition.id, fetched.records(), batch -> {
            // The batch gets a new CRC, which would hide the corruption.
            if (!batch.isCrcValid()) {
                throw ClientException.fatal("the batch at offset " + batch.baseOffset() + " fails its CRC");
            }
            skipCompacted(batch.baseOffset());
            if (aborted.hides(batch)) {
                fillTo(batch.nextOffset());
            } else if (travelsWhole(batch)) {
                endBatch();
                writes.add(new Write(batch.recordCount(), batch.buffer().slice(batch.position(), batch.sizeInBytes())));
                end = batch.nextOffset();
            } else if (batch.recordCount() > 0) {
                FetchedBatches.forEachRecord(partition.id, batch, record -> {
                    merge(record, batch.compression());
                    return true;
                });
            }
            skipCompacted(batch.nextOffset());
            return true;
        });
        endBatch();
    }

    private boolean travelsWhole(RecordBatch batch) {
        return batch.baseOffset() == end
                && !batch.isCompacted()
                && batch.timestampType() == TimestampType.CREATE_TIME
                && batch.sizeInBytes()
                        >= (batch.compression() == Compression.NONE ? SMALL_BYTES : SMALL_COMPRESSED_BYTES)
                && batch.sizeInBytes() <= partition.topic.maxBatchBytes();
    }

    private void merge(Record record, Compression compression) {
        if (record.offset() < end) {
            return;
        }
        skipCompacted(record.offset());
        // Compression, here or on Kafka, can enlarge a batch.
        int limit = Math.min(MAX_MERGED_BYTES, partition.topic.maxBatchBytes() / 10 * 9);
        if (merged != null && merged.sizeInBytes() + maxBytes(record) > limit) {
            endBatch();
        }
        if (merged == null) {
            merged = new RecordBatchBuilder(HEAP).compression(compression);
        }
        merged.append(record);
        end++;
    }

    private static long maxBytes(Record record) {
        long bytes = OVERHEAD_BYTES + length(record.key()) + length(record.value());
        for (var header : record.headers()) {
            bytes += OVERHEAD_BYTES + 3L * header.key().length() + length(header.value());
        }
        return bytes;
    }

    private static long length(@Nullable ByteBuf bytes) {
        return bytes == null ? 0 : bytes.readableBytes();
    }

    private void endBatch() {
        if (merged != null) {
            try (RecordBatchBuilder builder = merged) {
                writes.add(new Write(builder.recordCount(), builder.build()));
            }
            merged = null;
        }
    }

    private void skipCompacted(long offset) {
        hasCompactedGap |= offset > end;
        fillTo(offset);
    }

    private void fillTo(long offset) {
        if (offset > end) {
            endBatch();
            long earlier = !writes.isEmpty() && writes.getLast().batch() == null
                    ? writes.removeLast().offsets()
                    : 0;
            writes.add(new Write(earlier + offset - end, null));
            end = offset;
        }
    }

    /** Notes that Kafka has the first write, or that many of its fillers. */
    void written(long offsets) {
        long rest = writes.removeFirst().offsets() - offsets;
        if (rest > 0) {
            writes.addFirst(new Write(rest, null));
        }
        partition.position += offsets;
    }

    ReturnReport.Work work() {
        return writes.stream()
                .map(write -> write.batch() == null
                        ? new ReturnReport.Work(0, 0, write.offsets(), 1)
                        : new ReturnReport.Work(write.offsets(), length(write.batch()), 0, 1))
                .reduce(ReturnReport.Work.NONE, ReturnReport.Work::then);
    }
}
