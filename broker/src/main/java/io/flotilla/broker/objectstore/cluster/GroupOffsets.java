package io.flotilla.broker.objectstore.cluster;

import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.group.GroupMachine;
import io.flotilla.broker.group.ListedGroup;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.objectstore.backup.PackedOffsets;
import io.flotilla.broker.sharestate.ShareCoordinators;
import io.flotilla.broker.sharestate.ShareStateMachine;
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
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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
    record Positions(Map<String, GroupProgress> offsets, List<Start> starts) {}

    /** The positions of one coordinator in these topics. Completes on any thread. */
    CompletableFuture<Positions> read(TopicInfo internal, PartitionId coordinator, Map<String, UUID> topics) {
        return isShared(internal)
                ? shares.read(
                        coordinator,
                        machine -> Outcome.read(
                                new Positions(byGroup(visitor -> visit(machine, topics, visitor)), List.of())))
                : groups.read(
                        coordinator,
                        machine -> Outcome.read(new Positions(
                                byGroup(visitor -> visit(machine, topics, visitor)), starts(machine, topics))));
    }

    /**
     * The offsets of one coordinator at a cut.
     *
     * @param read completes once the coordinator has read them, or {@code confirmed} has failed
     * @param confirmed completes once they are committed, and a majority has confirmed the coordinator
     */
    record Reading(PartitionId coordinator, CompletableFuture<Void> read, CompletableFuture<PackedOffsets> confirmed) {}

    /** Reads the offsets of one coordinator in these topics. The futures complete on any thread. */
    Reading readForCut(TopicInfo internal, PartitionId coordinator, Map<String, UUID> topics) {
        CompletableFuture<Void> read = new CompletableFuture<>();
        Function<Consumer<PackedOffsets.Visitor>, Outcome<PackedOffsets>> pack = source -> {
            PackedOffsets.Packer packer = new PackedOffsets.Packer();
            source.accept(packer);
            read.complete(null);
            return Outcome.read(packer.pack());
        };
        CompletableFuture<PackedOffsets> confirmed = isShared(internal)
                ? shares.submitConfirmed(coordinator, machine -> pack.apply(visitor -> visit(machine, topics, visitor)))
                : groups.submitConfirmed(
                        coordinator, machine -> pack.apply(visitor -> visit(machine, topics, visitor)));
        return new Reading(coordinator, read, confirmed.whenComplete((_, _) -> read.complete(null)));
    }

    /** The source must visit one group after another. */
    private static Map<String, GroupProgress> byGroup(Consumer<PackedOffsets.Visitor> source) {
        class Splitter implements PackedOffsets.Visitor {
            final Map<String, GroupProgress> all = new LinkedHashMap<>();
            PackedOffsets.@Nullable Packer packer;
            String current = "";

            @Override
            public void visit(String group, UUID topicId, int partition, long offset, String metadata, boolean shared) {
                if (packer == null || !group.equals(current)) {
                    endGroup();
                    packer = new PackedOffsets.Packer();
                    current = group;
                }
                packer.visit("", topicId, partition, offset, metadata, false);
            }

            void endGroup() {
                if (packer != null) {
                    all.put(current, new GroupProgress(packer.pack()));
                }
            }
        }
        Splitter splitter = new Splitter();
        source.accept(splitter);
        splitter.endGroup();
        return splitter.all;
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

    private static void visit(ShareStateMachine machine, Map<String, UUID> topics, PackedOffsets.Visitor visitor) {
        Set<UUID> topicIds = new HashSet<>(topics.values());
        machine.startOffsets().forEach((key, start) -> {
            PartitionId partition = key.partition();
            if (topicIds.contains(partition.topicId())) {
                visitor.visit(key.groupId(), partition.topicId(), partition.partition(), start, "", true);
            }
        });
    }

    private static void visit(GroupMachine machine, Map<String, UUID> topics, PackedOffsets.Visitor visitor) {
        for (ListedGroup group : machine.list().response()) {
            machine.committed(group.groupId(), false).forEach((topic, offsets) -> {
                UUID topicId = topics.get(topic);
                if (topicId != null) {
                    offsets.forEach((partition, committed) -> {
                        if (committed.offset() >= 0 && committed.isFor(topicId)) {
                            visitor.visit(
                                    group.groupId(),
                                    topicId,
                                    partition,
                                    committed.offset(),
                                    committed.metadata(),
                                    false);
                        }
                    });
                }
            });
        }
    }
}
