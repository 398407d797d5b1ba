package io.flotilla.broker.api.group;

import io.flotilla.broker.api.data.EpochZero;
import io.flotilla.broker.api.data.Partitions;
import io.flotilla.broker.config.PauseSetting;
import io.flotilla.broker.group.CommitCommand;
import io.flotilla.broker.group.CommitCommand.OffsetToCommit;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.group.classic.MemberIdentity;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.Leaders;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.broker.security.audit.Change;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.OffsetCommitRequest;
import io.flotilla.wire.message.OffsetCommitResponse;
import io.flotilla.wire.message.RedriveGroups;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * OffsetCommit. v2 to v4 may ask for a retention of their own, v6 brings leader epochs (KIP-320), v7 static members (KIP-345), v9
 * GROUP_ID_NOT_FOUND, v10 topic ids instead of names (KIP-848). Offsets of partitions that do not exist are refused one by one.
 *
 * <p>An offset is kept for the topic that has the name here. Where that was deleted and made again, and this broker did not know it
 * yet, the offset goes with the former topic: the client is told that there is no such topic, and commits again.
 */
public final class OffsetCommitHandler implements Handler<OffsetCommitRequest, OffsetCommitResponse> {
    private static final int GROUP_ID_NOT_FOUND_SINCE = 9;
    private static final int TOPIC_IDS_SINCE = 10;

    private final GroupCoordinators coordinators;
    private final MetadataCache metadata;
    private final Leaders leaders;
    private final Supplier<CompletableFuture<Void>> caughtUp;

    /**
     * @param caughtUp completes, on any thread, once the metadata here tells of all topics that this broker has heard of otherwise;
     *     fails when that cannot be found out now
     */
    public OffsetCommitHandler(
            GroupCoordinators coordinators,
            MetadataCache metadata,
            Leaders leaders,
            Supplier<CompletableFuture<Void>> caughtUp) {
        this.coordinators = coordinators;
        this.metadata = metadata;
        this.leaders = leaders;
        this.caughtUp = caughtUp;
    }

    @Override
    public CompletableFuture<OffsetCommitResponse> handle(RequestContext context, OffsetCommitRequest request) {
        boolean byId = context.apiVersion() >= TOPIC_IDS_SINCE;
        MetadataImage image = metadata.image();
        List<TopicInfo> known = new ArrayList<>(request.topics().size());
        List<ErrorCode> missing = new ArrayList<>(request.topics().size());
        ErrorCode unknownTopic = byId ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
        List<OffsetToCommit> offsets = new ArrayList<>();
        for (OffsetCommitRequest.Topic asked : request.topics()) {
            TopicInfo topic = byId ? image.topic(asked.topicId()) : image.topic(asked.name());
            boolean allowed = Partitions.allows(context.permissions(), Operation.READ, topic, asked.name(), byId);
            topic = allowed ? topic : null;
            known.add(topic);
            missing.add(allowed ? unknownTopic : ErrorCode.TOPIC_AUTHORIZATION_FAILED);
            for (OffsetCommitRequest.Partition partition : asked.partitions()) {
                if (exists(topic, partition)) {
                    offsets.add(toCommit(topic, partition));
                }
            }
        }
        CommitCommand command = new CommitCommand(
                request.groupId(),
                new MemberIdentity(request.memberId(), request.groupInstanceId()),
                request.generationIdOrMemberEpoch(),
                request.retentionTimeMs(),
                context.apiVersion() >= GROUP_ID_NOT_FOUND_SINCE,
                offsets);
        boolean seeks = isSeek(context, request) && !RedriveGroups.includes(request.groupId());
        // Offsets are kept in the order they came, so the metadata is looked at again afterwards. Whoever has read a
        // new topic has heard of its leader, who told this broker too, and before the offset was committed.
        return GroupCalls.reply(
                coordinators
                        .submit(request.groupId(), machine -> {
                            machine.calledBy(request.groupId(), context.principal());
                            return seeks ? machine.seek(command, context.principal()) : machine.commit(command);
                        })
                        .thenCompose(results -> caughtUp.get().handle((nothing, failure) -> results)),
                results -> response(request, known, results, missing));
    }

    /** The handler checks the topics, which a request may name by id. */
    @Override
    public Access<OffsetCommitRequest, OffsetCommitResponse> access() {
        return Access.resource(Operation.READ, ResourceType.GROUP, OffsetCommitRequest::groupId);
    }

    @Override
    public OffsetCommitResponse error(
            RequestContext context, OffsetCommitRequest request, ErrorCode error, String message) {
        ErrorCode told = error == ErrorCode.MESSAGE_TOO_LARGE ? ErrorCode.INVALID_COMMIT_OFFSET_SIZE : error;
        return OffsetCommitResponse.builder()
                .topics(request.topics().stream()
                        .map(topic -> topic(topic, partition -> told))
                        .toList())
                .build();
    }

    /** Consumers that assign their own partitions send the same request all the time, so only the client id tells an operator's tool. */
    private boolean isSeek(RequestContext context, OffsetCommitRequest request) {
        return request.generationIdOrMemberEpoch() < 0
                && (context.isFromTool()
                        || PauseSetting.of(metadata.image().groupConfigs(request.groupId()))
                                .indefinite());
    }

    /** A seek is one change for each outcome. Applications also use Kafka's admin client, some for every commit. */
    @Override
    public List<Change> changes(RequestContext context, OffsetCommitRequest request, OffsetCommitResponse response) {
        if (!isSeek(context, request)) {
            return List.of();
        }
        Map<Short, StringJoiner> steps = new TreeMap<>();
        for (int t = 0; t < request.topics().size(); t++) {
            OffsetCommitRequest.Topic asked = request.topics().get(t);
            for (int p = 0; p < asked.partitions().size(); p++) {
                OffsetCommitRequest.Partition partition = asked.partitions().get(p);
                short error = response.topics().get(t).partitions().get(p).errorCode();
                steps.computeIfAbsent(error, first -> new StringJoiner(", ", "seek ", ""))
                        .add(name(context, asked) + "-" + partition.partitionIndex() + " to "
                                + partition.committedOffset());
            }
        }
        steps.remove(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code());
        return steps.entrySet().stream()
                .map(outcome -> new Change(
                        ResourceType.GROUP.name(),
                        request.groupId(),
                        outcome.getValue().toString(),
                        outcome.getKey(),
                        !context.isFromOwnTool()))
                .toList();
    }

    private String name(RequestContext context, OffsetCommitRequest.Topic asked) {
        if (context.apiVersion() < TOPIC_IDS_SINCE) {
            return asked.name();
        }
        TopicInfo topic = metadata.image().topic(asked.topicId());
        return topic == null ? asked.topicId().toString() : topic.name();
    }

    private static boolean exists(TopicInfo topic, OffsetCommitRequest.Partition partition) {
        return topic != null && topic.hasPartition(partition.partitionIndex());
    }

    private OffsetToCommit toCommit(TopicInfo topic, OffsetCommitRequest.Partition partition) {
        return new OffsetToCommit(
                new TopicPartition(topic.name(), topic.id(), partition.partitionIndex()),
                partition.committedOffset(),
                EpochZero.forCommit(
                        partition.committedLeaderEpoch(),
                        new PartitionId(topic.id(), partition.partitionIndex()),
                        leaders),
                partition.committedMetadata());
    }

    /**
     * @param known for each topic asked; null if it is unknown or denied
     * @param results of the partitions that exist, in the order asked
     * @param missing for each topic asked, its error if it is not known
     */
    private OffsetCommitResponse response(
            OffsetCommitRequest request, List<TopicInfo> known, List<ErrorCode> results, List<ErrorCode> missing) {
        MetadataImage image = metadata.image();
        Iterator<ErrorCode> next = results.iterator();
        List<OffsetCommitResponse.Topic> topics = new ArrayList<>(known.size());
        for (int i = 0; i < known.size(); i++) {
            TopicInfo topic = known.get(i);
            boolean isGone = topic == null || image.topic(topic.id()) == null;
            ErrorCode unknown = isGone ? missing.get(i) : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
            topics.add(topic(request.topics().get(i), partition -> {
                ErrorCode result = exists(topic, partition) ? next.next() : unknown;
                return isGone ? unknown : result;
            }));
        }
        return OffsetCommitResponse.builder().topics(topics).build();
    }

    private static OffsetCommitResponse.Topic topic(
            OffsetCommitRequest.Topic asked, Function<OffsetCommitRequest.Partition, ErrorCode> error) {
        return OffsetCommitResponse.Topic.builder()
                .name(asked.name())
                .topicId(asked.topicId())
                .partitions(asked.partitions().stream()
                        .map(partition -> OffsetCommitResponse.Partition.builder()
                                .partitionIndex(partition.partitionIndex())
                                .errorCode(error.apply(partition).code())
                                .build())
                        .toList())
                .build();
    }
}
