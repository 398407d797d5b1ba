package io.flotilla.client.topics;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.ClusterRights;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeRemoteRequest;
import io.flotilla.wire.message.DescribeRemoteResponse;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether the object store is why a read failed. Kafka's protocol has one error for disks and stores, and no message, so
 * this asks the leader where its local records start.
 */
@NullMarked
public final class StoreOutage {
    /** The timestamp that asks ListOffsets for the first offset on local disk. */
    private static final long EARLIEST_LOCAL = -4;

    private StoreOutage() {}

    /**
     * Explains a read that failed or brought nothing. Only a user who may describe the cluster gets the store's own reason, which may
     * name its address and bucket.
     *
     * @return empty if the offset is on local disk, or the leader does not say
     */
    public static Optional<String> explain(
            KafkaClient client, TopicDirectory directory, TopicPartition partition, long offset) {
        try {
            Long localStart = new Offsets(client)
                    .available(directory, List.of(partition), EARLIEST_LOCAL)
                    .get(partition);
            if (localStart == null || offset >= localStart) {
                return Optional.empty();
            }
            int leader = directory.leader(partition);
            String where = "offsets below %d of %s are in the object store, ".formatted(localStart, partition);
            String reason = reason(client, leader, directory.id(partition.topic()));
            return Optional.of(where
                    + (reason == null
                            ? "which has not delivered them to broker %d; `flotilla cluster health` shows an administrator whether it is down"
                                    .formatted(leader)
                            : "which broker %d cannot use: %s".formatted(leader, reason)));
        } catch (ClientException e) {
            // The caller reports the failure of the read itself.
            return Optional.empty();
        }
    }

    /**
     * Explains a storage error of a read whose offset is unknown: a search by time, or a share group's.
     *
     * @return null unless that is the error, the topic is tiered, and its leader tells the user that it cannot use the store
     */
    public static @Nullable String behind(
            short error, KafkaClient client, TopicDirectory directory, TopicPartition partition) {
        if (error != ErrorCode.KAFKA_STORAGE_ERROR.code()) {
            return null;
        }
        int leader = directory.leader(partition);
        try {
            String reason = reason(client, leader, directory.id(partition.topic()));
            return reason == null ? null : "broker " + leader + " cannot use the object store: " + reason;
        } catch (ClientException e) {
            return null;
        }
    }

    /** Asks for the user's rights first, which leaves no denial in the audit log. */
    private static @Nullable String reason(KafkaClient client, int broker, UUID topic) {
        if (!ClusterRights.mayDescribe(client)) {
            return null;
        }
        DescribeRemoteResponse store = client.call(broker, new DescribeRemoteRequest(List.of(topic)));
        return store.partitions().isEmpty() ? null : store.problem();
    }
}
