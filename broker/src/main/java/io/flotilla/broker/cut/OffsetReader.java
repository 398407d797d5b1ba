package io.flotilla.broker.cut;

import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.group.GroupMachine;
import io.flotilla.broker.group.ListedGroup;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.resume.PackedOffsets;
import io.flotilla.broker.sharestate.ShareCoordinators;
import io.flotilla.broker.sharestate.ShareStateMachine;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads the offsets of all types of groups from this broker's coordinators. Thread-safe. */
public record OffsetReader(GroupCoordinators groups, ShareCoordinators shares) {
    /** The internal topics whose coordinators save offsets. */
    public static List<TopicInfo> topics(MetadataImage image) {
        return Stream.of(GroupCoordinators.TOPIC, ShareCoordinators.TOPIC)
                .map(image::topic)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Whether one of the {@link #topics} has the start offsets of share groups. */
    public static boolean isShared(TopicInfo internal) {
        return internal.name().equals(ShareCoordinators.TOPIC);
    }

    /**
     * The offsets of one coordinator at a cut.
     *
     * @param read completes once the coordinator has read them, or {@code confirmed} has failed
     * @param confirmed completes once they are committed, and a majority has confirmed the coordinator
     */
    record Reading(PartitionId coordinator, CompletableFuture<Void> read, CompletableFuture<PackedOffsets> confirmed) {}

    /** Reads the offsets of one coordinator in these topics. The futures complete on any thread. */
    Reading read(TopicInfo internal, PartitionId coordinator, Map<String, UUID> topics) {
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

    /** Visits the start offsets of share groups in these topics, one group after another. */
    public static void visit(ShareStateMachine machine, Map<String, UUID> topics, PackedOffsets.Visitor visitor) {
        Set<UUID> topicIds = new HashSet<>(topics.values());
        machine.startOffsets().forEach((key, start) -> {
            PartitionId partition = key.partition();
            if (topicIds.contains(partition.topicId())) {
                visitor.visit(key.groupId(), partition.topicId(), partition.partition(), start, "", true);
            }
        });
    }

    /** Visits the committed offsets in these topics, one group after another. */
    public static void visit(GroupMachine machine, Map<String, UUID> topics, PackedOffsets.Visitor visitor) {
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
