package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Section;
import io.flotilla.log.remote.MergeRule;
import org.jspecify.annotations.NullMarked;

/** The properties that say what tiered storage uploads and keeps. {@link RemoteStorageProperties} has those of the store and of reads. */
@NullMarked
public final class UploadProperties {
    static final Section SECTION = new Section();

    public static final Property<Long> LOCAL_RETENTION_MS = SECTION.longInteger("log.local.retention.ms")
            .range(Tiering.AS_RETENTION, Long.MAX_VALUE)
            .byDefault("-2")
            .changeable()
            .doc("The default of a topic's `local.retention.ms`.");

    public static final Property<Long> LOCAL_RETENTION_BYTES = SECTION.longInteger("log.local.retention.bytes")
            .range(Tiering.AS_RETENTION, Long.MAX_VALUE)
            .byDefault("-2")
            .changeable()
            .doc("The default of a topic's `local.retention.bytes`.");

    public static final Property<Long> COPY_LAG_MS = SECTION.longInteger("log.remote.copy.lag.ms")
            .range(Tiering.AS_LOCAL_RETENTION, Long.MAX_VALUE)
            .byDefault("0")
            .changeable()
            .doc("The default of a topic's `remote.copy.lag.ms`.");

    public static final Property<Long> COPY_LAG_BYTES = SECTION.longInteger("log.remote.copy.lag.bytes")
            .range(Tiering.AS_LOCAL_RETENTION, Long.MAX_VALUE)
            .byDefault("-1")
            .changeable()
            .doc("The default of a topic's `remote.copy.lag.bytes`.");

    public static final Property<Integer> OBJECT_BYTES = SECTION.integer("remote.storage.object.bytes")
            .range(1_024, 1 << 30)
            .byDefault("67108864")
            .doc(
                    "A leader uploads an object once this many bytes wait, or a segment has closed. An object holds at most"
                            + " this many bytes of records, or one larger batch.");

    public static final Property<Long> INTERVAL_MS = SECTION.longInteger("remote.storage.upload.interval.ms")
            .range(10, 604_800_000)
            .byDefault("60000")
            .doc(
                    "A leader uploads records at the latest when they have waited this many milliseconds, however few they are.");

    public static final Property<Integer> MERGE_OBJECTS = SECTION.integer("remote.storage.merge.objects")
            .range(1, MergeRule.MAX_OBJECTS)
            .byDefault("16")
            .doc(
                    "A leader merges a partition's newest small objects once it has this many of similar size. 1 switches all merges off.");

    public static final Property<Long> SWEEP_INTERVAL_MS = SECTION.longInteger("remote.storage.sweep.interval.ms")
            .range(100, 604_800_000)
            .byDefault("3600000")
            .doc(
                    "How often a leader lists its partition's objects and deletes those that merges and failed uploads left, in milliseconds.");

    public static final Property<Long> BACKUP_INTERVAL_MS = SECTION.longInteger("remote.storage.backup.interval.ms")
            .range(10, 604_800_000)
            .byDefault("30000")
            .doc(
                    "How often backups of untiered topics, manifests and committed offsets are saved to the object store for a restore, in milliseconds.");

    public static final Property<Boolean> BACKUP_USERS = SECTION.bool("backup.users.enable")
            .byDefault("false")
            .doc(
                    "Whether backups include the users' SCRAM keys, with which a reader of the store can guess passwords offline.");

    public static final Property<Long> DELETE_DELAY_MS = SECTION.longInteger("remote.storage.delete.delay.ms")
            .range(0, Long.MAX_VALUE)
            .byDefault("86400000")
            .changeable()
            .guardsData()
            .doc(
                    "How long deleted topics and records stay in the object store, where `topic restore` finds them, in milliseconds.");

    public static final Property<Boolean> BACKUP = SECTION.bool("log.backup.enable")
            .byDefault("false")
            .changeable()
            .guardsData()
            .doc("The default of a topic's `backup.enable`.");
    public static final Property<Long> GENERATION_MAX_AGE_MS = SECTION.longInteger("backup.generation.max.age.ms")
            .range(100, Long.MAX_VALUE)
            .byDefault("86400000")
            .doc(
                    "A leader replaces a backup of this age, in milliseconds, if it holds records that compaction has removed.");
    public static final Property<Integer> THREADS = SECTION.integer("remote.log.manager.copier.thread.pool.size")
            .range(1, 1_000)
            .byDefault("10")
            .doc("Threads that upload and delete objects. A partition uses one at a time.");

    public static final Property<Long> COPY_RATE = SECTION.longInteger("remote.log.manager.copy.max.bytes.per.second")
            .range(1, Long.MAX_VALUE)
            .byDefault("9223372036854775807")
            .changeable()
            .onceIgnored()
            .doc(
                    "Bytes of records that a broker uploads per second, for tiering and backups together. It pauses between"
                            + " objects of about a second's worth, and partitions take turns. `cluster health` reports backups that fall behind.");

    private UploadProperties() {}
}
