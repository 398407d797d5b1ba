package io.flotilla.broker.group;

import io.flotilla.broker.coordinator.MachineRecord;
import io.flotilla.broker.group.classic.GroupSettings;
import io.flotilla.broker.group.offsets.PartitionStart;
import io.flotilla.broker.group.offsets.TopicStart;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.wire.message.CopyGroupOffsetsRequest;
import io.flotilla.wire.message.StartRuns;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/** The {@link Starts} that mirror links copy, for groups that take {@link CopiedOffsets}. Lives on the coordinator's loop. */
@NullMarked
record CopiedStarts(GroupContext context, GroupSettings settings, StartTable table, Starts starts) {
    /** Returns the records that give a group the starts which it has at the source. */
    List<MachineRecord> copy(CopyGroupOffsetsRequest.Group source) {
        String groupId = source.groupId();
        MetadataImage image = context.metadata().get();
        boolean hasOffsets = !source.offsets().isEmpty() || starts.areListed(groupId);
        List<MachineRecord> records = new ArrayList<>();
        for (CopyGroupOffsetsRequest.Start each : source.starts()) {
            MirrorTopic mirror = image.mirrors().topic(each.topicId());
            TopicInfo topic = image.topic(each.topicId());
            if (mirror == null || topic == null || !mirror.stage().copies()) {
                continue;
            }
            StartRuns runs = new StartRuns(each.runs());
            TopicStart start = startOf(topic, runs);
            // Expiry would remove any other start of a group without offsets, and each round would bring it back.
            if (!hasOffsets
                    && (!runs.coversAny(topic.partitions()) || context.heap().isShort())) {
                records.addAll(table.put(groupId, topic.name(), null));
            } else if (!isCurrent(groupId, topic, start)) {
                context.ids().classicGroup(groupId);
                records.addAll(table.put(groupId, topic.name(), start));
            }
        }
        return records;
    }

    private boolean isCurrent(String groupId, TopicInfo topic, TopicStart start) {
        TopicStart stored = starts.stored(groupId, topic);
        return stored != null
                && stored.runs().equals(start.runs())
                && start.changedMs() - stored.changedMs()
                        < settings.offsetsRetentionMs().getAsLong() / CopiedOffsets.RENEWALS;
    }

    boolean hasPositionIn(String groupId, Set<UUID> topics) {
        return starts.topics(groupId).stream().anyMatch(topic -> topics.contains(topic.id()));
    }

    /**
     * Returns the records that move a group's starts up to the first records that a failover finds.
     *
     * @param logStarts by topic and partition
     */
    List<MachineRecord> raise(String groupId, Map<UUID, List<Long>> logStarts) {
        List<MachineRecord> records = new ArrayList<>();
        for (TopicInfo topic : starts.topics(groupId)) {
            List<Long> kept = logStarts.get(topic.id());
            StartRuns runs = starts.runs(groupId, topic);
            if (kept != null && !runs.isEmpty()) {
                StartRuns raised = runs.moved(
                        topic.partitions(),
                        (partition, offset) -> Math.max(offset, partition < kept.size() ? kept.get(partition) : 0));
                if (!raised.equals(runs)) {
                    records.addAll(table.put(groupId, topic.name(), startOf(topic, raised)));
                }
            }
        }
        return records;
    }

    private TopicStart startOf(TopicInfo topic, StartRuns runs) {
        return TopicStart.of(
                topic.id(), context.clock().millis(), Math.min(topic.partitions(), runs.lastRunFrom()), partition -> {
                    OptionalLong start = runs.at(partition);
                    return start.isPresent() ? new PartitionStart.At(start.getAsLong()) : PartitionStart.RESET;
                });
    }
}
