package io.flotilla.broker.sharestate;

import io.flotilla.broker.internaltopic.CoordinatorClient;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.message.DescribeQueueStartsRequest;
import io.flotilla.wire.message.DescribeQueueStartsResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Asks a share group's coordinator where the group starts in partitions without state. The group's reset policy decides in those that an
 * answer lacks. Thread-safe; futures fail as those of {@link CoordinatorClient} do.
 */
public record QueueStarts(CoordinatorClient groupCoordinator, MetadataCache metadata) {
    /** Waits until the partition's start is known. */
    CompletableFuture<ShareState> of(ShareKey key) {
        PartitionId partition = key.partition();
        return ask(
                        key.groupId(),
                        List.of(new DescribeQueueStartsRequest.Partition(partition.topicId(), partition.partition())))
                .thenApply(starts -> starts.getOrDefault(partition, ShareState.UNSTARTED));
    }

    /** Returns the starts that are known now, whether or not the partitions have state. */
    CompletableFuture<Map<PartitionId, ShareState>> all(String groupId) {
        return ask(groupId, null);
    }

    private CompletableFuture<Map<PartitionId, ShareState>> ask(
            String groupId, @Nullable List<DescribeQueueStartsRequest.Partition> partitions) {
        MetadataImage image = metadata.image();
        if (!image.features().allows(FormatGate.GROUP_STARTS) || image.topic(TopicNames.CONSUMER_OFFSETS) == null) {
            return CompletableFuture.completedFuture(Map.of());
        }
        var request = new DescribeQueueStartsRequest(groupId, partitions);
        return groupCoordinator
                .call(groupId, ApiKey.DESCRIBE_QUEUE_STARTS, request, DescribeQueueStartsResponse::errorCode)
                .thenApply(response -> {
                    Map<PartitionId, ShareState> starts = new LinkedHashMap<>();
                    response.starts()
                            .forEach(start -> starts.put(
                                    new PartitionId(start.topicId(), start.partition()),
                                    ShareState.startingAt(start.offset())));
                    return starts;
                });
    }
}
