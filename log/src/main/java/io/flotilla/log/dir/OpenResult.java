package io.flotilla.log.dir;

import io.flotilla.log.PartitionLog;
import io.flotilla.log.model.Damage;
import io.flotilla.log.model.DamagedSpot;
import io.flotilla.log.model.RecoveryReport;
import io.flotilla.log.model.Remains;

/** Outcome of opening a partition's log. */
public sealed interface OpenResult {
    /** The log is usable; call {@link PartitionLog#start} on its loop. */
    record Opened(PartitionLog log, RecoveryReport report) implements OpenResult {}

    /**
     * The files cannot be trusted. Nothing was changed; {@link DirectoryLogs#setAside} makes room for a rebuild from peers.
     *
     * @param spot where a repair from peers can begin ({@link DirectoryLogs#repair}), or null
     * @param remains what {@link io.flotilla.log.model.Losses#ACCEPTED} would go on with, or null where the files are another partition's
     */
    record Damaged(Damage damage, DamagedSpot spot, Remains remains) implements OpenResult {
        /** Whether a log that cannot be repaired in place may be begun anew beside it; not if it is another partition's. */
        public boolean canBeSetAside() {
            return spot == null && remains != null;
        }
    }
}
