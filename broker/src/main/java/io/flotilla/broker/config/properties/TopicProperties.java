package io.flotilla.broker.config.properties;

import static io.flotilla.broker.config.read.Property.bool;
import static io.flotilla.broker.config.read.Property.decimal;
import static io.flotilla.broker.config.read.Property.integer;
import static io.flotilla.broker.config.read.Property.longInteger;
import static io.flotilla.broker.config.read.Property.oneOf;
import static io.flotilla.broker.config.read.Property.someOf;

import io.flotilla.broker.config.iceberg.IcebergTopic;
import io.flotilla.broker.config.properties.TopicProperty.Synonym;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.ValueType;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Every property of a topic: the one table behind checking, {@code TopicConfig}, DescribeConfigs and the documentation.
 * Names and defaults are Kafka's. A setting that is accepted without effect says so in its meaning.
 */
public final class TopicProperties {
    private static final int INT_MAX = Integer.MAX_VALUE;
    private static final long LONG_MAX = Long.MAX_VALUE;
    private static final String LONG_MAX_TEXT = "9223372036854775807";
    private static final Pattern THROTTLED_REPLICAS = Pattern.compile("\\*|(\\d+:\\d+(,\\d+:\\d+)*+)?");
    private static final long MINUTE_MS = 60_000;
    private static final long HOUR_MS = 3_600_000;

    /** Each declaration below adds itself. Never changes once the class is initialized. */
    private static final SortedMap<String, TopicProperty<?>> BY_NAME = new TreeMap<>();

    // Cleanup and retention

    public static final TopicProperty<List<String>> CLEANUP_POLICY = effective(
            MirrorPolicy.ALWAYS,
            someOf("cleanup.policy", "delete", "compact")
                    .byDefault("delete")
                    .doc(
                            "What happens to old segments: delete removes them by age and size; compact keeps the newest record of"
                                    + " each key, and records need keys; with both, what compaction leaves is removed by age and size;"
                                    + " empty: everything is kept."),
            as(LogProperties.LOG_CLEANUP_POLICY));

    public static final TopicProperty<Long> RETENTION_MS = effective(
            MirrorPolicy.ALWAYS,
            longInteger("retention.ms")
                    .range(-1, LONG_MAX)
                    .byDefault("604800000")
                    .doc(
                            "With delete: segments whose newest record is older than this are removed, in milliseconds; -1:"
                                    + " never."),
            as(LogProperties.LOG_RETENTION_MS),
            new Synonym(LogProperties.LOG_RETENTION_MINUTES, MINUTE_MS),
            new Synonym(LogProperties.LOG_RETENTION_HOURS, HOUR_MS));

    public static final TopicProperty<Long> RETENTION_BYTES = effective(
            MirrorPolicy.ALWAYS,
            longInteger("retention.bytes")
                    .range(-1, LONG_MAX)
                    .acceptingFrom(Long.MIN_VALUE)
                    .byDefault("-1")
                    .doc("With delete: the oldest segments are removed while a partition is larger than this, in bytes;"
                            + " -1: no limit."),
            as(LogProperties.LOG_RETENTION_BYTES));

    public static final TopicProperty<Boolean> DELETION_PROTECTION = effective(
            MirrorPolicy.PROTECTION,
            bool("deletion.protection")
                    .byDefault("false")
                    .guardsData()
                    .doc(
                            "Refuse to delete or trim the topic. Retention and compaction still apply; see [protection](../operate/apply.md#deletion-protection)."));

    // Compaction

    public static final TopicProperty<Long> DELETE_RETENTION_MS = effective(
            MirrorPolicy.ALWAYS,
            longInteger("delete.retention.ms")
                    .range(0, LONG_MAX)
                    .byDefault("86400000")
                    .doc(
                            "With compact: how long tombstones are kept once nothing older of their key is left, in milliseconds."
                                    + " They are kept longer while a replica of the partition does not have them, or has what they"
                                    + " delete."),
            as(CleanerProperties.DELETE_RETENTION_MS));

    public static final TopicProperty<Double> MIN_CLEANABLE_DIRTY_RATIO = effective(
            MirrorPolicy.IF_SET,
            decimal("min.cleanable.dirty.ratio")
                    .range(0, 1)
                    .byDefault("0.5")
                    .doc("With compact: a partition is compacted once this share of its closed segments has not been."),
            as(CleanerProperties.MIN_CLEANABLE_RATIO));

    public static final TopicProperty<Long> MIN_COMPACTION_LAG_MS = effective(
            MirrorPolicy.ALWAYS,
            longInteger("min.compaction.lag.ms")
                    .range(0, LONG_MAX)
                    .byDefault("0")
                    .doc("With compact: segments with records younger than this are left alone, in milliseconds."),
            as(CleanerProperties.MIN_COMPACTION_LAG_MS));

    public static final TopicProperty<Long> MAX_COMPACTION_LAG_MS = effective(
            MirrorPolicy.ALWAYS,
            longInteger("max.compaction.lag.ms")
                    .range(1, LONG_MAX)
                    .byDefault(LONG_MAX_TEXT)
                    .doc(
                            "With compact: a record is ready to be compacted at this age at the latest, in milliseconds, however"
                                    + " little there is to compact. Segments are closed at this age too."),
            as(CleanerProperties.MAX_COMPACTION_LAG_MS));

    public static final TopicProperty<Long> FILE_DELETE_DELAY_MS = effective(
            MirrorPolicy.LAYOUT,
            longInteger("file.delete.delay.ms")
                    .range(0, LONG_MAX)
                    .byDefault("60000")
                    .doc(
                            "A removed segment is renamed at once, and its space is freed this much later, in milliseconds."),
            as(LogProperties.LOG_DELETE_DELAY_MS));

    // Segments

    public static final TopicProperty<Integer> SEGMENT_BYTES = effective(
            MirrorPolicy.LAYOUT,
            integer("segment.bytes")
                    .range(16_384, INT_MAX)
                    .byDefault("1073741824")
                    .doc("A segment file is closed and a new one begun at this size, in bytes."),
            as(LogProperties.LOG_SEGMENT_BYTES));

    public static final TopicProperty<Long> SEGMENT_MS = effective(
            MirrorPolicy.LAYOUT,
            longInteger("segment.ms")
                    .range(1, LONG_MAX)
                    .byDefault("604800000")
                    .doc(
                            "A segment file is closed at this age, in milliseconds, so that it can be removed or compacted."),
            as(LogProperties.LOG_ROLL_MS),
            new Synonym(LogProperties.LOG_ROLL_HOURS, HOUR_MS));

    public static final TopicProperty<Integer> INDEX_INTERVAL_BYTES = effective(
            MirrorPolicy.LAYOUT,
            integer("index.interval.bytes")
                    .range(256, INT_MAX)
                    .acceptingFrom(0)
                    .byDefault("4096")
                    .doc("Bytes of a segment between two entries of its indexes."),
            as(LogProperties.LOG_INDEX_INTERVAL_BYTES));

    public static final TopicProperty<Integer> SEGMENT_INDEX_BYTES = accepted(integer("segment.index.bytes")
            .range(4, INT_MAX)
            .byDefault("10485760")
            .doc("Accepted, without effect: indexes are as large as their segment needs."));

    public static final TopicProperty<Long> SEGMENT_JITTER_MS = effective(
            MirrorPolicy.LAYOUT,
            longInteger("segment.jitter.ms")
                    .range(0, LONG_MAX)
                    .byDefault("0")
                    .doc(
                            "Up to so much earlier than segment.ms are segments closed, each partition's at another time, in"
                                    + " milliseconds, so that not all are closed at once."),
            as(LogProperties.LOG_ROLL_JITTER_MS),
            new Synonym(LogProperties.LOG_ROLL_JITTER_HOURS, HOUR_MS));

    public static final TopicProperty<Boolean> PREALLOCATE = accepted(bool("preallocate")
            .byDefault("false")
            .doc("Accepted, without effect: whether files are made at full size is the broker's decision."));

    // Records

    public static final TopicProperty<Integer> MAX_MESSAGE_BYTES = effective(
            MirrorPolicy.ALWAYS,
            integer("max.message.bytes")
                    .range(0, INT_MAX)
                    .byDefault("1048588")
                    .doc("Largest record batch accepted, as it comes (compressed), in bytes."),
            as(BrokerProperties.MESSAGE_MAX_BYTES));

    public static final TopicProperty<Integer> MAX_DECOMPRESSED_BYTES = effective(
            MirrorPolicy.IF_SET, BrokerProperties.MAX_DECOMPRESSED_BYTES, as(BrokerProperties.MAX_DECOMPRESSED_BYTES));

    public static final TopicProperty<String> COMPRESSION_TYPE = effective(
            MirrorPolicy.IF_SET,
            oneOf("compression.type", "producer", "uncompressed", "gzip", "snappy", "lz4", "zstd")
                    .byDefault("producer")
                    .doc(
                            "How batches are stored: producer keeps them as they come. With anything else the leader"
                                    + " recompresses batches that use another codec, which costs CPU and slows the topic's producers."),
            as(LogProperties.COMPRESSION_TYPE));

    public static final TopicProperty<Integer> GZIP_LEVEL =
            effective(MirrorPolicy.IF_SET, LogProperties.GZIP_LEVEL, as(LogProperties.GZIP_LEVEL));
    public static final TopicProperty<Integer> LZ4_LEVEL =
            effective(MirrorPolicy.IF_SET, LogProperties.LZ4_LEVEL, as(LogProperties.LZ4_LEVEL));
    public static final TopicProperty<Integer> ZSTD_LEVEL =
            effective(MirrorPolicy.IF_SET, LogProperties.ZSTD_LEVEL, as(LogProperties.ZSTD_LEVEL));

    public static final TopicProperty<String> MESSAGE_TIMESTAMP_TYPE = effective(
            MirrorPolicy.ALWAYS,
            oneOf("message.timestamp.type", "CreateTime", "LogAppendTime")
                    .byDefault("CreateTime")
                    .doc("What a record's time is: when the producer made it, or when the leader appended it."),
            as(LogProperties.LOG_MESSAGE_TIMESTAMP_TYPE));

    public static final TopicProperty<Long> TIMESTAMP_BEFORE_MAX_MS = effective(
            MirrorPolicy.IF_SET,
            longInteger("message.timestamp.before.max.ms")
                    .range(0, LONG_MAX)
                    .byDefault(LONG_MAX_TEXT)
                    .doc("How far a record's time may lie behind the broker's, in milliseconds; else it is refused."),
            as(LogProperties.LOG_TIMESTAMP_BEFORE_MAX_MS));

    public static final TopicProperty<Long> TIMESTAMP_AFTER_MAX_MS = effective(
            MirrorPolicy.IF_SET,
            longInteger("message.timestamp.after.max.ms")
                    .range(0, LONG_MAX)
                    .byDefault("3600000")
                    .doc("How far a record's time may lie ahead of the broker's, in milliseconds; else it is refused."),
            as(LogProperties.LOG_TIMESTAMP_AFTER_MAX_MS));

    // Schema validation

    public static final TopicProperty<Boolean> KEY_SCHEMA_VALIDATION = effective(
            MirrorPolicy.OWN_VALIDATION,
            bool("confluent.key.schema.validation")
                    .byDefault("false")
                    .guardsData()
                    .doc(
                            "Refuse records whose key names no schema of the topic's subject; see [validation](../develop/schemas.md#validation)."));

    public static final TopicProperty<Boolean> VALUE_SCHEMA_VALIDATION = effective(
            MirrorPolicy.OWN_VALIDATION,
            bool("confluent.value.schema.validation")
                    .byDefault("false")
                    .guardsData()
                    .doc("Refuse records whose value names no schema of the topic's subject."));

    public static final TopicProperty<SubjectStrategy> KEY_SUBJECT_STRATEGY = effective(
            MirrorPolicy.OWN_VALIDATION,
            SubjectStrategy.property("confluent.key.subject.name.strategy")
                    .guardsData()
                    .doc(
                            "The subject for validating keys: TOPIC-key, the record type's full name, or TOPIC- and that name."));

    public static final TopicProperty<SubjectStrategy> VALUE_SUBJECT_STRATEGY = effective(
            MirrorPolicy.OWN_VALIDATION,
            SubjectStrategy.property("confluent.value.subject.name.strategy")
                    .guardsData()
                    .doc(
                            "The subject for validating values: TOPIC-value, the record type's full name, or TOPIC- and that name."));

    public static final TopicProperty<String> SCHEMA_VALIDATION_MODE = effective(
            MirrorPolicy.OWN_VALIDATION,
            oneOf("schema.validation.mode", "id", "payload")
                    .byDefault("id")
                    .guardsData()
                    .doc(
                            "What validation checks. id: the schema's id. payload: also that the data matches the schema, which costs more CPU."));

    // Reads

    public static final TopicProperty<String> FOLLOWER_READ = effective(
            MirrorPolicy.OWN_DURABILITY,
            oneOf("follower.read", "committed", "linearizable")
                    .byDefault("committed")
                    .doc(
                            "What a fetch sees. committed: what the replica that is asked knows to be committed; a follower's"
                                    + " knowledge may be a moment old, and so may that of a leader that was just deposed."
                                    + " linearizable: everything that was acknowledged before the fetch arrived, from whatever"
                                    + " replica; each fetch costs the leader a round of messages with a majority, which fetches"
                                    + " at the same time share, and fails where no leader can be reached."));

    public static final TopicProperty<Boolean> DEAD_LETTERS = effective(
            MirrorPolicy.IF_SET,
            bool("errors.deadletterqueue.group.enable")
                    .byDefault("false")
                    .doc("Allow share groups to use this topic as their dead-letter topic."));

    // Durability

    public static final TopicProperty<Boolean> WRITE_CACHING = effective(
            MirrorPolicy.OWN_DURABILITY,
            bool("write.caching")
                    .byDefault("false")
                    .doc(
                            "Acknowledge records that a majority holds in memory, before they are on disk. Faster; when a"
                                    + " majority of a partition's machines lose power at a time, its newest records can be lost."),
            as(LogProperties.WRITE_CACHING));

    public static final TopicProperty<Integer> MIN_INSYNC_REPLICAS = effective(
            MirrorPolicy.OWN_DURABILITY,
            integer("min.insync.replicas")
                    .range(1, INT_MAX)
                    .byDefault("1")
                    .doc(
                            "Replicas that must hold a record before a producer with acks=all gets its answer; with fewer in sync, it gets"
                                    + " NOT_ENOUGH_REPLICAS. Capped at the replication factor. A majority is always required, so lower values change nothing."),
            as(BrokerProperties.MIN_INSYNC_REPLICAS));

    public static final TopicProperty<Long> FLUSH_MESSAGES = effective(
            MirrorPolicy.OWN_DURABILITY,
            longInteger("flush.messages")
                    .range(1, LONG_MAX)
                    .byDefault(LONG_MAX_TEXT)
                    .doc(
                            "With write.caching: a replica syncs after this many records, before it acknowledges the last of them."
                                    + " Without it, every record is synced before it is acknowledged."),
            as(LogProperties.FLUSH_MESSAGES));

    public static final TopicProperty<Long> FLUSH_MS = effective(
            MirrorPolicy.OWN_DURABILITY,
            longInteger("flush.ms")
                    .range(0, LONG_MAX)
                    .byDefault(LONG_MAX_TEXT)
                    .doc(
                            "With write.caching: a replica syncs a record this many milliseconds after writing it, at the latest;"
                                    + " with 0, before it acknowledges the record."),
            as(LogProperties.FLUSH_MS));

    public static final TopicProperty<Boolean> UNCLEAN_LEADER_ELECTION = accepted(
            bool("unclean.leader.election.enable")
                    .byDefault("false")
                    .doc(
                            "Accepted, without effect: only a replica with every acknowledged record becomes leader, so enabling it does nothing."));

    // Reassignment

    public static final TopicProperty<LeaderPreference> LEADERS_PREFERENCE = effective(
            MirrorPolicy.OWN_RACKS,
            LeaderPreference.property("leaders.preference")
                    .doc(
                            "The racks that should lead the topic's partitions; see [leader racks](../operate/balancing.md#leaders-where-the-clients-are)."),
            as(BalanceProperties.LEADERS_PREFERENCE));

    public static final TopicProperty<String> LEADER_THROTTLED_REPLICAS = accepted(throttledReplicas(
                    "leader.replication.throttled.replicas")
            .byDefault("")
            .doc("Accepted, without effect: `leader.replication.throttled.rate` counts for all replicas that are being"
                    + " added, and for no others."));

    public static final TopicProperty<String> FOLLOWER_THROTTLED_REPLICAS = accepted(
            throttledReplicas("follower.replication.throttled.replicas")
                    .byDefault("")
                    .doc(
                            "Accepted, without effect: `follower.replication.throttled.rate` counts for all new replicas, listed or not."));

    // Tiered storage

    public static final TopicProperty<Boolean> REMOTE_STORAGE = effective(
            MirrorPolicy.OWN_TIERING,
            bool("remote.storage.enable")
                    .byDefault("false")
                    .guardsData()
                    .doc(
                            "Leaders upload the topic's records to the object store, and replicas keep only what local retention asks"
                                    + " for. Needs `remote.log.storage.system.enable`, and a topic that is not compacted."));

    public static final TopicProperty<Boolean> BACKUP = effective(
            MirrorPolicy.OWN_TIERING,
            bool("backup.enable")
                    .byDefault("false")
                    .guardsData()
                    .doc(
                            "Saves the topic's records to the object store for a restore, whatever its cleanup policy. Switching it off deletes"
                                    + " the backup. Tiered topics and `_schemas` are always saved; a tiered topic with this setting has no copy lag."),
            as(UploadProperties.BACKUP));

    public static final TopicProperty<Boolean> REMOTE_COPY_DISABLE = effective(
            MirrorPolicy.OWN_TIERING,
            bool("remote.log.copy.disable")
                    .byDefault("false")
                    .doc(
                            "Stops uploads and local retention. What is in the object store stays readable until retention deletes it."));

    public static final TopicProperty<Boolean> REMOTE_DELETE_ON_DISABLE = effective(
            MirrorPolicy.OWN_TIERING,
            bool("remote.log.delete.on.disable")
                    .byDefault("false")
                    .doc(
                            "Allows switching `remote.storage.enable` off, which deletes the topic's objects and the records that only"
                                    + " they hold."));

    public static final TopicProperty<Long> LOCAL_RETENTION_MS = effective(
            MirrorPolicy.OWN_TIERING,
            longInteger("local.retention.ms")
                    .range(Tiering.AS_RETENTION, LONG_MAX)
                    .byDefault("-2")
                    .doc(
                            "With tiered storage: replicas drop uploaded segments whose newest record is older than this, in"
                                    + " milliseconds; -1: never; -2: as retention.ms."),
            as(UploadProperties.LOCAL_RETENTION_MS));

    public static final TopicProperty<Long> LOCAL_RETENTION_BYTES = effective(
            MirrorPolicy.OWN_TIERING,
            longInteger("local.retention.bytes")
                    .range(Tiering.AS_RETENTION, LONG_MAX)
                    .byDefault("-2")
                    .doc(
                            "With tiered storage: replicas drop the oldest uploaded segments while they hold more than this, in"
                                    + " bytes; -1: no limit; -2: as retention.bytes."),
            as(UploadProperties.LOCAL_RETENTION_BYTES));

    public static final TopicProperty<Long> COPY_LAG_MS = effective(
            MirrorPolicy.OWN_TIERING,
            longInteger("remote.copy.lag.ms")
                    .range(Tiering.AS_LOCAL_RETENTION, LONG_MAX)
                    .byDefault("0")
                    .doc(
                            "With tiered storage: uploads wait until a segment's newest record is this old, in milliseconds, or"
                                    + " remote.copy.lag.bytes is reached; 0: they never wait; -1: as local.retention.ms."),
            as(UploadProperties.COPY_LAG_MS));

    public static final TopicProperty<Long> COPY_LAG_BYTES = effective(
            MirrorPolicy.OWN_TIERING,
            longInteger("remote.copy.lag.bytes")
                    .range(Tiering.AS_LOCAL_RETENTION, LONG_MAX)
                    .byDefault("-1")
                    .doc(
                            "With tiered storage: uploads wait until this many bytes follow a segment, or remote.copy.lag.ms is"
                                    + " reached; 0: they never wait; -1: as local.retention.bytes."),
            as(UploadProperties.COPY_LAG_BYTES));

    static {
        RetentionHold.SECTION.properties().forEach(property -> effective(MirrorPolicy.IF_SET, property));
        IcebergTopic.SECTION.properties().forEach(property -> effective(MirrorPolicy.OWN_TABLES, property));
    }

    private TopicProperties() {}

    /** All properties by name, in the order of their names. */
    public static SortedMap<String, TopicProperty<?>> all() {
        return Collections.unmodifiableSortedMap(BY_NAME);
    }

    /** The property that a user may set under this name, or null. */
    public static TopicProperty<?> find(String name) {
        return BY_NAME.getOrDefault(name, UnlistedTopicProperties.BY_NAME.get(name));
    }

    /** The properties that describe a topic with these settings of its own. */
    public static Stream<TopicProperty<?>> describing(Map<String, String> topic) {
        return Stream.concat(
                BY_NAME.values().stream(),
                Stream.concat(UnlistedTopicProperties.OF_KAFKA_3.stream(), Stream.of(UnlistedTopicProperties.CLOSED))
                        .filter(property -> topic.containsKey(property.name())));
    }

    private static <T> TopicProperty<T> effective(MirrorPolicy mirror, Property<T> property, Synonym... synonyms) {
        return add(new TopicProperty<>(property, List.of(synonyms), mirror));
    }

    private static <T> TopicProperty<T> accepted(Property<T> property, Synonym... synonyms) {
        return add(new TopicProperty<>(property, List.of(synonyms), MirrorPolicy.NO_EFFECT));
    }

    private static <T> TopicProperty<T> add(TopicProperty<T> property) {
        BY_NAME.put(property.name(), property);
        return property;
    }

    private static Synonym as(Property<?> broker) {
        return new Synonym(broker, 1);
    }

    private static Property.Draft<String> throttledReplicas(String name) {
        String allowed = "* or partition:broker,...";
        return Property.parsed(name, ValueType.LIST, allowed, text -> {
            if (!THROTTLED_REPLICAS.matcher(text.replaceAll("\\s*,\\s*", ",")).matches()) {
                throw new IllegalArgumentException("'" + text + "' is not allowed; must be " + allowed);
            }
            return text;
        });
    }
}
