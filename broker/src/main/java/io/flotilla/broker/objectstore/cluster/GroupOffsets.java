package io.flotilla.broker.objectstore.cluster;

import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.cut.OffsetReader;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.group.GroupMachine;
import io.flotilla.broker.group.ListedGroup;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.resume.PackedOffsets;
import io.flotilla.broker.sharestate.ShareCoordinators;
import io.flotilla.wire.message.SavedOffsets.Start;
import io.flotilla.wire.message.StartRuns;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the progress of all types of groups from this broker's coordinators. Thread-safe. */
public record GroupOffsets(GroupCoordinators groups, ShareCoordinators shares) {
    /** One coordinator's groups at one moment. Only a group coordinator has starts, but it has those of share groups too. */
    record Positions(Map<String, GroupProgress> offsets, List<Start> starts) {}

    /** The positions of one coordinator in these topics. Completes on any thread. */
    CompletableFuture<Positions> read(TopicInfo internal, PartitionId coordinator, Map<String, UUID> topics) {
        return OffsetReader.isShared(internal)
                ? shares.read(
                        coordinator,
                        machine -> Outcome.read(new Positions(
                                byGroup(visitor -> OffsetReader.visit(machine, topics, visitor)), List.of())))
                : groups.read(
                        coordinator,
                        machine -> Outcome.read(new Positions(
                                byGroup(visitor -> OffsetReader.visit(machine, topics, visitor)),
                                starts(machine, topics))));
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
}
