package io.flotilla.sim.deposed;

import static io.flotilla.sim.deposed.DeposedCluster.METADATA;
import static io.flotilla.wire.frame.ErrorCode.NONE;
import static io.flotilla.wire.frame.ErrorCode.TOPIC_ALREADY_EXISTS;
import static io.flotilla.wire.frame.ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;

import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.wire.message.AlterClientQuotasRequest;
import io.flotilla.wire.message.AlterConfigsRequest;
import io.flotilla.wire.message.AlterPartitionReassignmentsRequest;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.CreateAclsRequest;
import io.flotilla.wire.message.CreatePartitionsRequest;
import io.flotilla.wire.message.DeleteAclsRequest;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.ListPartitionReassignmentsRequest;
import io.flotilla.wire.message.RequestCutRequest;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The metadata leader. Most probes ask for a change that the old leader takes for done or impossible, and so would not write. */
final class Controller implements Subject {
    private static final byte TOPIC = ResourceType.TOPIC.code();
    private static final byte LITERAL = 3;
    private static final byte ALLOW = 3;
    private static final String SETTING = "retention.ms";

    private final DeposedCluster cluster;
    private final UUID droppedId;

    Controller(DeposedCluster cluster) {
        this.cluster = cluster;
        this.droppedId = cluster.succeed(METADATA, DeposedCluster.creation("dropped", 3))
                .topics()
                .get(0)
                .topicId();
        cluster.createTopic("configured", Map.of(SETTING, "1000000"));
        cluster.succeed(METADATA, grant("User:old"));
        cluster.succeed(METADATA, quota(1_000));
    }

    @Override
    public String partition() {
        return METADATA;
    }

    @Override
    public void change() {
        cluster.succeed(METADATA, deletion(null, droppedId));
        cluster.succeed(METADATA, ConfigRequests.topic("configured", Map.of(SETTING, "2000000")));
        cluster.succeed(METADATA, revoke("User:old"));
        cluster.succeed(METADATA, grant("User:new"));
        cluster.succeed(METADATA, quota(2_000));
        cluster.succeed(METADATA, DeposedCluster.creation("new", 2));
        // The move cannot end while the old leader is cut off.
        cluster.succeed(METADATA, move(List.of(1, 2, 3)));
    }

    @Override
    public List<Probe<?>> probes() {
        var replaced = new AlterConfigsRequest.Resource(
                TOPIC, "configured", List.of(new AlterConfigsRequest.Config(SETTING, "1000000")));
        var grown = new CreatePartitionsRequest.Topic("new", 2, null);
        return List.of(
                new Probe<>(
                        () -> new ListPartitionReassignmentsRequest(5_000, null),
                        response -> response.topics().size(),
                        0,
                        1),
                new Probe<>(
                        () -> new RequestCutRequest(true),
                        response -> response.topics().stream()
                                .anyMatch(topic -> topic.topicId().equals(droppedId)),
                        true,
                        false),
                Probe.ofErrors(() -> move(null), UNKNOWN_TOPIC_OR_PARTITION, NONE),
                Probe.ofErrors(
                        () -> new CreatePartitionsRequest(List.of(grown), 0, false), UNKNOWN_TOPIC_OR_PARTITION, NONE),
                Probe.ofErrors(() -> deletion("new", ApiMessage.ZERO_UUID), UNKNOWN_TOPIC_OR_PARTITION, NONE),
                Probe.ofErrors(() -> DeposedCluster.creation("dropped", 3), TOPIC_ALREADY_EXISTS, NONE),
                Probe.ofErrors(() -> ConfigRequests.topic("configured", Map.of(SETTING, "1000000")), NONE, NONE),
                Probe.ofErrors(() -> new AlterConfigsRequest(List.of(replaced), false), NONE, NONE),
                Probe.ofErrors(() -> quota(1_000), NONE, NONE),
                Probe.ofErrors(() -> grant("User:old"), NONE, NONE),
                new Probe<>(
                        () -> revoke("User:new"),
                        response ->
                                response.filterResults().get(0).matchingAcls().size(),
                        0,
                        1));
    }

    private static DeleteTopicsRequest deletion(String name, UUID id) {
        return new DeleteTopicsRequest(List.of(new DeleteTopicsRequest.Topic(name, id)), List.of(), 5_000);
    }

    /** @param replicas null cancels the move */
    private static AlterPartitionReassignmentsRequest move(List<Integer> replicas) {
        var target = new AlterPartitionReassignmentsRequest.Partition(0, replicas);
        return AlterPartitionReassignmentsRequest.builder()
                .topics(List.of(new AlterPartitionReassignmentsRequest.Topic("new", List.of(target))))
                .build();
    }

    private static CreateAclsRequest grant(String user) {
        return new CreateAclsRequest(List.of(
                new CreateAclsRequest.Creation(TOPIC, "secret", LITERAL, user, "*", Operation.READ.code(), ALLOW)));
    }

    private static DeleteAclsRequest revoke(String user) {
        return new DeleteAclsRequest(List.of(
                new DeleteAclsRequest.Filter(TOPIC, "secret", LITERAL, user, "*", Operation.READ.code(), ALLOW)));
    }

    private static AlterClientQuotasRequest quota(int bytesPerSecond) {
        var entry = new AlterClientQuotasRequest.Entry(
                List.of(new AlterClientQuotasRequest.Entity("user", "someone")),
                List.of(new AlterClientQuotasRequest.Op("producer_byte_rate", bytesPerSecond, false)));
        return new AlterClientQuotasRequest(List.of(entry), false);
    }
}
