package io.flotilla.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Replica;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A partition's only replica loses power right after it has acknowledged a burst of large batches. */
class BurstDurabilityTest {
    private static final int BURSTS = 4;

    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final CalmCluster cluster = new CalmCluster();

    @AfterEach
    void endSuspendedTasks() {
        cluster.world.close();
    }

    @Test
    void everyAcknowledgedBatchSurvives() {
        cluster.runAs(Variant.RIGHT.switchingJournal());
        cluster.start(3);
        cluster.createTopic("t", 1);
        SimBroker broker = cluster.broker(1);
        broker.setDiskDelay(SimWorld.MILLIS / 10);
        broker.disk().setSpeed(100_000_000, 2 * SimWorld.MILLIS);
        // The next start must not refuse a torn batch that has a hole, because then nothing would show the loss.
        broker.disk().writeInOrder();
        for (int burst = 0; burst < BURSTS; burst++) {
            Replica leader = leader();
            cluster.await(CompletableFuture.allOf(
                    Stream.generate(() -> append(leader)).limit(2).toArray(CompletableFuture<?>[]::new)));
            long acknowledged = leader.log().logEndOffset();
            broker.losePower();
            broker.start();
            cluster.runUntil(broker::isReady);
            assertThat(replica().log().logEndOffset()).isGreaterThanOrEqualTo(acknowledged);
        }
    }

    private Replica leader() {
        cluster.runUntil(() -> cluster.broker(1).isReady() && cluster.leaderOf("t-0") == 1);
        return replica();
    }

    private Replica replica() {
        return cluster.broker(1).broker().replicas().all().stream()
                .filter(replica -> replica.name().equals("t-0"))
                .findAny()
                .orElseThrow();
    }

    /** Too large for the redo journal. */
    private static CompletableFuture<?> append(Replica leader) {
        RecordBatchBuilder batch = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT);
        batch.append(-1, "key", "v".repeat(100_000));
        return CompletableFuture.completedFuture(batch.build()).thenComposeAsync(leader::append, leader.loop());
    }
}
