package io.flotilla.broker.api.sharegroup;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.internaltopic.LogBounds;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.AnswerLimit;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.Repeats;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.sharestate.ShareOffsets;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeShareGroupOffsetsRequest;
import io.flotilla.wire.message.DescribeShareGroupOffsetsResponse;
import io.flotilla.wire.message.DescribeShareGroupOffsetsResponse.Group;
import io.flotilla.wire.message.DescribeShareGroupOffsetsResponse.Partition;
import io.flotilla.wire.message.DescribeShareGroupOffsetsResponse.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * DescribeShareGroupOffsets: start offsets and, from v1, lag (KIP-1226). A partition without state or a known start has start offset -1. The lag is -1
 * then, and while the partition has no leader to tell its end.
 */
public final class DescribeShareGroupOffsetsHandler
        implements Handler<DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponse> {
    private static final int LAG_SINCE = 1;
    private static final UUID NO_TOPIC_ID = new UUID(0, 0);
    private static final String NO_HEAP = "The response does not fit the broker's heap. Ask for fewer groups at once.";

    /** Until its answer is built, a group takes more heap here than at its coordinator. */
    private static final int GROUPS_AT_ONCE = 32;

    private final ShareGroupCalls groups;
    private final ShareOffsets offsets;
    private final LogBounds logs;
    private final MetadataCache metadata;

    public DescribeShareGroupOffsetsHandler(
            ShareGroupCalls groups, ShareOffsets offsets, LogBounds logs, MetadataCache metadata) {
        this.groups = groups;
        this.offsets = offsets;
        this.logs = logs;
        this.metadata = metadata;
    }

    /** The handler checks the topics. */
    @Override
    public Access<DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponse> access() {
        return Access.each(
                DescribeShareGroupOffsetsRequest::groups,
                Access.right(Operation.DESCRIBE, ResourceType.GROUP, DescribeShareGroupOffsetsRequest.Group::groupId),
                (request, part) -> new DescribeShareGroupOffsetsRequest(part, request.includeStates()),
                (a, b) -> new DescribeShareGroupOffsetsResponse(0, Access.concat(a.groups(), b.groups())));
    }

    @Override
    public CompletableFuture<DescribeShareGroupOffsetsResponse> handle(
            RequestContext context, DescribeShareGroupOffsetsRequest request) {
        var asked = new Repeats().limit(request.groups(), DescribeShareGroupOffsetsRequest.Group::groupId);
        AnswerLimit limit = groups.newAnswerLimit();
        return Futures.gatherInSlices(
                        context.loop(),
                        asked,
                        GROUPS_AT_ONCE,
                        group -> limit.ask(
                                () -> describe(context, group, request.includeStates()),
                                DescribeShareGroupOffsetsHandler::weight,
                                () -> refused(group, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, NO_HEAP)))
                .thenApply(described -> new DescribeShareGroupOffsetsResponse(0, described));
    }

    /** Returns the heap of an answer, in partitions without a state. */
    private static long weight(Group answer) {
        return answer.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .mapToLong(each -> 1 + (each.state() == null ? 0 : each.state().length / AnswerLimit.PARTITION_BYTES))
                .sum();
    }

    private CompletableFuture<Group> describe(
            RequestContext context, DescribeShareGroupOffsetsRequest.Group group, boolean withStates) {
        return groups.ifEnabled(() -> offsets.list(group.groupId(), withStates))
                .thenCompose(positions -> describe(context, group, positions))
                .exceptionally(ShareGroupCalls.refusal((error, message) -> refused(group, error, message)));
    }

    private CompletableFuture<Group> describe(
            RequestContext context,
            DescribeShareGroupOffsetsRequest.Group group,
            Map<PartitionId, ShareOffsets.Position> positions) {
        MetadataImage image = metadata.image();
        List<DescribeShareGroupOffsetsRequest.Topic> topics = group.topics() == null
                ? visibleTopics(positions.keySet(), image, context.permissions())
                : group.topics();
        return logs.ends(context.apiVersion() >= LAG_SINCE ? positions.keySet() : List.of())
                .thenApply(ends -> topics.stream()
                        .map(topic ->
                                context.permissions().check(Operation.DESCRIBE, ResourceType.TOPIC, topic.topicName())
                                        ? describe(topic, image.topic(topic.topicName()), positions, ends)
                                        : withoutState(topic, ErrorCode.TOPIC_AUTHORIZATION_FAILED))
                        .toList())
                .thenApply(described -> Group.builder()
                        .groupId(group.groupId())
                        .topics(described)
                        .build());
    }

    private static List<DescribeShareGroupOffsetsRequest.Topic> visibleTopics(
            Set<PartitionId> partitions, MetadataImage image, Permissions permissions) {
        SortedMap<String, List<Integer>> topics = new TreeMap<>();
        for (PartitionId partition : new TreeSet<>(partitions)) {
            TopicInfo topic = image.topic(partition.topicId());
            if (topic != null && permissions.has(Operation.DESCRIBE, ResourceType.TOPIC, topic.name())) {
                topics.computeIfAbsent(topic.name(), name -> new ArrayList<>()).add(partition.partition());
            }
        }
        return topics.entrySet().stream()
                .map(topic -> new DescribeShareGroupOffsetsRequest.Topic(topic.getKey(), topic.getValue()))
                .toList();
    }

    private static Topic describe(
            DescribeShareGroupOffsetsRequest.Topic asked,
            @Nullable TopicInfo topic,
            Map<PartitionId, ShareOffsets.Position> positions,
            Map<PartitionId, Long> ends) {
        if (topic == null) {
            return withoutState(asked, ErrorCode.NONE);
        }
        List<Partition> partitions = new ArrayList<>();
        for (int number : asked.partitions()) {
            PartitionId id = new PartitionId(topic.id(), number);
            ShareOffsets.Position position = positions.get(id);
            Long end = ends.get(id);
            Partition.Builder partition = unstarted(number);
            if (position != null && position.startOffset() >= 0) {
                partition
                        .startOffset(position.startOffset())
                        .leaderEpoch(Math.max(0, position.leaderEpoch()))
                        .lag(end == null ? -1 : position.lag(end))
                        .state(
                                position.state() == null
                                        ? null
                                        : position.state().encode());
            }
            partitions.add(partition.build());
        }
        return new Topic(topic.name(), topic.id(), partitions);
    }

    private static Topic withoutState(DescribeShareGroupOffsetsRequest.Topic topic, ErrorCode error) {
        return new Topic(
                topic.topicName(),
                NO_TOPIC_ID,
                topic.partitions().stream()
                        .map(number -> unstarted(number).errorCode(error.code()).build())
                        .toList());
    }

    private static Partition.Builder unstarted(int number) {
        return Partition.builder().partitionIndex(number).startOffset(-1);
    }

    @Override
    public DescribeShareGroupOffsetsResponse error(
            RequestContext context, DescribeShareGroupOffsetsRequest request, ErrorCode error, String message) {
        return new DescribeShareGroupOffsetsResponse(
                0,
                request.groups().stream()
                        .map(group -> refused(group, error, message))
                        .toList());
    }

    private static Group refused(DescribeShareGroupOffsetsRequest.Group group, ErrorCode error, String message) {
        return new Group(group.groupId(), List.of(), error.code(), message);
    }
}
