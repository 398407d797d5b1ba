package io.flotilla.client.records;

import io.flotilla.wire.record.Compression;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.Records;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A finished batch on its way to the broker. Every attempt sends the same bytes. */
@NullMarked
final class PendingBatch {
    enum State {
        WAITING,
        IN_FLIGHT,
        ACKNOWLEDGED
    }

    final int partition;

    /** The caller's number for each record. */
    final long[] numbers;

    /** The size before compression. */
    final int plainBytes;

    /** The pipeline releases it. */
    final ByteBuf bytes;

    State state = State.WAITING;

    /** Whether an attempt ended without a definite answer, so that the broker may have the batch. */
    boolean inDoubt;

    PendingBatch(int partition, RecordBatchBuilder builder, long[] numbers) {
        this.partition = partition;
        this.numbers = numbers;
        this.plainBytes = builder.sizeInBytes();
        this.bytes = builder.build();
    }

    /** About how much memory it takes. */
    long weight() {
        return plainBytes + (long) Long.BYTES * numbers.length;
    }

    /** Returns two batches with the same records and sequence numbers. Needs two records or more. */
    List<PendingBatch> halves(Compression compression) {
        RecordBatch whole = new RecordBatch().wrap(bytes, bytes.readerIndex());
        int half = numbers.length / 2;
        try (RecordBatchBuilder first = builder(whole, 0, compression);
                RecordBatchBuilder second = builder(whole, half, compression)) {
            Records.forEach(whole, plainBytes, record -> (first.recordCount() < half ? first : second).append(record));
            List<PendingBatch> halves = List.of(
                    new PendingBatch(partition, first, Arrays.copyOf(numbers, half)),
                    new PendingBatch(partition, second, Arrays.copyOfRange(numbers, half, numbers.length)));
            halves.forEach(each -> each.inDoubt = inDoubt);
            return halves;
        }
    }

    private static RecordBatchBuilder builder(RecordBatch whole, int skipped, Compression compression) {
        RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT).compression(compression);
        if (whole.isTransactional()) {
            builder.transactional();
        }
        return whole.hasProducerId()
                ? builder.producer(
                        whole.producerId(),
                        whole.producerEpoch(),
                        RecordBatch.addToSequence(whole.baseSequence(), skipped))
                : builder;
    }
}
