package io.flotilla.broker.objectstore.api;

import io.flotilla.broker.api.admin.LogDirs;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.wire.message.DescribeTopicSizesRequest;
import io.flotilla.wire.message.DescribeTopicSizesResponse;
import io.flotilla.wire.message.DescribeTopicSizesResponse.Download;
import io.flotilla.wire.message.DescribeTopicSizesResponse.Replica;
import io.flotilla.wire.message.ReplicaCodes;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** DescribeTopicSizes (32210): the sizes of this broker's replicas, without the directories that DescribeLogDirs names. */
@NullMarked
public record DescribeTopicSizesHandler(LogDirs dirs, MetadataCache metadata, Replicas replicas)
        implements Handler<DescribeTopicSizesRequest, DescribeTopicSizesResponse> {
    @Override
    public Access<DescribeTopicSizesRequest, DescribeTopicSizesResponse> access() {
        return Access.checkedByHandler();
    }

    @Override
    public CompletableFuture<DescribeTopicSizesResponse> handle(
            RequestContext context, DescribeTopicSizesRequest request) {
        MetadataImage image = metadata.image();
        VisibleTopics visible = new VisibleTopics(context.permissions(), image);
        Set<PartitionId> wanted = request.topicIds().stream()
                .distinct()
                .filter(visible::contains)
                .map(image::topic)
                .filter(Objects::nonNull)
                .flatMap(topic ->
                        IntStream.range(0, topic.partitions()).mapToObj(number -> new PartitionId(topic.id(), number)))
                .collect(Collectors.toSet());
        List<Download> downloads = replicas.damaged().entrySet().stream()
                .filter(unopened -> wanted.contains(unopened.getKey())
                        && unopened.getValue().startsWith(ReplicaCodes.RESTORING))
                .map(unopened -> new Download(
                        unopened.getKey().topicId(), unopened.getKey().partition(), unopened.getValue()))
                .toList();
        return dirs.describe(wanted)
                .thenApply(found -> DescribeTopicSizesResponse.builder()
                        .replicas(found.stream()
                                .flatMap(dir -> dir.replicas().stream())
                                .map(size -> new Replica(
                                        size.partition().topicId(),
                                        size.partition().partition(),
                                        size.sizeBytes()))
                                .toList())
                        .downloads(downloads)
                        .build());
    }
}
