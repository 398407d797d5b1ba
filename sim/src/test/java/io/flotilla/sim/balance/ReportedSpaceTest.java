package io.flotilla.sim.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Replica;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.world.HeapAllocator;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.wire.message.DescribeLogDirsRequest;
import io.flotilla.wire.message.DescribeLogDirsResponse;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The balancer assumes that a directory's usable bytes exclude all bytes of the replicas that it reports. */
class ReportedSpaceTest {
    private static final int RECORD_BYTES = 500_000;

    private final CalmCluster cluster = new CalmCluster(Map.of("log.dirs", "/data", "log.redo.journal.bytes", "0"));

    @AfterEach
    void close() {
        cluster.world.close();
    }

    @Test
    void recordsTakeTheirSpaceWhileTheyWaitForTheDisk() {
        cluster.start(3);
        cluster.createTopic("t", 1);
        cluster.broker(1).disk().resize(100 << 20);
        cluster.run(20_000); // The ballast takes its space.
        cluster.broker(1).disk().setSpeed(100 << 20, SimWorld.SECOND);
        long before = describe().usableBytes();

        CompletableFuture<?> syncing = append(1);
        cluster.run(100);
        CompletableFuture<?> waiting = append(RECORD_BYTES);
        cluster.run(100);
        assertThat(syncing).isNotDone();
        assertRecordCountsOnce(before);

        cluster.await(waiting);
        assertRecordCountsOnce(before);
    }

    private void assertRecordCountsOnce(long usableBefore) {
        DescribeLogDirsResponse.LogDir directory = describe();
        assertThat(directory.topics().get(0).partitions().get(0).partitionSize() / RECORD_BYTES)
                .isOne();
        assertThat((usableBefore - directory.usableBytes()) / RECORD_BYTES).isOne();
    }

    private CompletableFuture<?> append(int bytes) {
        Replica leader = cluster.broker(1).broker().replicas().all().stream()
                .filter(replica -> replica.name().equals("t-0"))
                .findAny()
                .orElseThrow();
        try (RecordBatchBuilder builder = new RecordBatchBuilder(HeapAllocator.INSTANCE)) {
            builder.append(-1, "key", "x".repeat(bytes));
            ByteBuf batch = builder.build();
            return CompletableFuture.completedFuture(batch).thenComposeAsync(leader::append, leader.loop());
        }
    }

    private DescribeLogDirsResponse.LogDir describe() {
        var request = DescribeLogDirsRequest.builder().topics(null).build();
        return cluster.await(cluster.call(
                1,
                request,
                4,
                DescribeLogDirsResponse.class,
                response -> response.results().get(0)));
    }
}
