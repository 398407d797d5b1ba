package io.flotilla.client.admin;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.ListBlockedQueuesRequest;
import io.flotilla.wire.message.ListBlockedQueuesResponse;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A partition in which a share group's dead letters cannot be written. Each keeps a lock, and deliveries stop when none is left. */
@NullMarked
public record BlockedQueue(String group, TopicPartition partition, String cause) {
    /** Asks the brokers for those of one group, ordered by partition. Warns of brokers that do not answer. */
    public static List<BlockedQueue> of(KafkaClient client, String group) {
        var request = ListBlockedQueuesRequest.builder().build();
        return client
                .brokers()
                .askAll(probe -> in(probe.ask(request)))
                .orWarn("the list of blocked queues")
                .values()
                .stream()
                .flatMap(List::stream)
                .filter(queue -> queue.group().equals(group))
                .sorted(Comparator.comparing(BlockedQueue::partition))
                .toList();
    }

    /** Returns those in one broker's response. */
    public static List<BlockedQueue> in(ListBlockedQueuesResponse response) {
        return response.queues().stream()
                .map(queue -> new BlockedQueue(
                        queue.groupId(), new TopicPartition(queue.topic(), queue.partition()), queue.cause()))
                .toList();
    }
}
