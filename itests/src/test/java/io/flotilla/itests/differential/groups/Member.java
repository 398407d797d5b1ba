package io.flotilla.itests.differential.groups;

import java.util.List;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;

/** What a client remembers about itself as a member of a group. */
final class Member {
    /** The same for both brokers, unlike an id that they choose. */
    final String role;

    final String id;
    /** Null unless the member is static. */
    final String instanceId;
    /** The generation in a classic group. */
    int epoch;
    /** A classic member's last JoinGroup. */
    JoinGroupRequestData join;
    /** What a member of a consumer or share group subscribes to. */
    List<String> topics = List.of();
    /** The assignment in a consumer group. */
    List<ConsumerGroupHeartbeatRequestData.TopicPartitions> partitions = List.of();
    /** The active tasks in a streams group. */
    List<StreamsGroupHeartbeatRequestData.TaskIds> tasks = List.of();

    Member(String role, String id, String instanceId) {
        this.role = role;
        this.id = id;
        this.instanceId = instanceId;
    }

    /** Whether it is a static member that has stopped. */
    boolean isAway() {
        return epoch == Group.AWAY;
    }

    Identity identity() {
        return new Identity(id, instanceId, epoch);
    }
}
