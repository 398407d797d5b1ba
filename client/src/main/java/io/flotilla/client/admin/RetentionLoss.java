package io.flotilla.client.admin;

import io.flotilla.client.Amounts;
import io.flotilla.client.ClientException;
import io.flotilla.client.Isolation;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.Offsets;
import io.flotilla.client.topics.TopicDetails;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.message.DescribeConfigsResponse.Config;
import io.flotilla.wire.message.MetadataResponse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * What a topic's shorter retention would delete. It is an estimate: it counts offsets, takes records to be of equal size, and ignores that
 * brokers delete whole segments.
 *
 * @param total the records of the counted partitions
 * @param uncounted the partitions whose offsets or size no broker gave
 */
@NullMarked
public record RetentionLoss(String topic, long records, long total, int uncounted) {
    private static final String POLICY = "cleanup.policy";
    private static final String MS = "retention.ms";
    private static final String BYTES = "retention.bytes";
    private static final List<String> NAMES = List.of(POLICY, MS, BYTES);
    private static final long UNLIMITED = Long.MAX_VALUE;

    /** Returns nothing if the change, which the cluster has validated, deletes no record now. Failures are {@link ClientException}s. */
    static Optional<RetentionLoss> of(KafkaClient client, MetadataResponse.Topic topic, Configs.Change change) {
        if (NAMES.stream()
                .noneMatch(
                        name -> change.set().containsKey(name) || change.reset().contains(name))) {
            return Optional.empty();
        }
        Map<String, String> before = new HashMap<>();
        Map<String, String> after = new HashMap<>();
        for (Config config : new Configs(client).entries(Configs.Resource.TOPIC, topic.name())) {
            if (NAMES.contains(config.name())) {
                before.put(config.name(), config.value());
                after.put(config.name(), change.reset().contains(config.name()) ? defaultOf(config) : config.value());
            }
        }
        after.putAll(change.set());
        long ms = limit(after, MS) < limit(before, MS) ? limit(after, MS) : UNLIMITED;
        long bytes = limit(after, BYTES) < limit(before, BYTES) ? limit(after, BYTES) : UNLIMITED;
        return ms == UNLIMITED && bytes == UNLIMITED
                ? Optional.empty()
                : Optional.of(count(client, topic, ms, bytes)).filter(loss -> loss.records > 0 || loss.uncounted > 0);
    }

    /** Returns one or two sentences for the user. */
    public String warning() {
        String counted = String.format(
                Locale.ROOT, "The new retention deletes about %,d of %,d records in topic %s.", records, total, topic);
        String rest = Amounts.count(uncounted, "partition") + " could not be counted.";
        if (records == 0) {
            return "The new retention may delete records in topic " + topic + ": " + rest;
        }
        return uncounted == 0 ? counted : counted + " " + rest;
    }

    /** The synonyms list the topic's value, and then the brokers' in the order in which they count. */
    private static String defaultOf(Config config) {
        return config.synonyms().stream()
                .filter(synonym -> !synonym.name().equals(config.name()))
                .findFirst()
                .map(synonym -> switch (synonym.name()) {
                    case "log.retention.hours" -> millis(TimeUnit.HOURS, synonym.value());
                    case "log.retention.minutes" -> millis(TimeUnit.MINUTES, synonym.value());
                    default -> synonym.value();
                })
                // Kafka lists no synonym for the built-in seven days.
                .orElse(config.name().equals(MS) ? millis(TimeUnit.DAYS, "7") : config.value());
    }

    private static String millis(TimeUnit unit, String amount) {
        return Long.toString(unit.toMillis(Long.parseLong(amount.trim())));
    }

    private static long limit(Map<String, String> settings, String name) {
        long limit = Long.parseLong(settings.getOrDefault(name, "-1").trim());
        return limit >= 0 && settings.getOrDefault(POLICY, "delete").contains("delete") ? limit : UNLIMITED;
    }

    /** Waits for no leader, because a shorter retention is also the remedy for full disks. */
    private static RetentionLoss count(KafkaClient client, MetadataResponse.Topic topic, long ms, long bytes) {
        TopicDirectory directory = new TopicDirectory(List.of(topic));
        Set<Integer> numbers =
                directory.partitions().stream().map(TopicPartition::partition).collect(Collectors.toSet());
        TopicDetails details = new Topics(client).details(topic, numbers, bytes != UNLIMITED);
        Set<TopicPartition> failed = new HashSet<>();
        Map<TopicPartition, Long> firstKept = ms == UNLIMITED
                ? Map.of()
                : new Offsets(client)
                        .available(
                                directory,
                                directory.partitions(),
                                Math.max(0, System.currentTimeMillis() - ms),
                                Isolation.READ_UNCOMMITTED,
                                (partition, failure) -> failed.add(partition));
        long records = 0;
        long total = 0;
        for (TopicDetails.Partition partition : details.partitions()) {
            TopicPartition name = new TopicPartition(topic.name(), partition.number());
            Long start = partition.start();
            Long end = partition.end();
            Long size = bytes == UNLIMITED ? Long.valueOf(0) : partition.totalBytes();
            if (start == null || end == null || size == null || failed.contains(name)) {
                failed.add(name);
                continue;
            }
            long tooOld = ms == UNLIMITED ? 0 : Math.min(end, firstKept.getOrDefault(name, end)) - start;
            long tooMany = size <= bytes ? 0 : (long) Math.ceil((end - start) * (1 - (double) bytes / size));
            records += Math.max(tooOld, tooMany);
            total += end - start;
        }
        return new RetentionLoss(topic.name(), records, total, failed.size());
    }
}
