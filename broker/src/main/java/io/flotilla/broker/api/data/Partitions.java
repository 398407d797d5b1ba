package io.flotilla.broker.api.data;

import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.LeaderTable;
import io.flotilla.broker.metadata.leaders.LeaderTable.Leader;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.Permissions;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.Message;
import java.util.UUID;

/** Finds the local replica a request means, or the error that says why there is none. Thread-safe. */
public final class Partitions {
    private final MetadataCache metadata;
    private final LeaderTable leaders;
    private final Replicas replicas;

    public Partitions(MetadataCache metadata, LeaderTable leaders, Replicas replicas) {
        this.metadata = metadata;
        this.leaders = leaders;
        this.replicas = replicas;
    }

    /**
     * A partition looked up.
     *
     * @param id the partition, or null when its topic is unknown
     * @param replica the replica here; null when there is an error
     * @param error NONE when there is a replica here that works
     */
    public record Found(PartitionId id, ReplicaView replica, ErrorCode error) {
        /** A partition of a topic that the client may not use, whether or not it exists. */
        static final Found DENIED = new Found(null, null, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    }

    /** The newest image, for look-ups that belong together. */
    public MetadataImage image() {
        return metadata.image();
    }

    /** Finds a topic by id where the request has one, else by name; null when unknown. */
    public static TopicInfo topic(MetadataImage image, String name, UUID id) {
        return Message.ZERO_UUID.equals(id) ? image.topic(name) : image.topic(id);
    }

    /**
     * Checks a right on a topic that a request names by name or by id. An unknown id passes: it has no name that ACLs could protect.
     *
     * @param topic as found above
     */
    public static boolean allows(
            Permissions permissions, Operation operation, TopicInfo topic, String name, boolean byId) {
        return topic == null && byId
                || permissions.check(operation, ResourceType.TOPIC, topic == null ? name : topic.name());
    }

    /**
     * Finds the replica of a partition.
     *
     * @param topic as found above
     * @param byId whether the request named the topic by id
     */
    public Found find(TopicInfo topic, boolean byId, int partition) {
        if (topic == null) {
            return new Found(null, null, byId ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        }
        if (!topic.hasPartition(partition)) {
            return new Found(null, null, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        }
        PartitionId id = new PartitionId(topic.id(), partition);
        ReplicaView replica = replicas.get(id);
        if (replica == null) {
            return new Found(id, null, ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
        return new Found(id, replica, replica.isFailed() ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.NONE);
    }

    /** Whether the client's idea of the leader epoch (-1: none) fits this replica's term. */
    public static ErrorCode checkEpoch(ReplicaView replica, int clientEpoch) {
        if (clientEpoch < 0 || clientEpoch == replica.term()) {
            return ErrorCode.NONE;
        }
        return clientEpoch < replica.term() ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.UNKNOWN_LEADER_EPOCH;
    }

    /** The partition's leader as known here, or null. */
    public Leader leader(PartitionId id) {
        return id == null ? null : leaders.leader(id);
    }

    /** A registered broker, or null. */
    public BrokerInfo broker(int id) {
        return metadata.image().brokers().get(id);
    }
}
