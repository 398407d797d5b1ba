package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Section;

/** The properties that say how stored records are looked after, and how much of a disk is left free. */
public final class StorageProperties {
    static final Section RECORD_CARE = new Section();

    public static final Property<Long> SCRUB_INTERVAL_MS = RECORD_CARE
            .longInteger("log.scrub.interval.ms")
            .range(0, Long.MAX_VALUE)
            .byDefault("86400000")
            .doc(
                    "How often all stored records are read, checked and compared between replicas, in milliseconds, to find and"
                            + " repair what disks have changed; 0: never. Each partition's leader sees to it.");

    public static final Property<Long> SCRUB_BYTES_PER_SECOND = RECORD_CARE
            .longInteger("log.scrub.bytes.per.second")
            .range(1, Long.MAX_VALUE)
            .byDefault("8388608")
            .doc(
                    "Most bytes that are read for this in a second, of the partitions this broker leads; their followers read the"
                            + " same. A quarter of it while the machine's processors are busy."
                            + " Unless you set it, the rate rises so that a pass takes about a week at most.");

    public static final Property<Long> RECHECK_INTERVAL_MS = RECORD_CARE
            .longInteger("log.recheck.interval.ms")
            .range(0, Long.MAX_VALUE)
            .byDefault("300000")
            .doc(
                    "How long stored records that this broker has written or checked are sent to consumers straight from the file"
                            + " (sendfile), without being checked again, in milliseconds. A read that waits for the disk checks them anyway. Other changes within this time are"
                            + " not noticed by the broker, but by consumers that check, except in a batch's offset, length or epoch. 0: every read checks what it reads, and"
                            + " copies it for that.");

    public static final Property<Long> REDO_BYTES = RECORD_CARE
            .longInteger("log.redo.journal.bytes")
            .range(0, Long.MAX_VALUE)
            .byDefault("67108864")
            .doc(
                    "How much of the disk each log directory's redo journal may take: small appends to many partitions share one sync"
                            + " there, and their own files are synced later. Unless you set it, it grows with the number of busy"
                            + " partitions. It never takes more than 268435456. 0: each append is synced in its own file.");

    public static final Property<Integer> MAX_OPEN_SEGMENTS = RECORD_CARE
            .integer("log.max.open.segments")
            .range(1, Integer.MAX_VALUE)
            .doc(
                    "Most segment files that each log directory keeps open for appends; beyond it, an append costs a sync of its own."
                            + " Unset: half of the process's limit of open files, shared among the directories. Idle files close"
                            + " sooner: see [Open files](../internals/storage.md#open-files).");

    public static final Property<Long> MIN_FREE_BYTES = RECORD_CARE
            .longInteger("log.dir.min.free.bytes")
            .range(0, Long.MAX_VALUE)
            .byDefault("134217728")
            .doc(
                    "The reserve of each log directory's disk. With fewer bytes free, its replicas take no new records. A partition"
                            + " that needs them refuses records, with an error that makes producers try again. Reads, deletions and administration go on, and so"
                            + " does everything once there is space again.");

    static final Section METADATA_SNAPSHOTS = new Section();

    public static final Property<Long> METADATA_SNAPSHOT_BYTES = METADATA_SNAPSHOTS
            .longInteger("metadata.log.max.record.bytes.between.snapshots")
            .range(1, Long.MAX_VALUE)
            .byDefault("1048576")
            .doc(
                    "The metadata leader writes a snapshot, and drops the log before it, when the changes since the last snapshot"
                            + " take this many bytes and at least as many as that snapshot.");

    public static final Property<Long> METADATA_SNAPSHOT_INTERVAL_MS = METADATA_SNAPSHOTS
            .longInteger("metadata.log.max.snapshot.interval.ms")
            .range(0, Long.MAX_VALUE)
            .byDefault("3600000")
            .doc("The metadata leader also writes a snapshot when the first change since the last one is this old, in"
                    + " milliseconds; 0: never for this reason.");

    private StorageProperties() {}
}
