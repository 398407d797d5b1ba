package io.flotilla.log;

import io.flotilla.log.index.AbortedTransaction;
import io.flotilla.log.model.ReadResult;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.Records;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A log that a test writes transactions to and reads as a {@code read_committed} consumer does. */
abstract class TransactionalLog extends CompactedLog {
    static final boolean COMMIT = true;
    static final boolean ABORT = false;
    private static final int MAX_RETRIES = 20;

    List<AbortedTransaction> aborted(long fromOffset, long toOffset) throws IOException {
        return fixture.log.abortedTransactions(fromOffset, toOffset).between(fromOffset, toOffset);
    }

    void write(long producerId, String key, String value) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
            ByteBuf batch = builder.producer(producerId, (short) 0, (int) fixture.log.logEndOffset())
                    .transactional()
                    .append(fixture.now, key, value)
                    .build();
            fixture.log.append(batch, term, fixture.now);
        }
    }

    void end(long producerId, boolean commit) {
        end(new TransactionMarker(producerId, (short) 0, commit, 0));
    }

    void end(TransactionMarker marker) {
        fixture.log.append(marker.toBatch(UnpooledByteBufAllocator.DEFAULT, fixture.now), term, fixture.now);
    }

    void commitAll() {
        fixture.tasks.runAll();
        fixture.log.committed(fixture.log.lastIndex());
        fixture.tasks.runAll();
    }

    /** Also writes the snapshot, which would otherwise wait for the next commit. */
    @Override
    void roll() {
        super.roll();
        commitAll();
    }

    /** Restarts without a final snapshot, and commits as much as before. */
    void crash() throws IOException {
        long committed = fixture.log.committedIndex();
        fixture.tasks.runAll();
        fixture.kill();
        fixture.open();
        fixture.log.committed(committed);
    }

    List<String> readCommitted() {
        return readCommitted(fixture, 1 << 20);
    }

    /** Returns the visible records as {@code key=value}. Filters each fetch by its own aborted transactions, like Kafka's consumer. */
    static List<String> readCommitted(LogFixture replica, int maxBytes) {
        return readCommitted(replica, replica.log.logStartOffset(), replica.log.lastStableOffset(), maxBytes);
    }

    /** Retries a fetch that finds corrupt files of aborted transactions. */
    static List<String> readCommitted(LogFixture replica, long fromOffset, long toOffset, int maxBytes) {
        PartitionLog log = replica.log;
        List<String> visible = new ArrayList<>();
        long offset = fromOffset;
        while (offset < toOffset) {
            ReadResult result = replica.await(log.fetchCommitted(offset, toOffset, maxBytes, true));
            for (int retries = 0; result instanceof ReadResult.Unavailable && retries < MAX_RETRIES; retries++) {
                result = replica.await(log.fetchCommitted(offset, toOffset, maxBytes, true));
            }
            ReadResult.Batches batches = (ReadResult.Batches) result;
            long next = log.offsetAfter(batches.lastIndex());
            Deque<AbortedTransaction> listed = new ArrayDeque<>(batches.aborted());
            Set<Long> aborted = new HashSet<>();
            BatchCursor cursor = new BatchCursor().wrap(batches.bytes());
            while (cursor.next() == BatchCursor.Step.BATCH) {
                RecordBatch batch = cursor.batch();
                while (!listed.isEmpty() && listed.getFirst().firstOffset() <= batch.lastOffset()) {
                    aborted.add(listed.removeFirst().producerId());
                }
                if (batch.isControl()) {
                    if (!TransactionMarker.parse(batch).commit()) {
                        aborted.remove(batch.producerId());
                    }
                } else if (!batch.isTransactional() || !aborted.contains(batch.producerId())) {
                    Records.forEach(batch, 1 << 20, record -> visible.add(record.keyText() + "=" + record.valueText()));
                }
            }
            batches.bytes().release();
            offset = next;
        }
        return visible;
    }

    /** Returns the offsets of the markers that the log still holds. */
    List<Long> markers() {
        List<Long> offsets = new ArrayList<>();
        for (long next = fixture.log.firstIndex(); next <= fixture.log.lastIndex(); ) {
            ReadResult.Batches batches = fixture.entries(next, fixture.log.lastIndex(), 1 << 20);
            BatchCursor cursor = new BatchCursor().wrap(batches.bytes());
            while (cursor.next() == BatchCursor.Step.BATCH) {
                if (TransactionMarker.is(cursor.batch())) {
                    offsets.add(cursor.batch().baseOffset());
                }
            }
            next = batches.lastIndex() + 1;
            batches.bytes().release();
        }
        return offsets;
    }

    /** Returns a new replica that has installed this log's snapshot and has no entries yet. */
    LogFixture newFollower() throws IOException {
        LogFixture follower = new LogFixture();
        follower.open();
        follower.log.installSnapshot(fixture.log.snapshotForInstall().bytes());
        follower.tasks.runAll();
        return follower;
    }

    void replicateTo(LogFixture follower) {
        while (follower.log.lastIndex() < fixture.log.lastIndex()) {
            ReadResult.Batches batches = fixture.entries(follower.log.lastIndex() + 1, fixture.log.lastIndex(), 700);
            follower.log.appendReplicated(batches.bytes(), fixture.now, true);
        }
        follower.tasks.runAll();
        follower.log.committed(fixture.log.committedIndex());
    }
}
