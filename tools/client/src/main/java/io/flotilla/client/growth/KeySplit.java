package io.flotilla.client.growth;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.flotilla.client.ClientException;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.Group;
import io.flotilla.client.groups.Group.Progress;
import io.flotilla.client.groups.GroupType;
import io.flotilla.client.groups.Groups;
import io.flotilla.client.groups.UnseenGroups;
import io.flotilla.client.preview.Preview;
import io.flotilla.client.topics.TopicDetails;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.text.Amounts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Previews the harm of added partitions, after which producers send most keys to another partition. A compacted topic then keeps two values
 * of a key, and a group that lags may get a key's records out of order. What cannot be checked counts as harm. For one thread.
 */
public final class KeySplit {
    private static final String POLICY = "cleanup.policy";
    private static final int MAX_NAMED = 5;

    private final KafkaClient client;
    private final List<MetadataResponse.Topic> topics;

    /** Null until a topic needs them. */
    private @Nullable Readers readers;

    private record Readers(List<Group> visible, UnseenGroups unseen) {}

    /**
     * What is to become of a topic.
     *
     * @param partitions the new total
     * @param settings those that are set along with the growth
     */
    public record Growth(int partitions, Map<String, String> settings) {}

    private KeySplit(KafkaClient client, List<MetadataResponse.Topic> topics) {
        this.client = client;
        this.topics = topics;
    }

    /**
     * Returns the previews of the harmful growths, by topic. Reads the groups once for all topics.
     *
     * @throws ClientException if no broker describes the topics
     */
    public static SortedMap<String, Preview> of(KafkaClient client, Map<String, Growth> growths) {
        List<MetadataResponse.Topic> growing = new Topics(client)
                .existing(growths.keySet()).stream()
                        .filter(topic -> topic.partitions().size()
                                < requireNonNull(growths.get(topic.name())).partitions())
                        .toList();
        KeySplit split = new KeySplit(client, growing);
        List<String> used = new Topics(client)
                .details(growing, false).stream()
                        .filter(KeySplit::mayHaveRecords)
                        .map(TopicDetails::name)
                        .toList();
        Map<String, Map<String, String>> settings =
                used.isEmpty() ? Map.of() : new Configs(client).ofTopics(used, List.of(POLICY));
        SortedMap<String, Preview> previews = new TreeMap<>();
        for (String topic : used) {
            String policy = requireNonNull(growths.get(topic)).settings().get(POLICY);
            previews.put(
                    topic,
                    split.preview(
                            topic,
                            policy != null
                                    ? policy
                                    : settings.getOrDefault(topic, Map.of()).get(POLICY)));
        }
        previews.values().removeIf(Preview::isHarmless);
        return previews;
    }

    private static boolean mayHaveRecords(TopicDetails topic) {
        return topic.partitions().stream()
                .anyMatch(partition -> partition.end() == null || !Objects.equals(partition.start(), partition.end()));
    }

    /** @param policy null if the user may not read it */
    private Preview preview(String topic, @Nullable String policy) {
        if (policy == null || policy.contains("compact")) {
            String compacted = policy == null ? "may be compacted (checking needs DESCRIBE_CONFIGS)" : "is compacted";
            return Preview.of("Topic " + topic + " " + compacted + ", and most of its keys move to another partition."
                            + " A key's old value then stays in its old partition, so a reader can end with it.")
                    .withNote("To avoid that, copy the records into a new topic with more partitions.");
        }
        try {
            return previewLag(topic);
        } catch (ClientException e) {
            return Preview.of(
                            "Most keys of topic %s move to another partition, so a group that lags may get a key's records out of order."
                                    .formatted(topic))
                    .withNote("The check for such groups failed: " + e.getMessage() + ".");
        }
    }

    private Preview previewLag(String topic) {
        Map<Integer, Long> firstUnread = new HashMap<>();
        List<String> lagging = new ArrayList<>();
        // A share group keeps no order.
        for (Group group : readers().visible()) {
            if (group.type() != GroupType.SHARE && addUnread(topic, group.partitions(), firstUnread)) {
                lagging.add("group " + group.id());
            }
        }
        if (addUnread(topic, readers().unseen().furthestBehind(topic), firstUnread)) {
            lagging.add("a group that you may not describe");
        }
        if (lagging.isEmpty()) {
            return Preview.HARMLESS;
        }
        KeySearch.Result keys = KeySearch.from(client, topic, firstUnread);
        if (keys == KeySearch.Result.NONE) {
            return Preview.HARMLESS;
        }
        String more = lagging.size() > MAX_NAMED ? " and " + Amounts.number(lagging.size() - MAX_NAMED) + " more" : "";
        return Preview.of(
                        "Topic %s has records %s, unread by %s. Most keys move to another partition, so a key's new records can overtake those."
                                .formatted(
                                        topic,
                                        keys == KeySearch.Result.FOUND
                                                ? "with keys"
                                                : "that may have keys (they could not be read)",
                                        String.join(", ", lagging.subList(0, Math.min(lagging.size(), MAX_NAMED)))
                                                + more))
                .withNote("To keep the order, stop the producers until the groups have caught up.");
    }

    /** Lowers each partition's first unread offset to a group's, and returns whether the group lags. */
    private static boolean addUnread(String topic, List<Progress> partitions, Map<Integer, Long> firstUnread) {
        List<Progress> behind = partitions.stream()
                .filter(progress -> progress.partition().topic().equals(topic))
                .filter(progress -> progress.end() == null || requireNonNullElse(progress.lag(), 0L) > 0)
                .toList();
        behind.forEach(progress -> firstUnread.merge(
                progress.partition().partition(),
                requireNonNullElse(progress.firstUnread(), requireNonNullElse(progress.offset(), 0L)),
                Math::min));
        return !behind.isEmpty();
    }

    private Readers readers() {
        if (readers == null) {
            Groups.Progresses found = new Groups(client).progressIn(topics);
            readers = new Readers(found.groups(), new UnseenGroups(client, found));
        }
        return readers;
    }
}
