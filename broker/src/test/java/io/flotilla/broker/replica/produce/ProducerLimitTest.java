package io.flotilla.broker.replica.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.producer.ProducerState;
import io.flotilla.testing.NoLeaks;
import java.util.List;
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
        PartitionLog busy = cluster.replica("busy", busyLeader).log();
        enforce(4, quiet, busy);
        assertThat(quiet.producers().size() + busy.producers().size()).isEqualTo(4);
        enforce(3, quiet, busy);
        assertThat(ids(quiet)).containsExactly(3L);
        assertThat(ids(busy)).containsExactly(4L);
    }

    private void enforce(long most, PartitionLog... logs) {
        new ProducerLimit(most, new LogThrottle(cluster.loop)).enforce(List.of(logs), cluster.loop.millis());
    }

    private static List<Long> ids(PartitionLog log) {
        return log.producers().describe().stream()
                .map(ProducerState.Description::producerId)
                .toList();
    }
}
