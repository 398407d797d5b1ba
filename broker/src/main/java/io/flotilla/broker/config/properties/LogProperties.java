package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Section;
import java.util.List;

/** What counts for the logs of topics that do not say it themselves; see {@link TopicProperties} for the topics' names. */
public final class LogProperties {
    private static final int INT_MAX = Integer.MAX_VALUE;
    private static final long LONG_MAX = Long.MAX_VALUE;

    static final Section SEGMENTS = new Section();

    public static final Property<Integer> LOG_SEGMENT_BYTES = SEGMENTS.integer("log.segment.bytes")
            .range(16_384, INT_MAX)
            .byDefault("1073741824")
            .changeable()
            .doc("A partition's segment file is closed and a new one begun at this size, in bytes.");

    public static final Property<Long> LOG_ROLL_MS = SEGMENTS.longInteger("log.roll.ms")
            .range(1, LONG_MAX)
            .changeable()
            .doc("A segment file is closed at this age, in milliseconds. Unset: `log.roll.hours` counts.");

    public static final Property<Integer> LOG_ROLL_HOURS = SEGMENTS.integer("log.roll.hours")
            .range(1, INT_MAX)
            .byDefault("168")
            .doc("A segment file is closed at this age, in hours.");

    public static final Property<Long> LOG_ROLL_JITTER_MS = SEGMENTS.longInteger("log.roll.jitter.ms")
            .range(0, LONG_MAX)
            .changeable()
            .doc("Up to so much earlier are segments closed, each partition's at another time, in milliseconds. Unset:"
                    + " `log.roll.jitter.hours` counts.");

    public static final Property<Integer> LOG_ROLL_JITTER_HOURS = SEGMENTS.integer("log.roll.jitter.hours")
            .range(0, INT_MAX)
            .byDefault("0")
            .doc("Up to so much earlier are segments closed, each partition's at another time, in hours.");

    public static final Property<Integer> LOG_INDEX_INTERVAL_BYTES = SEGMENTS.integer("log.index.interval.bytes")
            .range(256, INT_MAX)
            .acceptingFrom(0)
            .byDefault("4096")
            .changeable()
            .doc("Bytes of a segment between two entries of its indexes.");

    public static final Property<Long> LOG_DELETE_DELAY_MS = SEGMENTS.longInteger("log.segment.delete.delay.ms")
            .range(0, LONG_MAX)
            .byDefault("60000")
            .changeable()
            .doc("A removed segment is renamed at once, and its space is freed this much later, in milliseconds.");

    public static final Property<String> COMPRESSION_TYPE = SEGMENTS.oneOf(
                    "compression.type", "producer", "uncompressed", "gzip", "snappy", "lz4", "zstd")
            .byDefault("producer")
            .changeable()
            .doc(
                    "How batches are stored: producer keeps them as they come; anything else has the leader compress them.");

    public static final Property<Integer> GZIP_LEVEL = SEGMENTS.integer("compression.gzip.level")
            .range(-1, 9)
            .byDefault("-1")
            .changeable()
            .doc(
                    "With compression.type=gzip: the level at which the leader recompresses batches; -1 is zlib's default.");

    public static final Property<Integer> LZ4_LEVEL = SEGMENTS.integer("compression.lz4.level")
            .range(1, 17)
            .byDefault("9")
            .changeable()
            .doc(
                    "With compression.type=lz4: the level at which the leader recompresses batches; 9 selects the fast compressor.");

    public static final Property<Integer> ZSTD_LEVEL = SEGMENTS.integer("compression.zstd.level")
            .range(-131072, 22)
            .byDefault("3")
            .changeable()
            .doc("With compression.type=zstd: the level at which the leader recompresses batches.");

    public static final Property<String> LOG_MESSAGE_TIMESTAMP_TYPE = SEGMENTS.oneOf(
                    "log.message.timestamp.type", "CreateTime", "LogAppendTime")
            .byDefault("CreateTime")
            .changeable()
            .doc("What a record's time is: when the producer made it, or when the leader appended it.");

    public static final Property<Long> LOG_TIMESTAMP_BEFORE_MAX_MS = SEGMENTS.longInteger(
                    "log.message.timestamp.before.max.ms")
            .range(0, LONG_MAX)
            .byDefault("9223372036854775807")
            .changeable()
            .doc("How far a record's time may lie behind the broker's, in milliseconds; else it is refused.");

    public static final Property<Long> LOG_TIMESTAMP_AFTER_MAX_MS = SEGMENTS.longInteger(
                    "log.message.timestamp.after.max.ms")
            .range(0, LONG_MAX)
            .byDefault("3600000")
            .changeable()
            .doc("How far a record's time may lie ahead of the broker's, in milliseconds; else it is refused.");

    public static final Property<List<String>> LOG_CLEANUP_POLICY = SEGMENTS.someOf(
                    "log.cleanup.policy", "delete", "compact")
            .byDefault("delete")
            .changeable()
            .doc("Whether old segments are deleted, compacted (newest record per key kept), or both. Empty: neither.");

    public static final Property<Long> LOG_RETENTION_BYTES = SEGMENTS.longInteger("log.retention.bytes")
            .range(-1, LONG_MAX)
            .acceptingFrom(Long.MIN_VALUE)
            .byDefault("-1")
            .changeable()
            .doc("Old segments are deleted while a partition is larger than this, in bytes. -1: no limit.");

    public static final Property<Long> LOG_RETENTION_MS = SEGMENTS.longInteger("log.retention.ms")
            .range(-1, LONG_MAX)
            .changeable()
            .doc("Segments older than this are deleted, in milliseconds; -1: never. Unset: `log.retention.minutes`"
                    + " counts.");

    public static final Property<Integer> LOG_RETENTION_MINUTES = SEGMENTS.integer("log.retention.minutes")
            .range(-1, INT_MAX)
            .doc("As `log.retention.ms`, in minutes. Unset: `log.retention.hours` counts.");

    public static final Property<Integer> LOG_RETENTION_HOURS = SEGMENTS.integer("log.retention.hours")
            .range(-1, INT_MAX)
            .byDefault("168")
            .doc("As `log.retention.ms`, in hours.");

    public static final Property<Long> LOG_RETENTION_CHECK_MS = SEGMENTS.longInteger("log.retention.check.interval.ms")
            .range(1, LONG_MAX)
            .byDefault("300000")
            .doc("How often partitions are looked at for segments to delete, in milliseconds.");

    public static final Property<Boolean> CLEANUP_PAUSED = SEGMENTS.bool("log.cleanup.paused")
            .byDefault("false")
            .changeable()
            .guardsData()
            .doc("Pause retention, compaction and the deletion of switched-off backups, except for internal topics."
                    + " A forced recovery of the cluster metadata sets it, because older topic settings may be back.");

    public static final Property<Boolean> WRITE_CACHING = SEGMENTS.bool("write.caching")
            .byDefault("false")
            .changeable()
            .doc("Acknowledge records that a majority holds in memory, before they are on disk. Faster; when a"
                    + " majority of a partition's machines lose power at a time, its newest records can be lost."
                    + " Never done with the cluster's metadata.");

    public static final Property<Long> FLUSH_MESSAGES = SEGMENTS.longInteger("log.flush.interval.messages")
            .range(1, Long.MAX_VALUE)
            .byDefault("9223372036854775807")
            .changeable()
            .doc(
                    "With write caching: a replica syncs after this many records, before it acknowledges the last of them.");

    public static final Property<Long> FLUSH_MS = SEGMENTS.longInteger("log.flush.interval.ms")
            .range(0, Long.MAX_VALUE)
            .byDefault("9223372036854775807")
            .changeable()
            .doc(
                    "With write caching: a replica syncs a record this many milliseconds after writing it, at the latest.");

    static final Section PRODUCERS = new Section();

    public static final Property<Integer> PRODUCER_ID_EXPIRATION_MS = PRODUCERS
            .integer("producer.id.expiration.ms")
            .range(1, INT_MAX)
            .byDefault("86400000")
            .changeable()
            .doc(
                    "A partition forgets a producer that wrote nothing for this long, in milliseconds; sooner where producers would take"
                            + " more than their memory pool, at 170 to 470 bytes for each in each partition.");

    private LogProperties() {}
}
