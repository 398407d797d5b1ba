package io.flotilla.sim.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Both followers of a partition lose their log directories, and get them back with a restart. */
@Tag("ci")
class ReturningDirectoriesTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static final List<Integer> FOLLOWERS = List.of(2, 3);

    private final CalmCluster cluster = new CalmCluster(Map.of("log.dirs", "/data,/data2"));
    private PartitionId id;

    /** Only at some delays do both brokers re-create their replicas before the leader resigns. */
    @ParameterizedTest
    @ValueSource(ints = {0, 150, 300, 450, 600, 750, 900})
    void thePartitionRecoversWithoutAnOperator(int delayMs) {
        cluster.start(3);
        cluster.createTopic("t", 1, 2, 3);
        id = new PartitionId(cluster.image(3).topic("t").id(), 0);
        cluster.runUntil(this::isFullyReplicated);
        cluster.run(delayMs);

        for (int follower : FOLLOWERS) {
            assertThat(replica(follower).directory())
                    .isNotSameAs(metadata(follower).directory());
            replica(follower).directory().fail("the test unplugs it", new IOException("unplugged"));
        }
        cluster.run(3_000);

        for (int follower : FOLLOWERS) {
            cluster.broker(follower).kill();
            cluster.broker(follower).start();
            cluster.runUntil(() -> replica(follower) != null);
        }
        cluster.runUntil(this::isFullyReplicated);
    }

    private boolean isFullyReplicated() {
        int leader = cluster.leaderOf("t-0");
        return leader != 0 && replica(leader).group().core().inSyncReplicas().size() == 3;
    }

    private Replica replica(int broker) {
        return cluster.broker(broker).broker().replicas().get(id);
    }

    private Replica metadata(int broker) {
        return cluster.broker(broker).broker().replicas().metadata();
    }
}
