package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.model.PartitionId;
import org.jspecify.annotations.Nullable;

/**
 * How far a leader has saved its partition.
 *
 * @param savedOffset where a restore would end; -1 if the leader knows of no backup yet
 * @param stableOffset the store has the marker of every transaction that begins below it; -1 if unknown
 * @param lagMs the age of the oldest unsaved record; 0 if there is none
 * @param problem why the backup does not advance, or null
 * @param lost whether the problem is that the store has lost objects
 */
public record BackupStatus(
        PartitionId id,
        long savedOffset,
        long stableOffset,
        long highWatermark,
        long lagMs,
        long storedBytes,
        @Nullable String problem,
        boolean lost,
        int leaderId) {}
