package io.flotilla.broker.api.sharegroup;

import io.flotilla.broker.group.SeekLog;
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
import io.flotilla.wire.message.AlterShareGroupOffsetsRequest;
import io.flotilla.wire.message.AlterShareGroupOffsetsResponse;
import io.flotilla.wire.message.AlterShareGroupOffsetsResponse.Partition;
import io.flotilla.wire.message.AlterShareGroupOffsetsResponse.Topic;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** AlterShareGroupOffsets: sets the start offsets of an empty or paused group, and creates a missing group if there is an offset to set. */
public final class AlterShareGroupOffsetsHandler
        implements Handler<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse> {
    private static final UUID NO_TOPIC_ID = new UUID(0, 0);

    private final ShareGroupCalls groups;
    private final ShareOffsets offsets;
    private final MetadataCache metadata;

    public AlterShareGroupOffsetsHandler(ShareGroupCalls groups, ShareOffsets offsets, MetadataCache metadata) {
        this.groups = groups;
        this.offsets = offsets;
        this.metadata = metadata;
    }

    /** The handler checks the topics. */
    @Override
    public Access<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse> access() {
        return Access.resource(Operation.READ, ResourceType.GROUP, AlterShareGroupOffsetsRequest::groupId);
    }

    @Override
    public CompletableFuture<AlterShareGroupOffsetsResponse> handle(
            RequestContext context, AlterShareGroupOffsetsRequest request) {
        Map<PartitionId, Long> starts = new LinkedHashMap<>();
        List<Topic> results = new ArrayList<>();
        for (AlterShareGroupOffsetsRequest.Topic asked : request.topics()) {
            boolean allowed = context.permissions().check(Operation.READ, ResourceType.TOPIC, asked.topicName());
            TopicInfo topic = allowed ? metadata.image().topic(asked.topicName()) : null;
            UUID topicId = topic == null ? NO_TOPIC_ID : topic.id();
            List<Partition> partitions = new ArrayList<>();
            for (AlterShareGroupOffsetsRequest.Partition partition : asked.partitions()) {
                Partition result =
                        allowed ? validate(topic, partition) : refused(partition, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
                partitions.add(result);
                if (result.errorCode() == ErrorCode.NONE.code()) {
                    starts.put(new PartitionId(topicId, partition.partitionIndex()), partition.startOffset());
                }
            }
            results.add(new Topic(asked.topicName(), topicId, partitions));
        }
        String groupId = request.groupId();
        CompletableFuture<?> altered = starts.isEmpty() && !groupId.isEmpty()
                ? groups.read(groupId, share -> share.checkEmpty(groupId))
                : groups.whileEmpty(context.principal(), groupId, true, () -> seek(context, groupId, starts));
        return altered.thenApply(done -> AlterShareGroupOffsetsResponse.builder()
                        .responses(results)
                        .build())
                .exceptionally(ShareGroupCalls.refusal((error, message) -> error(context, request, error, message)));
    }

    private CompletableFuture<?> seek(RequestContext context, String groupId, Map<PartitionId, Long> starts) {
        return offsets.list(groupId).thenCompose(before -> {
            SeekLog log = new SeekLog(groupId, context.principal());
            starts.forEach((id, offset) -> {
                TopicInfo topic = metadata.image().topic(id.topicId());
                ShareOffsets.Position old = before.get(id);
                if (topic != null) {
                    log.add(topic.name(), id.partition(), old == null ? -1 : old.startOffset(), offset);
                }
            });
            log.write();
            return offsets.reset(groupId, starts);
        });
    }

    private static Partition validate(@Nullable TopicInfo topic, AlterShareGroupOffsetsRequest.Partition partition) {
        if (topic == null || !topic.hasPartition(partition.partitionIndex())) {
            return refused(partition, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        }
        return partition.startOffset() < -1
                ? new Partition(
                        partition.partitionIndex(),
                        ErrorCode.INVALID_REQUEST.code(),
                        "The start offset must be 0 or more, or -1 for share.auto.offset.reset to decide.")
                : Partition.builder().partitionIndex(partition.partitionIndex()).build();
    }

    private static Partition refused(AlterShareGroupOffsetsRequest.Partition partition, ErrorCode error) {
        return new Partition(partition.partitionIndex(), error.code(), error.message());
    }

    @Override
    public List<Change> changes(AlterShareGroupOffsetsRequest request, AlterShareGroupOffsetsResponse response) {
        List<Change> changes = new ArrayList<>();
        // A response has the request's partitions in their order, or none.
        for (int t = 0; t < response.responses().size(); t++) {
            Topic topic = response.responses().get(t);
            for (int p = 0; p < topic.partitions().size(); p++) {
                AlterShareGroupOffsetsRequest.Partition asked =
                        request.topics().get(t).partitions().get(p);
                changes.add(new Change(
                        ResourceType.GROUP.name(),
                        request.groupId(),
                        "start offset of " + topic.topicName() + "-" + asked.partitionIndex() + ": seek to "
                                + asked.startOffset(),
                        topic.partitions().get(p).errorCode()));
            }
        }
        return changes.isEmpty()
                ? List.of(new Change(ResourceType.GROUP.name(), request.groupId(), "", response.errorCode()))
                : changes;
    }
}
