package io.flotilla.broker.api.share;

import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.share.SharePartitions;
import io.flotilla.wire.message.ListBlockedQueuesRequest;
import io.flotilla.wire.message.ListBlockedQueuesResponse;
import io.flotilla.wire.message.ListBlockedQueuesResponse.Queue;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** ListBlockedQueues (32063), for Flotilla's commands: the share partitions led here whose dead letters cannot be written, and the letters that wait for a redrive. */
public final class ListBlockedQueuesHandler implements Handler<ListBlockedQueuesRequest, ListBlockedQueuesResponse> {
    private final SharePartitions partitions;
    private final MetadataCache metadata;
    private final KeptLetters keptLetters;

    public ListBlockedQueuesHandler(SharePartitions partitions, MetadataCache metadata, KeptLetters keptLetters) {
        this.partitions = partitions;
        this.metadata = metadata;
        this.keptLetters = keptLetters;
    }

    @Override
    public Access<ListBlockedQueuesRequest, ListBlockedQueuesResponse> access() {
        return Access.checkedByHandler();
    }

    @Override
    public CompletableFuture<ListBlockedQueuesResponse> handle(
            RequestContext context, ListBlockedQueuesRequest request) {
        List<Queue> queues = new ArrayList<>();
        partitions.blocked().forEach((key, cause) -> {
            TopicInfo topic = metadata.image().topic(key.partition().topicId());
            if (topic != null && isVisible(context.permissions(), key.groupId(), topic.name())) {
                queues.add(
                        new Queue(key.groupId(), topic.name(), key.partition().partition(), cause));
            }
        });
        return keptLetters
                .count(topic -> isVisible(context.permissions(), topic.group(), topic.source()))
                .thenCombine(
                        keepsHidden(context.permissions(), request.redriveOf()),
                        (kept, hidden) -> ListBlockedQueuesResponse.builder()
                                .keepsHidden(hidden)
                                .queues(queues)
                                .kept(kept)
                                .build());
    }

    private CompletableFuture<Boolean> keepsHidden(Permissions permissions, String groupId) {
        if (groupId.isEmpty() || !permissions.has(Operation.DESCRIBE_CONFIGS, ResourceType.GROUP, groupId)) {
            return CompletableFuture.completedFuture(false);
        }
        return keptLetters
                .count(topic ->
                        topic.isOf(groupId) && !permissions.has(Operation.DESCRIBE, ResourceType.TOPIC, topic.name()))
                .thenApply(kept -> !kept.isEmpty());
    }

    /** DESCRIBE on the cluster already shows every group (ListGroups) and every partition (DescribeReplicas). */
    static boolean isVisible(Permissions permissions, String groupId, String topic) {
        return permissions.hasOnCluster(Operation.DESCRIBE)
                || (permissions.has(Operation.DESCRIBE, ResourceType.GROUP, groupId)
                        && permissions.has(Operation.DESCRIBE, ResourceType.TOPIC, topic));
    }
}
