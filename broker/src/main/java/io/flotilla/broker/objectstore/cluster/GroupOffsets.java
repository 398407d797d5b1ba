package io.flotilla.broker.objectstore.cluster;

import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.group.GroupMachine;
import io.flotilla.broker.group.ListedGroup;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.sharestate.ShareCoordinators;
import io.flotilla.broker.sharestate.ShareStateMachine;
import io.flotilla.wire.message.SavedOffsets.Offset;
import io.flotilla.wire.message.SavedOffsets.Start;
import io.flotilla.wire.message.StartRuns;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Reads the progress of all types of groups from this broker's coordinators. Thread-safe. */
public record GroupOffsets(GroupCoordinators groups, ShareCoordinators shares) {
    /** The internal topics whose coordinators save offsets. */
    static List<TopicInfo> topics(MetadataImage image) {
        return Stream.of(GroupCoordinators.TOPIC, ShareCoordinators.TOPIC)
                .map(image::topic)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Whether one of the {@link #topics} has the start offsets of share groups. */
    static boolean isShared(TopicInfo internal) {
        return internal.name().equals(ShareCoordinators.TOPIC);
    }

    /** One coordinator's groups at one moment. Only a group coordinator has starts, but it has those of share groups too. */
    record Positions(List<Offset> offsets, List<Start> starts) {}

    /** The positions of one coordinator in these topics. Completes on any thread. */
    CompletableFuture<Positions> read(TopicInfo internal, PartitionId coordinator, Map<String, UUID> topics) {
        return isShared(internal)
                ? shares.read(
                        coordinator,
                        machine -> Outcome.read(
                                new Positions(startOffsets(machine, new HashSet<>(topics.values())), List.of())))
                : groups.read(
                        coordinator,
                        machine -> Outcome.read(new Positions(committed(machine, topics), starts(machine, topics))));
    }

    /** Lists equal starts once, so their size does not grow with the product of groups and partitions. */
    private static List<Start> starts(GroupMachine machine, Map<String, UUID> topics) {
        record Key(UUID topicId, StartRuns runs, boolean shared) {}
        Map<Key, List<String>> groupIds = new LinkedHashMap<>();
        for (ListedGroup group : machine.list().response()) {
            String id = group.groupId();
            for (TopicInfo topic : machine.starts().topics(id)) {
                StartRuns runs = machine.starts().runs(id, topic);
                if (topic.id().equals(topics.get(topic.name())) && !runs.isEmpty()) {
                    groupIds.computeIfAbsent(
                                    new Key(topic.id(), runs, !machine.commitsOffsets(id)), key -> new ArrayList<>())
                            .add(id);
                }
            }
        }
        List<Start> all = new ArrayList<>();
        groupIds.forEach(
                (key, ids) -> all.add(new Start(key.topicId(), key.runs().packed(), key.shared(), ids)));
        return all;
    }

    private static List<Offset> startOffsets(ShareStateMachine machine, Set<UUID> topics) {
        List<Offset> all = new ArrayList<>();
        machine.startOffsets().forEach((key, start) -> {
            PartitionId partition = key.partition();
            if (topics.contains(partition.topicId())) {
                all.add(new Offset(key.groupId(), partition.topicId(), partition.partition(), start, "", 0, ""));
            }
        });
        return all;
    }

    private static List<Offset> committed(GroupMachine machine, Map<String, UUID> topics) {
        List<Offset> all = new ArrayList<>();
        for (ListedGroup group : machine.list().response()) {
            machine.committed(group.groupId(), false).forEach((topic, offsets) -> {
                UUID topicId = topics.get(topic);
                if (topicId != null) {
                    add(group.groupId(), topicId, offsets, all);
                }
            });
        }
        return all;
    }

    private static void add(String group, UUID topicId, Map<Integer, CommittedOffset> offsets, List<Offset> all) {
        offsets.forEach((partition, committed) -> {
            if (committed.offset() >= 0 && committed.isFor(topicId)) {
                all.add(new Offset(group, topicId, partition, committed.offset(), committed.metadata(), 0, ""));
            }
        });
    }
}
