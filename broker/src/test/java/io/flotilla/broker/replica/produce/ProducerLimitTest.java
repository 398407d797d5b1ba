package io.flotilla.broker.replica.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.producer.ProducerState;
import io.flotilla.testing.NoLeaks;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Clients that come and go, each with a producer id of its own. */
class ProducerLimitTest {
    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void forgetsWhoWasSilentForLongestInWhateverPartition() {
        cluster.createTopic("busy", 1);
        int leader = cluster.awaitLeader();
        int busyLeader = IntStream.rangeClosed(1, 3)
                .filter(broker -> cluster.replica("busy", broker).isLeading())
                .findFirst()
                .orElseThrow();
        cluster.produce(leader, Batches.of(1, 0, 0, "old"));
        cluster.produce("busy", busyLeader, Batches.of(2, 0, 0, "old"));
        cluster.loop.advance(60_000);
        cluster.produce(leader, Batches.of(3, 0, 0, "new"));
        cluster.produce("busy", busyLeader, Batches.of(4, 0, 0, "new"));

        PartitionLog quiet = cluster.replica(leader).log();
        PartitionLog busy = cluster.replica("busy", leader).log();
        MemoryPool pool = cluster.broker(leader).plan.pool(Pool.PRODUCERS);
        cluster.loop.advance(6_000);
        long all = pool.usedBytes();
        pool.setLimit(all);
        cluster.loop.advance(6_000);
        assertThat(quiet.producers().size() + busy.producers().size()).isEqualTo(4);
        pool.setLimit(all - 1);
        cluster.loop.advance(6_000);
        assertThat(ids(quiet)).containsExactly(3L);
        assertThat(ids(busy)).containsExactly(4L);
        assertThat(pool.usedBytes()).isEqualTo(all / 2);
        assertThat(pool.isRefusing()).isTrue();
    }

    private static List<Long> ids(PartitionLog log) {
        return log.producers().describe().stream()
                .map(ProducerState.Description::producerId)
                .toList();
    }

    /** A producer that is forgotten before its retry arrives would have its batch stored twice. */
    @Test
    void keepsProducersThatJustWroteHoweverFarThePoolIsOverItsLimit() {
        MemoryPool pool = MemoryPool.standalone(Pool.PRODUCERS, 100, cluster.loop::nanoTime);
        List<Long> silences = new ArrayList<>();
        ProducerLimit limit = new ProducerLimit(
                pool,
                idleMs -> {
                    silences.add(idleMs);
                    return idleMs > 0 ? CompletableFuture.completedFuture(null) : new CompletableFuture<>();
                },
                new LogThrottle(cluster.loop));
        pool.add(100);
        limit.enforce();
        assertThat(silences).as("within the limit").isEmpty();

        pool.add(1);
        limit.enforce();
        assertThat(silences).last().matches(idleMs -> idleMs >= 500 && idleMs <= 1_000);
    }
}
