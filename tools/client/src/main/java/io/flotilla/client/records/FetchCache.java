package io.flotilla.client.records;

import io.flotilla.client.TopicPartition;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.record.BatchCursor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps each partition's last fetch, for a reader that takes a few records at a time, and learns from it how many bytes to ask for. Several
 * {@link Fetcher}s may share it. For one thread.
 */
@NullMarked
public final class FetchCache {
    /** As much as one fetch returns. */
    private static final int MAX_BYTES = 8 << 20;

    /** The whole batches that cover the offsets from {@code from} to before {@code to}. */
    private record Entry(long from, long to, ByteBuf batches) {}

    /** The oldest comes first. */
    private final SequencedMap<TopicPartition, Entry> entries = new LinkedHashMap<>();

    private long bytes;
    private long bytesPerOffset = 1 << 10;
    private int batchBytes = 16 << 10;

    /** Estimates how many offsets so many bytes of a log hold. */
    public long offsetsIn(int logBytes) {
        return Math.max(1, logBytes / bytesPerOffset);
    }

    /** Estimates the bytes of the batches that hold a range of offsets, up to {@code maxBytes}. */
    int bytesOf(long offsets, int maxBytes) {
        return (int) Math.min(maxBytes, Math.min(offsets, maxBytes) * bytesPerOffset + batchBytes);
    }

    /** Returns null unless the partition's last fetch covers the offset. */
    FetchResponse.@Nullable Partition get(TopicPartition partition, long offset) {
        Entry entry = entries.get(partition);
        return entry == null || offset < entry.from || offset >= entry.to
                ? null
                : FetchResponse.Partition.builder()
                        .records(entry.batches.duplicate())
                        .build();
    }

    /** Copies the records that a fetch at this offset returned, because a slice would keep the whole response. */
    void put(TopicPartition partition, long offset, @Nullable ByteBuf records) {
        if (records == null) {
            return;
        }
        BatchCursor cursor = new BatchCursor().wrap(records);
        long first = offset;
        long next = offset;
        int size = 0;
        int largest = 0;
        while (cursor.next() == BatchCursor.Step.BATCH) {
            first = Math.min(first, cursor.batch().baseOffset());
            next = cursor.batch().nextOffset();
            size += cursor.batch().sizeInBytes();
            largest = Math.max(largest, cursor.batch().sizeInBytes());
        }
        if (next <= offset) {
            return;
        }
        bytesPerOffset = Math.ceilDiv(size, next - first);
        batchBytes = largest;
        remove(partition);
        // A batch above the limit stays too, or each of its records would fetch it again.
        while (!entries.isEmpty() && bytes + size > MAX_BYTES) {
            remove(entries.firstEntry().getKey());
        }
        entries.put(
                partition,
                new Entry(
                        first,
                        next,
                        Unpooled.wrappedBuffer(ByteBufUtil.getBytes(records, records.readerIndex(), size))));
        bytes += size;
    }

    private void remove(TopicPartition partition) {
        Entry entry = entries.remove(partition);
        bytes -= entry == null ? 0 : entry.batches.readableBytes();
    }
}
