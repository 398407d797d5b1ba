package io.flotilla.broker.group.streams.topology;

import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.StreamsGroupTopologyValue.Subtopology;
import io.flotilla.wire.message.StreamsGroupTopologyValue.TopicInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.ToIntFunction;

/** How a valid topology fits the topics that exist. Immutable. */
public sealed interface Layout {
    /**
     * All topics exist as needed, so tasks can be assigned.
     *
     * @param partitions of each input and changelog topic
     * @param subtopologies the tasks of each
     */
    record Ready(SortedMap<String, Integer> partitions, List<Tasks> subtopologies) implements Layout {}

    /**
     * No task can run yet.
     *
     * @param toCreate the missing internal topics, if they are the only obstacle
     */
    record Blocked(Status status, List<CreateTopicsRequest.Topic> toCreate) implements Layout {
        Blocked(Status.Code code, String detail) {
            this(new Status(code, detail), List.of());
        }
    }

    /** The tasks of one subtopology, numbered from 0. Only stateful ones have standbys. */
    record Tasks(String subtopology, int count, boolean stateful) {}

    /**
     * Computes the layout.
     *
     * @param existing gives a topic's number of partitions, or 0 if it does not exist
     */
    static Layout of(Topology topology, ToIntFunction<String> existing) {
        List<String> missingSources = topology.subtopologies().stream()
                .flatMap(subtopology -> subtopology.sourceTopics().stream())
                .filter(topic -> existing.applyAsInt(topic) == 0)
                .sorted()
                .toList();
        if (!missingSources.isEmpty()) {
            return new Blocked(
                    Status.Code.MISSING_SOURCE_TOPICS,
                    "Source topics " + Status.summary(missingSources) + " are missing.");
        }
        SortedMap<String, Integer> counts = PartitionCounts.of(topology, existing);
        for (List<String> group : PartitionCounts.copartitionGroups(topology)) {
            if (group.stream().map(topic -> counts.get(topic)).distinct().count() > 1) {
                List<String> found = group.stream()
                        .map(topic -> topic + " has " + counts.get(topic))
                        .toList();
                return new Blocked(
                        Status.Code.INCORRECTLY_PARTITIONED_TOPICS,
                        "Co-partitioned topics need the same number of partitions, but " + Status.summary(found) + ".");
            }
        }
        return withInternalTopics(topology, counts, existing);
    }

    private static Layout withInternalTopics(
            Topology topology, SortedMap<String, Integer> counts, ToIntFunction<String> existing) {
        List<CreateTopicsRequest.Topic> toCreate = new ArrayList<>();
        for (TopicInfo topic : topology.internalTopics().values()) {
            int needed = counts.getOrDefault(topic.name(), 0);
            int found = existing.applyAsInt(topic.name());
            if (found == 0) {
                toCreate.add(creatable(topic, needed));
            } else if (found != needed) {
                return new Blocked(
                        Status.Code.INCORRECTLY_PARTITIONED_TOPICS,
                        "Internal topic %s has %d partitions, but the topology needs %d."
                                .formatted(topic.name(), found, needed));
            }
        }
        if (!toCreate.isEmpty()) {
            String names = Status.summary(
                    toCreate.stream().map(CreateTopicsRequest.Topic::name).toList());
            return new Blocked(
                    new Status(Status.Code.MISSING_INTERNAL_TOPICS, "Internal topics are missing: " + names),
                    List.copyOf(toCreate));
        }
        return new Ready(
                counts,
                topology.subtopologies().stream()
                        .map(subtopology -> tasks(subtopology, counts))
                        .toList());
    }

    private static Tasks tasks(Subtopology subtopology, SortedMap<String, Integer> counts) {
        return new Tasks(
                subtopology.subtopologyId(),
                PartitionCounts.highest(Topology.inputs(subtopology), counts),
                !subtopology.stateChangelogTopics().isEmpty());
    }

    private static CreateTopicsRequest.Topic creatable(TopicInfo topic, int partitions) {
        return CreateTopicsRequest.Topic.builder()
                .name(topic.name())
                .numPartitions(partitions)
                .replicationFactor(topic.replicationFactor() == 0 ? -1 : topic.replicationFactor())
                .configs(topic.topicConfigs().stream()
                        .map(config -> new CreateTopicsRequest.Config(config.key(), config.value()))
                        .toList())
                .build();
    }
}
