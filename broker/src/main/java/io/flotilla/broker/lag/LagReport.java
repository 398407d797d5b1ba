package io.flotilla.broker.lag;

import io.flotilla.wire.message.MeasureLagResponse.Lag;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of one measurement. Immutable.
 *
 * @param topics the most recently used groups first, without those that have a partition of unknown lag: a partial sum would look like progress
 * @param unknown committed offsets whose lag is unknown
 * @param measuredMs milliseconds since the epoch; 0 before the first measurement
 */
record LagReport(List<TopicLag> topics, int unknown, long measuredMs) {
    static final LagReport NONE = new LagReport(List.of(), 0, 0);

    /** The lag of a group in one partition; {@code seconds} is the age of the first batch that it has not committed. */
    record PartitionLag(int partition, long records, long seconds) {}

    /** The lag of a group in one topic. */
    record TopicLag(String group, boolean inUse, String topic, List<PartitionLag> partitions) {
        long records() {
            return partitions.stream().mapToLong(PartitionLag::records).sum();
        }

        long seconds() {
            return partitions.stream().mapToLong(PartitionLag::seconds).max().orElse(0);
        }
    }

    static LagReport of(CommitReader.Reading reading, Map<Position, Lag> lags, long nowMs) {
        Map<List<String>, List<Commit>> byTopic = new LinkedHashMap<>();
        for (Commit commit : reading.commits()) {
            byTopic.computeIfAbsent(List.of(commit.group(), commit.topic()), first -> new ArrayList<>())
                    .add(commit);
        }
        List<TopicLag> topics = new ArrayList<>();
        int unknown = reading.omitted();
        for (List<Commit> ofTopic : byTopic.values()) {
            List<PartitionLag> partitions = measured(ofTopic, lags, nowMs);
            unknown += ofTopic.size() - partitions.size();
            if (partitions.size() == ofTopic.size()) {
                Commit first = ofTopic.get(0);
                topics.add(new TopicLag(
                        first.group(), reading.inUse().contains(first.group()), first.topic(), partitions));
            }
        }
        return new LagReport(topics, unknown, nowMs);
    }

    private static List<PartitionLag> measured(List<Commit> commits, Map<Position, Lag> lags, long nowMs) {
        List<PartitionLag> partitions = new ArrayList<>();
        for (Commit commit : commits) {
            Lag lag = lags.get(commit.position());
            if (lag != null) {
                long records = Math.max(0, lag.records() - commit.finished());
                long ageMs = lag.timestamp() < 0 ? 0 : Math.max(0, nowMs - lag.timestamp());
                partitions.add(new PartitionLag(commit.position().partition().partition(), records, ageMs / 1_000));
            }
        }
        return partitions;
    }
}
