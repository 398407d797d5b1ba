package io.flotilla.broker.api.group;

import io.flotilla.broker.api.data.Partitions;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.group.GroupMachine;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.broker.internaltopic.Rewinds.CheckPendingException;
import io.flotilla.broker.lifecycle.Retry;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.AnswerLimit;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.Repeats;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.OffsetFetchRequest;
import io.flotilla.wire.message.OffsetFetchResponse;
import io.flotilla.wire.message.StartRuns;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * OffsetFetch. v2 may ask for all topics and has an error for the group, v5 brings leader epochs (KIP-320), v7 may insist on
 * stable offsets (KIP-447), v8 asks for several groups (KIP-709), v10 has topic ids (KIP-848). Inside
 * there is one form, v8's; older requests and responses are one group of it.
 *
 * <p>Asked by name, it tells the offsets of the topic that has the name now, so the metadata has to be up to date ({@link
 * io.flotilla.broker.request.UpToDateHandler}): where a topic was deleted and made again, consumers would else skip what is in the new one, or what was
 * committed for it would not be found.
 */
public final class OffsetFetchHandler implements Handler<OffsetFetchRequest, OffsetFetchResponse> {
    private static final int GROUP_ERROR_SINCE = 2;
    private static final int SEVERAL_GROUPS_SINCE = 8;
    private static final int TOPIC_IDS_SINCE = 10;
    private static final long NO_OFFSET = -1;
    private static final long CHECK_POLL_MS = 10;
    private static final int MAX_CHECK_POLLS = 50;

    private final GroupCoordinators coordinators;
    private final MetadataCache metadata;

    public OffsetFetchHandler(GroupCoordinators coordinators, MetadataCache metadata) {
        this.coordinators = coordinators;
        this.metadata = metadata;
    }

    @Override
    public CompletableFuture<OffsetFetchResponse> handle(RequestContext context, OffsetFetchRequest request) {
        boolean byId = context.apiVersion() >= TOPIC_IDS_SINCE;
        MetadataImage image = metadata.image();
        List<OffsetFetchRequest.Group> asked = limitRepeats(groups(context, request), byId);
        Function<OffsetFetchRequest.Group, CompletableFuture<OffsetFetchResponse.Group>> fetch =
                group -> fetchAllowed(context, group, image, byId, request);
        // Consumers name their partitions, and never wait for a turn.
        var fetched = asked.stream().allMatch(group -> group.topics() != null)
                ? Futures.gatherInSlices(context.loop(), asked, fetch)
                : copyEach(context, asked, fetch);
        return fetched.thenApply(groups -> response(context, request, groups));
    }

    private CompletableFuture<List<OffsetFetchResponse.Group>> copyEach(
            RequestContext context,
            List<OffsetFetchRequest.Group> groups,
            Function<OffsetFetchRequest.Group, CompletableFuture<OffsetFetchResponse.Group>> fetch) {
        AnswerLimit limit = new AnswerLimit(coordinators.copyableBytes());
        return coordinators.copyEach(
                context.loop(),
                groups,
                OffsetFetchRequest.Group::groupId,
                group -> limit.ask(
                        () -> fetch.apply(group),
                        found -> found.topics().stream()
                                .mapToLong(topic -> topic.partitions().size() + new StartRuns(topic.starts()).size())
                                .sum(),
                        () -> failed(group, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)));
    }

    @Override
    public Access<OffsetFetchRequest, OffsetFetchResponse> access() {
        return Access.checkedByHandler();
    }

    @Override
    public OffsetFetchResponse error(
            RequestContext context, OffsetFetchRequest request, ErrorCode error, String message) {
        return response(
                context,
                request,
                groups(context, request).stream()
                        .map(group -> failed(group, error))
                        .toList());
    }

    /** Partitions count too, because an offset's metadata may have kilobytes. */
    private static List<OffsetFetchRequest.Group> limitRepeats(List<OffsetFetchRequest.Group> groups, boolean byId) {
        Repeats repeats = new Repeats();
        return repeats.limit(groups, OffsetFetchRequest.Group::groupId).stream()
                .map(group -> limitRepeats(group, repeats.within(group.groupId()), byId))
                .toList();
    }

    private static OffsetFetchRequest.Group limitRepeats(
            OffsetFetchRequest.Group group, Repeats repeats, boolean byId) {
        if (group.topics() == null) {
            return group;
        }
        List<OffsetFetchRequest.GroupTopic> topics = new ArrayList<>();
        for (OffsetFetchRequest.GroupTopic topic : group.topics()) {
            Repeats ofTopic = repeats.within(byId ? topic.topicId().toString() : topic.name());
            topics.add(new OffsetFetchRequest.GroupTopic(
                    topic.name(), topic.topicId(), ofTopic.limit(topic.partitionIndexes(), index -> index)));
        }
        return new OffsetFetchRequest.Group(group.groupId(), group.memberId(), group.memberEpoch(), topics);
    }

    private CompletableFuture<OffsetFetchResponse.Group> fetchAllowed(
            RequestContext context,
            OffsetFetchRequest.Group group,
            MetadataImage image,
            boolean byId,
            OffsetFetchRequest request) {
        Permissions permissions = context.permissions();
        if (!permissions.check(Operation.DESCRIBE, ResourceType.GROUP, group.groupId())) {
            return CompletableFuture.completedFuture(failed(group, ErrorCode.GROUP_AUTHORIZATION_FAILED));
        }
        if (group.topics() == null) {
            return fetchAll(context.loop(), group, image, byId, request)
                    .thenApply(all -> with(
                            all,
                            all.topics().stream()
                                    .filter(topic ->
                                            permissions.has(Operation.DESCRIBE, ResourceType.TOPIC, topic.name()))
                                    .toList()));
        }
        List<OffsetFetchRequest.GroupTopic> allowed = new ArrayList<>();
        List<OffsetFetchResponse.GroupTopic> denied = new ArrayList<>();
        for (OffsetFetchRequest.GroupTopic asked : group.topics()) {
            TopicInfo topic = byId ? image.topic(asked.topicId()) : null;
            if (Partitions.allows(permissions, Operation.DESCRIBE, topic, asked.name(), byId)) {
                allowed.add(asked);
            } else {
                denied.add(topic(asked, ErrorCode.TOPIC_AUTHORIZATION_FAILED, () -> null));
            }
        }
        return fetch(
                        context.loop(),
                        OffsetFetchRequest.Group.builder()
                                .groupId(group.groupId())
                                .memberId(group.memberId())
                                .memberEpoch(group.memberEpoch())
                                .topics(allowed)
                                .build(),
                        image,
                        byId,
                        request.requireStable())
                .thenApply(found -> found.errorCode() == ErrorCode.NONE.code()
                        ? with(found, Access.concat(found.topics(), denied))
                        : found);
    }

    private static OffsetFetchResponse.Group with(
            OffsetFetchResponse.Group group, List<OffsetFetchResponse.GroupTopic> topics) {
        return new OffsetFetchResponse.Group(group.groupId(), topics, group.errorCode());
    }

    private CompletableFuture<OffsetFetchResponse.Group> fetch(
            EventLoop loop, OffsetFetchRequest.Group group, MetadataImage image, boolean byId, boolean requireStable) {
        List<TopicPartition> partitions = new ArrayList<>();
        for (OffsetFetchRequest.GroupTopic asked : group.topics()) {
            TopicInfo topic = byId ? image.topic(asked.topicId()) : image.topic(asked.name());
            if (topic != null || !byId) {
                String name = topic == null ? asked.name() : topic.name();
                asked.partitionIndexes()
                        .forEach(index -> partitions.add(
                                new TopicPartition(name, topic == null ? Message.ZERO_UUID : topic.id(), index)));
            }
        }
        return GroupCalls.part(
                read(
                        loop,
                        group.groupId(),
                        machine -> checked(machine, group).fetch(group.groupId(), partitions, requireStable)),
                offsets -> found(group, image, byId, offsets.iterator()),
                error -> failed(group, error));
    }

    private CompletableFuture<OffsetFetchResponse.Group> fetchAll(
            EventLoop loop,
            OffsetFetchRequest.Group group,
            MetadataImage image,
            boolean byId,
            OffsetFetchRequest request) {
        return GroupCalls.part(
                read(
                        loop,
                        group.groupId(),
                        machine -> Outcome.read(Listing.of(
                                checked(machine, group).withCheckedOffsets(group.groupId()),
                                group.groupId(),
                                request))),
                all -> everything(group, image, byId, all),
                error -> failed(group, error));
    }

    /** A group's positions, by topic name. Each topic with starts is also a key of the offsets. */
    private record Listing(
            SortedMap<String, SortedMap<Integer, CommittedOffset>> offsets, Map<String, StartRuns> starts) {
        static Listing of(GroupMachine machine, String groupId, OffsetFetchRequest request) {
            if (!request.startsAsRuns() || !machine.commitsOffsets(groupId)) {
                return new Listing(
                        machine.fetchAll(groupId, request.requireStable()).response(), Map.of());
            }
            Listing listing = new Listing(machine.committed(groupId, request.requireStable()), new HashMap<>());
            for (TopicInfo topic : machine.starts().topics(groupId)) {
                listing.starts().put(topic.name(), machine.starts().runs(groupId, topic));
                listing.offsets().putIfAbsent(topic.name(), Collections.emptySortedMap());
            }
            return listing;
        }
    }

    /** Waits briefly for the check of the offsets, because some clients pause long before they retry, and some tools never do. */
    private <R> CompletableFuture<R> read(EventLoop loop, String groupId, Function<GroupMachine, Outcome<R>> command) {
        AtomicInteger polls = new AtomicInteger();
        return Retry.run(
                loop,
                CHECK_POLL_MS,
                () -> coordinators.read(groupId, command),
                failure -> Futures.cause(failure) instanceof CheckPendingException
                        && polls.incrementAndGet() <= MAX_CHECK_POLLS);
    }

    private static GroupMachine checked(GroupMachine machine, OffsetFetchRequest.Group group) {
        machine.checkFetch(group.groupId(), group.memberId(), group.memberEpoch());
        return machine;
    }

    /** @param offsets of the partitions that could be asked for, in order */
    private static OffsetFetchResponse.Group found(
            OffsetFetchRequest.Group group, MetadataImage image, boolean byId, Iterator<CommittedOffset> offsets) {
        List<OffsetFetchResponse.GroupTopic> topics =
                new ArrayList<>(group.topics().size());
        for (OffsetFetchRequest.GroupTopic asked : group.topics()) {
            boolean unknown = byId && image.topic(asked.topicId()) == null;
            topics.add(topic(
                    asked,
                    unknown ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.NONE,
                    unknown ? () -> null : offsets::next));
        }
        return OffsetFetchResponse.Group.builder()
                .groupId(group.groupId())
                .topics(topics)
                .build();
    }

    private static OffsetFetchResponse.Group everything(
            OffsetFetchRequest.Group group, MetadataImage image, boolean byId, Listing all) {
        List<OffsetFetchResponse.GroupTopic> topics =
                new ArrayList<>(all.offsets().size());
        all.offsets().forEach((name, offsets) -> {
            TopicInfo topic = image.topic(name);
            if (topic == null && byId) {
                return; // it has no id any more that could be told
            }
            List<OffsetFetchResponse.GroupPartition> partitions = new ArrayList<>(offsets.size());
            offsets.forEach((index, offset) -> {
                if (topic == null || offset.isFor(topic.id())) {
                    partitions.add(partition(index, ErrorCode.NONE, offset));
                }
            });
            StartRuns starts = all.starts().getOrDefault(name, StartRuns.NONE);
            if (!partitions.isEmpty() || !starts.isEmpty()) {
                topics.add(OffsetFetchResponse.GroupTopic.builder()
                        .name(name)
                        .topicId(topic == null ? Message.ZERO_UUID : topic.id())
                        .partitions(partitions)
                        .starts(starts.packed())
                        .build());
            }
        });
        return OffsetFetchResponse.Group.builder()
                .groupId(group.groupId())
                .topics(topics)
                .build();
    }

    private static OffsetFetchResponse.GroupTopic topic(
            OffsetFetchRequest.GroupTopic asked, ErrorCode error, Supplier<CommittedOffset> offset) {
        return OffsetFetchResponse.GroupTopic.builder()
                .name(asked.name())
                .topicId(asked.topicId())
                .partitions(asked.partitionIndexes().stream()
                        .map(index -> partition(index, error, offset.get()))
                        .toList())
                .build();
    }

    /** @param offset null where there is none */
    private static OffsetFetchResponse.GroupPartition partition(int index, ErrorCode error, CommittedOffset offset) {
        return OffsetFetchResponse.GroupPartition.builder()
                .partitionIndex(index)
                .committedOffset(offset == null ? NO_OFFSET : offset.offset())
                .committedLeaderEpoch(offset == null ? -1 : offset.leaderEpoch())
                .metadata(offset == null ? "" : offset.metadata())
                .errorCode((CommittedOffset.UNSTABLE.equals(offset) ? ErrorCode.UNSTABLE_OFFSET_COMMIT : error).code())
                .build();
    }

    private static OffsetFetchResponse.Group failed(OffsetFetchRequest.Group group, ErrorCode error) {
        return OffsetFetchResponse.Group.builder()
                .groupId(group.groupId())
                .errorCode(error.code())
                .build();
    }

    private static List<OffsetFetchRequest.Group> groups(RequestContext context, OffsetFetchRequest request) {
        if (context.apiVersion() >= SEVERAL_GROUPS_SINCE) {
            return request.groups();
        }
        List<OffsetFetchRequest.GroupTopic> topics = request.topics() == null
                ? null
                : request.topics().stream()
                        .map(topic -> OffsetFetchRequest.GroupTopic.builder()
                                .name(topic.name())
                                .partitionIndexes(topic.partitionIndexes())
                                .build())
                        .toList();
        return List.of(OffsetFetchRequest.Group.builder()
                .groupId(request.groupId())
                .topics(topics)
                .build());
    }

    private static OffsetFetchResponse response(
            RequestContext context, OffsetFetchRequest request, List<OffsetFetchResponse.Group> groups) {
        if (context.apiVersion() >= SEVERAL_GROUPS_SINCE) {
            return OffsetFetchResponse.builder().groups(groups).build();
        }
        OffsetFetchResponse.Group group = groups.get(0);
        ErrorCode error = ErrorCode.of(group.errorCode());
        if (error != ErrorCode.NONE && context.apiVersion() < GROUP_ERROR_SINCE) {
            group = OffsetFetchResponse.Group.builder()
                    .topics(groups(context, request).get(0).topics().stream()
                            .map(topic -> topic(topic, error, () -> null))
                            .toList())
                    .build();
        }
        return OffsetFetchResponse.builder()
                .errorCode(group.errorCode())
                .topics(group.topics().stream().map(OffsetFetchHandler::v7).toList())
                .build();
    }

    private static OffsetFetchResponse.Topic v7(OffsetFetchResponse.GroupTopic topic) {
        return OffsetFetchResponse.Topic.builder()
                .name(topic.name())
                .starts(topic.starts())
                .partitions(topic.partitions().stream()
                        .map(partition -> OffsetFetchResponse.Partition.builder()
                                .partitionIndex(partition.partitionIndex())
                                .committedOffset(partition.committedOffset())
                                .committedLeaderEpoch(partition.committedLeaderEpoch())
                                .metadata(partition.metadata())
                                .errorCode(partition.errorCode())
                                .build())
                        .toList())
                .build();
    }
}
