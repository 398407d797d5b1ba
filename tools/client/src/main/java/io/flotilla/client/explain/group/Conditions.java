package io.flotilla.client.explain.group;

import io.flotilla.client.TopicPartition;
import io.flotilla.client.queues.Backlog;
import io.flotilla.client.queues.QueueStatus;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What surrounds a group at its last sample.
 *
 * @param leaderless those of its partitions that the metadata shows without a leader
 * @param transactions those at whose first offset the group waits
 * @param throttles of the group's members, during the samples or just before
 * @param retentionMs by topic; lacks those that keep records without a time limit, or whose settings the user may not see
 * @param notes what else the user should know, and what could not be checked
 */
record Conditions(
        boolean paused,
        List<TopicPartition> leaderless,
        List<OpenTransaction> transactions,
        List<Throttle> throttles,
        Map<String, Long> retentionMs,
        QueueStatus queue,
        Backlog backlog,
        Losses losses,
        List<String> notes) {
    /**
     * A transaction that holds a partition's last stable offset.
     *
     * @param id null if the user may not see it, like its age
     */
    record OpenTransaction(
            TopicPartition partition,
            long offset,
            @Nullable String id,
            @Nullable Long ageMs) {}

    /**
     * A quota that paused a member.
     *
     * @param entity where it is set, such as {@code user=alice}
     */
    record Throttle(String clientId, String quota, String entity, double value) {}
}
