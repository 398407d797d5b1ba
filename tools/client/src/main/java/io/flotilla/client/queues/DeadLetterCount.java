package io.flotilla.client.queues;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * How many of a group's dead letters no redrive has sent. Groups may share the topic, so counting means reading it.
 *
 * @param byOrigin null if the letters cannot be read
 * @param complete false if the time ran out, so that the counts may be too low
 */
public record DeadLetterCount(@Nullable Map<TopicPartition, Long> byOrigin, boolean complete) {
    public static final DeadLetterCount UNKNOWN = new DeadLetterCount(null, false);

    private static final Duration READ_TIME = Duration.ofSeconds(1);

    /** Counts the letters in all of the group's dead-letter topics that the user may describe. */
    public static DeadLetterCount of(KafkaClient client, String group) {
        return briefly(client, () -> count(client, visibleQueue(client, group)));
    }

    /** Counts only the letters in the topic that the group names, unless {@code mayRead} rules it out. A {@link QueueReport} has the others. */
    public static DeadLetterCount inNamedTopic(KafkaClient client, String group, Predicate<String> mayRead) {
        return briefly(client, () -> {
            DeadLetterQueue queue = DeadLetterQueue.named(client, group);
            return queue.topics().stream().allMatch(mayRead) ? count(client, queue) : UNKNOWN;
        });
    }

    private static DeadLetterCount briefly(KafkaClient client, Supplier<DeadLetterCount> counting) {
        int timeoutMs = client.timeoutMs();
        // A description must not wait for a broker that is down.
        client.setTimeoutMs(Math.min(timeoutMs, 2 * READ_TIME.toMillis()));
        try {
            return counting.get();
        } catch (ClientException e) {
            return UNKNOWN;
        } finally {
            client.setTimeoutMs(timeoutMs);
        }
    }

    /** A worker's user may lack the right to read the group's settings, but it can find the built-in topics. */
    private static DeadLetterQueue visibleQueue(KafkaClient client, String group) {
        try {
            return DeadLetterQueue.read(client, group);
        } catch (ClientException e) {
            List<String> builtIn = e.isDenial() ? DeadLetterQueue.builtInTopics(client, group) : List.of();
            if (builtIn.isEmpty()) {
                throw e;
            }
            return new DeadLetterQueue(group, builtIn, true);
        }
    }

    private static DeadLetterCount count(KafkaClient client, DeadLetterQueue queue) {
        Map<TopicPartition, Long> counts = new HashMap<>();
        boolean complete = DeadLetterReader.scan(
                client, queue, READ_TIME, letter -> counts.merge(letter.origin().partition(), 1L, Long::sum));
        return new DeadLetterCount(counts, complete);
    }

    /** Whether there are counts, but they may be too low. */
    public boolean isLowerBound() {
        return byOrigin != null && !complete;
    }

    public @Nullable Long in(TopicPartition origin) {
        return byOrigin == null ? null : byOrigin.getOrDefault(origin, 0L);
    }

    public @Nullable Long total() {
        return byOrigin == null ? null : byOrigin.values().stream().reduce(0L, Long::sum);
    }
}
