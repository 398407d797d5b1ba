package io.flotilla.client.usage;

import io.flotilla.client.Isolation;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.Offsets;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.message.MetadataResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How a topic's records spread over its partitions. It counts offsets, so transaction markers and compacted records count too.
 *
 * @param recent whether it counts the records of the last hour by their timestamps, or else all that the topic retains
 * @param records by partition; one whose leader did not answer is missing
 * @param ends the offset after each partition's last record
 */
public record PartitionShares(boolean recent, SortedMap<Integer, Long> records, Map<Integer, Long> ends) {
    private static final Duration WINDOW = Duration.ofHours(1);

    /** Fewer records than these say nothing about a distribution. */
    static final int MIN_RECORDS = 100;

    /** A skewed partition gets at least this many times the mean of the others. */
    private static final int SKEW_FACTOR = 3;

    /** Asks each leader, and waits for none that is missing. Failures are {@code ClientException}s. */
    public static PartitionShares measure(KafkaClient client, MetadataResponse.Topic topic, Instant now) {
        TopicDirectory directory = new TopicDirectory(List.of(topic));
        Offsets offsets = new Offsets(client);
        Map<TopicPartition, Long> ends = offsets.available(directory, directory.partitions(), Topics.LATEST);
        Map<TopicPartition, Long> answered = new HashMap<>(ends);
        Map<TopicPartition, Long> firstRecent = offsets.available(
                directory,
                ends.keySet(),
                now.minus(WINDOW).toEpochMilli(),
                Isolation.READ_UNCOMMITTED,
                (partition, failure) -> answered.remove(partition));
        PartitionShares recent = between(true, firstRecent, answered);
        if (recent.total() >= MIN_RECORDS) {
            return recent;
        }
        Map<TopicPartition, Long> starts = offsets.available(directory, ends.keySet(), Topics.EARLIEST);
        ends.keySet().retainAll(starts.keySet());
        return between(false, starts, ends);
    }

    private static PartitionShares between(
            boolean recent, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {
        SortedMap<Integer, Long> records = new TreeMap<>();
        Map<Integer, Long> endsByNumber = new HashMap<>();
        ends.forEach((partition, end) -> {
            records.put(partition.partition(), Math.max(0, end - starts.getOrDefault(partition, end)));
            endsByNumber.put(partition.partition(), end);
        });
        return new PartitionShares(recent, records, endsByNumber);
    }

    public long total() {
        return records.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns each partition's part of the total, from 0 to 1. */
    public SortedMap<Integer, Double> shares() {
        double total = (double) Math.max(1, total());
        SortedMap<Integer, Double> shares = new TreeMap<>();
        records.forEach((partition, count) -> shares.put(partition, count / total));
        return shares;
    }

    /** Returns the partitions, those with the most records first. */
    public List<Map.Entry<Integer, Long>> busiestFirst() {
        return records.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .toList();
    }

    /** Returns the busiest partition, if it gets far more records than the others. */
    public Optional<Integer> skewed() {
        int others = records.size() - 1;
        long total = total();
        return busiestFirst().stream()
                .findFirst()
                .filter(top -> others > 0 && top.getValue() >= MIN_RECORDS)
                .filter(top -> top.getValue() >= (double) SKEW_FACTOR * (total - top.getValue()) / others)
                .map(Map.Entry::getKey);
    }
}
