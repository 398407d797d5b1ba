package io.flotilla.broker.group.streams.topology;

import io.flotilla.broker.memory.HeapSize;
import io.flotilla.wire.message.StreamsGroupHeartbeatRequest;
import io.flotilla.wire.message.StreamsGroupTopologyValue;
import io.flotilla.wire.message.StreamsGroupTopologyValue.CopartitionGroup;
import io.flotilla.wire.message.StreamsGroupTopologyValue.Subtopology;
import io.flotilla.wire.message.StreamsGroupTopologyValue.TopicConfig;
import io.flotilla.wire.message.StreamsGroupTopologyValue.TopicInfo;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The subtopologies of an application and the topics that connect them. Immutable. {@link TopologyRules} tells whether it is valid. */
public final class Topology {
    private final StreamsGroupTopologyValue stored;
    private final SortedMap<String, Subtopology> byId = new TreeMap<>();
    private final SortedMap<String, String> readers = new TreeMap<>();
    private final SortedMap<String, TopicInfo> internalTopics = new TreeMap<>();
    private final SortedSet<String> topics = new TreeSet<>();
    private final long heapBytes;

    public Topology(StreamsGroupTopologyValue stored) {
        this.stored = stored;
        for (Subtopology subtopology : stored.subtopologies()) {
            byId.put(subtopology.subtopologyId(), subtopology);
            inputs(subtopology).forEach(topic -> readers.put(topic, subtopology.subtopologyId()));
            subtopology.repartitionSourceTopics().forEach(topic -> internalTopics.put(topic.name(), topic));
            subtopology.stateChangelogTopics().forEach(topic -> internalTopics.put(topic.name(), topic));
            topics.addAll(subtopology.repartitionSinkTopics());
        }
        topics.addAll(readers.keySet());
        topics.addAll(internalTopics.keySet());
        long entries = (long) byId.size() + readers.size() + internalTopics.size() + topics.size();
        this.heapBytes = HeapSize.of(stored.subtopologies(), Topology::subtopologyBytes) + HeapSize.ENTRY * entries;
    }

    private static long subtopologyBytes(Subtopology part) {
        return HeapSize.ofObject(part.subtopologyId())
                + HeapSize.of(part.sourceTopics())
                + HeapSize.of(part.sourceTopicRegex())
                + HeapSize.of(part.repartitionSinkTopics())
                + HeapSize.of(part.repartitionSourceTopics(), Topology::topicBytes)
                + HeapSize.of(part.stateChangelogTopics(), Topology::topicBytes)
                + HeapSize.of(
                        part.copartitionGroups(),
                        group -> indexBytes(group.sourceTopics())
                                + indexBytes(group.sourceTopicRegex())
                                + indexBytes(group.repartitionSourceTopics()));
    }

    private static long topicBytes(TopicInfo topic) {
        return HeapSize.ofObject(topic.name())
                + HeapSize.of(topic.topicConfigs(), config -> HeapSize.ofObject(config.key(), config.value()));
    }

    private static long indexBytes(List<Short> indexes) {
        return HeapSize.of(indexes, index -> HeapSize.SMALL_OBJECT);
    }

    public long heapBytes() {
        return heapBytes;
    }

    /** Takes a member's topology. The order of its subtopologies and of its topics' settings does not matter. */
    public static Topology of(StreamsGroupHeartbeatRequest.Topology sent) {
        return new Topology(new StreamsGroupTopologyValue(
                sent.epoch(),
                sent.subtopologies().stream()
                        .map(Topology::subtopology)
                        .sorted(Comparator.comparing(Subtopology::subtopologyId))
                        .toList()));
    }

    /** Returns the value of the topology's record; equal topologies have equal values. */
    public StreamsGroupTopologyValue stored() {
        return stored;
    }

    public int epoch() {
        return stored.epoch();
    }

    public List<Subtopology> subtopologies() {
        return stored.subtopologies();
    }

    /** Returns the names of all topics that the topology mentions. */
    public SortedSet<String> topics() {
        return Collections.unmodifiableSortedSet(topics);
    }

    /** Returns the repartition and changelog topics by name. */
    SortedMap<String, TopicInfo> internalTopics() {
        return Collections.unmodifiableSortedMap(internalTopics);
    }

    /** Returns the id of the subtopology that reads a topic, if one does. */
    public Optional<String> readerOf(String topic) {
        return Optional.ofNullable(readers.get(topic));
    }

    /** Returns the topics that any subtopology reads. */
    public Set<String> inputs() {
        return Collections.unmodifiableSet(readers.keySet());
    }

    /** Returns the topics that a subtopology reads; none for an unknown id. */
    public List<String> inputs(String subtopologyId) {
        Subtopology subtopology = byId.get(subtopologyId);
        return subtopology == null ? List.of() : inputs(subtopology);
    }

    /** Returns a subtopology's changelog topics; none for an unknown id. */
    public List<String> changelogs(String subtopologyId) {
        Subtopology subtopology = byId.get(subtopologyId);
        return subtopology == null
                ? List.of()
                : subtopology.stateChangelogTopics().stream()
                        .map(TopicInfo::name)
                        .toList();
    }

    static List<String> inputs(Subtopology subtopology) {
        return Stream.concat(
                        subtopology.sourceTopics().stream(),
                        subtopology.repartitionSourceTopics().stream().map(TopicInfo::name))
                .toList();
    }

    private static Subtopology subtopology(StreamsGroupHeartbeatRequest.Subtopology sent) {
        return new Subtopology(
                sent.subtopologyId(),
                sent.sourceTopics(),
                sent.sourceTopicRegex(),
                sent.stateChangelogTopics().stream().map(Topology::topic).toList(),
                sent.repartitionSinkTopics(),
                sent.repartitionSourceTopics().stream().map(Topology::topic).toList(),
                sent.copartitionGroups().stream()
                        .map(group -> new CopartitionGroup(
                                group.sourceTopics(), group.sourceTopicRegex(), group.repartitionSourceTopics()))
                        .toList());
    }

    private static TopicInfo topic(StreamsGroupHeartbeatRequest.TopicInfo sent) {
        return new TopicInfo(
                sent.name(),
                sent.partitions(),
                sent.replicationFactor(),
                sent.topicConfigs().stream()
                        .map(config -> new TopicConfig(config.key(), config.value()))
                        .sorted(Comparator.comparing(TopicConfig::key))
                        .toList());
    }
}
