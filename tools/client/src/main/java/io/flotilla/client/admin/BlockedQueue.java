package io.flotilla.client.admin;

import io.flotilla.client.TopicPartition;
import io.flotilla.wire.message.ListBlockedQueuesResponse;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A partition in which a share group's dead letters cannot be written. Each keeps a lock, and deliveries stop when none is left. */
@NullMarked
public record BlockedQueue(String group, TopicPartition partition, String cause) {
    /** Returns those in one broker's response. */
    public static List<BlockedQueue> in(ListBlockedQueuesResponse response) {
        return response.queues().stream()
                .map(queue -> new BlockedQueue(
                        queue.groupId(), new TopicPartition(queue.topic(), queue.partition()), queue.cause()))
                .toList();
    }
}
