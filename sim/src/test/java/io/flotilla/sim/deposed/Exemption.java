package io.flotilla.sim.deposed;

import static io.flotilla.wire.frame.ApiKey.ADDRESS_TICKET;
import static io.flotilla.wire.frame.ApiKey.ADD_RAFT_VOTER;
import static io.flotilla.wire.frame.ApiKey.ALTER_MIRROR;
import static io.flotilla.wire.frame.ApiKey.ALTER_REPLICA_LOG_DIRS;
import static io.flotilla.wire.frame.ApiKey.ALTER_SHARE_GROUP_OFFSETS;
import static io.flotilla.wire.frame.ApiKey.ALTER_USER_SCRAM_CREDENTIALS;
import static io.flotilla.wire.frame.ApiKey.API_VERSIONS;
import static io.flotilla.wire.frame.ApiKey.APPEND_STATE_LOG;
import static io.flotilla.wire.frame.ApiKey.ASSIGNMENT_REACHED;
import static io.flotilla.wire.frame.ApiKey.BROKER_STATUS;
import static io.flotilla.wire.frame.ApiKey.CHECK_RESTORE;
import static io.flotilla.wire.frame.ApiKey.CONSUMER_GROUP_HEARTBEAT;
import static io.flotilla.wire.frame.ApiKey.COPY_GROUP_OFFSETS;
import static io.flotilla.wire.frame.ApiKey.DECLARE_STORE_LOST;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_ACLS;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_BALANCE;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_BROKER_STATUS;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_CLIENTS;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_CLIENT_METRICS;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_CLIENT_QUOTAS;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_CLUSTER;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_CONFIGS;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_CUT;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_EXPIRED;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_LOG_DIRS;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_MEMORY;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_MIRRORS;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_OWN_QUOTAS;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_PRODUCERS;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_QUORUM;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_REMOTE;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_REPLICAS;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_SAVED_TOPIC;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_TABLES;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_TOPIC_PARTITIONS;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_TOPIC_RULES;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_TOPIC_SIZES;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_TOPIC_USAGE;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_TRAFFIC;
import static io.flotilla.wire.frame.ApiKey.DESCRIBE_USER_SCRAM_CREDENTIALS;
import static io.flotilla.wire.frame.ApiKey.DIGEST_MIRROR;
import static io.flotilla.wire.frame.ApiKey.ELECT_LEADERS;
import static io.flotilla.wire.frame.ApiKey.EXPLAIN_ACCESS;
import static io.flotilla.wire.frame.ApiKey.EXPORT_TABLE;
import static io.flotilla.wire.frame.ApiKey.FIND_COORDINATOR;
import static io.flotilla.wire.frame.ApiKey.FINISH_RESTORE;
import static io.flotilla.wire.frame.ApiKey.FORCE_REPLICA;
import static io.flotilla.wire.frame.ApiKey.FORWARD;
import static io.flotilla.wire.frame.ApiKey.GET_TELEMETRY_SUBSCRIPTIONS;
import static io.flotilla.wire.frame.ApiKey.HAS_OTHER_READERS;
import static io.flotilla.wire.frame.ApiKey.HEARTBEAT;
import static io.flotilla.wire.frame.ApiKey.JOIN_GROUP;
import static io.flotilla.wire.frame.ApiKey.LEAVE_GROUP;
import static io.flotilla.wire.frame.ApiKey.LIST_BLOCKED_QUEUES;
import static io.flotilla.wire.frame.ApiKey.LIST_CONFIG_RESOURCES;
import static io.flotilla.wire.frame.ApiKey.LIST_SAVED_TOPICS;
import static io.flotilla.wire.frame.ApiKey.MEASURE_LAG;
import static io.flotilla.wire.frame.ApiKey.METADATA;
import static io.flotilla.wire.frame.ApiKey.METADATA_BEGUN;
import static io.flotilla.wire.frame.ApiKey.OFFSET_COMMIT;
import static io.flotilla.wire.frame.ApiKey.PRODUCE;
import static io.flotilla.wire.frame.ApiKey.PRODUCER_ID_BLOCK;
import static io.flotilla.wire.frame.ApiKey.PUSH_TELEMETRY;
import static io.flotilla.wire.frame.ApiKey.RANGE_CHECKSUM;
import static io.flotilla.wire.frame.ApiKey.READ_COMMITTED;
import static io.flotilla.wire.frame.ApiKey.REBALANCE;
import static io.flotilla.wire.frame.ApiKey.REGISTER_BROKER;
import static io.flotilla.wire.frame.ApiKey.RELAY;
import static io.flotilla.wire.frame.ApiKey.REMOVE_RAFT_VOTER;
import static io.flotilla.wire.frame.ApiKey.REPORT_RETURN;
import static io.flotilla.wire.frame.ApiKey.RESCUE_TOPIC;
import static io.flotilla.wire.frame.ApiKey.RESTORE_CLUSTER;
import static io.flotilla.wire.frame.ApiKey.RESTORE_SCHEMAS;
import static io.flotilla.wire.frame.ApiKey.RESTORE_TOPIC;
import static io.flotilla.wire.frame.ApiKey.SASL_AUTHENTICATE;
import static io.flotilla.wire.frame.ApiKey.SASL_HANDSHAKE;
import static io.flotilla.wire.frame.ApiKey.SET_BROKER_STATE;
import static io.flotilla.wire.frame.ApiKey.SET_CLIENT_ADDRESS;
import static io.flotilla.wire.frame.ApiKey.SHARE_ACKNOWLEDGE;
import static io.flotilla.wire.frame.ApiKey.SHARE_GROUP_HEARTBEAT;
import static io.flotilla.wire.frame.ApiKey.STREAMS_GROUP_HEARTBEAT;
import static io.flotilla.wire.frame.ApiKey.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE;
import static io.flotilla.wire.frame.ApiKey.SYNC_GROUP;
import static io.flotilla.wire.frame.ApiKey.TAKE_CUT;
import static io.flotilla.wire.frame.ApiKey.TRANSFER_LEADER;
import static io.flotilla.wire.frame.ApiKey.TXN_OFFSET_COMMIT;
import static io.flotilla.wire.frame.ApiKey.UNREGISTER_BROKER;
import static io.flotilla.wire.frame.ApiKey.UPDATE_FEATURES;
import static io.flotilla.wire.frame.ApiKey.VERIFY_BACKUP;
import static io.flotilla.wire.frame.ApiKey.VERIFY_REMOTE;
import static io.flotilla.wire.frame.ApiKey.VERIFY_TABLE;
import static io.flotilla.wire.frame.ApiKey.WRITE_SHARE_STATE;
import static io.flotilla.wire.frame.ApiKey.WRITE_TXN_MARKERS;

import io.flotilla.wire.frame.ApiKey;
import java.util.List;

/** The reasons why an API has no {@link Probe}. */
enum Exemption {
    /** It succeeds only by a commit, which a deposed leader cannot make, or as a repeat of one. */
    WRITE(
            PRODUCE,
            OFFSET_COMMIT,
            TXN_OFFSET_COMMIT,
            WRITE_TXN_MARKERS,
            SHARE_ACKNOWLEDGE,
            WRITE_SHARE_STATE,
            ALTER_SHARE_GROUP_OFFSETS,
            APPEND_STATE_LOG,
            COPY_GROUP_OFFSETS,
            PRODUCER_ID_BLOCK,
            RESTORE_SCHEMAS),

    /** A member may hear old news, as in Kafka, where a check would cost each heartbeat a round trip. The successor fences its commits. */
    MEMBERSHIP(
            JOIN_GROUP,
            SYNC_GROUP,
            HEARTBEAT,
            LEAVE_GROUP,
            CONSUMER_GROUP_HEARTBEAT,
            SHARE_GROUP_HEARTBEAT,
            STREAMS_GROUP_HEARTBEAT,
            STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE),

    /** A broker that reaches no metadata leader answers from its own copy, as in Kafka, so that clients still find their partitions. */
    METADATA_THAT_MAY_LAG(
            METADATA,
            FIND_COORDINATOR,
            DESCRIBE_CLUSTER,
            DESCRIBE_TOPIC_PARTITIONS,
            DESCRIBE_CONFIGS,
            LIST_CONFIG_RESOURCES,
            DESCRIBE_ACLS,
            DESCRIBE_CLIENT_QUOTAS,
            DESCRIBE_OWN_QUOTAS,
            DESCRIBE_USER_SCRAM_CREDENTIALS,
            EXPLAIN_ACCESS),

    /** It runs on the controller just like the APIs that {@link Controller} probes. */
    SAME_PATH_AS_A_PROBE(
            ALTER_USER_SCRAM_CREDENTIALS,
            UPDATE_FEATURES,
            UNREGISTER_BROKER,
            REGISTER_BROKER,
            ADD_RAFT_VOTER,
            REMOVE_RAFT_VOTER,
            SET_BROKER_STATE,
            ASSIGNMENT_REACHED,
            DESCRIBE_TOPIC_RULES,
            DESCRIBE_BALANCE,
            REBALANCE,
            ALTER_MIRROR,
            REPORT_RETURN,
            RESTORE_TOPIC,
            RESCUE_TOPIC,
            RESTORE_CLUSTER,
            FINISH_RESTORE),

    /** Each step that reads state first confirms the leadership, and a cut is void unless exactly one broker answers for each partition. */
    STEP_OF_A_CUT(TAKE_CUT),

    /** It reports what this broker has or sees, which operators need most while it is cut off. */
    LOCAL_STATE(
            DESCRIBE_PRODUCERS,
            DESCRIBE_QUORUM,
            DESCRIBE_LOG_DIRS,
            DESCRIBE_REPLICAS,
            DESCRIBE_BROKER_STATUS,
            BROKER_STATUS,
            METADATA_BEGUN,
            MEASURE_LAG,
            DESCRIBE_TRAFFIC,
            DESCRIBE_CLIENTS,
            DESCRIBE_CLIENT_METRICS,
            DESCRIBE_MEMORY,
            DESCRIBE_EXPIRED,
            DESCRIBE_TOPIC_USAGE,
            DESCRIBE_TOPIC_SIZES,
            DESCRIBE_REMOTE,
            DESCRIBE_MIRRORS,
            DESCRIBE_TABLES,
            HAS_OTHER_READERS,
            LIST_BLOCKED_QUEUES),

    /** It reads a range of committed records, which no successor changes. */
    COMMITTED_RECORDS(READ_COMMITTED, RANGE_CHECKSUM, DIGEST_MIRROR, EXPORT_TABLE, VERIFY_TABLE, VERIFY_REMOTE),

    /** Its answer comes from the object store. */
    OBJECT_STORE(
            LIST_SAVED_TOPICS, DESCRIBE_SAVED_TOPIC, DESCRIBE_CUT, CHECK_RESTORE, VERIFY_BACKUP, DECLARE_STORE_LOST),

    /** It moves a leadership or a replica, and reads no replicated state. */
    STEERING(ELECT_LEADERS, TRANSFER_LEADER, FORCE_REPLICA, ALTER_REPLICA_LOG_DIRS),

    /** It concerns one connection, or carries another request. */
    CONNECTION(
            API_VERSIONS,
            SASL_HANDSHAKE,
            SASL_AUTHENTICATE,
            GET_TELEMETRY_SUBSCRIPTIONS,
            PUSH_TELEMETRY,
            ADDRESS_TICKET,
            SET_CLIENT_ADDRESS,
            FORWARD,
            RELAY);

    final List<ApiKey> apis;

    Exemption(ApiKey... apis) {
        this.apis = List.of(apis);
    }
}
