package io.flotilla.client.groups;

import io.flotilla.client.ClientException;
import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.preview.Preview;
import io.flotilla.client.topics.Offsets;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FirstOffsets;
import io.flotilla.wire.text.Amounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * The partitions of a group's topics in which it has no offset. Only the members know their positions there, and a pause makes them
 * forget those. The partition's start is the only offset that is sure to skip nothing. For one thread.
 */
@NullMarked
final class UncommittedPartitions {
    private final KafkaClient client;
    private final Group group;
    private final SortedMap<TopicPartition, Long> starts;

    UncommittedPartitions(KafkaClient client, Group group) {
        this.client = client;
        this.group = group;
        SortedSet<TopicPartition> missing = new TreeSet<>();
        // The brokers keep a share group's positions.
        if (group.type() != GroupType.SHARE) {
            topics(group).forEach(topic -> missing.addAll(new Topics(client).partitions(topic, List.of())));
        }
        group.partitions().stream()
                .filter(progress -> progress.offset() != null)
                .forEach(progress -> missing.remove(progress.partition()));
        this.starts = missing.isEmpty() ? new TreeMap<>() : new Offsets(client).at(missing, new Position.Start());
    }

    /** Only the assignments of a stable group tell which topics it has left. */
    private static List<String> topics(Group group) {
        boolean isStable = group.state().equals("Stable");
        return group.partitions().stream()
                .filter(progress -> !isStable || !progress.members().isEmpty())
                .map(progress -> progress.partition().topic())
                .distinct()
                .toList();
    }

    /** Previews the records from before the group began to read, which it may not want. Leaves out the partitions that a seek moves. */
    Preview preview(Set<TopicPartition> moved) {
        SortedSet<TopicPartition> kept = new TreeSet<>(starts.keySet());
        kept.removeAll(moved);
        if (kept.isEmpty()) {
            return Preview.HARMLESS;
        }
        Map<TopicPartition, Long> firstNew = new Offsets(client).at(kept, new Position.End());
        for (Group.Progress progress : group.partitions()) {
            Long firstUnread = progress.firstUnread();
            if (firstUnread != null && progress.lag() != null) {
                firstNew.replace(progress.partition(), firstUnread);
            }
        }
        List<Preview> parts = new ArrayList<>();
        firstNew.forEach((partition, offset) -> {
            long older = offset - starts.getOrDefault(partition, offset);
            if (older > 0) {
                parts.add(Preview.of(
                        Preview.Loss.Kind.OLDER_RECORDS,
                        "Group %s has no offset in %s. To skip nothing, it restarts at the oldest record there, and gets %s that it may not want."
                                .formatted(group.id(), partition, Preview.records(older))));
            }
        });
        return parts.isEmpty()
                ? Preview.HARMLESS
                : Preview.all(parts)
                        .withNote(
                                "To start elsewhere, pause the group, and seek those partitions before you resume it.");
    }

    /** Makes the group start at each partition's oldest record, unless it has an offset there by now. */
    void setStarts() {
        if (starts.isEmpty()) {
            return;
        }
        try {
            client.retry(() -> new CommittedOffsets(client, client.coordinator(group.id()))
                    .commit(
                            group.id(),
                            -1,
                            FirstOffsets.MEMBER_ID,
                            starts,
                            TopicDirectory.covering(client, starts.keySet())));
        } catch (ClientException e) {
            if (e.error() != ErrorCode.UNKNOWN_MEMBER_ID) {
                throw e;
            }
            throw ClientException.fatal(
                    "cannot pause group %s: it could skip records in %s without an offset, such as %s;"
                                    .formatted(group.id(), Amounts.count(starts.size(), "partition"), starts.firstKey())
                            + " upgrade its coordinator to a release after 0.8.0, or stop the application instead");
        }
    }
}
