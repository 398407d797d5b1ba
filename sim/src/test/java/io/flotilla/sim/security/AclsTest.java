package io.flotilla.sim.security;

import static io.flotilla.sim.security.AclCluster.EVERYTHING;
import static io.flotilla.sim.security.AclCluster.errors;
import static io.flotilla.sim.security.RequiredRights.fetch;
import static io.flotilla.sim.security.RequiredRights.group;
import static io.flotilla.sim.security.RequiredRights.topic;
import static io.flotilla.sim.security.RequiredRights.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.security.acl.Acls;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.sim.CalmCluster;
import io.flotilla.sim.Seeds;
import io.flotilla.sim.security.RequiredRights.Target;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiVersionsRequest;
import io.flotilla.wire.message.ConsumerGroupDescribeRequest;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest;
import io.flotilla.wire.message.ConsumerGroupHeartbeatResponse;
import io.flotilla.wire.message.CreateAclsRequest;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.DeleteAclsRequest;
import io.flotilla.wire.message.DeleteAclsResponse;
import io.flotilla.wire.message.DescribeClusterRequest;
import io.flotilla.wire.message.DescribeClusterResponse;
import io.flotilla.wire.message.DescribeGroupsRequest;
import io.flotilla.wire.message.DescribeGroupsResponse;
import io.flotilla.wire.message.DescribeTopicPartitionsRequest;
import io.flotilla.wire.message.DescribeTopicPartitionsResponse;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FindCoordinatorResponse;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.InitProducerIdRequest;
import io.flotilla.wire.message.ListGroupsRequest;
import io.flotilla.wire.message.ListGroupsResponse;
import io.flotilla.wire.message.ListIdleGroupsRequest;
import io.flotilla.wire.message.ListIdleGroupsResponse;
import io.flotilla.wire.message.ListTransactionsRequest;
import io.flotilla.wire.message.ListTransactionsResponse;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.OffsetFetchRequest;
import io.flotilla.wire.message.OffsetFetchResponse;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ReadCommittedRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** ACLs on whole brokers: what clients see, what the audit log records, and what survives failures. */
class AclsTest {
    @RegisterExtension
    static final Seeds QUIET = new Seeds();

    private final AclCluster cluster = new AclCluster(
            Map.of("log.segment.bytes", "16384", "metadata.log.max.record.bytes.between.snapshots", "8192"));
    private final CalmCluster calm = cluster.calm;
    private final TopicInfo orders = cluster.topic("orders");
    private final Target target = new Target(orders.name(), orders.id());

    @Test
    void listingsAndMixedRequestsShowOnlyWhatTheClientMayDescribe() {
        cluster.commit("mine", cluster.topic("secret"));
        cluster.commit("theirs", orders);
        int coordinator = cluster.commit("mine", orders);
        SimClient client = cluster.client(List.of(), List.of());
        cluster.create(List.of(
                AclCluster.creation(client, topic(Operation.READ), "orders", true),
                AclCluster.creation(client, group(Operation.READ), "mine", true)));

        MetadataResponse all = cluster.ask(
                client,
                MetadataRequest.builder()
                        .topics(null)
                        .includeTopicAuthorizedOperations(true)
                        .build(),
                MetadataResponse.class);
        assertThat(all.topics()).extracting(MetadataResponse.Topic::name).containsExactly("orders");
        assertThat(all.topics().get(0).topicAuthorizedOperations())
                .isEqualTo(1 << Operation.READ.code() | 1 << Operation.DESCRIBE.code());
        assertThat(cluster.ask(
                                client,
                                DescribeTopicPartitionsRequest.builder().build(),
                                DescribeTopicPartitionsResponse.class)
                        .topics())
                .extracting(DescribeTopicPartitionsResponse.Topic::name)
                .containsExactly("orders");
        assertThat(((ListGroupsResponse) cluster.ask(
                                client, coordinator, ListGroupsRequest.builder().build()))
                        .groups())
                .extracting(ListGroupsResponse.Group::groupId)
                .containsExactly("mine");
        assertThat(((ListIdleGroupsResponse) cluster.ask(
                                client,
                                coordinator,
                                ListIdleGroupsRequest.builder().build()))
                        .groups())
                .extracting(ListIdleGroupsResponse.Group::groupId)
                .containsExactly("mine");
        OffsetFetchRequest allOffsets = OffsetFetchRequest.builder()
                .groups(List.of(OffsetFetchRequest.Group.builder()
                        .groupId("mine")
                        .topics(null)
                        .build()))
                .build();
        assertThat(((OffsetFetchResponse) cluster.ask(client, coordinator, allOffsets))
                        .groups()
                        .get(0)
                        .topics())
                .extracting(OffsetFetchResponse.GroupTopic::topicId)
                .containsExactly(orders.id());
        assertThat(((DescribeGroupsResponse) cluster.ask(
                                client, coordinator, new DescribeGroupsRequest(List.of("theirs", "mine"), false)))
                        .groups())
                .extracting(found -> found.groupId() + " " + ErrorCode.of(found.errorCode()))
                .containsExactly("mine NONE", "theirs GROUP_AUTHORIZATION_FAILED");
        assertThat(cluster.ask(
                                client,
                                DescribeClusterRequest.builder()
                                        .includeClusterAuthorizedOperations(true)
                                        .build(),
                                DescribeClusterResponse.class)
                        .clusterAuthorizedOperations())
                .isZero();
    }

    @Test
    void transactionsAreListedOnlyForThoseWhoMayDescribeThem() {
        InitProducerIdRequest init = InitProducerIdRequest.builder()
                .transactionalId("x")
                .transactionTimeoutMs(10_000)
                .build();
        FindCoordinatorRequest find = FindCoordinatorRequest.builder()
                .keyType((byte) 1)
                .coordinatorKeys(List.of("x"))
                .build();
        calm.runUntil(() -> errors(cluster.ask(cluster.admin, find)).isEmpty());
        int coordinator = cluster.ask(cluster.admin, find, FindCoordinatorResponse.class)
                .coordinators()
                .get(0)
                .nodeId();
        calm.runUntil(
                () -> errors(cluster.ask(cluster.admin, coordinator, init)).isEmpty());
        SimClient client = cluster.client(EVERYTHING, List.of(transaction(Operation.DESCRIBE)));
        ListTransactionsRequest list = ListTransactionsRequest.builder().build();
        assertThat(((ListTransactionsResponse) cluster.ask(cluster.admin, coordinator, list)).transactionStates())
                .hasSize(1);
        assertThat(((ListTransactionsResponse) cluster.ask(client, coordinator, list)).transactionStates())
                .isEmpty();
    }

    @Test
    void automaticCreationNeedsTheRightToCreate() throws IOException {
        MetadataRequest request = MetadataRequest.builder()
                .topics(List.of(MetadataRequest.Topic.builder().name("fresh").build()))
                .build();
        assertThat(errors(cluster.ask(cluster.client(List.of(topic(Operation.WRITE)), List.of()), request)))
                .containsExactly(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
        assertThat(calm.image(cluster.metadataLeader()).topic("fresh")).isNull();

        SimClient creator = cluster.client(List.of(topic(Operation.WRITE), topic(Operation.CREATE)), List.of());
        cluster.ask(creator, request);
        assertThat(calm.image(cluster.metadataLeader()).topic("fresh")).isNotNull();
        assertThat(audit(cluster.follower()))
                .anyMatch(line -> line.contains(creator.name())
                        && line.contains("\"resource\":\"fresh\",\"detail\":\"automatic creation\""));
    }

    @Test
    void aCreatorThatMayNotDescribeConfigsDoesNotGetThem() {
        CreateTopicsRequest request = CreateTopicsRequest.builder()
                .topics(List.of(CreateTopicsRequest.Topic.builder()
                        .name("fresh")
                        .numPartitions(1)
                        .replicationFactor((short) 3)
                        .build()))
                .build();
        CreateTopicsResponse.Topic created = cluster.ask(
                        cluster.client(List.of(topic(Operation.CREATE)), List.of()),
                        request,
                        CreateTopicsResponse.class)
                .topics()
                .get(0);
        assertThat(created.errorCode()).isZero();
        assertThat(created.topicConfigErrorCode()).isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code());
        assertThat(created.configs()).isEmpty();
    }

    @Test
    void aRevokedRightEndsAFetchSession() {
        SimClient client = cluster.client(List.of(topic(Operation.READ)), List.of());
        FetchResponse first = cluster.ask(client, fetch(target).sessionEpoch(0).build(), FetchResponse.class);
        assertThat(errors(first)).isEmpty();

        DeleteAclsRequest.Filter own =
                new DeleteAclsRequest.Filter((byte) 1, null, (byte) 1, null, client.name(), (byte) 1, (byte) 1);
        assertThat(cluster.ask(cluster.admin, new DeleteAclsRequest(List.of(own)), DeleteAclsResponse.class)
                        .filterResults()
                        .get(0)
                        .matchingAcls())
                .hasSize(1);
        cluster.awaitImages();
        assertThat(errors(cluster.ask(
                        client,
                        FetchRequest.builder()
                                .sessionId(first.sessionId())
                                .sessionEpoch(1)
                                .build())))
                .containsExactly(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    }

    /** CVE-2018-17196. */
    @Test
    void aTransactionalBatchCannotHideBehindARequestWithoutAnId() {
        ProduceRequest disguised = new ProduceRequest(
                null, (short) -1, 1_000, RequiredRights.produce(target, true).topicData());
        assertThat(errors(cluster.ask(cluster.client(List.of(topic(Operation.WRITE)), List.of()), disguised)))
                .containsExactly(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    }

    @Test
    void noClientReadsTheMetadataLog() {
        FetchRequest request = fetch(new Target("__cluster_metadata", PartitionId.METADATA.topicId()))
                .build();
        assertThat(errors(cluster.ask(cluster.admin, 1, request))).containsExactly(ErrorCode.UNKNOWN_TOPIC_ID);
        assertThat(errors(cluster.ask(cluster.admin, 1, request, 12)))
                .containsExactly(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(cluster.ask(
                        cluster.admin,
                        1,
                        ReadCommittedRequest.builder()
                                .topicId(PartitionId.METADATA.topicId())
                                .build()))
                .isNull();
    }

    @Test
    void theLeaderRecordsForwardedChangesAndDenialsWithTheirSenderAndNoSecret() throws IOException {
        IncrementalAlterConfigsRequest request = new IncrementalAlterConfigsRequest(
                List.of(new IncrementalAlterConfigsRequest.Resource(
                        (byte) 2,
                        "orders",
                        List.of(
                                new IncrementalAlterConfigsRequest.Config("retention.ms", (byte) 0, "1000"),
                                new IncrementalAlterConfigsRequest.Config("ssl.key.password", (byte) 0, "hunter2")))),
                false);
        SimClient outsider = cluster.client(List.of(), List.of());
        cluster.ask(cluster.admin, request);
        cluster.ask(outsider, request);

        String sender = "\"principal\":\"User:ANONYMOUS\",\"address\":\"";
        assertThat(audit(cluster.metadataLeader()))
                .noneMatch(line -> line.contains("hunter2"))
                .anyMatch(line -> line.contains("\"change\"," + sender + cluster.admin.name())
                        && line.contains("set retention.ms=1000, set ssl.key.password=[hidden]"))
                .anyMatch(line -> line.contains("\"api\":\"CreateAcls\"") && line.contains("ALLOW User:ANONYMOUS ALL"))
                .anyMatch(line -> line.contains("\"denied\"," + sender + outsider.name())
                        && line.contains("\"operation\":\"ALTER_CONFIGS\""));
    }

    /** KAFKA-13649 and KAFKA-19147 too: brokers form their quorum before they serve any client. */
    @Test
    void aclsSurviveFailoverSnapshotAndPowerLossAndLoadBeforeClientsAreServed() {
        SimClient reader = cluster.client(List.of(topic(Operation.READ)), List.of());
        SimClient outsider = cluster.client(List.of(), List.of());
        int first = cluster.metadataLeader();
        calm.broker(first).kill();
        calm.runUntil(() -> cluster.metadataLeader() != 0);
        Replica metadata = calm.broker(cluster.follower()).broker().replicas().metadata();
        long end = metadata.logEndOffset();
        calm.runUntil(() -> {
            cluster.client(List.of(group(Operation.READ)), List.of());
            calm.run(50);
            return metadata.logStartOffset() > end;
        });
        Acls before = calm.image(cluster.follower()).acls();

        List<Integer> survivors = Stream.of(1, 2, 3).filter(id -> id != first).toList();
        survivors.forEach(id -> calm.broker(id).losePower());
        calm.broker(first).start();
        calm.run(2_000);
        assertThat(cluster.ask(reader, first, new ApiVersionsRequest("test", "1", null, -1)))
                .isNotNull();
        assertThat(cluster.ask(reader, first, fetch(target).build())).isNull();
        assertThat(cluster.ask(outsider, first, ListGroupsRequest.builder().build()))
                .isNull();

        survivors.forEach(id -> calm.broker(id).start());
        for (int id : List.of(1, 2, 3)) {
            calm.runUntil(calm.broker(id)::isReady);
            assertThat(calm.image(id).acls()).isEqualTo(before);
            assertThat(errors(cluster.ask(reader, id, fetch(target).build())))
                    .doesNotContain(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
            assertThat(errors(cluster.ask(outsider, id, fetch(target).build())))
                    .containsExactly(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
        }
    }

    private static CreateAclsRequest.Creation onOrders(String host, boolean allows) {
        return new CreateAclsRequest.Creation(
                ResourceType.TOPIC.code(), "orders", (byte) 3, "User:ANONYMOUS", host, Operation.ALL.code(), (byte)
                        (allows ? 3 : 2));
    }

    /** Kafka once forgot ranges in the check for idempotent producers (KAFKA-20816). */
    @Test
    void aRangeDecidesForIdempotentProducersToo() {
        SimClient client = cluster.client(List.of(), List.of());
        InitProducerIdRequest init =
                InitProducerIdRequest.builder().transactionalId(null).build();
        cluster.create(List.of(onOrders("10.0.0.0/8", true), onOrders("10.2.0.0/16", false)));
        calm.runUntil(() -> errors(cluster.ask(client, init)).isEmpty());

        cluster.create(List.of(onOrders("10.1.0.0/16", false)));

        assertThat(errors(cluster.ask(client, init))).containsExactly(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
    }

    @Test
    void consumerGroupsGiveAwayNoTopicThatTheClientMayNotDescribe() {
        int coordinator = cluster.commit("mine", cluster.topic("secret"));
        SimClient limited = cluster.client(List.of(), List.of());
        SimClient trusted = cluster.client(List.of(), List.of());
        cluster.create(List.of(
                AclCluster.creation(limited, group(Operation.READ), "mine", true),
                AclCluster.creation(limited, topic(Operation.READ), "orders", true),
                AclCluster.creation(trusted, group(Operation.READ), "mine", true),
                AclCluster.creation(trusted, topic(Operation.READ), "secret", true)));
        ConsumerGroupHeartbeatRequest.Builder join = ConsumerGroupHeartbeatRequest.builder()
                .groupId("mine")
                .rebalanceTimeoutMs(10_000)
                .topicPartitions(List.of());
        ConsumerGroupHeartbeatRequest byRegex =
                join.memberId("limited").subscribedTopicRegex(".*").build();
        cluster.ask(limited, coordinator, byRegex);
        calm.run(500);
        assertThat(((ConsumerGroupHeartbeatResponse) cluster.ask(limited, coordinator, byRegex))
                        .assignment()
                        .topicPartitions())
                .extracting(ConsumerGroupHeartbeatResponse.AssignedTopic::topicId)
                .containsExactly(orders.id());

        ConsumerGroupDescribeRequest describe = new ConsumerGroupDescribeRequest(List.of("mine"), true);
        assertThat(AclCluster.errors(cluster.ask(limited, coordinator, describe)))
                .isEmpty();
        cluster.ask(
                trusted,
                coordinator,
                join.memberId("trusted").subscribedTopicRegex("s.*").build());
        calm.run(1_500);
        assertThat(AclCluster.errors(cluster.ask(limited, coordinator, describe)))
                .containsExactly(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    }

    private List<String> audit(int broker) throws IOException {
        calm.run(200);
        return SmallFiles.readText(calm.broker(broker).disk().files(), Path.of("/data/audit.jsonl"))
                .lines()
                .toList();
    }
}
