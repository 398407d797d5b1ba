package io.flotilla.broker.lag;

import io.flotilla.broker.coordinator.Outcome;
import io.flotilla.broker.group.CommittedOffset;
import io.flotilla.broker.group.GroupMachine;
import io.flotilla.broker.group.ListedGroup;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A group's committed offset in a partition that exists. */
record Commit(String group, String topic, Position position) {
    /** Reads the commits of all groups of a coordinator, on its loop. */
    static Outcome<List<Commit>> readAll(GroupMachine machine, MetadataImage image) {
        List<Commit> commits = new ArrayList<>();
        for (ListedGroup group : machine.list().response()) {
            machine.fetchAll(group.groupId(), false)
                    .response()
                    .forEach((topic, offsets) -> add(group.groupId(), image.topic(topic), offsets, commits));
        }
        return Outcome.read(commits);
    }

    private static void add(
            String group, @Nullable TopicInfo topic, Map<Integer, CommittedOffset> offsets, List<Commit> commits) {
        if (topic == null) {
            return;
        }
        offsets.forEach((partition, committed) -> {
            if (committed.offset() >= 0 && committed.isFor(topic.id()) && topic.hasPartition(partition)) {
                Position position = new Position(new PartitionId(topic.id(), partition), committed.offset());
                commits.add(new Commit(group, topic.name(), position));
            }
        });
    }
}
