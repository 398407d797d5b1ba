package io.flotilla.wire.frame;

import io.flotilla.wire.message.AddOffsetsToTxnRequest;
import io.flotilla.wire.message.AddPartitionsToTxnRequest;
import io.flotilla.wire.message.AddRaftVoterRequest;
import io.flotilla.wire.message.AddressTicketRequest;
import io.flotilla.wire.message.AlterClientQuotasRequest;
import io.flotilla.wire.message.AlterConfigsRequest;
import io.flotilla.wire.message.AlterMirrorRequest;
import io.flotilla.wire.message.AlterPartitionReassignmentsRequest;
import io.flotilla.wire.message.AlterReplicaLogDirsRequest;
import io.flotilla.wire.message.AlterShareGroupOffsetsRequest;
import io.flotilla.wire.message.AlterUserScramCredentialsRequest;
import io.flotilla.wire.message.Api;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ApiVersionsRequest;
import io.flotilla.wire.message.AppendStateLogRequest;
import io.flotilla.wire.message.AssignmentReachedRequest;
import io.flotilla.wire.message.BrokerStatusRequest;
import io.flotilla.wire.message.CheckRestoreRequest;
import io.flotilla.wire.message.ConsumerGroupDescribeRequest;
import io.flotilla.wire.message.ConsumerGroupHeartbeatRequest;
import io.flotilla.wire.message.CopyGroupOffsetsRequest;
import io.flotilla.wire.message.CreateAclsRequest;
import io.flotilla.wire.message.CreatePartitionsRequest;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.DeleteAclsRequest;
import io.flotilla.wire.message.DeleteGroupsRequest;
import io.flotilla.wire.message.DeleteRecordsRequest;
import io.flotilla.wire.message.DeleteShareGroupOffsetsRequest;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.DescribeAclsRequest;
import io.flotilla.wire.message.DescribeBackupRequest;
import io.flotilla.wire.message.DescribeBalanceRequest;
import io.flotilla.wire.message.DescribeBrokerStatusRequest;
import io.flotilla.wire.message.DescribeClientMetricsRequest;
import io.flotilla.wire.message.DescribeClientQuotasRequest;
import io.flotilla.wire.message.DescribeClientsRequest;
import io.flotilla.wire.message.DescribeClusterRequest;
import io.flotilla.wire.message.DescribeConfigsRequest;
import io.flotilla.wire.message.DescribeExpiredRequest;
import io.flotilla.wire.message.DescribeGroupPauseRequest;
import io.flotilla.wire.message.DescribeGroupsRequest;
import io.flotilla.wire.message.DescribeLogDirsRequest;
import io.flotilla.wire.message.DescribeMemoryRequest;
import io.flotilla.wire.message.DescribeMirrorsRequest;
import io.flotilla.wire.message.DescribeProducersRequest;
import io.flotilla.wire.message.DescribeQueueRequest;
import io.flotilla.wire.message.DescribeQuorumRequest;
import io.flotilla.wire.message.DescribeRemoteRequest;
import io.flotilla.wire.message.DescribeReplicasRequest;
import io.flotilla.wire.message.DescribeSavedTopicRequest;
import io.flotilla.wire.message.DescribeShareGroupOffsetsRequest;
import io.flotilla.wire.message.DescribeTablesRequest;
import io.flotilla.wire.message.DescribeTopicPartitionsRequest;
import io.flotilla.wire.message.DescribeTrafficRequest;
import io.flotilla.wire.message.DescribeTransactionsRequest;
import io.flotilla.wire.message.DescribeUserScramCredentialsRequest;
import io.flotilla.wire.message.DigestMirrorRequest;
import io.flotilla.wire.message.ElectLeadersRequest;
import io.flotilla.wire.message.EndTxnRequest;
import io.flotilla.wire.message.ExplainAccessRequest;
import io.flotilla.wire.message.ExportTableRequest;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FindCoordinatorRequest;
import io.flotilla.wire.message.FinishRestoreRequest;
import io.flotilla.wire.message.ForceReplicaRequest;
import io.flotilla.wire.message.ForwardRequest;
import io.flotilla.wire.message.GetTelemetrySubscriptionsRequest;
import io.flotilla.wire.message.HeartbeatRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import io.flotilla.wire.message.InitProducerIdRequest;
import io.flotilla.wire.message.JoinGroupRequest;
import io.flotilla.wire.message.LeaveGroupRequest;
import io.flotilla.wire.message.ListBlockedQueuesRequest;
import io.flotilla.wire.message.ListConfigResourcesRequest;
import io.flotilla.wire.message.ListGroupsRequest;
import io.flotilla.wire.message.ListIdleGroupsRequest;
import io.flotilla.wire.message.ListOffsetsRequest;
import io.flotilla.wire.message.ListPartitionReassignmentsRequest;
import io.flotilla.wire.message.ListReadersRequest;
import io.flotilla.wire.message.ListSavedTopicsRequest;
import io.flotilla.wire.message.ListTransactionsRequest;
import io.flotilla.wire.message.MalformedMessageException;
import io.flotilla.wire.message.MeasureLagRequest;
import io.flotilla.wire.message.MetadataBegunRequest;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.message.OffsetCommitRequest;
import io.flotilla.wire.message.OffsetDeleteRequest;
import io.flotilla.wire.message.OffsetFetchRequest;
import io.flotilla.wire.message.OffsetForLeaderEpochRequest;
import io.flotilla.wire.message.PeerFrameRequest;
import io.flotilla.wire.message.PeerHelloRequest;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProducerIdBlockRequest;
import io.flotilla.wire.message.PushTelemetryRequest;
import io.flotilla.wire.message.RangeChecksumRequest;
import io.flotilla.wire.message.ReadCommittedRequest;
import io.flotilla.wire.message.ReadShareStateRequest;
import io.flotilla.wire.message.ReadStateLogRequest;
import io.flotilla.wire.message.RebalanceRequest;
import io.flotilla.wire.message.RegisterBrokerRequest;
import io.flotilla.wire.message.RelayRequest;
import io.flotilla.wire.message.RemoveRaftVoterRequest;
import io.flotilla.wire.message.RescueTopicRequest;
import io.flotilla.wire.message.RestoreClusterRequest;
import io.flotilla.wire.message.RestoreSchemasRequest;
import io.flotilla.wire.message.RestoreTopicRequest;
import io.flotilla.wire.message.SaslAuthenticateRequest;
import io.flotilla.wire.message.SaslHandshakeRequest;
import io.flotilla.wire.message.SetBrokerStateRequest;
import io.flotilla.wire.message.SetClientAddressRequest;
import io.flotilla.wire.message.ShareAcknowledgeRequest;
import io.flotilla.wire.message.ShareFetchRequest;
import io.flotilla.wire.message.ShareGroupDescribeRequest;
import io.flotilla.wire.message.ShareGroupHeartbeatRequest;
import io.flotilla.wire.message.ShareOffsetsRequest;
import io.flotilla.wire.message.StreamsGroupDescribeRequest;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest;
import io.flotilla.wire.message.StreamsGroupTopologyDescriptionUpdateRequest;
import io.flotilla.wire.message.SyncGroupRequest;
import io.flotilla.wire.message.TransactionOutcomesRequest;
import io.flotilla.wire.message.TransferLeaderRequest;
import io.flotilla.wire.message.TxnOffsetCommitRequest;
import io.flotilla.wire.message.UnregisterBrokerRequest;
import io.flotilla.wire.message.UpdateFeaturesRequest;
import io.flotilla.wire.message.VerifyBackupRequest;
import io.flotilla.wire.message.VerifyRemoteRequest;
import io.flotilla.wire.message.VerifyTableRequest;
import io.flotilla.wire.message.WriteShareStateRequest;
import io.flotilla.wire.message.WriteTxnMarkersRequest;
import io.netty.buffer.ByteBuf;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The APIs this module has definitions for, in the order of their numbers. Which of them a broker offers is for its handlers
 * to say.
 */
public enum ApiKey {
    PRODUCE(ProduceRequest.API),
    FETCH(FetchRequest.API),
    LIST_OFFSETS(ListOffsetsRequest.API),
    METADATA(MetadataRequest.API),
    OFFSET_COMMIT(OffsetCommitRequest.API),
    OFFSET_FETCH(OffsetFetchRequest.API),
    FIND_COORDINATOR(FindCoordinatorRequest.API),
    JOIN_GROUP(JoinGroupRequest.API),
    HEARTBEAT(HeartbeatRequest.API),
    LEAVE_GROUP(LeaveGroupRequest.API),
    SYNC_GROUP(SyncGroupRequest.API),
    DESCRIBE_GROUPS(DescribeGroupsRequest.API),
    LIST_GROUPS(ListGroupsRequest.API),
    SASL_HANDSHAKE(SaslHandshakeRequest.API),
    API_VERSIONS(ApiVersionsRequest.API),
    CREATE_TOPICS(CreateTopicsRequest.API),
    DELETE_TOPICS(DeleteTopicsRequest.API),
    DELETE_RECORDS(DeleteRecordsRequest.API),
    INIT_PRODUCER_ID(InitProducerIdRequest.API),
    OFFSET_FOR_LEADER_EPOCH(OffsetForLeaderEpochRequest.API),
    ADD_PARTITIONS_TO_TXN(AddPartitionsToTxnRequest.API),
    ADD_OFFSETS_TO_TXN(AddOffsetsToTxnRequest.API),
    END_TXN(EndTxnRequest.API),
    WRITE_TXN_MARKERS(WriteTxnMarkersRequest.API),
    TXN_OFFSET_COMMIT(TxnOffsetCommitRequest.API),
    DESCRIBE_ACLS(DescribeAclsRequest.API),
    CREATE_ACLS(CreateAclsRequest.API),
    DELETE_ACLS(DeleteAclsRequest.API),
    DESCRIBE_CONFIGS(DescribeConfigsRequest.API),
    ALTER_CONFIGS(AlterConfigsRequest.API),
    ALTER_REPLICA_LOG_DIRS(AlterReplicaLogDirsRequest.API),
    DESCRIBE_LOG_DIRS(DescribeLogDirsRequest.API),
    SASL_AUTHENTICATE(SaslAuthenticateRequest.API),
    CREATE_PARTITIONS(CreatePartitionsRequest.API),
    DELETE_GROUPS(DeleteGroupsRequest.API),
    ELECT_LEADERS(ElectLeadersRequest.API),
    INCREMENTAL_ALTER_CONFIGS(IncrementalAlterConfigsRequest.API),
    ALTER_PARTITION_REASSIGNMENTS(AlterPartitionReassignmentsRequest.API),
    LIST_PARTITION_REASSIGNMENTS(ListPartitionReassignmentsRequest.API),
    OFFSET_DELETE(OffsetDeleteRequest.API),
    DESCRIBE_CLIENT_QUOTAS(DescribeClientQuotasRequest.API),
    ALTER_CLIENT_QUOTAS(AlterClientQuotasRequest.API),
    DESCRIBE_USER_SCRAM_CREDENTIALS(DescribeUserScramCredentialsRequest.API),
    ALTER_USER_SCRAM_CREDENTIALS(AlterUserScramCredentialsRequest.API),
    DESCRIBE_QUORUM(DescribeQuorumRequest.API),
    UPDATE_FEATURES(UpdateFeaturesRequest.API),
    DESCRIBE_CLUSTER(DescribeClusterRequest.API),
    DESCRIBE_PRODUCERS(DescribeProducersRequest.API),
    UNREGISTER_BROKER(UnregisterBrokerRequest.API),
    DESCRIBE_TRANSACTIONS(DescribeTransactionsRequest.API),
    LIST_TRANSACTIONS(ListTransactionsRequest.API),
    CONSUMER_GROUP_HEARTBEAT(ConsumerGroupHeartbeatRequest.API),
    CONSUMER_GROUP_DESCRIBE(ConsumerGroupDescribeRequest.API),
    GET_TELEMETRY_SUBSCRIPTIONS(GetTelemetrySubscriptionsRequest.API),
    PUSH_TELEMETRY(PushTelemetryRequest.API),
    LIST_CONFIG_RESOURCES(ListConfigResourcesRequest.API),
    DESCRIBE_TOPIC_PARTITIONS(DescribeTopicPartitionsRequest.API),
    SHARE_GROUP_HEARTBEAT(ShareGroupHeartbeatRequest.API),
    SHARE_GROUP_DESCRIBE(ShareGroupDescribeRequest.API),
    SHARE_FETCH(ShareFetchRequest.API),
    SHARE_ACKNOWLEDGE(ShareAcknowledgeRequest.API),
    ADD_RAFT_VOTER(AddRaftVoterRequest.API),
    REMOVE_RAFT_VOTER(RemoveRaftVoterRequest.API),
    STREAMS_GROUP_HEARTBEAT(StreamsGroupHeartbeatRequest.API),
    STREAMS_GROUP_DESCRIBE(StreamsGroupDescribeRequest.API),
    DESCRIBE_SHARE_GROUP_OFFSETS(DescribeShareGroupOffsetsRequest.API),
    ALTER_SHARE_GROUP_OFFSETS(AlterShareGroupOffsetsRequest.API),
    DELETE_SHARE_GROUP_OFFSETS(DeleteShareGroupOffsetsRequest.API),
    STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE(StreamsGroupTopologyDescriptionUpdateRequest.API),
    PEER_HELLO(PeerHelloRequest.API),
    PEER_FRAME(PeerFrameRequest.API),
    FORWARD(ForwardRequest.API),
    RELAY(RelayRequest.API),
    BROKER_STATUS(BrokerStatusRequest.API),
    REGISTER_BROKER(RegisterBrokerRequest.API),
    PRODUCER_ID_BLOCK(ProducerIdBlockRequest.API),
    TRANSFER_LEADER(TransferLeaderRequest.API),
    ASSIGNMENT_REACHED(AssignmentReachedRequest.API),
    METADATA_BEGUN(MetadataBegunRequest.API),
    DESCRIBE_REPLICAS(DescribeReplicasRequest.API),
    FORCE_REPLICA(ForceReplicaRequest.API),
    READ_COMMITTED(ReadCommittedRequest.API),
    RANGE_CHECKSUM(RangeChecksumRequest.API),
    MEASURE_LAG(MeasureLagRequest.API),
    DESCRIBE_TRAFFIC(DescribeTrafficRequest.API),
    ADDRESS_TICKET(AddressTicketRequest.API),
    SET_CLIENT_ADDRESS(SetClientAddressRequest.API),
    TRANSACTION_OUTCOMES(TransactionOutcomesRequest.API),
    SET_BROKER_STATE(SetBrokerStateRequest.API),
    DESCRIBE_BALANCE(DescribeBalanceRequest.API),
    REBALANCE(RebalanceRequest.API),
    READ_SHARE_STATE(ReadShareStateRequest.API),
    WRITE_SHARE_STATE(WriteShareStateRequest.API),
    SHARE_OFFSETS(ShareOffsetsRequest.API),
    LIST_BLOCKED_QUEUES(ListBlockedQueuesRequest.API),
    DESCRIBE_QUEUE(DescribeQueueRequest.API),
    LIST_SAVED_TOPICS(ListSavedTopicsRequest.API),
    RESTORE_TOPIC(RestoreTopicRequest.API),
    VERIFY_REMOTE(VerifyRemoteRequest.API),
    DESCRIBE_REMOTE(DescribeRemoteRequest.API),
    RESTORE_CLUSTER(RestoreClusterRequest.API),
    RESTORE_SCHEMAS(RestoreSchemasRequest.API),
    DESCRIBE_BACKUP(DescribeBackupRequest.API),
    VERIFY_BACKUP(VerifyBackupRequest.API),
    ALTER_MIRROR(AlterMirrorRequest.API),
    DESCRIBE_MIRRORS(DescribeMirrorsRequest.API),
    DIGEST_MIRROR(DigestMirrorRequest.API),
    COPY_GROUP_OFFSETS(CopyGroupOffsetsRequest.API),
    DESCRIBE_CLIENTS(DescribeClientsRequest.API),
    DESCRIBE_CLIENT_METRICS(DescribeClientMetricsRequest.API),
    READ_STATE_LOG(ReadStateLogRequest.API),
    APPEND_STATE_LOG(AppendStateLogRequest.API),
    DESCRIBE_MEMORY(DescribeMemoryRequest.API),
    LIST_IDLE_GROUPS(ListIdleGroupsRequest.API),
    DESCRIBE_BROKER_STATUS(DescribeBrokerStatusRequest.API),
    EXPLAIN_ACCESS(ExplainAccessRequest.API),
    EXPORT_TABLE(ExportTableRequest.API),
    DESCRIBE_TABLES(DescribeTablesRequest.API),
    VERIFY_TABLE(VerifyTableRequest.API),
    RESCUE_TOPIC(RescueTopicRequest.API),
    DESCRIBE_SAVED_TOPIC(DescribeSavedTopicRequest.API),
    CHECK_RESTORE(CheckRestoreRequest.API),
    FINISH_RESTORE(FinishRestoreRequest.API),
    DESCRIBE_GROUP_PAUSE(DescribeGroupPauseRequest.API),
    LIST_READERS(ListReadersRequest.API),
    DESCRIBE_EXPIRED(DescribeExpiredRequest.API);

    /** Numbers from here on are Flotilla's own: spoken between brokers, unknown to Kafka. */
    public static final short LOWEST_PRIVATE = 32_000;

    /** Indexed by number, and null where no API has it. */
    private static final ApiKey[] BY_NUMBER = new ApiKey[Short.MAX_VALUE + 1];

    static {
        for (ApiKey key : values()) {
            BY_NUMBER[key.number()] = key;
        }
    }

    private final Api api;

    ApiKey(Api api) {
        this.api = api;
    }

    /** The API with a number as sent by a client, if it is known here. */
    public static Optional<ApiKey> of(int number) {
        return number < 0 || number >= BY_NUMBER.length ? Optional.empty() : Optional.ofNullable(BY_NUMBER[number]);
    }

    /** Whether only the brokers of a cluster speak it among themselves; Kafka has no such API. */
    public boolean isPrivate() {
        return number() >= LOWEST_PRIVATE;
    }

    public short number() {
        return api.key();
    }

    /** The API's name as in the protocol's documentation, for example {@code Fetch}. */
    public String title() {
        return api.name();
    }

    public short lowestVersion() {
        return api.lowestVersion();
    }

    public short highestVersion() {
        return api.highestVersion();
    }

    /**
     * The lowest version to name in an ApiVersions response. It is {@link #lowestVersion}, except that Produce claims
     * version 0, which librdkafka looks for before it uses newer ones (KAFKA-18659); such a request is still refused.
     */
    public short lowestAdvertisedVersion() {
        return this == PRODUCE ? 0 : lowestVersion();
    }

    /** Whether a request needs the buffer it was read from for as long as it lives; all but records is copied out of it. */
    public boolean requestHasRecords() {
        return api.requestHasRecords();
    }

    public boolean supports(short version) {
        return version >= lowestVersion() && version <= highestVersion();
    }

    /** The version of the {@code RequestHeader} before a request; also right for versions not known yet. */
    public short requestHeaderVersion(short version) {
        return (short) (isFlexible(version) ? 2 : 1);
    }

    /**
     * The version of the {@code ResponseHeader} before a response. ApiVersions always has version 0: whoever asks does not
     * know yet what the other side can read (KIP-511).
     */
    public short responseHeaderVersion(short version) {
        return (short) (isFlexible(version) && this != API_VERSIONS ? 1 : 0);
    }

    /**
     * Reads a request's body.
     *
     * @throws MalformedMessageException if the bytes are not such a request
     */
    public ApiMessage readRequest(ByteBuf in, short version) {
        return api.readRequest(in, version);
    }

    /** Like the shorter form, but returns null and consumes nothing if the request's lists have more than {@code maxElements} in all. */
    public @Nullable ApiMessage readRequest(ByteBuf in, short version, int maxElements) {
        return api.readRequest(in, version, maxElements);
    }

    /**
     * Reads a response's body.
     *
     * @throws MalformedMessageException if the bytes are not such a response
     */
    public ApiMessage readResponse(ByteBuf in, short version) {
        return api.responseReader().read(in, version);
    }

    private boolean isFlexible(short version) {
        return version >= api.lowestFlexibleVersion();
    }
}
