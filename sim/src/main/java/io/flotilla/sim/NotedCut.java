package io.flotilla.sim;

import io.flotilla.broker.objectstore.backup.KeptCut;
import io.flotilla.sim.TimeWorkload.Entry;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.wire.message.SavedCut;
import io.flotilla.wire.message.SavedTopic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * A cut as the cluster saved it, and the state that a restore to it must have. The checks throw {@link SimulationFailure}.
 *
 * @param savedNanos the simulated time of its save
 * @param compacted the topics that compaction may have changed by then
 */
@NullMarked
record NotedCut(KeptCut kept, long savedNanos, Set<UUID> compacted) {
    long takenMs() {
        return kept.cut().takenMs();
    }

    List<SavedCut.Topic> topics() {
        return kept.cut().topics().stream().filter(SavedCut.Topic::covered).toList();
    }

    SavedTopic definition(SavedCut.Topic topic) {
        return Objects.requireNonNull(kept.topics().get(topic.topicId()));
    }

    /** Compares what a consumer reads from a restored partition with what the workload had committed. */
    void checkRecords(SavedCut.Topic topic, int partition, TimeWorkload.Log log, List<Entry> found) {
        SavedCut.Partition mark = topic.partitions().get(partition);
        List<Entry> expected = log.between(mark.startOffset(), mark.endOffset());
        boolean isEqual = compacted.contains(topic.topicId())
                ? expected.containsAll(found) && byKey(found).equals(byKey(expected))
                : found.equals(expected);
        if (!isEqual) {
            throw differs(definition(topic).name() + "-" + partition + " " + mark, found, expected);
        }
    }

    private static Map<String, String> byKey(List<Entry> entries) {
        Map<String, String> table = new HashMap<>();
        entries.forEach(entry -> table.compute(entry.key(), (key, old) -> entry.value()));
        return table;
    }

    /** Returns the groups' offsets in a topic, by group and partition. */
    Map<String, Long> offsets(SavedCut.Topic topic, TimeWorkload workload) {
        Map<String, Long> offsets = new TreeMap<>();
        for (SavedCut.Offset each : kept.cut().offsets()) {
            if (each.topicId().equals(topic.topicId())) {
                Set<Long> commits =
                        workload.log(each.topicId(), each.partition()).commits.getOrDefault(each.group(), Set.of());
                if (!commits.contains(each.offset())) {
                    throw differs("the offset", each, commits);
                }
                offsets.put(reader(each.group(), each.partition()), each.offset());
            }
        }
        return offsets;
    }

    static String reader(String group, int partition) {
        return group + "-" + partition;
    }

    void checkEqual(String what, Object found, Object expected) {
        if (!found.equals(expected)) {
            throw differs(what, found, expected);
        }
    }

    private SimulationFailure differs(String what, Object found, Object expected) {
        return new SimulationFailure(
                "%s differs from the cut of %d: %s instead of %s".formatted(what, takenMs(), found, expected), null);
    }
}
