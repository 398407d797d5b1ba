package io.flotilla.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.remote.Manifest;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.DeleteTopicsResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import io.flotilla.wire.message.RestoreTopicRequest;
import io.flotilla.wire.message.RestoreTopicResponse;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A tiered topic that is deleted with a waiting time. */
class UndeleteTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private static final int DELAY_MS = 20_000;

    private final TierCluster tier = TierCluster.withQuickCuts();
    private final SimCluster cluster = tier.cluster.brokers;
    private Manifest history;

    @BeforeEach
    void writeHistory() {
        var delay = new IncrementalAlterConfigsRequest.Config(
                "remote.storage.delete.delay.ms", (byte) 0, String.valueOf(DELAY_MS));
        tier.cluster.call(
                1,
                new IncrementalAlterConfigsRequest(
                        List.of(new IncrementalAlterConfigsRequest.Resource((byte) 4, "", List.of(delay))), false),
                IncrementalAlterConfigsResponse.class);
        tier.writeHistory();
        run(35_000);
        history = tier.log().manifest();
        tier.allowDeletion();
    }

    private void run(int millis) {
        for (int left = millis; left > 0; left -= 1_000) {
            tier.cluster.run(1_000);
        }
    }

    private UUID delete() {
        UUID id = cluster.broker(1).broker().image().topic("tiered").id();
        tier.cluster.call(
                1,
                DeleteTopicsRequest.builder()
                        .topics(List.of(DeleteTopicsRequest.Topic.builder()
                                .name("tiered")
                                .build()))
                        .build(),
                DeleteTopicsResponse.class);
        run(2_000);
        return id;
    }

    private String restore(UUID id) {
        RestoreTopicRequest request = RestoreTopicRequest.builder()
                .name("tiered")
                .clusterId(cluster.broker(1).broker().image().clusterId())
                .topicId(id)
                .build();
        return tier.cluster.call(1, request, RestoreTopicResponse.class).errorMessage();
    }

    private long objectsLeft() {
        return history.objects().stream()
                .filter(object -> tier.store.objects().containsKey(object.key()))
                .count();
    }

    @Test
    void theWaitingTimeRunsOnUnderANewLeader() {
        UUID id = delete();
        run(DELAY_MS / 2);
        SimBroker leader = cluster.broker(tier.cluster.leaderOf("__cluster_metadata-0"));
        leader.losePower();
        leader.start();
        run(DELAY_MS / 4);
        assertThat(objectsLeft()).isEqualTo(history.objects().size());

        run(DELAY_MS / 2);
        assertThat(objectsLeft()).isZero();
        assertThat(restore(id)).contains("has no topic");
    }

    @Test
    void objectsStayForEveryHeirAndGoWithTheLast() {
        for (int round = 0; round < 2; round++) {
            assertThat(restore(delete())).isNull();
            run(2 * DELAY_MS);
            assertThat(tier.log().manifest().objects()).isEqualTo(history.objects());
            assertThat(objectsLeft()).isEqualTo(history.objects().size());
        }
        delete();
        run(2 * DELAY_MS);
        assertThat(objectsLeft()).isZero();
        assertThat(cluster.broker(1).broker().image().remoteDeletions()).isEmpty();
    }

    @Test
    void retentionReachesInheritedObjects() {
        assertThat(restore(delete())).isNull();
        run(2_000);
        assertThat(tier.set(Map.of("retention.ms", "1000"))).isEqualTo(ErrorCode.NONE);
        tier.await(() -> objectsLeft() == 0);
    }
}
