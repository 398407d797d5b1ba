package io.flotilla.broker.features.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.api.admin.LogDirs.LogDir;
import io.flotilla.broker.api.admin.LogDirs.ReplicaSize;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.TestCluster;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class BrokerLogDirsTest {
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void looksOnlyAtTheReplicasAskedFor() {
        cluster.createTopic("other", 2);
        PartitionId first = new PartitionId(TestCluster.topicId("other"), 0);
        PartitionId second = new PartitionId(TestCluster.topicId("other"), 1);
        PartitionId topic = new PartitionId(TestCluster.topicId(TestCluster.TOPIC), 0);
        PartitionId unknown = new PartitionId(TestCluster.topicId("unknown"), 0);
        assertThat(described(null)).containsExactlyInAnyOrder(topic, first, second);
        assertThat(described(Set.of(second, unknown))).containsExactly(second);
    }

    private List<PartitionId> described(Set<PartitionId> asked) {
        BrokerLogDirs logDirs = new BrokerLogDirs(
                cluster.broker(1).replicas(), cluster.broker(1).moves(), directory -> false, cluster.loop);
        CompletableFuture<List<LogDir>> dirs = logDirs.describe(asked);
        cluster.loop.run();
        return dirs.join().get(0).replicas().stream()
                .map(ReplicaSize::partition)
                .toList();
    }
}
