package io.flotilla.broker.group.streams.topology;

import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.wire.message.StreamsGroupTopologyValue.CopartitionGroup;
import io.flotilla.wire.message.StreamsGroupTopologyValue.Subtopology;
import io.flotilla.wire.message.StreamsGroupTopologyValue.TopicInfo;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds what makes a topology invalid, whatever topics exist. A group stores only a topology that has passed. */
public final class TopologyRules {
    private static final int MAX_SUBTOPOLOGIES = 1_000;
    private static final int MAX_TOPICS = 10_000;

    private TopologyRules() {}

    /** Returns the first problem, as a message for STREAMS_INVALID_TOPOLOGY. */
    public static Optional<String> problem(Topology topology) {
        if (topology.subtopologies().size() > MAX_SUBTOPOLOGIES
                || topology.topics().size() > MAX_TOPICS) {
            return Optional.of("A topology may have at most %d subtopologies and %d topics."
                    .formatted(MAX_SUBTOPOLOGIES, MAX_TOPICS));
        }
        return badName(topology)
                .or(() -> duplicate(topology))
                .or(() -> topology.subtopologies().stream()
                        .flatMap(subtopology -> malformed(subtopology).stream())
                        .findFirst())
                .or(() -> unreachable(topology));
    }

    private static Optional<String> badName(Topology topology) {
        for (String topic : topology.topics()) {
            if (TopicNames.isInternal(topic)) {
                return Optional.of("A topology must not use the broker's internal topic " + topic + ".");
            }
            String problem = TopicNames.problem(topic);
            if (problem != null) {
                return Optional.of(problem);
            }
        }
        return Optional.empty();
    }

    /** One reader for each topic also bounds the number of tasks by that of the cluster's partitions. */
    private static Optional<String> duplicate(Topology topology) {
        Set<String> ids = new HashSet<>();
        Set<String> read = new HashSet<>();
        for (Subtopology subtopology : topology.subtopologies()) {
            if (!ids.add(subtopology.subtopologyId())) {
                return Optional.of("Two subtopologies have the same id.");
            }
            for (String topic : Topology.inputs(subtopology)) {
                if (!read.add(topic)) {
                    return Optional.of("Topic " + topic + " is a source more than once.");
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<String> malformed(Subtopology subtopology) {
        if (Topology.inputs(subtopology).isEmpty()) {
            return Optional.of("A subtopology has no source topic.");
        }
        for (TopicInfo changelog : subtopology.stateChangelogTopics()) {
            if (changelog.partitions() != 0) {
                return Optional.of("Changelog topic %s must leave its number of partitions to the broker, but sets %d."
                        .formatted(changelog.name(), changelog.partitions()));
            }
        }
        for (TopicInfo repartition : subtopology.repartitionSourceTopics()) {
            if (repartition.partitions() < 0) {
                return Optional.of("Repartition topic " + repartition.name() + " has a negative number of partitions.");
            }
        }
        for (CopartitionGroup group : subtopology.copartitionGroups()) {
            if (!indexes(group.sourceTopics(), subtopology.sourceTopics())
                    || !indexes(group.repartitionSourceTopics(), subtopology.repartitionSourceTopics())) {
                return Optional.of("A copartition group refers to a topic that its subtopology does not read.");
            }
        }
        return Optional.empty();
    }

    private static boolean indexes(List<Short> indexes, List<?> topics) {
        return indexes.stream().allMatch(index -> index >= 0 && index < topics.size());
    }

    private static Optional<String> unreachable(Topology topology) {
        Map<String, Integer> counts = PartitionCounts.inherited(topology, source -> 1);
        return topology.subtopologies().stream()
                .flatMap(subtopology -> subtopology.repartitionSourceTopics().stream())
                .filter(topic -> counts.getOrDefault(topic.name(), 0) == 0)
                .map(topic -> "No source topic leads to repartition topic %s, so its number of partitions is unknown."
                        .formatted(topic.name()))
                .findFirst();
    }
}
