package io.flotilla.sim.faults;

import java.util.Locale;

/** The kinds of faults, with the mean time between two of a kind in milliseconds where a seed draws it often. */
public enum Fault {
    /** A broker's process is killed and started again. */
    KILL(4_000),
    /** A machine loses power: of what was not synced some is kept, some lost, some torn. */
    POWER(5_000),
    /** All machines lose power at once. */
    BLACKOUT(12_000),
    /** A machine loses power, or a process dies, at one of its next changes to its disk. */
    SAVE_POINT(4_000),
    /** A broker is told to stop in good order and is started again. */
    RESTART(8_000),
    /** A process is halted for a while. */
    PAUSE(5_000),
    /** A connection breaks, and loses any part of what was on its way. */
    BREAK(500),
    /** Some hosts cannot reach others. */
    PARTITION(5_000),
    /** Some hosts cannot reach others, who still reach them. */
    ONE_WAY(5_000),
    /** Connections between two hosts are slow, and some frames very late. */
    DELAY(5_000),
    /** Clocks drift, and the time of day jumps. */
    CLOCK(3_000),
    /** A disk takes its time. */
    SLOW_DISK(5_000),
    /** A disk neither fails nor answers, until it goes on or its machine is started anew. */
    HANGING_DISK(8_000),
    /** An fdatasync in one log directory fails, or a write, and now and then the operator restarts the broker a while later. */
    DISK_FAILURE(8_000),
    /** A disk is full for a while. */
    FULL_DISK(8_000),
    /** A process can open no more files for a while. */
    OPEN_FILES(8_000),
    /** A bit of a file at rest is not what it was, or a read fails; one machine alone has this, {@link #BAD_SECTOR} and {@link #REPLACE}. */
    BIT_FLIP(6_000),
    /** A disk does not give a part of a log any more, until that is written anew. */
    BAD_SECTOR(6_000),
    /** A machine is replaced by one with the same id and an empty disk, or one that it had before. */
    REPLACE(10_000),
    /** Brokers stop in any way, and files of theirs are deleted, truncated, zeroed, garbled, unreadable or replaced by older versions. */
    FILE_DAMAGE(600),
    /** A broker returns with an earlier snapshot of its volume. */
    ROLLBACK(200),
    /** A partition is to have other replicas, or no longer. */
    REASSIGN(2_000),
    /** A replica is to move to another log directory of its broker, or to stay after all. */
    MOVE_DIRECTORY(1_500),
    /** The lead of a partition is handed to its preferred replica, or to another. */
    TRANSFER(2_000),
    /** Topics come and go. */
    TOPICS(1_500),
    /** A topic gets one more partition. */
    MORE_PARTITIONS(3_000),
    /** Records are deleted from the beginning of partitions. */
    DELETE_RECORDS(3_000),
    /** A topic is to keep so many bytes, or what is so old, or everything again. */
    RETENTION(3_000),
    /** A broker ceases to be a voter of the metadata, or becomes one again. */
    VOTERS(3_000),
    /** A broker is decommissioned, or that is cancelled. It takes more than three brokers. */
    DECOMMISSION(800),
    /** A broker is in maintenance for a while. */
    MAINTENANCE(3_000),
    /** A broker is away for longer than tombstones last, and misses the cancellation and the repetition of a move. */
    ABSENCE(600),
    /** For a while, each disk has another small amount of free space, which the clients' records use up. */
    UNEQUAL_DISKS(1_500);

    private final int meanMs;

    Fault(int meanMs) {
        this.meanMs = meanMs;
    }

    /** Whether a replica may lose what it has acknowledged. */
    public boolean losesData() {
        return switch (this) {
            case DISK_FAILURE, BIT_FLIP, BAD_SECTOR, REPLACE, FILE_DAMAGE, ROLLBACK -> true;
            default -> false;
        };
    }

    int meanMs() {
        return meanMs;
    }

    /** As users write it: {@code save-point}. */
    public String option() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
