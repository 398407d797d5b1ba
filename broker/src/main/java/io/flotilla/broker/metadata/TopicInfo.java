package io.flotilla.broker.metadata;

import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import java.util.AbstractList;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/**
 * A topic.
 *
 * @param assignments for each partition, where its replicas are
 * @param configs the settings that override the brokers' defaults: the stored ones, or {@link DerivedSettings}
 * @param stored the settings that the metadata log holds for it
 */
public record TopicInfo(
        String name,
        UUID id,
        PVector<Assignment> assignments,
        SortedMap<String, String> configs,
        SortedMap<String, String> stored) {
    public TopicInfo(String name, UUID id, PVector<Assignment> assignments, SortedMap<String, String> configs) {
        this(name, id, assignments, configs, configs);
    }

    /** A topic whose partitions have the replicas they were made with, by the metadata record at this offset. */
    public static TopicInfo made(
            String name, UUID id, List<List<Integer>> replicas, long offset, SortedMap<String, String> configs) {
        PVector<Assignment> assignments = TreePVector.empty();
        for (List<Integer> ofOne : replicas) {
            assignments = assignments.plus(Assignment.original(ofOne, offset));
        }
        return new TopicInfo(name, id, assignments, configs);
    }

    static List<TopicInfo> followersOf(String source, SortedMap<String, TopicInfo> byName) {
        return BuiltInDeadLetterTopic.prefixesOf(source).stream()
                .flatMap(prefix ->
                        byName.tailMap(prefix).values().stream().takeWhile(topic -> topic.name.startsWith(prefix)))
                .filter(topic -> BuiltInDeadLetterTopic.parse(topic.name)
                        .filter(builtIn -> builtIn.source().equals(source))
                        .isPresent())
                .toList();
    }

    public TopicKind kind() {
        return TopicKind.of(name);
    }

    public int partitions() {
        return assignments.size();
    }

    /** Whether there is a partition of this number, which may be anything. */
    public boolean hasPartition(int partition) {
        return partition >= 0 && partition < partitions();
    }

    /** Whether the metadata has recorded a forced recovery of a partition since an earlier state of this topic. */
    public boolean wasRecoveredSince(TopicInfo earlier) {
        return IntStream.range(0, Math.min(partitions(), earlier.partitions()))
                .anyMatch(partition -> assignments.get(partition).recoveryTerm()
                        != earlier.assignments.get(partition).recoveryTerm());
    }

    /** For each partition, the node ids of its replicas, the preferred leader first. */
    public List<List<Integer>> replicas() {
        return each(Assignment::replicas);
    }

    /** For each partition, the node ids of the replicas it is to have once no reassignment is under way any more. */
    public List<List<Integer>> targets() {
        return each(Assignment::target);
    }

    /** Internal topics are the brokers' own, such as {@code __consumer_offsets}. */
    public boolean internal() {
        return TopicNames.isInternal(name);
    }

    /** Whether clients see the topic as internal, which keeps it out of their pattern subscriptions. */
    public boolean flaggedInternal() {
        return kind() != TopicKind.ORDINARY;
    }

    public TopicInfo with(int partition, Assignment assignment) {
        return new TopicInfo(name, id, assignments.with(partition, assignment), configs, stored);
    }

    TopicInfo withMore(List<Assignment> more) {
        return new TopicInfo(name, id, assignments.plusAll(more), configs, stored);
    }

    TopicInfo with(SortedMap<String, String> changedConfigs) {
        return new TopicInfo(name, id, assignments, changedConfigs);
    }

    /** Derives the settings of a topic that follows its source, which is null if that does not exist. */
    TopicInfo following(TopicInfo source) {
        return new TopicInfo(name, id, assignments, DerivedSettings.of(kind(), stored, source), stored);
    }

    private List<List<Integer>> each(Function<Assignment, List<Integer>> part) {
        return new AbstractList<>() {
            @Override
            public List<Integer> get(int partition) {
                return part.apply(assignments.get(partition));
            }

            @Override
            public int size() {
                return assignments.size();
            }
        };
    }
}
