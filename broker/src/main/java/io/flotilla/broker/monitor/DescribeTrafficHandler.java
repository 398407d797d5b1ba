package io.flotilla.broker.monitor;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.replica.report.ReplicaMetrics;
import io.flotilla.broker.replica.report.TopicTraffic;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.wire.message.DescribeTrafficRequest;
import io.flotilla.wire.message.DescribeTrafficResponse;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** DescribeTraffic (32036): this broker's throughput and commit latency, read from the counters that the metrics keep anyway. */
public final class DescribeTrafficHandler implements Handler<DescribeTrafficRequest, DescribeTrafficResponse> {
    private final Metrics metrics;
    private final ReplicaMetrics replicas;
    private final Supplier<MetadataImage> images;
    private final Clock clock;

    public DescribeTrafficHandler(
            Metrics metrics, ReplicaMetrics replicas, Supplier<MetadataImage> images, Clock clock) {
        this.metrics = metrics;
        this.replicas = replicas;
        this.images = images;
        this.clock = clock;
    }

    @Override
    public Access<DescribeTrafficRequest, DescribeTrafficResponse> access() {
        return Access.cluster(Operation.DESCRIBE);
    }

    @Override
    public CompletableFuture<DescribeTrafficResponse> handle(RequestContext context, DescribeTrafficRequest request) {
        List<TopicTraffic> counted = replicas.ofUserTopics(images.get());
        return CompletableFuture.completedFuture(DescribeTrafficResponse.builder()
                .nanos(clock.nanoTime())
                .producedBytes(
                        counted.stream().mapToLong(TopicTraffic::producedBytes).sum())
                .producedRecords(counted.stream()
                        .mapToLong(TopicTraffic::producedRecords)
                        .sum())
                .fetchedBytes(
                        counted.stream().mapToLong(TopicTraffic::fetchedBytes).sum())
                .commits(metrics.commitBuckets().entrySet().stream()
                        .map(bucket -> new DescribeTrafficResponse.Bucket(bucket.getKey(), bucket.getValue()))
                        .toList())
                .topics(request.topicIds().stream().distinct().map(this::topic).toList())
                .build());
    }

    private DescribeTrafficResponse.Topic topic(UUID id) {
        return replicas.find(id)
                .map(traffic -> new DescribeTrafficResponse.Topic(id, traffic.producedBytes(), traffic.fetchedBytes()))
                .orElseGet(() -> new DescribeTrafficResponse.Topic(id, 0, 0));
    }
}
