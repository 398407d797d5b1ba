package io.flotilla.client.queues;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.DescribeQueueRequest;
import io.flotilla.wire.message.DescribeQueueResponse;
import io.flotilla.wire.text.Amounts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a share group's unfinished records are doing.
 *
 * @param partitions those whose leader answered
 * @param notes what an operator should know, a sentence each
 */
public record Backlog(Map<TopicPartition, Counts> partitions, List<String> notes) {
    public static final Backlog UNKNOWN = new Backlog(Map.of(), List.of());

    /**
     * Counts of records. A figure is null where it is unknown.
     *
     * @param waiting for the end of a backoff or of the delay
     * @param oldestAgeMs of the first unfinished record; also null if there is none
     */
    public record Counts(
            @Nullable Long ready,
            @Nullable Long inFlight,
            @Nullable Long waiting,
            @Nullable Long oldestAgeMs) {
        private static final Counts UNKNOWN = new Counts(null, null, null, null);

        /** The age for people. */
        public String oldest(String ifNone) {
            return oldestAgeMs == null ? ifNone : Amounts.duration(Duration.ofMillis(oldestAgeMs));
        }
    }

    /** Asks any broker, once. */
    public static Backlog of(KafkaClient client, String group) {
        List<DescribeQueueResponse.Partition> answers;
        try {
            answers = client.call(new DescribeQueueRequest(group)).partitions();
        } catch (ClientException e) {
            // Kafka closes the connection.
            return UNKNOWN;
        }
        Map<TopicPartition, Counts> partitions = new TreeMap<>();
        Set<String> notes = new TreeSet<>();
        for (DescribeQueueResponse.Partition answer : answers) {
            TopicPartition partition = new TopicPartition(answer.topic(), answer.partition());
            partitions.put(
                    partition,
                    new Counts(
                            answer.ready(),
                            answer.inFlight(),
                            answer.backingOff() + answer.delayed(),
                            answer.oldestAgeMs() < 0 ? null : answer.oldestAgeMs()));
            if (answer.locksFull() && answer.backingOff() > 0) {
                notes.add(partition + " delivers no new records: all its locks are taken, " + answer.backingOff()
                        + " by records that wait for a retry (share.partition.max.record.locks).");
            }
            if (answer.undeliverable() > 0) {
                notes.add(
                        partition + " has " + Amounts.count(answer.undeliverable(), "dead letter") + " yet to write.");
            }
            if (answer.retentionTooShort()) {
                notes.add("Retention may delete records of " + answer.topic()
                        + " before their delay ends; raise its retention.ms.");
            }
        }
        long expired = answers.stream()
                .mapToLong(DescribeQueueResponse.Partition::expiredLocks)
                .sum();
        if (expired > 1) {
            notes.add("Locks keep expiring (" + expired + " recently), so jobs run again. In the workers, set"
                    + " share.acquire.mode=record_limit and lower max.poll.records. If one job can outlast the group's"
                    + " share.record.lock.duration.ms, raise that or renew the lock.");
        }
        return new Backlog(partitions, List.copyOf(notes));
    }

    public boolean isKnown() {
        return !partitions.isEmpty();
    }

    public Counts in(TopicPartition partition) {
        return partitions.getOrDefault(partition, Counts.UNKNOWN);
    }

    public Counts total() {
        return new Counts(
                combine(Counts::ready, Long::sum),
                combine(Counts::inFlight, Long::sum),
                combine(Counts::waiting, Long::sum),
                combine(Counts::oldestAgeMs, Long::max));
    }

    private @Nullable Long combine(Function<Counts, @Nullable Long> figure, BinaryOperator<Long> operator) {
        return partitions.values().stream()
                .map(figure)
                .filter(Objects::nonNull)
                .reduce(operator)
                .orElse(null);
    }
}
