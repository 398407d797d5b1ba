package io.flotilla.log.flush;

import org.jspecify.annotations.NullMarked;

/** What some flush rounds wrote, and how long they took. Not thread-safe. */
@NullMarked
final class DiskWork {
    int rounds;
    long nanos;
    int syncs;

    /** All that the disk wrote, second copies included. */
    long syncedBytes;

    /** The part of {@link #syncedBytes} that became durable. */
    long newBytes;

    /** The part of {@link #newBytes} that went to the redo journal, and costs a second write later. */
    long journaledBytes;

    void add(DiskWork other) {
        rounds += other.rounds;
        nanos += other.nanos;
        syncs += other.syncs;
        syncedBytes += other.syncedBytes;
        newBytes += other.newBytes;
        journaledBytes += other.journaledBytes;
    }

    void clear() {
        rounds = 0;
        nanos = 0;
        syncs = 0;
        syncedBytes = 0;
        newBytes = 0;
        journaledBytes = 0;
    }

    /** The writes that these rounds left to later ones; negative if they made up for earlier ones. */
    long deferredBytes() {
        return newBytes + journaledBytes - syncedBytes;
    }
}
