package io.flotilla.client.admin;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.ListBlockedQueuesRequest;
import io.flotilla.wire.message.ListBlockedQueuesResponse;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A partition in which a share group's dead letters cannot be written. Each keeps a lock, and deliveries stop when none is left. */
@NullMarked
public record BlockedQueue(String group, TopicPartition partition, String cause) {
    /** Asks the brokers for those of one group, ordered by partition. */
    public static List<BlockedQueue> of(KafkaClient client, String group) {
        return client.retrying(() -> client.metadata(List.of(), false)).brokers().stream()
                .flatMap(broker -> on(client, broker.nodeId(), new HostPort(broker.host(), broker.port())).stream())
                .filter(queue -> queue.group().equals(group))
                .sorted(Comparator.comparing(BlockedQueue::partition))
                .toList();
    }

    /** Returns those that one broker leads; none if it does not answer. */
    private static List<BlockedQueue> on(KafkaClient client, int broker, HostPort address) {
        try {
            return in(client.probe(
                    broker, address, ListBlockedQueuesRequest.builder().build(), ListBlockedQueuesResponse.class));
        } catch (ClientException e) {
            // An older release closes the connection.
            return List.of();
        }
    }

    /** Returns those in one broker's response. */
    public static List<BlockedQueue> in(ListBlockedQueuesResponse response) {
        return response.queues().stream()
                .map(queue -> new BlockedQueue(
                        queue.groupId(), new TopicPartition(queue.topic(), queue.partition()), queue.cause()))
                .toList();
    }
}
