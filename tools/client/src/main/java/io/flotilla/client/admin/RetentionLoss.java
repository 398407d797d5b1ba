package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.Isolation;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.admin.RetentionChange.Limits;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.preview.Preview;
import io.flotilla.client.preview.Preview.Loss;
import io.flotilla.client.topics.Offsets;
import io.flotilla.client.topics.TopicDetails;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.text.Amounts;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Predicts what a change of topics' or brokers' settings expires or deletes. It is an estimate: it counts offsets, takes records to be of
 * equal size, and ignores holds. It waits for no leader, because a shorter retention is also the
 * remedy for full disks. For one thread.
 */
@NullMarked
public final class RetentionLoss {
    private final KafkaClient client;
    private final Clock clock;

    /** The previews name times in the clock's zone. */
    public RetentionLoss(KafkaClient client, Clock clock) {
        this.client = client;
        this.clock = clock;
    }

    /** Returns what changes do to topics' retention, by topic; nothing for a change of other settings. */
    public SortedMap<String, RetentionChange> changes(Map<String, Configs.Change> byTopic) {
        SortedMap<String, Configs.Change> relevant = new TreeMap<>(byTopic);
        relevant.values().removeIf(change -> !RetentionSettings.mattersToTopics(change));
        var settings = RetentionSettings.read(client, relevant.keySet());
        SortedMap<String, RetentionChange> changes = new TreeMap<>();
        relevant.forEach((topic, change) -> {
            if (settings.containsKey(topic)) {
                changes.put(topic, RetentionSettings.ofTopic(settings.get(topic), change));
            }
        });
        return changes;
    }

    /** Previews changes of settings, by topic. */
    public Preview ofTopics(Map<String, Configs.Change> byTopic) {
        return orUnknown(() -> count(changes(byTopic)));
    }

    /** Whether the change names a topic's retention or policy, and its preview says that records expire now. */
    public static boolean shortensRetention(Configs.Change change, Preview preview) {
        return Stream.of("retention.ms", "retention.bytes", "cleanup.policy")
                        .anyMatch(name ->
                                change.set().containsKey(name) || change.reset().contains(name))
                && preview.loses(Loss.Kind.EXPIRED_RECORDS);
    }

    /** Previews a change of one broker's properties, or with null of all brokers'. */
    public Preview ofBrokers(@Nullable Integer broker, Configs.Change change) {
        if (!RetentionSettings.mattersToBrokers(change)) {
            return Preview.HARMLESS;
        }
        return orUnknown(() -> {
            List<RetentionChange> defaults =
                    RetentionSettings.ofBrokers(client, change, broker != null)
                            .orWarn("the preview")
                            .entrySet()
                            .stream()
                            .filter(answer -> broker == null || broker.equals(answer.getKey()))
                            .map(Map.Entry::getValue)
                            .distinct()
                            .toList();
            return defaults.isEmpty()
                    ? unknown("the present values are unknown")
                    : Preview.all(defaults.stream().map(this::ofDefaults).toList());
        });
    }

    /** A failed estimate must not block the change. */
    private static Preview orUnknown(Supplier<Preview> estimate) {
        try {
            return estimate.get();
        } catch (ClientException e) {
            return unknown(String.valueOf(e.getMessage()));
        }
    }

    private static Preview unknown(String why) {
        return Preview.of("The new settings may delete records, which could not be counted: " + why + ".");
    }

    private Preview ofDefaults(RetentionChange defaults) {
        List<Preview> parts = new ArrayList<>();
        if (defaults.lowers(RetentionSettings.UNDO_MS)) {
            parts.add(Preview.of("The object store drops the topics and records that were deleted over "
                    + Amounts.duration(
                            Duration.ofMillis(RetentionChange.limit(defaults.after(), RetentionSettings.UNDO_MS)))
                    + " ago, so they cannot be restored."));
        }
        if (defaults.lowers(RetentionSettings.OFFSETS_MINUTES)) {
            parts.add(Preview.of("Groups that have been idle for "
                    + Amounts.count(
                            RetentionChange.limit(defaults.after(), RetentionSettings.OFFSETS_MINUTES), "minute")
                    + " lose their offsets, and may then skip records."));
        }
        if (!defaults.risks().isEmpty() || defaults.switchesOff(RetentionChange.PAUSED)) {
            List<String> topics = new Topics(client)
                    .list().stream()
                            .filter(topic -> !topic.isInternal())
                            .map(MetadataResponse.Topic::name)
                            .toList();
            SortedMap<String, RetentionChange> changes = new TreeMap<>();
            RetentionSettings.read(client, topics)
                    .forEach((topic, own) -> changes.put(topic, RetentionSettings.ofTopic(own, defaults)));
            if (changes.size() < topics.size() || hidesTopics()) {
                parts.add(unknown("this user may not describe every topic and its settings"));
            }
            parts.add(count(changes));
        }
        return Preview.all(parts);
    }

    /** Brokers silently leave out the topics that a user may not describe, but refuse such a name when asked for it. */
    private boolean hidesTopics() {
        return client.retrying(() -> client.metadata(List.of("probe-" + UUID.randomUUID()), false)).topics().stream()
                .anyMatch(topic -> topic.errorCode() == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code());
    }

    private Preview count(SortedMap<String, RetentionChange> changes) {
        changes.values().removeIf(change -> !change.mayDelete());
        Map<Limits, List<MetadataResponse.Topic>> byLimits = new Topics(client)
                .existing(changes.keySet()).stream()
                        .collect(Collectors.groupingBy(topic -> Objects.requireNonNull(changes.get(topic.name()))
                                .newLimits()));
        SortedMap<String, Preview> previews = new TreeMap<>();
        byLimits.forEach((limits, topics) -> {
            for (Count count : count(topics, limits)) {
                previews.put(count.topic, preview(count, Objects.requireNonNull(changes.get(count.topic))));
            }
        });
        return Preview.all(List.copyOf(previews.values()));
    }

    /** @param uncounted the partitions whose offsets or size no broker gave; {@code total} lacks their records */
    private record Count(String topic, long expired, long total, int uncounted) {}

    private Preview preview(Count count, RetentionChange change) {
        if (count.total == 0 && count.uncounted == 0) {
            return Preview.HARMLESS;
        }
        Preview others = Preview.all(
                change.uncountedLosses(count.topic).stream().map(Preview::of).toList());
        Limits limits = change.newLimits();
        if (limits.equals(Limits.NONE) || (count.expired == 0 && count.uncounted == 0)) {
            return others;
        }
        String loss = count.expired == 0
                ? "The change may expire records in topic " + count.topic + "."
                : "The change expires about %s of %s records in topic %s."
                        .formatted(Amounts.number(count.expired), Amounts.number(count.total), count.topic);
        Preview preview = Preview.of(
                Loss.Kind.EXPIRED_RECORDS,
                count.uncounted == 0
                        ? loss
                        : loss + " " + Amounts.count(count.uncounted, "partition") + " could not be counted.");
        if (count.expired == count.total && count.uncounted == 0) {
            preview = preview.withAlarm("The change empties at least one topic.");
        } else {
            preview = preview.withNote(
                    "Brokers delete only whole segments, so an expired record stays readable until the rest of its segment has expired too. To delete records now, trim the topic.");
        }
        if (limits.ms() < clock.millis()) {
            preview = preview.withNote("Records expire if they are older than "
                    + Preview.describe(Duration.ofMillis(limits.ms()), clock) + ".");
        }
        return preview.and(others);
    }

    private List<Count> count(List<MetadataResponse.Topic> topics, Limits limits) {
        TopicDirectory directory = new TopicDirectory(topics);
        List<TopicDetails> details = new Topics(client).details(topics, limits.bytes() != RetentionChange.UNLIMITED);
        Set<TopicPartition> failed = new HashSet<>();
        Map<TopicPartition, Long> firstKept = limits.ms() == RetentionChange.UNLIMITED
                ? Map.of()
                : new Offsets(client)
                        .available(
                                directory,
                                directory.partitions(),
                                Math.max(0, clock.millis() - limits.ms()),
                                Isolation.READ_UNCOMMITTED,
                                (partition, failure) -> failed.add(partition));
        return details.stream()
                .map(topic -> count(topic, limits, firstKept, failed))
                .toList();
    }

    private static Count count(
            TopicDetails topic, Limits limits, Map<TopicPartition, Long> firstKept, Set<TopicPartition> failed) {
        long expired = 0;
        long total = 0;
        int uncounted = 0;
        for (TopicDetails.Partition partition : topic.partitions()) {
            TopicPartition name = new TopicPartition(topic.name(), partition.number());
            Long start = partition.start();
            Long end = partition.end();
            if (start != null && start.equals(end)) {
                continue;
            }
            Long size = limits.bytes() == RetentionChange.UNLIMITED ? Long.valueOf(0) : partition.totalBytes();
            if (start == null || end == null || size == null || failed.contains(name)) {
                uncounted++;
                continue;
            }
            long tooOld = limits.ms() == RetentionChange.UNLIMITED
                    ? 0
                    : Math.min(end, firstKept.getOrDefault(name, end)) - start;
            long tooMany =
                    size <= limits.bytes() ? 0 : (long) Math.ceil((end - start) * (1 - (double) limits.bytes() / size));
            expired += Math.max(tooOld, tooMany);
            total += end - start;
        }
        return new Count(topic.name(), expired, total, uncounted);
    }
}
