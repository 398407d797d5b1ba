package io.flotilla.broker.api.data;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.replica.ReplicaWrites.ActiveProducer;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.Repeats;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeProducersRequest;
import io.flotilla.wire.message.DescribeProducersResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * DescribeProducers (61), version 0: the idempotent producers a partition remembers (KIP-664). Any replica answers, from its
 * own log.
 */
public final class DescribeProducersHandler implements Handler<DescribeProducersRequest, DescribeProducersResponse> {
    private final Partitions partitions;

    public DescribeProducersHandler(Partitions partitions) {
        this.partitions = partitions;
    }

    @Override
    public CompletableFuture<DescribeProducersResponse> handle(
            RequestContext context, DescribeProducersRequest request) {
        Repeats repeats = new Repeats();
        MetadataImage image = partitions.image();
        return Futures.gather(request.topics(), topic -> {
                    TopicInfo info = image.topic(topic.name());
                    String problem = TopicNames.problem(topic.name());
                    return Futures.gather(
                                    repeats.within(topic.name()).limit(topic.partitionIndexes(), index -> index),
                                    partition -> problem == null
                                            ? describe(info, partition)
                                            : CompletableFuture.completedFuture(
                                                    refused(partition, ErrorCode.INVALID_TOPIC_EXCEPTION, problem)))
                            .thenApply(answers -> new DescribeProducersResponse.Topic(topic.name(), answers));
                })
                .thenApply(DescribeProducersHandler::response);
    }

    private CompletableFuture<DescribeProducersResponse.Partition> describe(TopicInfo topic, int partition) {
        Partitions.Found found = partitions.find(topic, false, partition);
        if (found.error() != ErrorCode.NONE) {
            return CompletableFuture.completedFuture(
                    refused(partition, found.error(), found.error().message()));
        }
        ReplicaView replica = found.replica();
        return replica.ask(() -> CompletableFuture.completedFuture(describe(replica, partition)));
    }

    private static DescribeProducersResponse.Partition describe(ReplicaView replica, int partition) {

        return DescribeProducersResponse.Partition.builder()
                .partitionIndex(partition)
                .activeProducers(replica.writes().producers().stream()
                        .map(DescribeProducersHandler::producer)
                        .toList())
                .build();
    }

    private static DescribeProducersResponse.Producer producer(ActiveProducer producer) {
        return DescribeProducersResponse.Producer.builder()
                .producerId(producer.last().producerId())
                .producerEpoch(producer.last().epoch())
                .lastSequence(producer.last().lastSequence())
                .lastTimestamp(producer.last().lastTimestamp())
                .coordinatorEpoch(producer.coordinatorEpoch())
                .currentTxnStartOffset(producer.transactionStart())
                .build();
    }

    private static DescribeProducersResponse.Partition refused(int partition, ErrorCode error, String message) {
        return DescribeProducersResponse.Partition.builder()
                .partitionIndex(partition)
                .errorCode(error.code())
                .errorMessage(message)
                .build();
    }

    private static DescribeProducersResponse response(List<DescribeProducersResponse.Topic> topics) {
        return DescribeProducersResponse.builder().topics(topics).build();
    }

    @Override
    public Access<DescribeProducersRequest, DescribeProducersResponse> access() {
        return Access.each(
                DescribeProducersRequest::topics,
                Access.right(Operation.READ, ResourceType.TOPIC, DescribeProducersRequest.Topic::name),
                (request, part) -> new DescribeProducersRequest(part),
                (a, b) -> new DescribeProducersResponse(0, Access.concat(a.topics(), b.topics())));
    }

    @Override
    public DescribeProducersResponse error(
            RequestContext context, DescribeProducersRequest request, ErrorCode error, String message) {
        return response(request.topics().stream()
                .map(topic -> new DescribeProducersResponse.Topic(
                        topic.name(),
                        topic.partitionIndexes().stream()
                                .map(partition -> refused(partition, error, message))
                                .toList()))
                .toList());
    }
}
