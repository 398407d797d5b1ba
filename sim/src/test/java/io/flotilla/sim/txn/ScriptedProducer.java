package io.flotilla.sim.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.CalmCluster;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.AddOffsetsToTxnRequest;
import io.flotilla.wire.message.AddOffsetsToTxnResponse;
import io.flotilla.wire.message.AddPartitionsToTxnRequest;
import io.flotilla.wire.message.AddPartitionsToTxnResponse;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.DeleteTopicsRequest;
import io.flotilla.wire.message.DeleteTopicsResponse;
import io.flotilla.wire.message.DescribeTransactionsRequest;
import io.flotilla.wire.message.DescribeTransactionsResponse;
import io.flotilla.wire.message.EndTxnRequest;
import io.flotilla.wire.message.EndTxnResponse;
import io.flotilla.wire.message.InitProducerIdRequest;
import io.flotilla.wire.message.InitProducerIdResponse;
import io.flotilla.wire.message.OffsetFetchRequest;
import io.flotilla.wire.message.OffsetFetchResponse;
import io.flotilla.wire.message.ProduceRequest;
import io.flotilla.wire.message.ProduceResponse;
import io.flotilla.wire.message.TxnOffsetCommitRequest;
import io.flotilla.wire.message.TxnOffsetCommitResponse;
import io.flotilla.wire.message.WriteTxnMarkersRequest;
import io.flotilla.wire.message.WriteTxnMarkersResponse;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** A transactional producer that sends single requests when a test says so. Its coordinator is broker 1, that of its group broker 2. */
public final class ScriptedProducer {
    static final String ID = "tx";
    static final String GROUP = "g";
    public static final String TOPIC = "t";
    static final int COORDINATOR = 1;
    public static final int GROUP_COORDINATOR = 2;

    private final CalmCluster cluster;
    int coordinator = COORDINATOR;
    long id = 1;
    short epoch;

    /** Of the markers that it writes. */
    int coordinatorEpoch = 1;

    /** How requests from version 6 of TxnOffsetCommit on name the topic. */
    UUID topicId = new UUID(0, 0);

    public ScriptedProducer(CalmCluster cluster) {
        this.cluster = cluster;
    }

    /** Creates the internal topics, and the topic with one partition on these brokers. */
    public void createTopics(Integer... replicas) {
        create("__transaction_state", COORDINATOR);
        create("__consumer_offsets", GROUP_COORDINATOR);
        create(TOPIC, replicas);
        cluster.run(500);
    }

    private void create(String name, Integer... replicas) {
        CreateTopicsRequest create = CreateTopicsRequest.builder()
                .topics(List.of(CreateTopicsRequest.Topic.builder()
                        .name(name)
                        .numPartitions(-1)
                        .replicationFactor((short) -1)
                        .assignments(List.of(new CreateTopicsRequest.Assignment(0, List.of(replicas))))
                        .build()))
                .build();
        assertThat(cluster.ask(
                        create,
                        CreateTopicsResponse.class,
                        answer -> answer.topics().get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);
    }

    public void deleteTopic(String name) {
        DeleteTopicsRequest delete = DeleteTopicsRequest.builder()
                .topics(List.of(DeleteTopicsRequest.Topic.builder().name(name).build()))
                .timeoutMs(5_000)
                .build();
        assertThat(cluster.ask(
                        delete,
                        DeleteTopicsResponse.class,
                        answer -> answer.responses().get(0).errorCode()))
                .isEqualTo(ErrorCode.NONE);
    }

    public ErrorCode init() {
        InitProducerIdRequest request = InitProducerIdRequest.builder()
                .transactionalId(ID)
                .transactionTimeoutMs(600_000)
                .build();
        InitProducerIdResponse response = ask(coordinator, request, 5, InitProducerIdResponse.class);
        if (response.errorCode() == 0) {
            id = response.producerId();
            epoch = response.producerEpoch();
        }
        return ErrorCode.of(response.errorCode());
    }

    public List<ErrorCode> addPartitions(int version, String... topics) {
        AddPartitionsToTxnRequest request = AddPartitionsToTxnRequest.builder()
                .v3AndBelowTransactionalId(ID)
                .v3AndBelowProducerId(id)
                .v3AndBelowProducerEpoch(epoch)
                .v3AndBelowTopics(Stream.of(topics)
                        .map(topic -> new AddPartitionsToTxnRequest.OldTopic(topic, List.of(0)))
                        .toList())
                .build();
        return ask(coordinator, request, version, AddPartitionsToTxnResponse.class).resultsByTopicV3AndBelow().stream()
                .map(topic -> ErrorCode.of(topic.resultsByPartition().get(0).partitionErrorCode()))
                .toList();
    }

    public ErrorCode addOffsets() {
        AddOffsetsToTxnRequest request = new AddOffsetsToTxnRequest(ID, id, epoch, GROUP);
        return ErrorCode.of(
                ask(coordinator, request, 4, AddOffsetsToTxnResponse.class).errorCode());
    }

    public CompletableFuture<ErrorCode> produce(int broker, int version, int sequence) {
        ByteBuf batch;
        try (RecordBatchBuilder builder = new RecordBatchBuilder(UnpooledByteBufAllocator.DEFAULT)) {
            batch = builder.producer(id, epoch, sequence)
                    .transactional()
                    .append(1, "key", "value")
                    .build();
        }
        ProduceRequest request = ProduceRequest.builder()
                .transactionalId(ID)
                .acks((short) -1)
                .timeoutMs(15_000)
                .topicData(List.of(ProduceRequest.Topic.builder()
                        .name(TOPIC)
                        .partitionData(List.of(new ProduceRequest.Partition(0, batch)))
                        .build()))
                .build();
        return cluster.call(
                broker,
                request,
                version,
                ProduceResponse.class,
                answer -> ErrorCode.of(
                        answer.responses().get(0).partitionResponses().get(0).errorCode()));
    }

    public CompletableFuture<ErrorCode> commitOffset(int version, long offset) {
        return commitOffset(version, offset, -1, "");
    }

    CompletableFuture<ErrorCode> commitOffset(int version, long offset, int generation, String memberId) {
        TxnOffsetCommitRequest request = new TxnOffsetCommitRequest(
                ID,
                GROUP,
                id,
                epoch,
                generation,
                memberId,
                null,
                List.of(new TxnOffsetCommitRequest.Topic(
                        TOPIC, topicId, List.of(new TxnOffsetCommitRequest.Partition(0, offset, -1, null)))));
        return cluster.call(
                GROUP_COORDINATOR,
                request,
                version,
                TxnOffsetCommitResponse.class,
                answer ->
                        ErrorCode.of(answer.topics().get(0).partitions().get(0).errorCode()));
    }

    public OffsetFetchResponse.Partition fetchOffset(boolean requireStable) {
        OffsetFetchRequest request = OffsetFetchRequest.builder()
                .groupId(GROUP)
                .topics(List.of(new OffsetFetchRequest.Topic(TOPIC, List.of(0))))
                .requireStable(requireStable)
                .build();
        return ask(GROUP_COORDINATOR, request, 7, OffsetFetchResponse.class)
                .topics()
                .get(0)
                .partitions()
                .get(0);
    }

    public ErrorCode end(int version, boolean commit) {
        EndTxnResponse response =
                ask(coordinator, new EndTxnRequest(ID, id, epoch, commit), version, EndTxnResponse.class);
        if (response.producerId() >= 0) {
            id = response.producerId();
            epoch = response.producerEpoch();
        }
        return ErrorCode.of(response.errorCode());
    }

    /** Aborts as an operator's tool does, so also while a request of this producer waits. */
    ErrorCode writeAbortMarker(int broker, String topic) {
        return cluster.await(writeAbortMarkers(broker, topic, List.of(0))).get(0);
    }

    CompletableFuture<List<ErrorCode>> writeAbortMarkers(int broker, String topic, List<Integer> partitions) {
        WriteTxnMarkersRequest request = new WriteTxnMarkersRequest(List.of(new WriteTxnMarkersRequest.Marker(
                id, epoch, false, List.of(new WriteTxnMarkersRequest.Topic(topic, partitions)), coordinatorEpoch, (byte)
                        0)));
        return cluster.callAsOperator(
                broker,
                request,
                2,
                WriteTxnMarkersResponse.class,
                answer -> answer.markers().get(0).topics().get(0).partitions().stream()
                        .map(partition -> ErrorCode.of(partition.errorCode()))
                        .toList());
    }

    public DescribeTransactionsResponse.Transaction describe() {
        return ask(
                        coordinator,
                        new DescribeTransactionsRequest(List.of(ID), false),
                        0,
                        DescribeTransactionsResponse.class)
                .transactionStates()
                .get(0);
    }

    public <R extends ApiMessage> R ask(int broker, ApiMessage request, int version, Class<R> type) {
        return cluster.await(cluster.call(broker, request, version, type, answer -> answer));
    }
}
