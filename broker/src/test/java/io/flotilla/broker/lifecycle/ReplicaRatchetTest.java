package io.flotilla.broker.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.TestBroker;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Bounds the disk work per idle replica that a broker creates, stops and restarts, its election included. */
class ReplicaRatchetTest {
    private static final int PARTITIONS = 300;

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private final List<Operation> operations = new ArrayList<>();

    @Test
    void filesSyncsAndOpensPerReplica() throws IOException {
        TestBroker broker = cluster.broker(1);

        broker.files.setFaults((operation, path) -> operations.add(operation));

        cluster.createTopic("many", PARTITIONS);
        awaitCommits(broker);
        assertAtMost("creation", 2.25, 4.1);

        cluster.stop(1);
        assertAtMost("stop", 1.05, 0.05);
        assertThat(broker.files.list(Path.of("/data/many-0"))).hasSize(2);

        cluster.start(1);
        awaitCommits(broker);
        assertAtMost("restart", 0.05, 4.15);
    }

    private void awaitCommits(TestBroker broker) {
        cluster.await(() -> broker.replicas().all().size() > PARTITIONS
                && broker.replicas().all().stream()
                        .allMatch(replica -> replica.log().commitMark() > 0));
    }

    private void assertAtMost(String phase, double syncs, double opens) {

        assertThat(perReplica(operation -> operation == Operation.SYNC || operation == Operation.SYNC_DIRECTORY))
                .as("syncs of a %s", phase)
                .isPositive()
                .isLessThanOrEqualTo(syncs);
        assertThat(perReplica(Operation::opens)).as("opens of a %s", phase).isLessThanOrEqualTo(opens);
        operations.clear();
    }

    private double perReplica(Predicate<Operation> counted) {
        return (double) operations.stream().filter(counted).count() / PARTITIONS;
    }
}
