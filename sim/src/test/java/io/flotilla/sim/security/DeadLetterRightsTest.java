package io.flotilla.sim.security;

import static io.flotilla.broker.security.acl.Operation.ALTER_CONFIGS;
import static io.flotilla.broker.security.acl.Operation.CREATE;
import static io.flotilla.broker.security.acl.Operation.DESCRIBE;
import static io.flotilla.broker.security.acl.Operation.READ;
import static io.flotilla.broker.security.acl.Operation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.ConfigResource;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.sim.security.AclCluster.Right;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.message.AlterConfigsRequest;
import io.flotilla.wire.message.AlterConfigsResponse;
import io.flotilla.wire.message.AlterShareGroupOffsetsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The broker writes dead letters for the user who names their topic. All requests go through a broker that forwards them. */
class DeadLetterRightsTest {
    private static final String GROUP = "workers";
    private static final String NAME = "errors.deadletterqueue.topic.name";
    private static final String COPY = "errors.deadletterqueue.copy.record.enable";

    private final AclCluster cluster = new AclCluster(Map.of("share.coordinator.state.topic.num.partitions", "1"));
    private final SimClient user = cluster.client(List.of(new Right(ALTER_CONFIGS, ResourceType.GROUP)), List.of());

    @Test
    void namingATopicNeedsWriteOnIt() {
        grant(READ, ResourceType.GROUP, GROUP);
        grant(WRITE, ResourceType.TOPIC, "sales.dlq");

        assertThat(List.of(set(user, NAME, "dlq.jobs"), replace(Map.of(NAME, "dlq.jobs"))))
                .allMatch(refusal -> refusal.endsWith("needs WRITE on topic 'dlq.jobs'"));
        assertThat(set(user, NAME, "sales.dlq")).isNull();
    }

    @Test
    void aTopicThatTheBrokerWouldCreateNeedsCreate() {
        setOnBrokers("errors.deadletterqueue.auto.create.topics.enable", "true");
        grant(READ, ResourceType.GROUP, GROUP);
        grant(WRITE, ResourceType.TOPIC, "*");
        cluster.topic("existing");

        assertThat(set(user, NAME, "existing")).contains("cannot take dead letters");
        assertThat(set(user, NAME, "new")).endsWith("needs CREATE on topic 'new'");
        grant(CREATE, ResourceType.TOPIC, "new");
        assertThat(set(user, NAME, "new")).isNull();
    }

    @Test
    void storedSettingsMayBeRepeatedAndEndedButNotWidened() {
        assertThat(set(cluster.admin, COPY, "false")).isNull();
        assertThat(set(cluster.admin, NAME, "dlq.jobs")).isNull();
        assertThat(set(user, NAME, "dlq.jobs")).isNull();
        assertThat(set(user, COPY, "true")).contains("needs WRITE");

        assertThat(set(cluster.admin, COPY, "true")).isNull();
        assertThat(replace(Map.of(NAME, "dlq.jobs", COPY, "TRUE", "share.delivery.count.limit", "3")))
                .isNull();
        assertThat(set(user, COPY, "false")).isNull();
        assertThat(set(user, NAME, "")).isNull();
    }

    @Test
    void copiesNeedReadOnTheGroupAndItsTopics() {
        var start = new AlterShareGroupOffsetsRequest(
                GROUP,
                List.of(new AlterShareGroupOffsetsRequest.Topic(
                        "salaries", List.of(new AlterShareGroupOffsetsRequest.Partition(0, 0)))));
        int coordinator = cluster.commit("other", cluster.topic("salaries"));
        cluster.calm.runUntil(() -> AclCluster.errors(cluster.ask(cluster.admin, coordinator, start))
                .isEmpty());
        grant(WRITE, ResourceType.TOPIC, "mine");

        assertThat(set(user, NAME, "mine")).endsWith("needs READ on group 'workers'");
        grant(READ, ResourceType.GROUP, GROUP);
        assertThat(replace(Map.of(NAME, "mine", COPY, "true"))).endsWith("READ on every topic that the group reads");
        assertThat(replace(Map.of(NAME, "mine", COPY, "false"))).isNull();
        grant(DESCRIBE, ResourceType.TOPIC, "salaries");
        assertThat(set(user, COPY, "true")).endsWith("needs READ on topic 'salaries'");
        grant(READ, ResourceType.TOPIC, "salaries");
        assertThat(set(user, COPY, "true")).isNull();
    }

    @Test
    void anExplicitPrefixStillHolds() {
        setOnBrokers("errors.deadletterqueue.topic.name.prefix", "dlq.");

        assertThat(set(cluster.admin, NAME, "sales.dlq")).contains("must start with 'dlq.'");
        assertThat(set(cluster.admin, NAME, "dlq.sales")).isNull();
    }

    private void grant(Operation operation, ResourceType type, String name) {
        cluster.create(List.of(AclCluster.creation(user, new Right(operation, type), name, true)));
    }

    private void setOnBrokers(String name, String value) {
        assertThat(AclCluster.errors(cluster.ask(cluster.admin, ConfigRequests.allBrokers(Map.of(name, value)))))
                .isEmpty();
    }

    /** Returns why it is refused, or null. */
    private String set(SimClient client, String name, String value) {
        return cluster.ask(
                        client, ConfigRequests.group(GROUP, Map.of(name, value)), IncrementalAlterConfigsResponse.class)
                .responses()
                .get(0)
                .errorMessage();
    }

    private String replace(Map<String, String> settings) {
        var configs = settings.entrySet().stream()
                .map(setting -> new AlterConfigsRequest.Config(setting.getKey(), setting.getValue()))
                .toList();
        var request = new AlterConfigsRequest(
                List.of(new AlterConfigsRequest.Resource(ConfigResource.GROUP, GROUP, configs)), false);
        return cluster.ask(user, request, AlterConfigsResponse.class)
                .responses()
                .get(0)
                .errorMessage();
    }
}
