package io.flotilla.broker.lag;

import io.flotilla.wire.message.MeasureLagResponse.Extent;
import io.flotilla.wire.message.MeasureLagResponse.Lag;
import io.flotilla.wire.message.MeasureLagResponse.Queue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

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

    /**
     * The sums of a group in one topic.
     *
     * @param states a share group's records by state; empty for other groups
     * @param measured how many partitions the sums cover
     * @param partitions the first of those, as far as the metrics may show them
     */
    record TopicLag(
            String group,
            boolean inUse,
            String topic,
            long records,
            long seconds,
            List<Map.Entry<String, Long>> states,
            int measured,
            List<PartitionLag> partitions) {}

    /** Sums up one slice of groups after the other. Not thread-safe. */
    static final class Builder {
        private final Set<String> inUse;
        private final List<TopicLag> topics = new ArrayList<>();
        private int partitionsLeft;
        private int unknown;

        /** @param maxPartitions how many lags of single partitions the report keeps */
        Builder(Set<String> inUse, int maxPartitions) {
            this.inUse = inUse;
            this.partitionsLeft = maxPartitions;
        }

        void add(List<Commit> commits, Map<Position, Lag> lags, long nowMs) {
            commits.stream()
                    .collect(Collectors.groupingBy(
                            commit -> List.of(commit.group(), commit.topic()), LinkedHashMap::new, Collectors.toList()))
                    .values()
                    .forEach(ofTopic -> addTopic(ofTopic, lags, nowMs));
        }

        private void addTopic(List<Commit> commits, Map<Position, Lag> lags, long nowMs) {
            List<PartitionLag> all = new ArrayList<>();
            for (Commit commit : commits) {
                Lag lag = lags.get(commit.position());
                if (lag != null) {
                    all.add(PartitionLag.of(commit, lag, nowMs));
                }
            }
            int unanswered = commits.size() - all.size();
            unknown += unanswered;
            all.removeIf(partition -> partition.records() < 0);
            if (unanswered > 0 || all.isEmpty()) {
                return;
            }
            Commit first = commits.get(0);
            int kept = Math.min(partitionsLeft, all.size());
            partitionsLeft -= kept;
            topics.add(new TopicLag(
                    first.group(),
                    inUse.contains(first.group()),
                    first.topic(),
                    sum(all, PartitionLag::records),
                    all.stream().mapToLong(PartitionLag::seconds).max().orElse(0),
                    first.position().shareGroup().isEmpty() ? List.of() : states(all),
                    all.size(),
                    List.copyOf(all.subList(0, kept))));
        }

        private static List<Map.Entry<String, Long>> states(List<PartitionLag> all) {
            return List.of(
                    Map.entry("ready", sum(all, PartitionLag::ready)),
                    Map.entry("in_flight", sum(all, lag -> lag.queue().inFlight())),
                    Map.entry("waiting", sum(all, PartitionLag::waiting)),
                    Map.entry("undeliverable", sum(all, lag -> lag.queue().undeliverable())));
        }

        private static long sum(List<PartitionLag> all, ToLongFunction<PartitionLag> count) {
            return all.stream().mapToLong(count).sum();
        }

        LagReport build(long nowMs) {
            return new LagReport(topics, unknown, nowMs);
        }
    }
}
