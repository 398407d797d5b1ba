package io.flotilla.log;

import io.flotilla.wire.record.RaftEntryBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;

/**
 * Gives a started log, on any file system, the history of years within seconds. The record at offset n has the timestamp
 * {@code firstMs + n}.
 *
 * @param runTasks runs the log's loop and its disk until both are idle
 */
public record AgedLog(PartitionLog log, Runnable runTasks, long firstMs) {
    private static final ByteBufAllocator ALLOCATOR = new UnpooledByteBufAllocator(false);
    private static final long PRODUCER_ID = 7;
    private static final int STEPS_PER_COMMIT = 1_000;

    /** Each term gets one record. */
    public void elect(int elections) {
        repeat(elections, () -> {
            int term = log.lastTerm() + 1;
            log.append(RaftEntryBatch.buildLeaderChange(ALLOCATOR, 0, term, nowMs(), 1), term, nowMs());
            append(new RecordBatchBuilder(ALLOCATOR));
        });
    }

    /** Each transaction takes two offsets: a record and the marker. */
    public void abort(int transactions) {
        repeat(transactions, () -> {
            append(new RecordBatchBuilder(ALLOCATOR)
                    .producer(PRODUCER_ID, (short) 0, 0)
                    .transactional());
            append(new TransactionMarker(PRODUCER_ID, (short) 0, false, 0).toBatch(ALLOCATOR, nowMs()));
        });
    }

    private void repeat(int count, Runnable step) {
        for (int done = 1; done <= count; done++) {
            step.run();
            if (done % STEPS_PER_COMMIT == 0 || done == count) {
                log.committed(log.lastIndex());
                runTasks.run();
            }
        }
    }

    private void append(RecordBatchBuilder builder) {
        try (builder) {
            append(builder.append(nowMs(), "k", "v").build());
        }
    }

    private void append(ByteBuf batch) {
        log.append(batch, Math.max(1, log.lastTerm()), nowMs());
    }

    private long nowMs() {
        return firstMs + log.logEndOffset();
    }
}
