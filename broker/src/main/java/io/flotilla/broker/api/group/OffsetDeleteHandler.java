package io.flotilla.broker.api.group;

import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.OffsetDeleteRequest;
import io.flotilla.wire.message.OffsetDeleteResponse;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** OffsetDelete (KIP-496): offsets of topics that nobody in the group reads any more. */
public final class OffsetDeleteHandler implements Handler<OffsetDeleteRequest, OffsetDeleteResponse> {
    private final GroupCoordinators coordinators;
    private final MetadataCache metadata;

    public OffsetDeleteHandler(GroupCoordinators coordinators, MetadataCache metadata) {
        this.coordinators = coordinators;
        this.metadata = metadata;
    }

    @Override
    public CompletableFuture<OffsetDeleteResponse> handle(RequestContext context, OffsetDeleteRequest request) {
        MetadataImage image = metadata.image();
        List<TopicPartition> partitions = new ArrayList<>();
        Set<String> denied = request.topics().stream()
                .map(OffsetDeleteRequest.Topic::name)
                .filter(name -> !context.permissions().check(Operation.READ, ResourceType.TOPIC, name))
                .collect(Collectors.toSet());
        for (OffsetDeleteRequest.Topic asked : request.topics()) {
            TopicInfo topic = denied.contains(asked.name()) ? null : image.topic(asked.name());
            asked.partitions().stream()
                    .filter(partition -> exists(topic, partition))
                    .forEach(partition ->
                            partitions.add(new TopicPartition(topic.name(), topic.id(), partition.partitionIndex())));
        }
        return GroupCalls.reply(
                coordinators.submitConfirmed(
                        request.groupId(), machine -> machine.deleteOffsets(request.groupId(), partitions)),
                result -> result.error() == ErrorCode.NONE
                        ? response(request, image, denied, result.each())
                        : error(context, request, result.error(), null));
    }

    /** The handler checks the topics. */
    @Override
    public Access<OffsetDeleteRequest, OffsetDeleteResponse> access() {
        return Access.resource(Operation.DELETE, ResourceType.GROUP, OffsetDeleteRequest::groupId);
    }

    @Override
    public List<Change> changes(OffsetDeleteRequest request, OffsetDeleteResponse response) {
        List<Change> changes = new ArrayList<>();
        response.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(partition -> changes.add(new Change(
                                ResourceType.GROUP.name(),
                                request.groupId(),
                                "offset of " + topic.name() + "-" + partition.partitionIndex(),
                                partition.errorCode()))));
        return changes.isEmpty()
                ? List.of(new Change(ResourceType.GROUP.name(), request.groupId(), "", response.errorCode()))
                : changes;
    }

    private static boolean exists(TopicInfo topic, OffsetDeleteRequest.Partition partition) {
        return topic != null && topic.hasPartition(partition.partitionIndex());
    }

    /** @param results of the partitions that exist, in the order asked */
    private static OffsetDeleteResponse response(
            OffsetDeleteRequest request, MetadataImage image, Set<String> denied, List<ErrorCode> results) {
        Iterator<ErrorCode> next = results.iterator();
        List<OffsetDeleteResponse.Topic> topics = new ArrayList<>();
        for (OffsetDeleteRequest.Topic asked : request.topics()) {
            boolean isDenied = denied.contains(asked.name());
            TopicInfo topic = isDenied ? null : image.topic(asked.name());
            ErrorCode missing = isDenied ? ErrorCode.TOPIC_AUTHORIZATION_FAILED : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
            topics.add(OffsetDeleteResponse.Topic.builder()
                    .name(asked.name())
                    .partitions(asked.partitions().stream()
                            .map(partition -> OffsetDeleteResponse.Partition.builder()
                                    .partitionIndex(partition.partitionIndex())
                                    .errorCode((exists(topic, partition) ? next.next() : missing).code())
                                    .build())
                            .toList())
                    .build());
        }
        return OffsetDeleteResponse.builder().topics(topics).build();
    }
}
