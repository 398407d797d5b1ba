package io.flotilla.sim.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.sim.security.AclCluster;
import io.flotilla.sim.security.AclCluster.Right;
import io.flotilla.sim.security.RequiredRights;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.StreamsGroupDescribeRequest;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest;
import io.flotilla.wire.message.StreamsGroupHeartbeatResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The internal topics of a streams group, and the rights on its topology, on whole brokers. */
class StreamsTopicsTest {
    private static final String GROUP = "app";
    private static final String CHANGELOG = "app-changelog";

    private final AclCluster cluster = new AclCluster(Map.of());
    private final int coordinator = cluster.commit(GROUP, cluster.topic(AclCluster.TOPIC));

    @Test
    void internalTopicsAreCreatedWithTheMembersRights() {
        Right readGroup = new Right(Operation.READ, ResourceType.GROUP);
        SimClient reader = cluster.client(List.of(readGroup, new Right(Operation.READ, ResourceType.TOPIC)), List.of());
        assertThat(join(reader, 3)).contains("Unauthorized to CREATE on topics " + CHANGELOG);
        assertThat(cluster.calm.image(cluster.metadataLeader()).topic(CHANGELOG))
                .isNull();

        cluster.calm.runUntil(() -> !join(cluster.admin, 3).contains(CHANGELOG));
        assertThat(cluster.calm.image(coordinator).topic(CHANGELOG).configs())
                .containsExactly(Map.entry("cleanup.policy", "compact"));

        var describe = new StreamsGroupDescribeRequest(List.of(GROUP), false, false);
        SimClient withoutTopics = cluster.client(List.of(readGroup), List.of());
        assertThat(AclCluster.errors(cluster.ask(reader, coordinator, describe)))
                .isEmpty();
        assertThat(AclCluster.errors(cluster.ask(withoutTopics, coordinator, describe)))
                .containsExactly(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void aLaterHeartbeatSaysWhyATopicWasNotCreated() {
        cluster.calm.runUntil(() -> join(cluster.admin, 5).contains("Creation failed"));

        assertThat(join(cluster.admin, 5)).contains(ErrorCode.INVALID_REPLICATION_FACTOR.message());
    }

    /** Returns the details of the response's statuses. */
    private String join(SimClient client, int replicationFactor) {
        var changelog = new StreamsGroupHeartbeatRequest.TopicInfo(
                CHANGELOG,
                0,
                (short) replicationFactor,
                List.of(new StreamsGroupHeartbeatRequest.KeyValue("cleanup.policy", "compact")));
        var subtopology = StreamsGroupHeartbeatRequest.Subtopology.builder()
                .sourceTopics(List.of(AclCluster.TOPIC))
                .stateChangelogTopics(List.of(changelog))
                .build();
        var response = (StreamsGroupHeartbeatResponse)
                cluster.ask(client, coordinator, RequiredRights.joinStreamsGroup(GROUP, subtopology));
        assertThat(AclCluster.errors(response)).isEmpty();
        return response.status().stream()
                .map(StreamsGroupHeartbeatResponse.Status::statusDetail)
                .collect(Collectors.joining("\n"));
    }
}
