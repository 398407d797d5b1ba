package io.flotilla.sim.security;

import static io.flotilla.broker.security.acl.Operation.ALTER;
import static io.flotilla.broker.security.acl.Operation.ALTER_CONFIGS;
import static io.flotilla.broker.security.acl.Operation.CLUSTER_ACTION;
import static io.flotilla.broker.security.acl.Operation.CREATE;
import static io.flotilla.broker.security.acl.Operation.DELETE;
import static io.flotilla.broker.security.acl.Operation.DESCRIBE;
import static io.flotilla.broker.security.acl.Operation.DESCRIBE_CONFIGS;
import static io.flotilla.broker.security.acl.Operation.IDEMPOTENT_WRITE;
import static io.flotilla.broker.security.acl.Operation.READ;
import static io.flotilla.broker.security.acl.Operation.WRITE;

import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.sim.security.AclCluster.Right;
import io.flotilla.sim.world.HeapAllocator;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.AddOffsetsToTxnRequest;
import io.flotilla.wire.message.AddPartitionsToTxnRequest;
import io.flotilla.wire.message.AddRaftVoterRequest;
import io.flotilla.wire.message.AlterClientQuotasRequest;
import io.flotilla.wire.message.AlterConfigsRequest;
import io.flotilla.wire.message.AlterMirrorRequest;
import io.flotilla.wire.message.AlterPartitionReassignmentsRequest;
import io.flotilla.wire.message.AlterReplicaLogDirsRequest;
import io.flotilla.wire.message.AlterUserScramCredentialsRequest;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.CheckRestoreRequest;
import io.flotilla.wire.message.ConsumerGroupDescribeRequest;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest;
import io.flotilla.wire.message.CreateAclsRequest;
import io.flotilla.wire.message.CreatePartitionsRequest;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.DeclareStoreLostRequest;
import io.flotilla.wire.message.DeleteAclsRequest;
import io.flotilla.wire.message.DeleteGroupsRequest;
import io.flotilla.wire.message.DeleteRecordsRequest;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.DescribeAclsRequest;
import io.flotilla.wire.message.DescribeBalanceRequest;
import io.flotilla.wire.message.DescribeBrokerStatusRequest;
import io.flotilla.wire.message.DescribeClientMetricsRequest;
import io.flotilla.wire.message.DescribeClientQuotasRequest;
import io.flotilla.wire.message.DescribeClientsRequest;
import io.flotilla.wire.message.DescribeConfigsRequest;
import io.flotilla.wire.message.DescribeCutRequest;
import io.flotilla.wire.message.DescribeGroupsRequest;
import io.flotilla.wire.message.DescribeLogDirsRequest;
import io.flotilla.wire.message.DescribeMemoryRequest;
import io.flotilla.wire.message.DescribeMirrorsRequest;
import io.flotilla.wire.message.DescribeProducersRequest;
import io.flotilla.wire.message.DescribeQuorumRequest;
import io.flotilla.wire.message.DescribeReplicasRequest;
import io.flotilla.wire.message.DescribeSavedTopicRequest;
import io.flotilla.wire.message.DescribeTopicPartitionsRequest;
import io.flotilla.wire.message.DescribeTopicRulesRequest;
import io.flotilla.wire.message.DescribeTopicUsageRequest;
import io.flotilla.wire.message.DescribeTrafficRequest;
import io.flotilla.wire.message.DescribeTransactionsRequest;
import io.flotilla.wire.message.DescribeUserScramCredentialsRequest;
import io.flotilla.wire.message.DigestMirrorRequest;
import io.flotilla.wire.message.ElectLeadersRequest;
import io.flotilla.wire.message.EndTxnRequest;
import io.flotilla.wire.message.ExplainAccessRequest;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FinishRestoreRequest;
import io.flotilla.wire.message.ForceReplicaRequest;
import io.flotilla.wire.message.HeartbeatRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.InitProducerIdRequest;
import io.flotilla.wire.message.JoinGroupRequest;
import io.flotilla.wire.message.LeaveGroupRequest;
import io.flotilla.wire.message.ListConfigResourcesRequest;
import io.flotilla.wire.message.ListOffsetsRequest;
import io.flotilla.wire.message.ListPartitionReassignmentsRequest;
import io.flotilla.wire.message.ListSavedTopicsRequest;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.message.OffsetCommitRequest;
import io.flotilla.wire.message.OffsetDeleteRequest;
import io.flotilla.wire.message.OffsetFetchRequest;
import io.flotilla.wire.message.OffsetForLeaderEpochRequest;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.RangeChecksumRequest;
import io.flotilla.wire.message.RebalanceRequest;
import io.flotilla.wire.message.RemoveRaftVoterRequest;
import io.flotilla.wire.message.ReportReturnRequest;
import io.flotilla.wire.message.RequestCutRequest;
import io.flotilla.wire.message.RescueTopicRequest;
import io.flotilla.wire.message.RestoreClusterRequest;
import io.flotilla.wire.message.RestoreSchemasRequest;
import io.flotilla.wire.message.RestoreTopicRequest;
import io.flotilla.wire.message.SetBrokerStateRequest;
import io.flotilla.wire.message.ShareAcknowledgeRequest;
import io.flotilla.wire.message.ShareFetchRequest;
import io.flotilla.wire.message.StreamsGroupDescribeRequest;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest;
import io.flotilla.wire.message.StreamsGroupTopologyDescriptionUpdateRequest;
import io.flotilla.wire.message.SyncGroupRequest;
import io.flotilla.wire.message.TxnOffsetCommitRequest;
import io.flotilla.wire.message.UnregisterBrokerRequest;
import io.flotilla.wire.message.UpdateFeaturesRequest;
import io.flotilla.wire.message.VerifyBackupRequest;
import io.flotilla.wire.message.VerifyRemoteRequest;
import io.flotilla.wire.message.WriteTxnMarkersRequest;
import io.flotilla.wire.record.RecordBatchBuilder;
import java.util.List;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The rights that each API needs in Kafka 4.4, and those of Flotilla's private APIs, each with a request that needs them. */
public final class RequiredRights {
    /** A group that exists throughout. */
    static final String KEPT_GROUP = "kept";

    /** The topic that a request names. */
    public record Target(String name, UUID id) {}

    /**
     * One kind of request.
     *
     * @param rights all of which it needs
     * @param alternatives each of which is enough in their place
     */
    public record Row(
            String title,
            BiFunction<Target, Integer, ApiMessage> request,
            List<Right> rights,
            List<Right> alternatives,
            int minVersion,
            int maxVersion) {
        Row or(Right alternative) {
            return new Row(title, request, rights, List.of(alternative), minVersion, maxVersion);
        }

        Row versions(int min, int max) {
            return new Row(title, request, rights, alternatives, min, max);
        }

        public List<Integer> versions() {
            return IntStream.rangeClosed(minVersion, maxVersion)
                    .filter(version -> api().supports((short) version))
                    .boxed()
                    .toList();
        }

        public ApiKey api() {
            return ApiKey.of(request.apply(new Target("", new UUID(0, 0)), minVersion)
                            .apiKey())
                    .orElseThrow();
        }

        @Override
        public String toString() {
            return title;
        }
    }

    private RequiredRights() {}

    public static List<Row> all() {
        return Stream.of(
                        records(),
                        topics(),
                        configurations(),
                        groups(),
                        ShareGroupRights.rows(),
                        transactions(),
                        cluster())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Row> records() {
        return List.of(
                row("Produce", (topic, version) -> produce(topic, false), topic(WRITE)),
                row(
                        "Produce in a transaction",
                        (topic, version) -> produce(topic, true),
                        transaction(WRITE),
                        topic(WRITE)),
                row("Fetch", (topic, version) -> fetch(topic).build(), topic(READ)),
                row(
                        "ShareFetch",
                        (topic, version) -> ShareFetchRequest.builder()
                                .groupId("queue")
                                .memberId("m")
                                .topics(List.of(new ShareFetchRequest.Topic(
                                        topic.id(), List.of(new ShareFetchRequest.Partition(0, List.of())))))
                                .build(),
                        group(READ),
                        topic(READ)),
                // Its topics are checked only within a session, as ShareFetch's are.
                row(
                        "ShareAcknowledge",
                        (topic, version) -> ShareAcknowledgeRequest.builder()
                                .groupId("queue")
                                .memberId("m")
                                .shareSessionEpoch(1)
                                .build(),
                        group(READ)),
                row(
                        "ListOffsets",
                        (topic, version) -> ListOffsetsRequest.builder()
                                .replicaId(-1)
                                .topics(List.of(ListOffsetsRequest.Topic.builder()
                                        .name(topic.name())
                                        .partitions(List.of(ListOffsetsRequest.Partition.builder()
                                                .timestamp(-1)
                                                .build()))
                                        .build()))
                                .build(),
                        topic(DESCRIBE)),
                row(
                                "OffsetForLeaderEpoch",
                                (topic, version) -> OffsetForLeaderEpochRequest.builder()
                                        .topics(List.of(OffsetForLeaderEpochRequest.Topic.builder()
                                                .topic(topic.name())
                                                .partitions(List.of(OffsetForLeaderEpochRequest.Partition.builder()
                                                        .build()))
                                                .build()))
                                        .build(),
                                topic(DESCRIBE))
                        .or(cluster(CLUSTER_ACTION)),
                row(
                        "DeleteRecords",
                        (topic, version) -> DeleteRecordsRequest.builder()
                                .topics(List.of(DeleteRecordsRequest.Topic.builder()
                                        .name(topic.name())
                                        .partitions(List.of(DeleteRecordsRequest.Partition.builder()
                                                .build()))
                                        .build()))
                                .build(),
                        topic(DELETE)),
                row(
                        "DescribeProducers",
                        (topic, version) -> DescribeProducersRequest.builder()
                                .topics(List.of(DescribeProducersRequest.Topic.builder()
                                        .name(topic.name())
                                        .partitionIndexes(List.of(0))
                                        .build()))
                                .build(),
                        topic(READ)),
                row(
                                "InitProducerId",
                                (topic, version) -> InitProducerIdRequest.builder()
                                        .transactionalId(null)
                                        .build(),
                                cluster(IDEMPOTENT_WRITE))
                        .or(topic(WRITE)));
    }

    private static List<Row> topics() {
        return List.of(
                row(
                        "Metadata",
                        (topic, version) -> MetadataRequest.builder()
                                .topics(List.of(MetadataRequest.Topic.builder()
                                        .name(topic.name())
                                        .build()))
                                .build(),
                        topic(DESCRIBE)),
                row(
                                "Metadata by id",
                                (topic, version) -> MetadataRequest.builder()
                                        .topics(List.of(MetadataRequest.Topic.builder()
                                                .name(null)
                                                .topicId(topic.id())
                                                .build()))
                                        .build(),
                                topic(DESCRIBE))
                        .versions(12, 99),
                row(
                        "DescribeTopicPartitions",
                        (topic, version) -> DescribeTopicPartitionsRequest.builder()
                                .topics(List.of(DescribeTopicPartitionsRequest.Topic.builder()
                                        .name(topic.name())
                                        .build()))
                                .build(),
                        topic(DESCRIBE)),
                row(
                                "CreateTopics",
                                (topic, version) -> CreateTopicsRequest.builder()
                                        .topics(List.of(CreateTopicsRequest.Topic.builder()
                                                .name(topic.name())
                                                .numPartitions(1)
                                                .replicationFactor((short) 3)
                                                .build()))
                                        .build(),
                                topic(CREATE))
                        .or(cluster(CREATE)),
                row(
                        "CreatePartitions",
                        (topic, version) -> CreatePartitionsRequest.builder()
                                .topics(List.of(CreatePartitionsRequest.Topic.builder()
                                        .name(topic.name())
                                        .count(1)
                                        .assignments(null)
                                        .build()))
                                .build(),
                        topic(ALTER)),
                row(
                                "DeleteTopics",
                                (topic, version) -> DeleteTopicsRequest.builder()
                                        .topicNames(List.of(topic.name()))
                                        .build(),
                                topic(DESCRIBE),
                                topic(DELETE))
                        .or(cluster(DELETE))
                        .versions(1, 5),
                row(
                                "DeleteTopics by id",
                                (topic, version) -> DeleteTopicsRequest.builder()
                                        .topics(List.of(DeleteTopicsRequest.Topic.builder()
                                                .topicId(topic.id())
                                                .build()))
                                        .build(),
                                topic(DELETE))
                        .or(cluster(DELETE))
                        .versions(6, 99));
    }

    private static List<Row> configurations() {
        return List.of(
                row(
                        "DescribeConfigs of a topic",
                        (topic, version) -> DescribeConfigsRequest.builder()
                                .resources(List.of(DescribeConfigsRequest.Resource.builder()
                                        .resourceType((byte) 2)
                                        .resourceName(topic.name())
                                        .build()))
                                .build(),
                        topic(DESCRIBE_CONFIGS)),
                row(
                        "DescribeTopicUsage",
                        (topic, version) -> new DescribeTopicUsageRequest(topic.name()),
                        topic(DESCRIBE_CONFIGS)),
                row(
                        "DescribeConfigs of a broker",
                        (topic, version) -> DescribeConfigsRequest.builder()
                                .resources(List.of(DescribeConfigsRequest.Resource.builder()
                                        .resourceType((byte) 4)
                                        .resourceName("")
                                        .build()))
                                .build(),
                        cluster(DESCRIBE_CONFIGS)),
                row(
                        "DescribeConfigs of a logger",
                        (topic, version) -> DescribeConfigsRequest.builder()
                                .resources(List.of(DescribeConfigsRequest.Resource.builder()
                                        .resourceType((byte) 8)
                                        .resourceName("1")
                                        .build()))
                                .build(),
                        cluster(DESCRIBE_CONFIGS)),
                row(
                        "AlterConfigs of a topic",
                        (topic, version) -> AlterConfigsRequest.builder()
                                .resources(List.of(AlterConfigsRequest.Resource.builder()
                                        .resourceType((byte) 2)
                                        .resourceName(topic.name())
                                        .build()))
                                .build(),
                        topic(ALTER_CONFIGS)),
                row(
                        "AlterConfigs of a broker",
                        (topic, version) -> AlterConfigsRequest.builder()
                                .resources(List.of(AlterConfigsRequest.Resource.builder()
                                        .resourceType((byte) 4)
                                        .resourceName("")
                                        .build()))
                                .build(),
                        cluster(ALTER_CONFIGS)),
                row(
                        "IncrementalAlterConfigs of a topic",
                        (topic, version) -> IncrementalAlterConfigsRequest.builder()
                                .resources(List.of(IncrementalAlterConfigsRequest.Resource.builder()
                                        .resourceType((byte) 2)
                                        .resourceName(topic.name())
                                        .build()))
                                .build(),
                        topic(ALTER_CONFIGS)),
                row(
                        "IncrementalAlterConfigs of a broker",
                        (topic, version) -> IncrementalAlterConfigsRequest.builder()
                                .resources(List.of(IncrementalAlterConfigsRequest.Resource.builder()
                                        .resourceType((byte) 4)
                                        .resourceName("")
                                        .build()))
                                .build(),
                        cluster(ALTER_CONFIGS)),
                row(
                        "IncrementalAlterConfigs of a logger",
                        (topic, version) -> IncrementalAlterConfigsRequest.builder()
                                .resources(List.of(IncrementalAlterConfigsRequest.Resource.builder()
                                        .resourceType((byte) 8)
                                        .resourceName("1")
                                        .build()))
                                .build(),
                        cluster(ALTER_CONFIGS)),
                row(
                        "ListConfigResources",
                        (topic, version) -> ListConfigResourcesRequest.builder().build(),
                        cluster(DESCRIBE_CONFIGS)));
    }

    private static List<Row> groups() {
        return List.of(
                row(
                        "JoinGroup",
                        (topic, version) ->
                                JoinGroupRequest.builder().groupId("g").build(),
                        group(READ)),
                row(
                        "SyncGroup",
                        (topic, version) -> SyncGroupRequest.builder()
                                .groupId("g")
                                .protocolType("consumer")
                                .protocolName("range")
                                .build(),
                        group(READ)),
                row(
                        "Heartbeat",
                        (topic, version) ->
                                HeartbeatRequest.builder().groupId("g").build(),
                        group(READ)),
                row(
                        "LeaveGroup",
                        (topic, version) ->
                                LeaveGroupRequest.builder().groupId("g").build(),
                        group(READ)),
                row(
                        "ConsumerGroupHeartbeat",
                        (topic, version) -> ConsumerGroupHeartbeatRequest.builder()
                                .groupId("g")
                                .subscribedTopicNames(List.of(topic.name()))
                                .build(),
                        group(READ),
                        topic(DESCRIBE)),
                row(
                        "ConsumerGroupDescribe",
                        (topic, version) -> new ConsumerGroupDescribeRequest(List.of("g"), false),
                        group(DESCRIBE)),
                row("FindCoordinator of a group", (topic, version) -> findCoordinator(0, version), group(DESCRIBE)),
                row(
                        "OffsetCommit",
                        (topic, version) -> OffsetCommitRequest.builder()
                                .groupId("g")
                                .topics(List.of(OffsetCommitRequest.Topic.builder()
                                        .name(topic.name())
                                        .topicId(topic.id())
                                        .partitions(List.of(OffsetCommitRequest.Partition.builder()
                                                .build()))
                                        .build()))
                                .build(),
                        group(READ),
                        topic(READ)),
                row(
                                "OffsetFetch",
                                (topic, version) -> OffsetFetchRequest.builder()
                                        .groupId("g")
                                        .topics(List.of(OffsetFetchRequest.Topic.builder()
                                                .name(topic.name())
                                                .partitionIndexes(List.of(0))
                                                .build()))
                                        .build(),
                                group(DESCRIBE),
                                topic(DESCRIBE))
                        .versions(1, 7),
                row(
                                "OffsetFetch of many groups",
                                (topic, version) -> OffsetFetchRequest.builder()
                                        .groups(List.of(OffsetFetchRequest.Group.builder()
                                                .groupId("g")
                                                .topics(List.of(OffsetFetchRequest.GroupTopic.builder()
                                                        .name(topic.name())
                                                        .topicId(topic.id())
                                                        .partitionIndexes(List.of(0))
                                                        .build()))
                                                .build()))
                                        .build(),
                                group(DESCRIBE),
                                topic(DESCRIBE))
                        .versions(8, 99),
                row(
                        "OffsetDelete",
                        (topic, version) -> OffsetDeleteRequest.builder()
                                .groupId(KEPT_GROUP)
                                .topics(List.of(OffsetDeleteRequest.Topic.builder()
                                        .name(topic.name())
                                        .partitions(List.of(OffsetDeleteRequest.Partition.builder()
                                                .build()))
                                        .build()))
                                .build(),
                        group(DELETE),
                        topic(READ)),
                row(
                        "DescribeGroups",
                        (topic, version) -> DescribeGroupsRequest.builder()
                                .groups(List.of("g"))
                                .build(),
                        group(DESCRIBE)),
                row(
                        "StreamsGroupHeartbeat",
                        (topic, version) -> joinStreamsGroup(
                                "streams-" + topic.name(),
                                StreamsGroupHeartbeatRequest.Subtopology.builder()
                                        .sourceTopics(List.of(topic.name()))
                                        .build()),
                        group(READ),
                        topic(DESCRIBE)),
                row(
                        "StreamsGroupTopologyDescriptionUpdate",
                        (topic, version) -> StreamsGroupTopologyDescriptionUpdateRequest.builder()
                                .groupId("g")
                                .memberId("m")
                                .build(),
                        group(READ)),
                row(
                        "StreamsGroupDescribe",
                        (topic, version) -> new StreamsGroupDescribeRequest(List.of("g"), false, version > 0),
                        group(DESCRIBE)),
                row(
                        "DeleteGroups",
                        (topic, version) -> DeleteGroupsRequest.builder()
                                .groupsNames(List.of("g"))
                                .build(),
                        group(DELETE)));
    }

    public static ApiMessage joinStreamsGroup(String groupId, StreamsGroupHeartbeatRequest.Subtopology subtopology) {
        return StreamsGroupHeartbeatRequest.builder()
                .groupId(groupId)
                .memberId("m")
                .processId("p")
                .rebalanceTimeoutMs(1000)
                .topology(new StreamsGroupHeartbeatRequest.Topology(0, List.of(subtopology)))
                .activeTasks(List.of())
                .standbyTasks(List.of())
                .warmupTasks(List.of())
                .build();
    }

    private static List<Row> transactions() {
        return List.of(
                row(
                                "FindCoordinator of a transaction",
                                (topic, version) -> findCoordinator(1, version),
                                transaction(DESCRIBE))
                        .versions(1, 99),
                row(
                        "InitProducerId for transactions",
                        (topic, version) -> InitProducerIdRequest.builder()
                                .transactionalId("x")
                                .build(),
                        transaction(WRITE)),
                row(
                                "AddPartitionsToTxn",
                                (topic, version) -> AddPartitionsToTxnRequest.builder()
                                        .v3AndBelowTransactionalId("x")
                                        .v3AndBelowTopics(List.of(AddPartitionsToTxnRequest.OldTopic.builder()
                                                .name(topic.name())
                                                .partitions(List.of(0))
                                                .build()))
                                        .build(),
                                transaction(WRITE),
                                topic(WRITE))
                        .versions(0, 3),
                row(
                                "AddPartitionsToTxn of brokers",
                                (topic, version) ->
                                        AddPartitionsToTxnRequest.builder().build(),
                                cluster(CLUSTER_ACTION))
                        .versions(4, 99),
                row(
                        "AddOffsetsToTxn",
                        (topic, version) -> AddOffsetsToTxnRequest.builder()
                                .transactionalId("x")
                                .groupId("g")
                                .build(),
                        transaction(WRITE),
                        group(READ)),
                row(
                        "TxnOffsetCommit",
                        (topic, version) -> TxnOffsetCommitRequest.builder()
                                .transactionalId("x")
                                .groupId("g")
                                .topics(List.of(TxnOffsetCommitRequest.Topic.builder()
                                        .name(topic.name())
                                        .topicId(topic.id())
                                        .partitions(List.of(TxnOffsetCommitRequest.Partition.builder()
                                                .build()))
                                        .build()))
                                .build(),
                        transaction(WRITE),
                        group(READ),
                        topic(READ)),
                row(
                        "EndTxn",
                        (topic, version) ->
                                EndTxnRequest.builder().transactionalId("x").build(),
                        transaction(WRITE)),
                row(
                                "WriteTxnMarkers",
                                (topic, version) -> WriteTxnMarkersRequest.builder()
                                        .markers(List.of(WriteTxnMarkersRequest.Marker.builder()
                                                .producerId(-1)
                                                .topics(List.of(WriteTxnMarkersRequest.Topic.builder()
                                                        .name(topic.name())
                                                        .partitionIndexes(List.of(0))
                                                        .build()))
                                                .build()))
                                        .build(),
                                cluster(CLUSTER_ACTION))
                        .or(cluster(ALTER)),
                row(
                        "DescribeTransactions",
                        (topic, version) -> DescribeTransactionsRequest.builder()
                                .transactionalIds(List.of("x"))
                                .build(),
                        transaction(DESCRIBE)));
    }

    private static List<Row> cluster() {
        return List.of(
                // Earlier versions have no error code and list nothing.
                row(
                                "DescribeLogDirs",
                                (topic, version) ->
                                        DescribeLogDirsRequest.builder().build(),
                                cluster(DESCRIBE))
                        .versions(3, 99),
                row(
                        "ListPartitionReassignments",
                        (topic, version) ->
                                ListPartitionReassignmentsRequest.builder().build(),
                        cluster(DESCRIBE)),
                row(
                        "DescribeAcls",
                        (topic, version) -> DescribeAclsRequest.builder().build(),
                        cluster(DESCRIBE)),
                row(
                        "DescribeQuorum",
                        (topic, version) -> DescribeQuorumRequest.builder().build(),
                        cluster(DESCRIBE)),
                row(
                        "DescribeReplicas",
                        (topic, version) -> DescribeReplicasRequest.builder().build(),
                        cluster(DESCRIBE)),
                row(
                        "AlterPartitionReassignments",
                        (topic, version) ->
                                AlterPartitionReassignmentsRequest.builder().build(),
                        cluster(ALTER)),
                row(
                        "AddRaftVoter",
                        (topic, version) -> AddRaftVoterRequest.builder().build(),
                        cluster(ALTER)),
                row(
                        "RemoveRaftVoter",
                        (topic, version) -> RemoveRaftVoterRequest.builder().build(),
                        cluster(ALTER)),
                row(
                        "UnregisterBroker",
                        (topic, version) -> UnregisterBrokerRequest.builder().build(),
                        cluster(ALTER)),
                row(
                        "UpdateFeatures",
                        (topic, version) -> UpdateFeaturesRequest.builder().build(),
                        cluster(ALTER)),
                row(
                        "SetBrokerState",
                        (topic, version) -> SetBrokerStateRequest.builder().build(),
                        cluster(ALTER)),
                row(
                        "DescribeClients",
                        (topic, version) -> DescribeClientsRequest.builder().build(),
                        cluster(DESCRIBE)),
                row(
                        "DescribeClientMetrics",
                        (topic, version) ->
                                DescribeClientMetricsRequest.builder().build(),
                        cluster(DESCRIBE)),
                row(
                        "ExplainAccess",
                        (topic, version) -> ExplainAccessRequest.builder()
                                .operation(READ.code())
                                .resourceType(ResourceType.TOPIC.code())
                                .resourceName("t")
                                .build(),
                        cluster(DESCRIBE)),
                row(
                        "DescribeBrokerStatus",
                        (topic, version) ->
                                DescribeBrokerStatusRequest.builder().build(),
                        cluster(DESCRIBE)),
                row(
                        "DescribeMemory",
                        (topic, version) -> DescribeMemoryRequest.builder().build(),
                        cluster(DESCRIBE)),
                row(
                        "DescribeTraffic",
                        (topic, version) -> DescribeTrafficRequest.builder().build(),
                        cluster(DESCRIBE)),
                row(
                        "DescribeTopicRules",
                        (topic, version) -> DescribeTopicRulesRequest.builder().build(),
                        cluster(DESCRIBE)),
                row(
                        "DescribeBalance",
                        (topic, version) -> DescribeBalanceRequest.builder().build(),
                        cluster(DESCRIBE)),
                row(
                        "ListSavedTopics",
                        (topic, version) -> ListSavedTopicsRequest.builder().build(),
                        cluster(ALTER)),
                row(
                                "ListSavedTopics by name",
                                (topic, version) -> ListSavedTopicsRequest.builder()
                                        .name(topic.name())
                                        .build(),
                                topic(READ),
                                topic(DELETE))
                        .or(cluster(ALTER)),
                row(
                        "RestoreTopic",
                        (topic, version) ->
                                RestoreTopicRequest.builder().name(topic.name()).build(),
                        cluster(ALTER)),
                row(
                        "RescueTopic",
                        (topic, version) -> RescueTopicRequest.builder()
                                .name(topic.name())
                                .newName(topic.name())
                                .build(),
                        cluster(ALTER),
                        topic(READ)),
                row(
                        "RestoreCluster",
                        (topic, version) -> RestoreClusterRequest.builder().build(),
                        cluster(ALTER)),
                row(
                        "DescribeSavedTopic",
                        (topic, version) -> DescribeSavedTopicRequest.builder().build(),
                        cluster(ALTER)),
                row(
                        "CheckRestore",
                        (topic, version) -> CheckRestoreRequest.builder().build(),
                        cluster(ALTER)),
                row(
                        "DescribeCut",
                        (topic, version) ->
                                DescribeCutRequest.builder().clusterId("other").build(),
                        cluster(ALTER)),
                row("RequestCut", (topic, version) -> new RequestCutRequest(true), cluster(DESCRIBE)),
                row("DeclareStoreLost", (topic, version) -> new DeclareStoreLostRequest(true), cluster(ALTER)),
                row(
                        "FinishRestore",
                        (topic, version) -> FinishRestoreRequest.builder().build(),
                        cluster(ALTER)),
                row(
                        "RestoreSchemas",
                        (topic, version) -> RestoreSchemasRequest.builder().build(),
                        cluster(ALTER)),
                row(
                        "VerifyRemote",
                        (topic, version) -> VerifyRemoteRequest.builder()
                                .topic(topic.name())
                                .build(),
                        topic(READ)),
                row(
                                "VerifyBackup of a topic",
                                (topic, version) -> VerifyBackupRequest.builder()
                                        .topicId(topic.id())
                                        .build(),
                                topic(DESCRIBE))
                        .or(cluster(DESCRIBE)),
                row(
                        "VerifyBackup",
                        (topic, version) -> VerifyBackupRequest.builder().build(),
                        cluster(DESCRIBE)),
                row(
                        "AlterMirror",
                        (topic, version) ->
                                AlterMirrorRequest.builder().dryRun(true).build(),
                        cluster(ALTER)),
                row(
                        "DescribeMirrors",
                        (topic, version) -> DescribeMirrorsRequest.builder().build(),
                        cluster(DESCRIBE)),
                row(
                        "ReportReturn",
                        (topic, version) -> ReportReturnRequest.builder().build(),
                        cluster(DESCRIBE)),
                row(
                        "DigestMirror",
                        (topic, version) -> DigestMirrorRequest.builder()
                                .topic(topic.name())
                                .build(),
                        cluster(DESCRIBE),
                        topic(READ)),
                row(
                        "Rebalance",
                        (topic, version) ->
                                RebalanceRequest.builder().dryRun(true).build(),
                        cluster(ALTER)),
                row(
                        "ForceReplica",
                        (topic, version) -> ForceReplicaRequest.builder().build(),
                        cluster(ALTER)),
                row(
                        "DescribeUserScramCredentials",
                        (topic, version) ->
                                DescribeUserScramCredentialsRequest.builder().build(),
                        cluster(DESCRIBE)),
                row(
                        "AlterUserScramCredentials",
                        (topic, version) -> new AlterUserScramCredentialsRequest(
                                List.of(new AlterUserScramCredentialsRequest.Deletion("nobody", (byte) 1)), List.of()),
                        cluster(ALTER)),
                row(
                        "DescribeClientQuotas",
                        (topic, version) ->
                                DescribeClientQuotasRequest.builder().build(),
                        cluster(DESCRIBE_CONFIGS)),
                row(
                        "AlterClientQuotas",
                        (topic, version) -> new AlterClientQuotasRequest(
                                List.of(AlterClientQuotasRequest.Entry.builder().build()), true),
                        cluster(ALTER_CONFIGS)),
                row(
                        "RangeChecksum",
                        (topic, version) -> RangeChecksumRequest.builder().build(),
                        cluster(CLUSTER_ACTION)),
                row(
                        "ElectLeaders",
                        (topic, version) -> ElectLeadersRequest.builder()
                                .topicPartitions(List.of(ElectLeadersRequest.Topic.builder()
                                        .topic(topic.name())
                                        .partitions(List.of(0))
                                        .build()))
                                .build(),
                        cluster(ALTER)),
                row(
                        "AlterReplicaLogDirs",
                        (topic, version) -> AlterReplicaLogDirsRequest.builder()
                                .dirs(List.of(AlterReplicaLogDirsRequest.LogDir.builder()
                                        .path("/data")
                                        .topics(List.of(AlterReplicaLogDirsRequest.Topic.builder()
                                                .name(topic.name())
                                                .partitions(List.of(0))
                                                .build()))
                                        .build()))
                                .build(),
                        cluster(ALTER)),
                row(
                        "CreateAcls",
                        (topic, version) -> CreateAclsRequest.builder()
                                .creations(List.of(
                                        CreateAclsRequest.Creation.builder().build()))
                                .build(),
                        cluster(ALTER)),
                row(
                        "DeleteAcls",
                        (topic, version) -> DeleteAclsRequest.builder()
                                .filters(List.of(
                                        DeleteAclsRequest.Filter.builder().build()))
                                .build(),
                        cluster(ALTER)));
    }

    public static ProduceRequest produce(Target topic, boolean transactional) {
        try (RecordBatchBuilder batch = new RecordBatchBuilder(HeapAllocator.INSTANCE)) {
            if (transactional) {
                batch.producer(7, (short) 0, 0).transactional();
            }
            return ProduceRequest.builder()
                    .transactionalId(transactional ? "x" : null)
                    .acks((short) -1)
                    .timeoutMs(1_000)
                    .topicData(List.of(new ProduceRequest.Topic(
                            topic.name(),
                            topic.id(),
                            List.of(new ProduceRequest.Partition(
                                    0, batch.append(0, "k", "v").build())))))
                    .build();
        }
    }

    static FetchRequest.Builder fetch(Target topic) {
        return FetchRequest.builder()
                .topics(List.of(new FetchRequest.Topic(
                        topic.name(),
                        topic.id(),
                        List.of(FetchRequest.Partition.builder()
                                .partitionMaxBytes(1_000)
                                .build()))));
    }

    private static FindCoordinatorRequest findCoordinator(int type, int version) {
        FindCoordinatorRequest.Builder request =
                FindCoordinatorRequest.builder().keyType((byte) type);
        return (version < 4 ? request.key("x") : request.coordinatorKeys(List.of("x"))).build();
    }

    static Row row(String title, BiFunction<Target, Integer, ApiMessage> request, Right... rights) {
        return new Row(title, request, List.of(rights), List.of(), 0, 99);
    }

    public static Right topic(Operation operation) {
        return new Right(operation, ResourceType.TOPIC);
    }

    public static Right group(Operation operation) {
        return new Right(operation, ResourceType.GROUP);
    }

    static Right transaction(Operation operation) {
        return new Right(operation, ResourceType.TRANSACTIONAL_ID);
    }

    static Right cluster(Operation operation) {
        return new Right(operation, ResourceType.CLUSTER);
    }
}
