package io.flotilla.broker.replica;

import io.flotilla.broker.coordinator.VerificationGuard;
import io.flotilla.broker.replica.produce.Acks;
import io.flotilla.broker.replica.produce.ProduceResult;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.TransactionMarker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.concurrent.CompletableFuture;

/** Writes transactional batches and markers to a test cluster's partition, in the place of a producer and its coordinator. */
public final class TestTransactions {
    private final TestCluster cluster;

    public TestTransactions(TestCluster cluster) {
        this.cluster = cluster;
    }

    static ByteBuf batch(long producerId, int epoch, int sequence, String value) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(PooledByteBufAllocator.DEFAULT)) {
            return builder.producer(producerId, (short) epoch, sequence)
                    .transactional()
                    .append(Batches.TIMESTAMP, null, value)
                    .build();
        }
    }

    VerificationGuard guard(long producerId, int epoch, boolean v2) {
        return leader().transactions().guard(producerId, (short) epoch, v2);
    }

    /** Writes a verified batch and waits for the result. */
    public ProduceResult write(long producerId, int epoch, int sequence, String value) {
        return write(batch(producerId, epoch, sequence, value), guard(producerId, epoch, false));
    }

    ProduceResult write(ByteBuf batch, VerificationGuard guard) {
        CompletableFuture<ProduceResult> result = new CompletableFuture<>();
        Replica leader = leader();
        cluster.loop.execute(
                () -> leader.writes().produce(batch, guard, Acks.ALL, Replica.NO_DEADLINE, result::complete));
        cluster.await(result::isDone);
        return result.join();
    }

    /** Hands a marker to the leader; the future completes when it is committed or refused. */
    public CompletableFuture<ProduceResult> send(TransactionMarker marker, int transactionVersion) {
        CompletableFuture<ProduceResult> result = new CompletableFuture<>();
        Replica leader = leader();
        cluster.loop.execute(
                () -> leader.writes().appendMarker(marker, transactionVersion, Replica.NO_DEADLINE, result::complete));
        cluster.loop.run();
        return result;
    }

    /** Writes a marker and waits for the result. */
    public ProduceResult end(TransactionMarker marker, int transactionVersion) {
        CompletableFuture<ProduceResult> result = send(marker, transactionVersion);
        cluster.await(result::isDone);
        return result.join();
    }

    private Replica leader() {
        return cluster.replica(cluster.awaitLeader());
    }
}
