package io.flotilla.broker.api.sharegroup;

import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.broker.sharestate.ShareOffsets;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DeleteShareGroupOffsetsRequest;
import io.flotilla.wire.message.DeleteShareGroupOffsetsResponse;
import io.flotilla.wire.message.DeleteShareGroupOffsetsResponse.Topic;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** DeleteShareGroupOffsets: deletes the state that a group without members has in some topics. */
public final class DeleteShareGroupOffsetsHandler
        implements Handler<DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponse> {
    private final ShareGroupCalls groups;
    private final ShareOffsets offsets;
    private final MetadataCache metadata;

    public DeleteShareGroupOffsetsHandler(ShareGroupCalls groups, ShareOffsets offsets, MetadataCache metadata) {
        this.groups = groups;
        this.offsets = offsets;
        this.metadata = metadata;
    }

    /** The handler checks the topics. */
    @Override
    public Access<DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponse> access() {
        return Access.resource(Operation.DELETE, ResourceType.GROUP, DeleteShareGroupOffsetsRequest::groupId);
    }

    @Override
    public CompletableFuture<DeleteShareGroupOffsetsResponse> handle(
            RequestContext context, DeleteShareGroupOffsetsRequest request) {
        return groups.ifEnabled(() -> offsets.list(request.groupId()))
                .thenCompose(positions -> delete(context, request, positions.keySet()))
                .exceptionally(ShareGroupCalls.refusal((error, message) -> error(context, request, error, message)));
    }

    private CompletableFuture<DeleteShareGroupOffsetsResponse> delete(
            RequestContext context, DeleteShareGroupOffsetsRequest request, Set<PartitionId> stored) {
        Set<UUID> withState = stored.stream().map(PartitionId::topicId).collect(Collectors.toSet());
        List<Topic> results = request.topics().stream()
                .map(topic -> validate(context, topic.topicName(), withState))
                .toList();
        List<UUID> deleted = results.stream()
                .filter(topic -> topic.errorCode() == ErrorCode.NONE.code())
                .map(Topic::topicId)
                .toList();
        return groups.whileEmpty(
                        context.principal(),
                        request.groupId(),
                        false,
                        () -> groups.forgetStarts(request.groupId(), deleted)
                                .thenCompose(done -> offsets.deleteTopics(request.groupId(), deleted)))
                .thenApply(done -> DeleteShareGroupOffsetsResponse.builder()
                        .responses(results)
                        .build());
    }

    private Topic validate(RequestContext context, String name, Set<UUID> withState) {
        if (!context.permissions().check(Operation.READ, ResourceType.TOPIC, name)) {
            return refused(name, ErrorCode.TOPIC_AUTHORIZATION_FAILED, ErrorCode.TOPIC_AUTHORIZATION_FAILED.message());
        }
        TopicInfo topic = metadata.image().topic(name);
        if (topic == null) {
            return refused(name, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.message());
        }
        return withState.contains(topic.id())
                ? Topic.builder().topicName(name).topicId(topic.id()).build()
                : refused(name, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "The group has no offsets in this topic.");
    }

    private static Topic refused(String name, ErrorCode error, String message) {
        return Topic.builder()
                .topicName(name)
                .errorCode(error.code())
                .errorMessage(message)
                .build();
    }

    @Override
    public List<Change> changes(DeleteShareGroupOffsetsRequest request, DeleteShareGroupOffsetsResponse response) {
        return response.responses().isEmpty()
                ? List.of(new Change(ResourceType.GROUP.name(), request.groupId(), "", response.errorCode()))
                : response.responses().stream()
                        .map(topic -> new Change(
                                ResourceType.GROUP.name(),
                                request.groupId(),
                                "offsets of " + topic.topicName(),
                                topic.errorCode()))
                        .toList();
    }
}
