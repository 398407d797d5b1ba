package io.flotilla.broker.txn;

/** Transaction coordinators that break one rule each, for the simulator to catch. Only this package can override the rules. */
public final class WrongCoordinator {
    public static final TransactionRules MARKERS_BEFORE_PREPARE_COMMITS = new TransactionRules() {
        @Override
        boolean markersWaitForCommit() {
            return false;
        }
    };

    public static final TransactionRules CUTS_HOLD_NO_COMMITS = new TransactionRules() {
        @Override
        boolean cutsHoldCommits() {
            return false;
        }
    };

    private WrongCoordinator() {}
}
