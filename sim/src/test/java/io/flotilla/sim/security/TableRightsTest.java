package io.flotilla.sim.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.sim.security.AclCluster.Right;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AlterConfigsRequest;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A table exports a topic's records, so no request may give a topic one without the right to read it. */
class TableRightsTest {
    private final AclCluster cluster = new AclCluster(Map.of());
    private final SimClient nonReader =
            cluster.client(AclCluster.EVERYTHING, List.of(new Right(Operation.READ, ResourceType.TOPIC)));

    private static List<ApiMessage> requests(String name, String value) {
        var topic = CreateTopicsRequest.Topic.builder()
                .name("new")
                .numPartitions(1)
                .replicationFactor((short) 1)
                .configs(List.of(new CreateTopicsRequest.Config(name, value)))
                .build();
        return List.of(
                new CreateTopicsRequest(List.of(topic), 1_000, true),
                new AlterConfigsRequest(
                        List.of(new AlterConfigsRequest.Resource(
                                ConfigResource.TOPIC,
                                AclCluster.TOPIC,
                                List.of(new AlterConfigsRequest.Config(name, value)))),
                        false),
                new IncrementalAlterConfigsRequest(
                        List.of(new IncrementalAlterConfigsRequest.Resource(
                                ConfigResource.TOPIC,
                                AclCluster.TOPIC,
                                List.of(new IncrementalAlterConfigsRequest.Config(name, (byte) 0, value)))),
                        false));
    }

    @Test
    void everyWayToSetItNeedsRead() {
        int coordinator = cluster.commit("app", cluster.topic(AclCluster.TOPIC));
        for (ApiMessage request : Stream.concat(
                        requests("iceberg.mode", " raw").stream(), requests("iceberg.table", "mine").stream())
                .toList()) {
            ApiMessage response = cluster.ask(nonReader, request);
            assertThat(AclCluster.errors(response)).containsExactly(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
            assertThat(response.toString()).contains("need READ");
        }
        requests("iceberg.table", "mine")
                .forEach(request -> assertThat(AclCluster.errors(cluster.ask(cluster.admin, request)))
                        .isEmpty());
        ApiMessage unchanged = requests("iceberg.table", "mine").get(1);
        assertThat(AclCluster.errors(cluster.ask(nonReader, unchanged))).isEmpty();
        requests("iceberg.mode", "off")
                .forEach(request -> assertThat(AclCluster.errors(cluster.ask(nonReader, request)))
                        .isEmpty());

        var changelog = new StreamsGroupHeartbeatRequest.TopicInfo(
                "app-changelog",
                0,
                (short) 3,
                List.of(new StreamsGroupHeartbeatRequest.KeyValue("iceberg.mode", "raw")));
        var subtopology = StreamsGroupHeartbeatRequest.Subtopology.builder()
                .sourceTopics(List.of(AclCluster.TOPIC))
                .stateChangelogTopics(List.of(changelog))
                .build();
        assertThat(cluster.ask(nonReader, coordinator, RequiredRights.joinStreamsGroup("app", subtopology))
                        .toString())
                .contains("Unauthorized to READ");
    }
}
