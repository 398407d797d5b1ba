package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.iceberg.IcebergProperties;
import io.flotilla.broker.config.listeners.ListenerProperties;
import io.flotilla.broker.config.listeners.SaslProperties;
import io.flotilla.broker.config.listeners.TlsProperties;
import io.flotilla.broker.config.read.Parsers;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.ValueType;
import io.flotilla.wire.frame.HostPort;
import java.util.Collections;
import java.util.List;
import java.util.ServiceLoader;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Every property of a broker: the one table behind parsing, checking, DescribeConfigs and {@code docs/reference/configuration.md}.
 * Names and defaults are Kafka's where Kafka has the property; where a default differs, the meaning says why.
 */
public final class BrokerProperties {
    private static final int INT_MAX = Integer.MAX_VALUE;
    private static final long LONG_MAX = Long.MAX_VALUE;

    // Identity and addresses

    public static final Property<Integer> NODE_ID = Property.integer("node.id")
            .range(0, INT_MAX)
            .mustBeSet()
            .doc("This broker's number, unique in the cluster and never reused for another data directory.");

    public static final Property<Integer> BROKER_ID = Property.integer("broker.id")
            .range(-1, INT_MAX)
            .doc("Kafka's older name for `node.id`. If both are set, they must be equal.");

    public static final Property<String> CLUSTER_ID = Property.parsed(
                    "cluster.id", ValueType.STRING, "ASCII text without spaces", Parsers::clusterId)
            .emptyIsUnset()
            .doc(
                    "The id that a new cluster gets. A cluster with another id refuses this broker. Unset: a new cluster gets a random id.");

    public static final Property<List<String>> PROCESS_ROLES = Property.parsed(
                    "process.roles", ValueType.LIST, "broker,controller or broker", Parsers::roles)
            .byDefault("broker,controller")
            .emptyIsUnset()
            .doc(
                    "Every process is a broker, and `controller.quorum.voters` decides which are controllers too. A process that"
                            + " is only a controller is refused.");

    public static final Property<SortedMap<Integer, HostPort>> VOTERS = Property.parsed(
                    "controller.quorum.voters", ValueType.LIST, "id@host:port,...", Parsers::voters)
            .emptyIsUnset()
            .doc(
                    "The brokers that vote on the cluster's metadata when the cluster starts for the first time, with the addresses"
                            + " brokers reach them at; the same on every broker. Later the voters change at run time, and what the"
                            + " metadata says counts; change this too then, for a broker that has lost its disk asks these whether"
                            + " there is a cluster. A broker not among them joins the cluster and follows the metadata. Unset: this"
                            + " broker is a cluster of its own.");

    public static final Property<HostPort> METRICS_LISTENER = Property.parsed(
                    "metrics.listener", ValueType.STRING, "host:port", HostPort::parse)
            .byDefault("127.0.0.1:9644")
            .doc("Where metrics (`/metrics`) and health (`/health/live`, `/health/ready`) are served over HTTP.");

    public static final Property<String> BROKER_RACK = Property.text("broker.rack")
            .emptyIsUnset()
            .doc(
                    "The rack, zone or data centre of this broker. Replicas of a partition are spread over racks, and consumers"
                            + " that set `client.rack` read from the replica in theirs.");

    /** Kafka's class that {@link #REPLICA_SELECTOR} names. */
    public static final String RACK_AWARE_SELECTOR = "org.apache.kafka.common.replica.RackAwareReplicaSelector";

    /** The word for no such class: consumers read from leaders. */
    public static final String LEADER_SELECTOR = "org.apache.kafka.common.replica.LeaderSelector";

    public static final Property<String> REPLICA_SELECTOR = Property.oneOf(
                    "replica.selector.class", RACK_AWARE_SELECTOR, LEADER_SELECTOR)
            .reading("", LEADER_SELECTOR)
            .byDefault(RACK_AWARE_SELECTOR)
            .doc("Which replica consumers are told to read from: with the first the one in the consumer's rack that has"
                    + " most of the log, with the second always the leader. The names are those of KIP-392; no class"
                    + " is loaded. Without a value Kafka means the leader.");

    public static final Property<Boolean> FEATURE_AUTO_UPGRADE = Property.bool("feature.auto.upgrade.enable")
            .byDefault("true")
            .doc(
                    "Whether feature levels rise by themselves once every registered broker supports them. While any broker"
                            + " has `false`, only `kafka-features upgrade` raises them, and until then the cluster can go back"
                            + " to the previous release.");

    // Data directories and threads

    public static final Property<String> LOG_DIR = Property.parsed(
                    "log.dir", ValueType.STRING, "a directory", Parsers::directory)
            .byDefault("data/broker")
            .doc("The directory for all data, used while `log.dirs` is unset. Relative to the working directory.");

    public static final Property<List<String>> LOG_DIRS = Property.parsed(
                    "log.dirs", ValueType.LIST, "a comma-separated list of directories", Parsers::directories)
            .doc(
                    "The directories for all data. A new replica goes where most bytes are free; one that fails takes only its"
                            + " own replicas with it. AlterReplicaLogDirs moves replicas between them, and a restart forgets no"
                            + " move.");

    public static final Property<Integer> NUM_NETWORK_THREADS = Property.integer("num.network.threads")
            .range(0, 256)
            .byDefault("0")
            .doc("Event loops; each owns its share of connections and partitions. 0: one for each two processors.");

    public static final Property<Integer> NUM_IO_THREADS = Property.integer("num.io.threads")
            .range(1, 256)
            .byDefault("16")
            .doc(
                    "Threads that write and sync in each log directory, and as many again for other disk work, such as compaction. Disks sync"
                            + " several files at once, so more than Kafka's 8.");

    public static final Property<Integer> NUM_RECOVERY_THREADS = Property.integer("num.recovery.threads.per.data.dir")
            .range(1, 256)
            .byDefault("2")
            .doc("Accepted, without effect: partitions are opened by the threads of `num.io.threads`.");

    // Topics

    public static final Property<Boolean> AUTO_CREATE_TOPICS = Property.bool("auto.create.topics.enable")
            .byDefault("true")
            .doc("Whether a topic is created when a client first asks for it and allows it.");

    public static final Property<Boolean> DELETE_TOPICS =
            Property.bool("delete.topic.enable").byDefault("true").doc("Whether topics can be deleted.");

    public static final Property<Integer> NUM_PARTITIONS = Property.integer("num.partitions")
            .range(1, 10_000)
            .byDefault("1")
            .doc("Partitions of a topic whose creator does not say.");

    public static final Property<Integer> DEFAULT_REPLICATION_FACTOR = Property.integer("default.replication.factor")
            .range(1, 15)
            .byDefault("1")
            .changeable()
            .doc("Replicas of each partition of a topic whose creator does not say. While it is not set, it is 3"
                    + " where controller.quorum.voters names three or more brokers. A partition serves while a majority of its"
                    + " replicas is alive, so two replicas survive no failure.");

    public static final Property<Integer> MIN_INSYNC_REPLICAS = Property.integer("min.insync.replicas")
            .range(1, 15)
            .byDefault("1")
            .changeable()
            .doc(
                    "Replicas that must hold a record before a producer with acks=all gets its answer; with fewer in sync, it gets"
                            + " NOT_ENOUGH_REPLICAS. Capped at the replication factor. A majority is always required, so lower values change nothing.");

    public static final Property<Integer> MAX_PARTITIONS = Property.integer("cluster.max.partitions")
            .range(1, 1_000_000)
            .doc(
                    "Partitions that the cluster will hold in all; creating more is refused. Unset: one for each 20 KiB of the metadata"
                            + " leader's heap, and at least 20000. That assumes a replica of each partition on each broker, so larger clusters can set more.");

    public static final Property<Integer> MAX_DESCRIBED_PARTITIONS = Property.integer(
                    "max.request.partition.size.limit")
            .range(1, INT_MAX)
            .byDefault("2000")
            .doc("Partitions in one answer to DescribeTopicPartitions.");

    // Limits on requests and connections

    public static final Property<Integer> MESSAGE_MAX_BYTES = Property.integer("message.max.bytes")
            .range(0, INT_MAX)
            .byDefault("1048588")
            .changeable()
            .doc("Largest record batch accepted, as it comes (compressed), in bytes.");

    public static final Property<Integer> SOCKET_REQUEST_MAX_BYTES = Property.integer("socket.request.max.bytes")
            .range(1_024, INT_MAX)
            .byDefault("104857600")
            .doc(
                    "Largest request accepted from a client, in bytes; a connection that sends a larger one is closed, and one"
                            + " whose request has more than a million elements in its lists.");

    public static final Property<Long> QUEUED_MAX_REQUEST_BYTES = Property.longInteger("queued.max.request.bytes")
            .range(1, LONG_MAX)
            .reading("-1", null)
            .byDefault("268435456")
            .changeable()
            .doc("Bytes of requests kept in memory until they are answered, as those with records are, over all"
                    + " connections; while above it, produces beyond 64 KiB a connection wait, except one for each partition, within a quarter more."
                    + " Unless set, the memory plan may lower it."
                    + " Kafka's default is no limit.");

    public static final Property<Integer> FETCH_MAX_BYTES = Property.integer("fetch.max.bytes")
            .range(1_024, INT_MAX)
            .byDefault("57671680")
            .doc("Largest answer to a fetch, in bytes, whatever the consumer asks; one batch is sent in any case.");

    public static final Property<Integer> FETCH_SESSION_SLOTS = Property.integer(
                    "max.incremental.fetch.session.cache.slots")
            .range(0, INT_MAX)
            .byDefault("1000")
            .doc("Incremental fetch sessions kept; a consumer without one asks for all its partitions each time.");

    public static final Property<Integer> MAX_CONNECTIONS = Property.integer("max.connections")
            .range(1, INT_MAX)
            .byDefault("10000")
            .changeable()
            .doc("Connections served at once; past it, up to 1024 new ones wait and further ones are closed."
                    + " Those of other brokers are always served. Hosts that hold less than half of the limit share a headroom of a"
                    + " tenth more, from 64 to 1000."
                    + " Kafka's default is no limit.");

    public static final Property<Integer> MAX_CONNECTIONS_PER_IP = Property.integer("max.connections.per.ip")
            .range(1, INT_MAX)
            .byDefault("2147483647")
            .changeable()
            .doc("Connections from one address open at once; past it, new ones from there are closed, except those of"
                    + " other brokers.");

    public static final Property<Long> CONNECTIONS_MAX_IDLE_MS = Property.longInteger("connections.max.idle.ms")
            .range(1, LONG_MAX)
            .reading("-1", Long.toString(LONG_MAX))
            .byDefault("600000")
            .doc("A client connection without a request for this long is closed, in milliseconds; -1: never.");

    public static final Property<Integer> SOCKET_SEND_BUFFER = Property.integer("socket.send.buffer.bytes")
            .range(-1, INT_MAX)
            .byDefault("-1")
            .doc("What the system may hold of an answer until it is sent, for each client connection. -1: the system"
                    + " chooses, and lets it grow with what the connection carries, where Kafka's default is 102400.");

    public static final Property<Integer> SOCKET_RECEIVE_BUFFER = Property.integer("socket.receive.buffer.bytes")
            .range(-1, INT_MAX)
            .byDefault("-1")
            .doc("What the system may hold of requests until they are read, for each client connection. -1 as above.");

    // Raft and shutdown

    public static final Property<Integer> RAFT_HEARTBEAT_MS = Property.integer("raft.heartbeat.interval.ms")
            .range(1, 60_000)
            .byDefault("200")
            .doc("Time between heartbeats from a broker to each other one, in milliseconds.");

    public static final Property<Integer> RAFT_ELECTION_MS = Property.integer("raft.election.timeout.ms")
            .range(10, 600_000)
            .byDefault("1500")
            .doc(
                    "A broker that acknowledges no heartbeat for this long counts as dead, and the partitions it led elect"
                            + " another leader, in milliseconds. A process that has ended is noticed at once. A"
                            + " broker that was only slow is given up to eight times as long, until it has been calm for some minutes.");

    public static final Property<Integer> RAFT_LEASE_MS = Property.integer("raft.lease.ms")
            .range(0, 60_000)
            .byDefault("0")
            .doc(
                    "How long brokers that have confirmed a partition's leader elect no other, in milliseconds, so that it may"
                            + " answer reads (offsets, groups, linearizable fetches) without asking them each time. Safe while no"
                            + " broker's clock runs more than 10 % slower than another's. A leader that dies is replaced only when"
                            + " its lease is over, so 0, no leases, is the default. The same on all brokers.");

    public static final Property<Boolean> CONTROLLED_SHUTDOWN = Property.bool("controlled.shutdown.enable")
            .byDefault("true")
            .doc("Whether a broker hands its leaderships over before it stops.");

    public static final Property<Integer> CONTROLLED_SHUTDOWN_TIMEOUT_MS = Property.integer(
                    "controlled.shutdown.timeout.ms")
            .range(0, 3_600_000)
            .byDefault("5000")
            .doc("A broker that stops waits at most this long for others to take over, in milliseconds.");

    /** All properties under the headings of the documentation, in its order. */
    public static final List<Section> SECTIONS = List.of(
            new Section(
                    "Identity and addresses",
                    List.of(
                            NODE_ID,
                            BROKER_ID,
                            CLUSTER_ID,
                            PROCESS_ROLES,
                            VOTERS,
                            ListenerProperties.BOOTSTRAP_SERVERS,
                            ListenerProperties.LISTENERS,
                            ListenerProperties.ADVERTISED_LISTENERS,
                            ListenerProperties.PROTOCOL_MAP,
                            ListenerProperties.INTER_BROKER_LISTENER,
                            ListenerProperties.INTER_BROKER_PROTOCOL,
                            ListenerProperties.ADDITIONAL_LISTENERS,
                            ListenerProperties.CONTROLLER_LISTENERS,
                            METRICS_LISTENER,
                            BROKER_RACK,
                            REPLICA_SELECTOR,
                            FEATURE_AUTO_UPGRADE)),
            new Section("TLS", TlsProperties.ALL),
            new Section("SASL", SaslProperties.ALL),
            new Section("Authentication between brokers", PeerProperties.ALL),
            new Section("Mirroring", MirrorLinkProperties.ALL),
            new Section(
                    "Data directories and threads",
                    List.of(LOG_DIRS, LOG_DIR, NUM_NETWORK_THREADS, NUM_IO_THREADS, NUM_RECOVERY_THREADS)),
            new Section(
                    "Topics",
                    List.of(
                            AUTO_CREATE_TOPICS,
                            DELETE_TOPICS,
                            LogProperties.DEFAULT_DELETION_PROTECTION,
                            LogProperties.TOPIC_RULES,
                            LogProperties.MAX_DECOMPRESSED_BYTES,
                            NUM_PARTITIONS,
                            DEFAULT_REPLICATION_FACTOR,
                            ReplicationProperties.EVEN_FACTOR_POLICY,
                            MIN_INSYNC_REPLICAS,
                            ReplicationProperties.MAX_LAG_MS,
                            MAX_PARTITIONS,
                            MAX_DESCRIBED_PARTITIONS)),
            new Section(
                    "Segments, retention and durability",
                    List.of(
                            LogProperties.LOG_SEGMENT_BYTES,
                            LogProperties.LOG_ROLL_MS,
                            LogProperties.LOG_ROLL_HOURS,
                            LogProperties.LOG_ROLL_JITTER_MS,
                            LogProperties.LOG_ROLL_JITTER_HOURS,
                            LogProperties.LOG_INDEX_INTERVAL_BYTES,
                            LogProperties.LOG_DELETE_DELAY_MS,
                            LogProperties.COMPRESSION_TYPE,
                            LogProperties.GZIP_LEVEL,
                            LogProperties.LZ4_LEVEL,
                            LogProperties.ZSTD_LEVEL,
                            LogProperties.LOG_MESSAGE_TIMESTAMP_TYPE,
                            LogProperties.LOG_TIMESTAMP_BEFORE_MAX_MS,
                            LogProperties.LOG_TIMESTAMP_AFTER_MAX_MS,
                            LogProperties.LOG_CLEANUP_POLICY,
                            LogProperties.LOG_RETENTION_BYTES,
                            LogProperties.LOG_RETENTION_MS,
                            LogProperties.LOG_RETENTION_MINUTES,
                            LogProperties.LOG_RETENTION_HOURS,
                            LogProperties.LOG_RETENTION_CHECK_MS,
                            LogProperties.CLEANUP_PAUSED,
                            LogProperties.WRITE_CACHING,
                            ReplicationProperties.FLUSH_MESSAGES,
                            ReplicationProperties.FLUSH_MS)),
            new Section(
                    "Limits on requests and connections",
                    List.of(
                            MESSAGE_MAX_BYTES,
                            SOCKET_REQUEST_MAX_BYTES,
                            QUEUED_MAX_REQUEST_BYTES,
                            FETCH_MAX_BYTES,
                            FETCH_SESSION_SLOTS,
                            MAX_CONNECTIONS,
                            MAX_CONNECTIONS_PER_IP,
                            CONNECTIONS_MAX_IDLE_MS,
                            ListenerProperties.AUTHENTICATION_TIMEOUT_MS,
                            ListenerProperties.UNAUTHENTICATED_FRAME_BYTES,
                            SOCKET_SEND_BUFFER,
                            SOCKET_RECEIVE_BUFFER)),
            new Section("Tiered storage: uploads", UploadProperties.ALL),
            new Section("Memory", MemoryProperties.ALL),
            new Section("Quotas", QuotaProperties.ALL),
            new Section("Metrics", MetricsProperties.ALL),
            new Section("Web console", ConsoleProperties.ALL),
            new Section(
                    "Consumer groups and producers",
                    List.of(
                            GroupProperties.OFFSETS_PARTITIONS,
                            GroupProperties.OFFSETS_REPLICATION_FACTOR,
                            GroupProperties.OFFSETS_SEGMENT_BYTES,
                            GroupProperties.OFFSETS_RETENTION_MINUTES,
                            GroupProperties.OFFSETS_RETENTION_CHECK_MS,
                            GroupProperties.OFFSET_METADATA_MAX_BYTES,
                            GroupProperties.MIN_SESSION_TIMEOUT_MS,
                            GroupProperties.MAX_SESSION_TIMEOUT_MS,
                            GroupProperties.MAX_SIZE,
                            GroupProperties.MAX_HEAP_BYTES,
                            GroupProperties.STREAMS_MAX_SIZE,
                            GroupProperties.STREAMS_ASSIGNORS,
                            GroupProperties.INITIAL_REBALANCE_DELAY_MS,
                            ConsumerGroupProperties.MAX_SIZE,
                            ConsumerGroupProperties.ASSIGNORS,
                            ConsumerGroupProperties.MIGRATION_POLICY,
                            ConsumerGroupProperties.REGEX_REFRESH_INTERVAL_MS,
                            LogProperties.PRODUCER_ID_EXPIRATION_MS)),
            new Section("Defaults and bounds of group configuration", GroupKeys.brokerProperties()),
            new Section(
                    "Share sessions and dead letters",
                    List.of(
                            ShareProperties.MAX_SESSIONS,
                            ShareProperties.DEAD_LETTER_PREFIX,
                            ShareProperties.DEAD_LETTER_AUTO_CREATE)),
            new Section(
                    "Share coordinator",
                    List.of(
                            ShareCoordinatorProperties.MAX_GROUP_SIZE,
                            ShareCoordinatorProperties.PARTITIONS,
                            ShareCoordinatorProperties.REPLICATION_FACTOR,
                            ShareCoordinatorProperties.SEGMENT_BYTES,
                            ShareCoordinatorProperties.WRITE_TIMEOUT_MS)),
            new Section(
                    "Transactions",
                    List.of(
                            TransactionProperties.MAX_TIMEOUT_MS,
                            TransactionProperties.MAX_HEAP_BYTES,
                            TransactionProperties.TIMEOUT_CHECK_INTERVAL_MS,
                            TransactionProperties.ID_EXPIRATION_MS,
                            TransactionProperties.EXPIRATION_CHECK_INTERVAL_MS,
                            TransactionProperties.PARTITIONS,
                            TransactionProperties.REPLICATION_FACTOR,
                            TransactionProperties.SEGMENT_BYTES)),
            new Section(
                    "Balance",
                    List.of(
                            BalanceProperties.AUTO_LEADER_REBALANCE,
                            BalanceProperties.LEADER_IMBALANCE_CHECK_SECONDS,
                            BalanceProperties.LEADER_IMBALANCE_PERCENTAGE,
                            BalanceProperties.LEADER_CONCURRENT_TRANSFERS,
                            BalanceProperties.LEADERS_PREFERENCE,
                            BalanceProperties.AUTO_REPLICA_REBALANCE,
                            BalanceProperties.REBUILD_DELAY_MS,
                            BalanceProperties.REBALANCE_MOVES,
                            BalanceProperties.REBALANCE_THROTTLED_RATE,
                            BalanceProperties.CONCURRENT_MOVES,
                            BalanceProperties.LEADER_THROTTLED_RATE,
                            BalanceProperties.FOLLOWER_THROTTLED_RATE,
                            BalanceProperties.ALTER_LOG_DIRS_RATE)),
            new Section(
                    "Care of stored records",
                    List.of(
                            StorageProperties.SCRUB_INTERVAL_MS,
                            StorageProperties.SCRUB_BYTES_PER_SECOND,
                            StorageProperties.RECHECK_INTERVAL_MS,
                            StorageProperties.REDO_BYTES,
                            StorageProperties.MAX_OPEN_SEGMENTS,
                            StorageProperties.MIN_FREE_BYTES)),
            new Section(
                    "Metadata snapshots",
                    List.of(
                            StorageProperties.METADATA_SNAPSHOT_BYTES,
                            StorageProperties.METADATA_SNAPSHOT_INTERVAL_MS)),
            new Section(
                    "Compaction",
                    List.of(
                            CleanerProperties.ENABLE,
                            CleanerProperties.THREADS,
                            CleanerProperties.BACKOFF_MS,
                            CleanerProperties.IO_BYTES_PER_SECOND,
                            CleanerProperties.DEDUPE_BUFFER_BYTES,
                            CleanerProperties.MIN_CLEANABLE_RATIO,
                            CleanerProperties.MIN_COMPACTION_LAG_MS,
                            CleanerProperties.MAX_COMPACTION_LAG_MS,
                            CleanerProperties.DELETE_RETENTION_MS)),
            new Section("The object store", RemoteStorageProperties.ALL),
            new Section("Iceberg topics", IcebergProperties.ALL),
            new Section("Authorization and auditing", AuthorizerProperties.ALL),
            new Section("The broker's own log", LoggingProperties.ALL),
            new Section(
                    "Raft and shutdown",
                    List.of(
                            RAFT_HEARTBEAT_MS,
                            RAFT_ELECTION_MS,
                            RAFT_LEASE_MS,
                            CONTROLLED_SHUTDOWN,
                            CONTROLLED_SHUTDOWN_TIMEOUT_MS)));

    private BrokerProperties() {}

    /** A heading and the properties under it. */
    public record Section(String title, List<Property<?>> properties) {}

    /** A holder, so that a module's properties can refer to those above whichever class loads first. */
    private static final class Table {
        static final SortedMap<String, Property<?>> BY_NAME = byName();
    }

    /** All properties, those of each {@link PropertyProvider} included, in the order of their names. */
    public static SortedMap<String, Property<?>> all() {
        return Table.BY_NAME;
    }

    private static SortedMap<String, Property<?>> byName() {
        SortedMap<String, Property<?>> byName = new TreeMap<>();
        for (Section section : SECTIONS) {
            for (Property<?> property : section.properties()) {
                byName.put(property.name(), property);
            }
        }
        for (PropertyProvider module :
                ServiceLoader.load(PropertyProvider.class, PropertyProvider.class.getClassLoader())) {
            for (Property<?> property : module.properties()) {
                if (byName.putIfAbsent(property.name(), property) != null) {
                    throw new IllegalStateException(module.getClass().getName() + " declares the property " + property
                            + ", which exists already");
                }
            }
        }
        return Collections.unmodifiableSortedMap(byName);
    }
}
