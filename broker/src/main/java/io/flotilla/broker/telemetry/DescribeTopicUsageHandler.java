package io.flotilla.broker.telemetry;

import io.flotilla.broker.clients.TopicUsage;
import io.flotilla.broker.env.FairWorkers;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeTopicUsageRequest;
import io.flotilla.wire.message.DescribeTopicUsageResponse;
import io.flotilla.wire.message.DescribeTopicUsageResponse.ReaderLag;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** DescribeTopicUsage (32200): who writes to a topic and reads it through this broker. */
public final class DescribeTopicUsageHandler implements Handler<DescribeTopicUsageRequest, DescribeTopicUsageResponse> {
    private final TopicUsage usage;
    private final Function<UUID, CompletableFuture<List<ReaderLag>>> lags;
    private final MetadataCache metadata;
    private final FairWorkers worker;

    /** @param lags of the readers without a group, by topic id */
    public DescribeTopicUsageHandler(
            TopicUsage usage,
            Function<UUID, CompletableFuture<List<ReaderLag>>> lags,
            MetadataCache metadata,
            FairWorkers worker) {
        this.usage = usage;
        this.lags = lags;
        this.metadata = metadata;
        this.worker = worker;
    }

    @Override
    public Access<DescribeTopicUsageRequest, DescribeTopicUsageResponse> access() {
        return Access.resource(Operation.DESCRIBE_CONFIGS, ResourceType.TOPIC, DescribeTopicUsageRequest::topic);
    }

    @Override
    public CompletableFuture<DescribeTopicUsageResponse> handle(
            RequestContext context, DescribeTopicUsageRequest request) {
        TopicInfo topic = metadata.image().topic(request.topic());
        if (topic == null) {
            throw new ApiException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "This broker does not know the topic");
        }
        return WorkerTasks.take(
                        worker,
                        context.principal().name(),
                        () -> usage.describe(topic.id(), BrokerRacks.of(metadata.image())))
                .thenCombine(
                        lags.apply(topic.id()),
                        (own, readers) -> new DescribeTopicUsageResponse(
                                own.errorCode(),
                                own.topicId(),
                                own.watchedMs(),
                                own.clients(),
                                own.brokerRacks(),
                                readers));
    }
}
