package io.flotilla.itests.memory;

import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metadata.TopicNames;
import java.util.Map;
import java.util.Optional;

/** The ways to fill pools and stored states, in the order in which they run. Each leaves its state for the next. */
enum Flood {
    EXTREME_BATCHES(RecordFloods::extremeBatches),
    COMPRESSIBLE_KEYS(RecordFloods::compressibleKeys),
    ORDINARY_METADATA(MetadataFloods::ordinaryMetadata),
    ORDINARY_GROUPS(CoordinatorFloods::ordinaryGroups),
    ORDINARY_IDS(CoordinatorFloods::ordinaryIds),
    SHARE_STATE(CoordinatorFloods::shareState),
    LARGE_MEMBERS(CoordinatorFloods::largeMembers),
    LARGE_SUBSCRIPTIONS(CoordinatorFloods::largeSubscriptions),
    LONG_GROUP_IDS(CoordinatorFloods::longGroupIds),
    LARGE_OFFSETS(CoordinatorFloods::largeOffsets),
    LONG_IDS(CoordinatorFloods::longIds),
    SCHEMAS(MetadataFloods::schemas),
    SETTINGS(MetadataFloods::settings),
    PRODUCER_PER_MESSAGE(RecordFloods::producerPerMessage),
    TOPIC_PER_MESSAGE(MetadataFloods::topicPerMessage),
    LARGE_PRODUCES(ConnectionFloods::largeProduces),
    FETCH_SESSIONS(ConnectionFloods::fetchSessions),
    SHARE_SESSIONS(ConnectionFloods::shareSessions),
    WAITING_FETCHES(ConnectionFloods::waitingFetches),
    TIERED_READS(ConnectionFloods::tieredReads),
    UNREAD_RESPONSES(ConnectionFloods::unreadResponses),
    LONG_LISTS(ConnectionFloods::longLists),
    PARTIAL_REQUESTS(ConnectionFloods::partialRequests);

    /** Sends public requests only. */
    @FunctionalInterface
    interface Action {
        void run(FloodedCluster cluster) throws Exception;
    }

    @SuppressWarnings("ImmutableEnumChecker") // Static methods.
    final Action action;

    Flood(Action action) {
        this.action = action;
    }

    /** Returns the flood after which a pool is at its limit. A new pool does not compile until it has a case here. */
    static Optional<Flood> filling(Pool pool) {
        return switch (pool) {
            case GROUPS -> Optional.of(LARGE_OFFSETS);
            case TRANSACTIONAL_IDS -> Optional.of(LONG_IDS);
            case PRODUCERS -> Optional.of(PRODUCER_PER_MESSAGE);
            case REPLICAS -> Optional.of(TOPIC_PER_MESSAGE);
            case CLEANER -> Optional.of(COMPRESSIBLE_KEYS);
            case REMOTE_READS -> Optional.of(TIERED_READS);
            case SCHEMAS -> Optional.of(SCHEMAS);
            case METADATA -> Optional.of(SETTINGS);
            case FETCHES -> Optional.of(WAITING_FETCHES);
            case FETCH_SESSIONS -> Optional.of(FETCH_SESSIONS);
            case SHARE_SESSIONS -> Optional.of(SHARE_SESSIONS);
            case REQUESTS, REPLICATION, LOG_CACHES -> Optional.of(LARGE_PRODUCES);
            case PARTIAL_REQUESTS -> Optional.of(PARTIAL_REQUESTS);
            case LARGE_REQUESTS -> Optional.of(LONG_LISTS);
            case RESPONSES -> Optional.of(UNREAD_RESPONSES);
            // These need a secured listener, a second cluster, a table catalog or the console.
            case LOGINS, MIRRORS, ICEBERG, REDRIVES -> Optional.empty();
        };
    }

    /** Returns the flood that fills each topic in which brokers store their own state. */
    static Map<String, Flood> byStateTopic() {
        return Map.of(
                TopicNames.CONSUMER_OFFSETS, LARGE_OFFSETS,
                TopicNames.TRANSACTION_STATE, LONG_IDS,
                TopicNames.SHARE_GROUP_STATE, SHARE_STATE,
                TopicNames.SCHEMAS, SCHEMAS,
                TopicNames.CLUSTER_METADATA, SETTINGS);
    }
}
