package io.flotilla.sim.world;

import org.jspecify.annotations.NullMarked;

/**
 * Every reason for which the simulator waives a check. A check claims one with {@link SimWorld#excuse}, on a condition that the injected
 * faults decide. What a broker reports may narrow that condition, but never suffices.
 */
@NullMarked
public enum Excuse {
    ACTIVE_FAULT(100, "No time limit applies while a fault touches the path."),
    DISK_FAILURE(15, "A replica or broker stops after a failed write, or for a corrupt directory file."),
    READ_FAILURE(8, "A log stops if its end is unreadable, and a broker if a read fails while it starts."),
    SHORTAGE_STOP(5, "A start fails, or a stop drops writes, for lack of space or file handles."),
    SHORTAGE_BACKLOG(17, "A replica commits late while it catches up on what a shortage delayed."),
    LOST_STATE(1, "A voter whose disk lost its state does not count until it is readmitted."),
    TORN_HOLES(1, "Holes in a torn write leave a partition without a leader if another voter lost its state."),
    VANISHED_REPLICA(
            20, "A replica answered its leader and then closed or lost its state, so nothing can confirm the answer."),
    LATE_ROLLBACK(3, "A broker on a restored volume stops when it learns of the rollback."),
    SUPERSEDED_METADATA(12, "A broker stops to replace metadata that a recovery gave up."),
    RECOVERY_LOSS(53, "A restore, failover or forced recovery gives up the newest records and offsets."),
    SPLIT_TRANSACTION(1, "Copies of different moments, or producers that outlive a restore, leave half a transaction."),
    LOST_OUTPUT(5, "A forced recovery, or copies of different moments, lose results whose input's offset survives."),
    LOST_ABORT(1, "Groups pass a transaction as aborted, and a forced recovery or a restore then gives up its marker."),
    CLOSE_SNAPSHOTS(3, "After snapshots too close to tell apart, a record that only one of them has is lost."),
    OUTLIVED_PRODUCER(1, "Brokers refuse a producer that kept running through a restore or a failover."),
    CLOSED_PRIMARY(7, "An old primary refuses producers, because its standby has failed over and closed it."),
    FORGOTTEN_BATCH(1, "A late retry is out of order, because compaction or a snapshot removed its batch."),
    LOST_OBJECT(1, "A manifest or a backup names an object that the store has lost."),
    OUTDATED_MANIFEST(
            5, "A restored or recovered manifest names an object that the lost history has merged or deleted."),
    MERGE_SOURCE(54, "A merge replaced an object, which needs no undo list and may await its sweep."),
    REBUILT_OBJECT(1, "A restored cluster writes a deleted object again, with the same bytes."),
    LAST_OF_RACK(1, "The operator cancels the decommission of a rack's last broker, which a reassignment needs."),
    UNFIT_LEADER(36, "A broker gets no leadership back for a while after a fault."),
    UNFIT_FOLLOWER(18, "A broker gets no consumers back for a while after a fault.");

    private final int ceilingPercent;
    private final String sentence;

    Excuse(int ceilingPercent, String sentence) {
        this.ceilingPercent = ceilingPercent;
        this.sentence = sentence;
    }

    /** The largest share of the full suite's seeds in which it may apply: the measured share, and a margin for a run of 500. */
    public int ceilingPercent() {
        return ceilingPercent;
    }

    public String sentence() {
        return sentence;
    }
}
