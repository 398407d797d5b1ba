package io.flotilla.broker.lag;

import io.flotilla.wire.message.MeasureLagResponse.Extent;
import io.flotilla.wire.message.MeasureLagResponse.Lag;
import io.flotilla.wire.message.MeasureLagResponse.Queue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * The result of one measurement. Immutable.
 *
 * @param topics the most recently used groups first, without those for which a leader did not answer: a partial sum would look like progress
 * @param unknown positions that were not measured
 * @param measuredMs milliseconds since the epoch; 0 before the first measurement
 */
record LagReport(List<TopicLag> topics, int unknown, long measuredMs) {
    static final LagReport NONE = new LagReport(List.of(), 0, 0);

    /**
     * The lag of a group in one partition.
     *
     * @param records the offsets from the first unread record to the end; -1 if the group has no commit and no record has arrived for it
     * @param ageMs of the first unread batch; -1 if there is none
     * @param queue those of a share group's records that are not ready for delivery
     */
    record PartitionLag(int partition, long records, long ageMs, Queue queue) {
        static PartitionLag of(Commit commit, Lag lag, long nowMs) {
            return new PartitionLag(
                    commit.position().partition().partition(),
                    unread(commit, lag),
                    lag.timestamp() < 0 ? -1 : Math.max(0, nowMs - lag.timestamp()),
                    lag.queue());
        }

        private static long unread(Commit commit, Lag lag) {
            Extent log = lag.extent();
            if (!commit.position().isCommitted()) {
                return log.firstOffset() < 0 ? -1 : log.endOffset() - log.firstOffset();
            }
            // A leader of an older release counts only offsets.
            long unfinished = Math.max(0, lag.records() - commit.finished());
            return log.firstOffset() < 0 ? unfinished : Math.min(unfinished, log.endOffset() - log.firstOffset());
        }

        long seconds() {
            return Math.max(0, ageMs) / 1_000;
        }

        long waiting() {
            return queue.backingOff() + queue.delayed();
        }

        long ready() {
            return Math.max(0, records - queue.inFlight() - waiting() - queue.undeliverable());
        }
    }

    /** The lag of a group in one topic. */
    record TopicLag(String group, boolean inUse, boolean isShare, String topic, List<PartitionLag> partitions) {
        long sum(ToLongFunction<PartitionLag> count) {
            return partitions.stream().mapToLong(count).sum();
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
            long unanswered = ofTopic.stream()
                    .filter(commit -> !lags.containsKey(commit.position()))
                    .count();
            unknown += (int) unanswered;
            if (unanswered == 0 && !partitions.isEmpty()) {
                Commit first = ofTopic.get(0);
                topics.add(new TopicLag(
                        first.group(),
                        reading.inUse().contains(first.group()),
                        !first.position().shareGroup().isEmpty(),
                        first.topic(),
                        partitions));
            }
        }
        return new LagReport(topics, unknown, nowMs);
    }

    private static List<PartitionLag> measured(List<Commit> commits, Map<Position, Lag> lags, long nowMs) {
        List<PartitionLag> partitions = new ArrayList<>();
        for (Commit commit : commits) {
            Lag lag = lags.get(commit.position());
            if (lag != null) {
                partitions.add(PartitionLag.of(commit, lag, nowMs));
            }
        }
        partitions.removeIf(partition -> partition.records() < 0);
        return partitions;
    }
}
