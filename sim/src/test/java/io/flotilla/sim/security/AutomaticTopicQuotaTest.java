package io.flotilla.sim.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.fs.SmallFiles;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterClientQuotasRequest;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Topics that brokers create for a client count against that client's {@code controller_mutation_rate}. */
@Tag("ci")
class AutomaticTopicQuotaTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    /** One topic costs more than the 11 seconds that a client can save up. */
    private final AclCluster cluster = new AclCluster(Map.of("num.partitions", "4"));

    private final SimClient team = cluster.client(AclCluster.EVERYTHING, List.of());

    @BeforeEach
    void spendTheQuota() {
        var entry = new AlterClientQuotasRequest.Entry(
                List.of(new AlterClientQuotasRequest.Entity("client-id", team.name())),
                List.of(new AlterClientQuotasRequest.Op("controller_mutation_rate", 0.15, false)));
        assertThat(AclCluster.errors(cluster.ask(cluster.admin, new AlterClientQuotasRequest(List.of(entry), false))))
                .isEmpty();
        cluster.awaitImages();
        use(team, cluster.follower(), "first");
        assertThat(exists("first")).isTrue();
    }

    @Test
    void aClientInDebtGetsNoTopicFromAnyBrokerUntilItHasPaid() throws IOException {
        for (int broker : List.of(1, 2, 3, 1, 2, 3)) {
            assertThat(use(team, broker, "second")).containsExactly(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        }
        use(cluster.admin, cluster.follower(), "another-clients");
        use(team, cluster.follower(), "__consumer_offsets");
        assertThat(List.of("second", "another-clients", "__consumer_offsets"))
                .map(this::exists)
                .containsExactly(false, true, true);

        cluster.calm.run(20_000);
        assertThat(SmallFiles.readText(
                                cluster.calm
                                        .broker(cluster.metadataLeader())
                                        .disk()
                                        .files(),
                                Path.of("/data/audit.jsonl"))
                        .lines())
                .filteredOn(line -> line.contains("second"))
                .singleElement()
                .asString()
                .contains("automatic creation", "THROTTLING_QUOTA_EXCEEDED");
        use(team, cluster.metadataLeader(), "second");
        assertThat(exists("second")).isTrue();
    }

    @Test
    void aStreamsGroupsInternalTopicsWaitToo() {
        int coordinator = cluster.commit("other", cluster.topic("orders"));
        var subtopology = StreamsGroupHeartbeatRequest.Subtopology.builder()
                .subtopologyId("0")
                .sourceTopics(List.of("orders"))
                .stateChangelogTopics(List.of(StreamsGroupHeartbeatRequest.TopicInfo.builder()
                        .name("app-changelog")
                        .build()))
                .build();
        var join = StreamsGroupHeartbeatRequest.builder()
                .groupId("app")
                .memberId("m")
                .processId("p")
                .rebalanceTimeoutMs(60_000)
                .topology(new StreamsGroupHeartbeatRequest.Topology(0, List.of(subtopology)))
                .activeTasks(List.of())
                .standbyTasks(List.of())
                .warmupTasks(List.of())
                .build();

        assertThat(AclCluster.errors(cluster.ask(team, coordinator, join))).isEmpty();
        cluster.calm.run(500);
        assertThat(cluster.ask(team, coordinator, join).toString()).contains("app-changelog", "quota");
        assertThat(exists("app-changelog")).isFalse();

        cluster.calm.run(20_000);
        cluster.ask(team, coordinator, join);
        cluster.calm.runUntil(() -> exists("app-changelog"));
    }

    private Set<ErrorCode> use(SimClient client, int broker, String topic) {
        var request = MetadataRequest.builder()
                .topics(List.of(MetadataRequest.Topic.builder().name(topic).build()))
                .build();
        return AclCluster.errors(cluster.ask(client, broker, request));
    }

    private boolean exists(String topic) {
        return cluster.calm.image(cluster.metadataLeader()).topic(topic) != null;
    }
}
