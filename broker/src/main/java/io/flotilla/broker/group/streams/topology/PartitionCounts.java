package io.flotilla.broker.group.streams.topology;

import io.flotilla.wire.message.StreamsGroupTopologyValue.CopartitionGroup;
import io.flotilla.wire.message.StreamsGroupTopologyValue.Subtopology;
import io.flotilla.wire.message.StreamsGroupTopologyValue.TopicInfo;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/** Derives how many partitions each topic of a topology needs from those that its source topics have. */
final class PartitionCounts {
    private PartitionCounts() {}

    /** Returns the count of every input and changelog topic. Co-partitioned topics differ only where none of them can adapt. */
    static SortedMap<String, Integer> of(Topology topology, ToIntFunction<String> sources) {
        SortedMap<String, Integer> counts = inherited(topology, sources);
        Set<String> flexible = flexible(topology);
        for (List<String> group : copartitionGroups(topology)) {
            List<String> fixed =
                    group.stream().filter(topic -> !flexible.contains(topic)).toList();
            int count = highest(fixed.isEmpty() ? group : fixed, counts);
            group.stream().filter(flexible::contains).forEach(topic -> counts.put(topic, count));
        }
        for (Subtopology subtopology : topology.subtopologies()) {
            int tasks = highest(Topology.inputs(subtopology), counts);
            subtopology.stateChangelogTopics().forEach(topic -> counts.putIfAbsent(topic.name(), tasks));
        }
        return counts;
    }

    /**
     * Returns the count of every input topic before co-partitioning. A repartition topic without a count of its own gets the highest
     * among the inputs of its writers, or 0 if nothing leads to it.
     */
    static SortedMap<String, Integer> inherited(Topology topology, ToIntFunction<String> sources) {
        SortedMap<String, Integer> counts = new TreeMap<>();
        for (Subtopology subtopology : topology.subtopologies()) {
            subtopology.sourceTopics().forEach(topic -> counts.put(topic, sources.applyAsInt(topic)));
            subtopology.repartitionSourceTopics().forEach(topic -> counts.put(topic.name(), topic.partitions()));
        }
        Set<String> flexible = flexible(topology);
        // Counts only rise, and never above the highest given one, so this ends even if the topology has a cycle.
        boolean raised = true;
        while (raised) {
            raised = false;
            for (Subtopology writer : topology.subtopologies()) {
                int tasks = highest(Topology.inputs(writer), counts);
                for (String sink : writer.repartitionSinkTopics()) {
                    if (flexible.contains(sink) && counts.getOrDefault(sink, 0) < tasks) {
                        counts.put(sink, tasks);
                        raised = true;
                    }
                }
            }
        }
        return counts;
    }

    /** Returns the sets of topics that must have equally many partitions. */
    static List<List<String>> copartitionGroups(Topology topology) {
        List<List<String>> groups = new ArrayList<>();
        for (Subtopology subtopology : topology.subtopologies()) {
            for (CopartitionGroup group : subtopology.copartitionGroups()) {
                groups.add(Stream.concat(
                                group.sourceTopics().stream().map(subtopology.sourceTopics()::get),
                                group.repartitionSourceTopics().stream()
                                        .map(subtopology.repartitionSourceTopics()::get)
                                        .map(TopicInfo::name))
                        .toList());
            }
        }
        return groups;
    }

    static int highest(List<String> topics, Map<String, Integer> counts) {
        return topics.stream()
                .mapToInt(topic -> counts.getOrDefault(topic, 0))
                .max()
                .orElse(0);
    }

    private static Set<String> flexible(Topology topology) {
        Set<String> flexible = new HashSet<>();
        topology.subtopologies().stream()
                .flatMap(subtopology -> subtopology.repartitionSourceTopics().stream())
                .filter(topic -> topic.partitions() == 0)
                .forEach(topic -> flexible.add(topic.name()));
        return flexible;
    }
}
