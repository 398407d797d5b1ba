package io.flotilla.broker.group.streams;

import io.flotilla.broker.group.streams.topology.TaskId;
import io.flotilla.broker.group.streams.topology.Topology;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.wire.message.StreamsGroupTopologyValue.Subtopology;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Measures where changelogs end. Members' reports are not enough: they give no end for a task that they do not have, nor for one with
 * an empty changelog.
 */
public interface ChangelogEnds {
    /** Returns the high watermarks of those partitions whose leaders answer. The result may complete on any thread. */
    CompletableFuture<Map<PartitionId, Long>> highWatermarks(Set<PartitionId> partitions);

    /** Returns the sum for each stateful task whose changelogs were all measured. */
    default CompletableFuture<Map<TaskId, Long>> ofTasks(Topology topology, MetadataImage image) {
        Map<TaskId, List<PartitionId>> changelogs = new TreeMap<>();
        for (Subtopology subtopology : topology.subtopologies()) {
            for (String name : topology.changelogs(subtopology.subtopologyId())) {
                TopicInfo topic = image.topic(name);
                for (int partition = 0; topic != null && partition < topic.partitions(); partition++) {
                    changelogs
                            .computeIfAbsent(
                                    new TaskId(subtopology.subtopologyId(), partition), task -> new ArrayList<>())
                            .add(new PartitionId(topic.id(), partition));
                }
            }
        }
        Set<PartitionId> all = new LinkedHashSet<>();
        changelogs.values().forEach(all::addAll);
        return highWatermarks(all).thenApply(ends -> {
            Map<TaskId, Long> sums = new HashMap<>();
            changelogs.forEach((task, partitions) -> {
                if (ends.keySet().containsAll(partitions)) {
                    sums.put(
                            task,
                            partitions.stream()
                                    .mapToLong(partition -> ends.getOrDefault(partition, 0L))
                                    .sum());
                }
            });
            return sums;
        });
    }
}
