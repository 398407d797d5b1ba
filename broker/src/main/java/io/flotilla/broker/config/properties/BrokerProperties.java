package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.iceberg.IcebergProperties;
import io.flotilla.broker.config.listeners.ListenerProperties;
import io.flotilla.broker.config.listeners.SaslProperties;
import io.flotilla.broker.config.listeners.TlsProperties;
import io.flotilla.broker.config.read.ConfigDraft;
import io.flotilla.broker.config.read.ConfigProviders;
import io.flotilla.broker.config.read.Parsers;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Secret;
import io.flotilla.broker.config.read.Section;
import io.flotilla.broker.config.read.ValueType;
import io.flotilla.wire.frame.HostPort;
import java.util.Collections;
import java.util.List;
import java.util.Map;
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

    private static final Section IDENTITY = new Section();

    public static final Property<Integer> NODE_ID = IDENTITY.integer("node.id")
            .range(0, INT_MAX)
            .mustBeSet()
            .doc("This broker's number, unique in the cluster and never reused for another data directory.");

    public static final Property<Integer> BROKER_ID = IDENTITY.integer("broker.id")
            .range(-1, INT_MAX)
            .doc("Kafka's older name for `node.id`. If both are set, they must be equal.");

    public static final Property<String> CLUSTER_ID = IDENTITY.parsed(
                    "cluster.id", ValueType.STRING, "ASCII text without spaces", Parsers::clusterId)
            .emptyIsUnset()
            .doc(
                    "The id that a new cluster gets. A cluster with another id refuses this broker. Unset: a new cluster gets a random id.");

    public static final Property<List<String>> PROCESS_ROLES = IDENTITY.parsed(
                    "process.roles", ValueType.LIST, "broker,controller or broker", Parsers::roles)
            .byDefault("broker,controller")
            .emptyIsUnset()
            .doc(
                    "Every process is a broker, and `controller.quorum.voters` decides which are controllers too. A process that"
                            + " is only a controller is refused.");

    public static final Property<SortedMap<Integer, HostPort>> VOTERS = IDENTITY.parsed(
                    "controller.quorum.voters", ValueType.LIST, "id@host:port,...", Parsers::voters)
            .emptyIsUnset()
            .doc(
                    "The brokers that vote on the cluster's metadata when the cluster starts for the first time, with the addresses"
                            + " brokers reach them at; the same on every broker. A new cluster waits until all of them run."
                            + " Later the voters change at run time, and what the"
                            + " metadata says counts; change this too then, for a broker that has lost its disk asks these whether"
                            + " there is a cluster. A broker not among them joins the cluster and follows the metadata. Unset: this"
                            + " broker is a cluster of its own.");

    private static final Section OPERATION = new Section();

    public static final Property<String> CONFIG_PROVIDERS = OPERATION
            .parsed(ConfigProviders.PROPERTY, ValueType.LIST, "names, comma-separated", text -> text)
            .byDefault("")
            .doc("The [providers](../operate/secrets.md) that values in this file may refer to, as in `${env:NAME}`.");

    public static final Property<HostPort> METRICS_LISTENER = OPERATION
            .parsed("metrics.listener", ValueType.STRING, "host:port", HostPort::parse)
            .byDefault("127.0.0.1:9644")
            .doc("Where metrics (`/metrics`) and health (`/health/live`, `/health/ready`) are served over HTTP.");

    public static final Property<Secret> METRICS_TOKEN = OPERATION
            .parsed("metrics.token", ValueType.PASSWORD, "16 characters or more", BrokerProperties::bearerToken)
            .emptyIsUnset()
            .doc(
                    "The [bearer token](metrics.md#access) that a scrape must send. With logins or ACLs, a `metrics.listener` beyond"
                            + " loopback needs this or `metrics.public`.");

    public static final Property<Boolean> METRICS_PUBLIC = OPERATION
            .bool("metrics.public")
            .byDefault("false")
            .doc(
                    "Whether anyone who reaches `metrics.listener` may read the metrics, which name topics and groups, although"
                            + " clients need a login or ACLs.");

    public static final Property<String> BROKER_RACK = OPERATION
            .text("broker.rack")
            .emptyIsUnset()
            .doc(
                    "The rack, zone or data centre of this broker. Replicas of a partition are spread over racks, and consumers"
                            + " that set `client.rack` read from the replica in theirs.");

    /** Kafka's class that {@link #REPLICA_SELECTOR} names. */
    public static final String RACK_AWARE_SELECTOR = "org.apache.kafka.common.replica.RackAwareReplicaSelector";

    /** The word for no such class: consumers read from leaders. */
    public static final String LEADER_SELECTOR = "org.apache.kafka.common.replica.LeaderSelector";

    public static final Property<String> REPLICA_SELECTOR = OPERATION
            .oneOf("replica.selector.class", RACK_AWARE_SELECTOR, LEADER_SELECTOR)
            .reading("", LEADER_SELECTOR)
            .byDefault(RACK_AWARE_SELECTOR)
            .doc("Which replica consumers are told to read from: with the first one in the consumer's rack that is"
                    + " in sync, with the second always the leader. The names are those of KIP-392; no class"
                    + " is loaded. Without a value Kafka means the leader.");

    public static final Property<Boolean> FEATURE_AUTO_UPGRADE = OPERATION
            .bool("feature.auto.upgrade.enable")
            .byDefault("true")
            .doc(
                    "Whether feature levels rise by themselves once every registered broker supports them. While any broker"
                            + " has `false`, only `kafka-features upgrade` raises them, and until then the cluster can go back"
                            + " to the previous release.");

    public static final Property<Integer> OFFLINE_UPGRADE_FORMAT = OPERATION
            .integer("offline.upgrade.format")
            .range(1, Integer.MAX_VALUE)
            .doc("`8` confirms that no broker below format version 8 still runs, so this broker may"
                    + " [migrate older data](../operate/upgrades.md#upgrade-an-older-cluster) to that version. It confirms no"
                    + " other version, so it is harmless to leave it set.");

    // Data directories and threads

    private static final Section DIRECTORIES = new Section();

    public static final Property<List<String>> LOG_DIRS = DIRECTORIES
            .parsed("log.dirs", ValueType.LIST, "a comma-separated list of directories", Parsers::directories)
            .doc(
                    "The directories for all data. A new replica goes where most bytes are free; one that fails takes only its"
                            + " own replicas with it. AlterReplicaLogDirs moves replicas between them, and a restart forgets no"
                            + " move.");

    public static final Property<String> LOG_DIR = DIRECTORIES
            .parsed("log.dir", ValueType.STRING, "a directory", Parsers::directory)
            .byDefault("data/broker")
            .doc("The directory for all data, used while `log.dirs` is unset. Relative to the working directory.");

    public static final Property<List<String>> CORDONED_LOG_DIRS = DIRECTORIES
            .parsed(
                    "cordoned.log.dirs",
                    ValueType.LIST,
                    "a comma-separated list of directories, or *",
                    text -> Parsers.items(text).stream()
                            .filter(item -> !item.isEmpty())
                            .toList())
            .byDefault("")
            .changeable()
            .doc(
                    "The log directories that get no new replicas, or `*` for all. Their replicas stay. A broker whose directories are all"
                            + " cordoned gets no new replicas, unless a mirror or an internal topic needs it. An unknown directory is refused.");

    public static final Property<Integer> NUM_NETWORK_THREADS = DIRECTORIES
            .integer("num.network.threads")
            .range(0, 256)
            .byDefault("0")
            .doc(
                    "Event loops; each owns its share of connections and partitions. 0: one per two processors, up to four; from 20 processors, one per four."
                            + " More loops [batch less](../internals/performance.md#the-number-of-loops).");

    public static final Property<Integer> NUM_IO_THREADS = DIRECTORIES
            .integer("num.io.threads")
            .range(1, 256)
            .byDefault("16")
            .doc(
                    "Threads that write and sync in each log directory, and as many again for other disk work, such as compaction. Disks sync"
                            + " several files at once, so more than Kafka's 8. The default [grows with the machine](../operate/sizing.md#defaults-that-grow).");

    public static final Property<Integer> NUM_RECOVERY_THREADS = DIRECTORIES
            .integer("num.recovery.threads.per.data.dir")
            .range(1, 256)
            .byDefault("2")
            .doc("Accepted, without effect: partitions are opened by the threads of `num.io.threads`.");

    // Topics

    private static final Section TOPICS = new Section();

    public static final Property<Boolean> AUTO_CREATE_TOPICS = TOPICS.bool("auto.create.topics.enable")
            .byDefault("true")
            .doc("Whether a topic is created when a client first asks for it and allows it.");

    public static final Property<Boolean> DELETE_TOPICS =
            TOPICS.bool("delete.topic.enable").byDefault("true").doc("Whether topics can be deleted.");

    public static final Property<Boolean> DEFAULT_DELETION_PROTECTION = TOPICS.bool("default.deletion.protection")
            .byDefault("false")
            .changeable()
            .guardsData()
            .doc(
                    "Set `deletion.protection=true` on new topics, except internal topics and Kafka Streams' repartition topics.");

    public static final Property<String> TOPIC_RULES = TOPICS.text("topic.rules")
            .byDefault("[]")
            .changeable()
            .guardsData()
            .doc(
                    "The [rules for topics](../operate/apply.md#rules-for-topics), as JSON. Only at run time, and for all brokers.");

    public static final Property<Integer> MAX_DECOMPRESSED_BYTES = TOPICS.integer("max.decompressed.message.bytes")
            .range(1, Integer.MAX_VALUE - 8)
            .byDefault("67108864")
            .changeable()
            .doc(
                    "Largest record accepted in a compressed batch, once decompressed, in bytes. If not set, it grows to 64 times"
                            + " `max.message.bytes`. Compaction and recompression allow at most 64 MiB. Kafka's default is 2 GiB.");

    public static final Property<Integer> NUM_PARTITIONS = TOPICS.integer("num.partitions")
            .range(1, 10_000)
            .byDefault("1")
            .doc("Partitions of a topic whose creator does not say.");

    public static final Property<Integer> DEFAULT_REPLICATION_FACTOR = TOPICS.integer("default.replication.factor")
            .range(1, 15)
            .byDefault("1")
            .changeable()
            .doc("Replicas of each partition of a topic whose creator does not say. While it is not set, it is 3"
                    + " where controller.quorum.voters names three or more brokers. A partition serves while a majority of its"
                    + " replicas is alive, so two replicas survive no failure.");

    public static final Property<String> EVEN_FACTOR_POLICY = TOPICS.oneOf(
                    "even.replication.factor.policy", "accept", "round-up", "refuse")
            .byDefault("accept")
            .doc(
                    "What happens when a new topic asks for an even number of replicas, which survives no more failures than one"
                            + " replica fewer: two survive none. accept: creates it, and logs a warning for two. round-up: adds a"
                            + " replica, unless the request lists the brokers. refuse: answers INVALID_REPLICATION_FACTOR, also to a"
                            + " reassignment that changes the number of replicas to an even one. Internal topics are never refused.");

    public static final Property<Integer> MIN_INSYNC_REPLICAS = TOPICS.integer("min.insync.replicas")
            .range(1, 15)
            .byDefault("1")
            .changeable()
            .doc(
                    "Replicas that must hold a record before a producer with acks=all gets its answer; with fewer in sync, it gets"
                            + " NOT_ENOUGH_REPLICAS. Capped at the replication factor. A majority is always required, so lower values change nothing.");

    public static final Property<Long> MAX_LAG_MS = TOPICS.longInteger("replica.lag.time.max.ms")
            .range(1, Long.MAX_VALUE)
            .byDefault("30000")
            .doc("A follower leaves the in-sync replicas when it lacks records that were committed this long ago, in"
                    + " milliseconds. One whose broker is down leaves at once.");

    public static final Property<Integer> MAX_PARTITIONS = TOPICS.integer("cluster.max.partitions")
            .range(1, 1_000_000)
            .doc(
                    "Partitions that the cluster will hold in all; creating more is refused. Unset: one for each 20 KiB of the metadata"
                            + " leader's heap, and at least 20000. That assumes a replica of each partition on each broker, so larger clusters can set more."
                            + " While it is unset, no broker gets more replicas than its heap holds.");

    public static final Property<Integer> MAX_DESCRIBED_PARTITIONS = TOPICS.integer("max.request.partition.size.limit")
            .range(1, INT_MAX)
            .byDefault("2000")
            .doc("Partitions in one answer to DescribeTopicPartitions.");

    // Limits on requests and connections

    private static final Section LIMITS = new Section();

    public static final Property<Integer> MESSAGE_MAX_BYTES = LIMITS.integer("message.max.bytes")
            .range(0, INT_MAX)
            .byDefault("1048588")
            .changeable()
            .doc("Largest record batch accepted, as it comes (compressed), in bytes.");

    public static final Property<Integer> SOCKET_REQUEST_MAX_BYTES = LIMITS.integer("socket.request.max.bytes")
            .range(1_024, INT_MAX)
            .byDefault("104857600")
            .doc(
                    "Largest request accepted from a client, in bytes; a connection that sends a larger one is closed, and one"
                            + " whose request has more than a million elements in its lists.");

    public static final Property<Long> QUEUED_MAX_REQUEST_BYTES = LIMITS.longInteger("queued.max.request.bytes")
            .range(1, LONG_MAX)
            .reading("-1", null)
            .byDefault("268435456")
            .changeable()
            .doc("Bytes of requests kept in memory until they are answered, as those with records are, over all"
                    + " connections; while above it, produces beyond 64 KiB a connection wait, except one for each partition, within a quarter more."
                    + " Unless set, the memory plan may lower it."
                    + " Kafka's default is no limit.");

    public static final Property<Integer> FETCH_MAX_BYTES = LIMITS.integer("fetch.max.bytes")
            .range(1_024, INT_MAX)
            .byDefault("57671680")
            .doc("Largest answer to a fetch, in bytes, whatever the consumer asks; one batch is sent in any case.");

    public static final Property<Integer> FETCH_SESSION_SLOTS = LIMITS.integer(
                    "max.incremental.fetch.session.cache.slots")
            .range(0, INT_MAX)
            .byDefault("2147483647")
            .doc("Incremental fetch sessions kept; a consumer without one asks for all its partitions each time."
                    + " The memory pool `fetch_sessions` also limits them. Kafka's default is 1000.");

    public static final Property<Integer> MAX_CONNECTIONS = LIMITS.integer("max.connections")
            .range(1, INT_MAX)
            .byDefault("10000")
            .changeable()
            .doc(
                    "Connections served at once; past it, up to 1024 new ones wait and further ones are closed."
                            + " Those of other brokers are always served. Hosts that hold less than half of the limit share a headroom of a"
                            + " tenth more, from 64 to 1000."
                            + " The default [grows with the machine](../operate/sizing.md#defaults-that-grow); Kafka's is no limit.");

    public static final Property<Integer> MAX_CONNECTIONS_PER_IP = LIMITS.integer("max.connections.per.ip")
            .range(0, INT_MAX)
            .byDefault("2147483647")
            .changeable()
            .doc("Connections from one address open at once; past it, new ones from there are closed, except those of"
                    + " other brokers. At 0, only the hosts in `max.connections.per.ip.overrides` may connect.");

    public static final Property<Map<String, Integer>> MAX_CONNECTIONS_OVERRIDES = LIMITS.parsed(
                    "max.connections.per.ip.overrides",
                    ValueType.STRING,
                    "host:count,...",
                    ConnectionLimitProperties::overrides)
            .byDefault("")
            .changeable()
            .onceIgnored()
            .doc("Addresses or host names with [their own limit](../operate/quotas.md#connection-limits) in place of"
                    + " `max.connections.per.ip`; 0 blocks a host.");

    public static final Property<Long> CONNECTIONS_MAX_IDLE_MS = LIMITS.longInteger("connections.max.idle.ms")
            .range(1, LONG_MAX)
            .reading("-1", Long.toString(LONG_MAX))
            .byDefault("600000")
            .doc("A client connection without a request for this long is closed, in milliseconds; -1: never.");

    private static final Section SOCKETS = new Section();

    public static final Property<Integer> SOCKET_SEND_BUFFER = SOCKETS.integer("socket.send.buffer.bytes")
            .range(-1, INT_MAX)
            .byDefault("-1")
            .doc("What the system may hold of an answer until it is sent, for each client connection. -1: the system"
                    + " chooses, and lets it grow with what the connection carries, where Kafka's default is 102400.");

    public static final Property<Integer> SOCKET_RECEIVE_BUFFER = SOCKETS.integer("socket.receive.buffer.bytes")
            .range(-1, INT_MAX)
            .byDefault("-1")
            .doc("What the system may hold of requests until they are read, for each client connection. -1 as above.");

    // Raft and shutdown

    private static final Section RAFT = new Section();

    public static final Property<Integer> RAFT_HEARTBEAT_MS = RAFT.integer("raft.heartbeat.interval.ms")
            .range(1, 60_000)
            .byDefault("200")
            .doc("Time between heartbeats from a broker to each other one, in milliseconds.");

    public static final Property<Integer> RAFT_ELECTION_MS = RAFT.integer("raft.election.timeout.ms")
            .range(10, 600_000)
            .byDefault("1500")
            .doc(
                    "A broker that acknowledges no heartbeat for this long counts as dead, and the partitions it led elect"
                            + " another leader, in milliseconds. A process that has ended is noticed at once. A"
                            + " broker that was only slow is given up to eight times as long, until it has been calm for some minutes.");

    public static final Property<Integer> RAFT_LEASE_MS = RAFT.integer("raft.lease.ms")
            .range(0, 60_000)
            .byDefault("0")
            .doc(
                    "How long brokers that have confirmed a partition's leader elect no other, in milliseconds, so that it may"
                            + " answer reads (offsets, groups, linearizable fetches) without asking them each time. Safe while no"
                            + " broker's clock runs more than 10 % slower than another's. A leader that dies is replaced only when"
                            + " its lease is over, so 0, no leases, is the default. The same on all brokers.");

    public static final Property<Boolean> CONTROLLED_SHUTDOWN = RAFT.bool("controlled.shutdown.enable")
            .byDefault("true")
            .doc("Whether a broker hands its leaderships over before it stops.");

    public static final Property<Integer> CONTROLLED_SHUTDOWN_TIMEOUT_MS = RAFT.integer(
                    "controlled.shutdown.timeout.ms")
            .range(0, 3_600_000)
            .byDefault("5000")
            .doc("A broker that stops waits at most this long for others to take over, in milliseconds.");

    private BrokerProperties() {}

    /** A heading of the documentation and the properties under it. */
    public record Heading(String title, List<Property<?>> properties) {
        Heading(String title, Section... sections) {
            this(title, Section.join(sections));
        }
    }

    /** The broker's own properties under the headings of the documentation, in its order. */
    public static List<Heading> headings() {
        return List.of(
                new Heading("Identity and addresses", IDENTITY, ListenerProperties.ADDRESSES, OPERATION),
                new Heading("TLS", TlsProperties.SECTION),
                new Heading("SASL", SaslProperties.SECTION),
                new Heading("Authentication between brokers", PeerProperties.SECTION),
                new Heading("Mirroring", MirrorLinkProperties.SECTION),
                new Heading("Data directories and threads", DIRECTORIES),
                new Heading("Topics", TOPICS),
                new Heading("Segments, retention and durability", LogProperties.SEGMENTS),
                new Heading("Limits on requests and connections", LIMITS, ListenerProperties.LOGIN_LIMITS, SOCKETS),
                new Heading("Tiered storage: uploads", UploadProperties.SECTION),
                new Heading("Memory", MemoryProperties.SECTION),
                new Heading("Quotas", QuotaProperties.SECTION),
                new Heading("Metrics", MetricsProperties.SECTION),
                new Heading("Web console", ConsoleProperties.SECTION),
                new Heading(
                        "Consumer groups and producers",
                        GroupProperties.SECTION,
                        ConsumerGroupProperties.SECTION,
                        LogProperties.PRODUCERS),
                new Heading("Defaults and bounds of group configuration", GroupKeys.brokerProperties()),
                new Heading("Share sessions and dead letters", ShareProperties.SECTION),
                new Heading("Share coordinator", ShareCoordinatorProperties.SECTION),
                new Heading("Transactions", TransactionProperties.SECTION),
                new Heading("Balance", BalanceProperties.SECTION),
                new Heading("Care of stored records", StorageProperties.RECORD_CARE),
                new Heading("Metadata snapshots", StorageProperties.METADATA_SNAPSHOTS),
                new Heading("Compaction", CleanerProperties.SECTION),
                new Heading("The object store", RemoteStorageProperties.SECTION),
                new Heading("Iceberg topics", IcebergProperties.SECTION),
                new Heading("Authorization and auditing", AuthorizerProperties.SECTION),
                new Heading("The broker's own log", LoggingProperties.SECTION),
                new Heading("Raft and shutdown", RAFT));
    }

    /** A cluster that can survive a failure creates topics that can, unless the user set another default. */
    public static void deriveDefaultFactor(ConfigDraft draft) {
        if (!draft.isSet(DEFAULT_REPLICATION_FACTOR)
                && draft.isSet(VOTERS)
                && draft.get(VOTERS).size() >= 3) {
            draft.derive(DEFAULT_REPLICATION_FACTOR, 3);
        }
    }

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
        for (Heading heading : headings()) {
            for (Property<?> property : heading.properties()) {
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

    /** Reports a metrics port that is both public and behind a token. */
    public static void checkMetricsAccess(ConfigDraft draft) {
        if (draft.get(METRICS_TOKEN) != null && draft.get(METRICS_PUBLIC)) {
            draft.problem(METRICS_PUBLIC, "contradicts " + METRICS_TOKEN + "; remove one of them");
        }
    }

    private static Secret bearerToken(String text) {
        if (!text.matches("\\p{Graph}{16,}")) {
            throw new IllegalArgumentException(
                    "must have 16 or more ASCII characters and no spaces; create one with: openssl rand -hex 20");
        }
        return new Secret(text);
    }
}
