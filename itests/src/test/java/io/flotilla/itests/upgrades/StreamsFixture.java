package io.flotilla.itests.upgrades;

import static io.flotilla.itests.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.connection.KafkaClient;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest;
import io.flotilla.wire.message.StreamsGroupHeartbeatResponse;
import io.flotilla.wire.message.StreamsGroupTopologyDescriptionUpdateRequest;
import io.flotilla.wire.message.StreamsGroupTopologyDescriptionUpdateRequest.Node;
import io.flotilla.wire.message.StreamsGroupTopologyDescriptionUpdateRequest.Subtopology;
import io.flotilla.wire.message.StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescription;
import io.flotilla.wire.message.StreamsGroupTopologyDescriptionUpdateResponse;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeStreamsGroupsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;

/**
 * What data directories hold from format version 4 on: a streams group with a description, static members and a warm-up. Members
 * last for one session, so write it just before the broker stops, and check it first.
 */
record StreamsFixture(Clients clients) {
    static final int SINCE_FORMAT = 4;

    private static final String GROUP = "feature-app";
    private static final String TOPIC = FeatureFixture.TOPIC_PREFIX + "table";

    void write() throws Exception {
        try (Admin admin = clients.admin()) {
            get(admin.createTopics(List.of(new NewTopic(TOPIC, 2, (short) 1))).all());
        }
        clients.produce(new TopicPartition(TOPIC, 1), "state");
        new Cli(clients)
                .out("group alter " + GROUP
                        + " --config streams.acceptable.recovery.lag=0 --config streams.initial.rebalance.delay.ms=0");
        try (KafkaClient client = KafkaClient.connect(clients.bootstrap(), Await.SOON.toMillis())) {
            Await.until(
                    "the first member has the tasks",
                    () -> !join(client, "first").activeTasks().isEmpty());
            Await.until(
                    "the second member warms up",
                    () -> !join(client, "second").warmupTasks().isEmpty());
            Node source = Node.builder()
                    .name("source")
                    .nodeType((byte) 1)
                    .sourceTopics(List.of(TOPIC))
                    .build();
            var upload = new StreamsGroupTopologyDescriptionUpdateRequest(
                    GROUP,
                    "first",
                    0,
                    new TopologyDescription(List.of(new Subtopology("0", List.of(source))), List.of()));
            client.call(client.coordinator(GROUP), upload, StreamsGroupTopologyDescriptionUpdateResponse.class);
        }
    }

    private static StreamsGroupHeartbeatResponse join(KafkaClient client, String name) {
        var table = StreamsGroupHeartbeatRequest.Subtopology.builder()
                .subtopologyId("0")
                .sourceTopics(List.of(TOPIC))
                .stateChangelogTopics(
                        List.of(new StreamsGroupHeartbeatRequest.TopicInfo(TOPIC, 0, (short) 0, List.of())))
                .build();
        var request = StreamsGroupHeartbeatRequest.builder()
                .groupId(GROUP)
                .memberId(name)
                .instanceId(name)
                .processId(name)
                .rebalanceTimeoutMs(60_000)
                .topology(new StreamsGroupHeartbeatRequest.Topology(0, List.of(table)))
                .activeTasks(List.of())
                .standbyTasks(List.of())
                .warmupTasks(List.of())
                .build();
        var response = client.call(client.coordinator(GROUP), request, StreamsGroupHeartbeatResponse.class);
        assertThat(response.errorMessage()).isNull();
        return response;
    }

    void assertWhole() throws Exception {
        try (Admin admin = clients.admin()) {
            var options = new DescribeStreamsGroupsOptions().includeTopologyDescription(true);
            var group = get(admin.describeStreamsGroups(List.of(GROUP), options).all())
                    .get(GROUP);
            assertThat(group.topologyDescription().orElseThrow().subtopologies())
                    .hasSize(1);
            assertThat(group.members())
                    .filteredOn(member -> !member.assignment().warmupTasks().isEmpty())
                    .extracting(member -> member.instanceId().orElseThrow())
                    .containsExactly("second");
        }
    }
}
