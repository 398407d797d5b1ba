package io.flotilla.client.groups;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A group that a topic names in {@code retention.hold.groups}.
 *
 * @param offsets its first unfinished offset in each partition of the topic where it has one; null if the group could not be described
 */
@NullMarked
public record RetentionHolder(String group, @Nullable Map<TopicPartition, Long> offsets) {
    public static final String SETTING = "retention.hold.groups";

    /** Looks up the groups in a value of the {@link #SETTING}. */
    public static List<RetentionHolder> named(KafkaClient client, String topic, @Nullable String groups) {
        return Arrays.stream(Objects.toString(groups, "").split(","))
                .map(String::strip)
                .filter(group -> !group.isEmpty())
                .distinct()
                .map(group -> new RetentionHolder(group, offsets(client, topic, group)))
                .toList();
    }

    private static @Nullable Map<TopicPartition, Long> offsets(KafkaClient client, String topic, String group) {
        Map<TopicPartition, Long> offsets = new TreeMap<>();
        try {
            for (Group.Progress progress :
                    new Groups(client).find(group).map(Group::partitions).orElse(List.of())) {
                if (progress.partition().topic().equals(topic) && progress.offset() != null) {
                    offsets.put(progress.partition(), progress.offset());
                }
            }
            return offsets;
        } catch (ClientException deniedOrUnavailable) {
            return null;
        }
    }

    /** Whether it has no offset in the topic, as when its name is mistyped. */
    public boolean holdsEverything() {
        return offsets != null && offsets.isEmpty();
    }

    /** The first offset that it may still need. */
    public long heldFrom(TopicPartition partition) {
        return offsets == null ? 0 : offsets.getOrDefault(partition, 0L);
    }
}
