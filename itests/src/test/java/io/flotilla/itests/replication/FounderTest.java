package io.flotilla.itests.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.TestDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo.ReplicaState;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster that one broker began, to which others came later. */
@Tag("full")
class FounderTest {
    @Test
    void aFounderThatLostItsDiskFoundsNoSecondCluster() throws Exception {
        Path directory = TestDirectory.empty("founder");
        try (ProcessCluster cluster = ProcessCluster.start(3, 1, directory, Map.of("default.replication.factor", "1"));
                Admin admin = new Clients(cluster.bootstrap()).admin()) {
            String clusterId = admin.describeCluster().clusterId().get();
            for (int id = 2; id <= 3; id++) {
                RaftVoterEndpoint endpoint = new RaftVoterEndpoint("PLAINTEXT", "127.0.0.1", cluster.port(id));
                admin.addRaftVoter(id, Uuid.ZERO_UUID, Set.of(endpoint)).all().get();
            }
            Await.untilAsserted(() -> assertThat(voters(admin)).containsExactlyInAnyOrder(1, 2, 3));
            cluster.kill(1);
            cluster.wipe(1);
            cluster.startBroker(1);
            Await.untilAsserted(() -> assertThat(cluster.logLines(1, "There is a cluster " + clusterId))
                    .isNotEmpty());
            cluster.stop(1);
            assertThat(cluster.logLines(1, "shutting down without it")).isEmpty();

            Path properties = directory.resolve("broker-1/server.properties");
            String founder = "1@127.0.0.1:" + cluster.port(1);
            String all = founder + ",2@127.0.0.1:" + cluster.port(2) + ",3@127.0.0.1:" + cluster.port(3);
            Files.writeString(properties, Files.readString(properties).replace(founder, all));
            cluster.startBroker(1);
            cluster.awaitReady();
            assertThat(admin.describeCluster().clusterId().get()).isEqualTo(clusterId);
        }
    }

    private static Set<Integer> voters(Admin admin) throws Exception {
        return admin.describeMetadataQuorum().quorumInfo().get().voters().stream()
                .map(ReplicaState::replicaId)
                .collect(Collectors.toSet());
    }
}
