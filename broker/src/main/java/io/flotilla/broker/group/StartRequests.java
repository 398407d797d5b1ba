package io.flotilla.broker.group;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.group.CommitCommand.OffsetToCommit;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.group.offsets.PartitionStart;
import io.flotilla.broker.group.offsets.TopicPartition;
import io.flotilla.broker.group.offsets.TopicStart;
import io.flotilla.broker.internaltopic.Rewinds.CheckPendingException;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeQueueStartsRequest;
import io.flotilla.wire.message.DescribeQueueStartsResponse;
import io.flotilla.wire.message.FirstOffsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Answers the requests that read or set the {@link Starts} of groups. Lives on the coordinator's loop. */
@NullMarked
record StartRequests(
        GroupContext context,
        GroupFacts facts,
        StartTable table,
        Starts starts,
        HandedStarts handed,
        Beginnings beginnings) {
    /**
     * Returns the starts of partitions in which a group has no offset, as consumers get them. The others follow their reset policy.
     *
     * @throws CheckPendingException while a start is about to be known
     */
    Map<TopicPartition, CommittedOffset> fetch(String groupId, List<TopicPartition> partitions) {
        Map<TopicPartition, CommittedOffset> found = new HashMap<>();
        if (partitions.isEmpty() || facts.isQueue(groupId)) {
            return found;
        }
        Map<UUID, Optional<TopicStart>> byTopic = new HashMap<>();
        for (TopicPartition each : partitions) {
            TopicInfo topic = topicWith(each.topicId(), each.partition());
            TopicStart start = topic == null
                    ? null
                    : byTopic.computeIfAbsent(topic.id(), id -> current(groupId, topic))
                            .orElse(null);
            switch (start == null ? PartitionStart.RESET : start.of(each.partition())) {
                case PartitionStart.At(long offset) -> found.put(each, CommittedOffset.at(offset, each.topicId()));
                case PartitionStart.Pending _
                when start != null && isAwaited(start) -> throw new CheckPendingException();
                case PartitionStart.Pending _, PartitionStart.Reset _ -> {}
            }
        }
        noteHanded(groupId, List.copyOf(found.keySet()));
        return found;
    }

    private Optional<TopicStart> current(String groupId, TopicInfo topic) {
        if (beginnings.isUnderWay(groupId, topic)) {
            throw new CheckPendingException();
        }
        return Optional.ofNullable(starts.of(groupId, topic));
    }

    private boolean isAwaited(TopicStart start) {
        return PendingStarts.isAwaited(start, context.clock().millis());
    }

    /** Tools ask too, so only a partition that a member holds counts. */
    private void noteHanded(String groupId, List<TopicPartition> partitions) {
        if (partitions.isEmpty() || facts.hasCommitted(groupId)) {
            return;
        }
        BiPredicate<TopicInfo, Integer> isAssigned = facts.assignment(groupId);
        for (TopicPartition each : partitions) {
            TopicInfo topic = topicWith(each.topicId(), each.partition());
            if (topic != null && isAssigned.test(topic, each.partition())) {
                handed.add(groupId, topic, each.partition());
            }
        }
    }

    /** Adds a group's starts to a listing of its offsets. */
    void addTo(Map<String, SortedMap<Integer, CommittedOffset>> listing, String groupId) {
        for (TopicInfo topic : starts.areListed(groupId) ? starts.topics(groupId) : List.<TopicInfo>of()) {
            SortedMap<Integer, CommittedOffset> all = starts.offsets(groupId, topic);
            if (!all.isEmpty()) {
                listing.getOrDefault(topic.name(), Collections.emptySortedMap()).forEach((partition, offset) -> {
                    if (offset.isFor(topic.id()) || !all.containsKey(partition)) {
                        all.put(partition, offset);
                    }
                });
                listing.put(topic.name(), all);
            }
        }
    }

    boolean hasStart(String groupId, String name, int partition) {
        TopicInfo topic = context.metadata().get().topic(name);
        TopicStart start = topic == null ? null : starts.of(groupId, topic);
        return start != null && start.of(partition) instanceof PartitionStart.At;
    }

    /**
     * Answers a partition's leader or a tool. The leader that asks is running, so it can wait until the start is known.
     *
     * @throws CheckPendingException until then
     */
    DescribeQueueStartsResponse describeQueue(DescribeQueueStartsRequest request) {
        String groupId = request.groupId();
        List<DescribeQueueStartsResponse.Start> found = new ArrayList<>();
        if (facts.isQueue(groupId) && request.partitions() == null) {
            for (TopicInfo topic : starts.topics(groupId)) {
                starts.offsets(groupId, topic)
                        .forEach((partition, offset) -> found.add(
                                new DescribeQueueStartsResponse.Start(topic.id(), partition, offset.offset())));
            }
        } else if (facts.isQueue(groupId)) {
            for (DescribeQueueStartsRequest.Partition each : request.partitions()) {
                if (queueStart(groupId, each) instanceof PartitionStart.At(long offset)) {
                    found.add(new DescribeQueueStartsResponse.Start(each.topicId(), each.partition(), offset));
                }
            }
        }
        return new DescribeQueueStartsResponse(ErrorCode.NONE.code(), found);
    }

    private PartitionStart queueStart(String groupId, DescribeQueueStartsRequest.Partition asked) {
        TopicInfo topic = topicWith(asked.topicId(), asked.partition());
        // The leader knows the partition, so this broker's metadata is behind.
        PartitionStart start = topic == null
                ? null
                : current(groupId, topic).map(all -> all.of(asked.partition())).orElse(PartitionStart.RESET);
        if (start == null || start instanceof PartitionStart.Pending) {
            throw new CheckPendingException();
        }
        return start;
    }

    /** Sets {@link FirstOffsets} as starts, so that a group whose consumers never commit gets them only once. No start moves back. */
    Outcome<List<ErrorCode>> setFirstOffsets(CommitCommand command) {
        String groupId = command.groupId();
        Map<UUID, List<OffsetToCommit>> byTopic = new LinkedHashMap<>();
        command.offsets()
                .forEach(each -> byTopic.computeIfAbsent(each.partition().topicId(), id -> new ArrayList<>())
                        .add(each));
        Map<String, TopicStart> changed = new LinkedHashMap<>();
        byTopic.forEach((topicId, offsets) -> {
            TopicInfo topic = context.metadata().get().topic(topicId);
            if (topic != null) {
                changed.put(topic.name(), withFirstOffsets(groupId, topic, offsets));
            }
        });
        context.ids()
                .requireHeap(
                        groupId,
                        changed.entrySet().stream()
                                .mapToLong(each -> table.growth(groupId, each.getKey(), each.getValue()))
                                .sum());
        List<MachineRecord> records = new ArrayList<>();
        changed.forEach((topic, start) -> records.addAll(table.put(groupId, topic, start)));
        if (!records.isEmpty() && !context.ids().exists(groupId)) {
            context.ids().classicGroup(groupId);
        }
        command.offsets()
                .forEach(each -> handed.remove(
                        groupId, each.partition().topic(), each.partition().partition()));
        return new Outcome<>(records, Collections.nCopies(command.offsets().size(), ErrorCode.NONE));
    }

    private TopicStart withFirstOffsets(String groupId, TopicInfo topic, List<OffsetToCommit> offsets) {
        TopicStart start = Optional.ofNullable(starts.of(groupId, topic))
                .orElseGet(() -> TopicStart.addedFrom(topic.id(), 0, topic.partitions()));
        Map<Integer, PartitionStart> changes = new HashMap<>();
        for (OffsetToCommit each : offsets) {
            int partition = each.partition().partition();
            long lowest = start.of(partition) instanceof PartitionStart.At(long offset) ? offset : 0;
            if (each.offset() >= lowest) {
                changes.put(partition, new PartitionStart.At(each.offset()));
            }
        }
        return start.in(topic.id()).with(changes, context.clock().millis());
    }

    /** Returns a partition that a member holds and would resume by its reset policy, such as {@code orders-0}. */
    Optional<String> assignedWithoutPosition(String groupId) {
        BiPredicate<TopicInfo, Integer> isAssigned = facts.assignment(groupId);
        for (String name : facts.subscribedTopics(groupId)) {
            TopicInfo topic = context.metadata().get().topic(name);
            if (topic != null) {
                TopicStart start = starts.of(groupId, topic);
                Optional<String> found = IntStream.range(0, topic.partitions())
                        .filter(partition ->
                                isAssigned.test(topic, partition) && !hasPosition(groupId, topic, start, partition))
                        .mapToObj(partition -> name + "-" + partition)
                        .findFirst();
                if (found.isPresent()) {
                    return found;
                }
            }
        }
        return Optional.empty();
    }

    /** A member that never commits may be far beyond the start that it fetched. */
    private boolean hasPosition(String groupId, TopicInfo topic, @Nullable TopicStart start, int partition) {
        return facts.offset(groupId, topic, partition) != null
                || facts.pending().contains(groupId, topic.name(), partition)
                || (start != null
                        && start.of(partition) instanceof PartitionStart.At
                        && (facts.hasCommitted(groupId) || !handed.contains(groupId, topic.name(), partition)));
    }

    private @Nullable TopicInfo topicWith(UUID topicId, int partition) {
        TopicInfo topic = context.metadata().get().topic(topicId);
        return topic != null && topic.hasPartition(partition) ? topic : null;
    }
}
