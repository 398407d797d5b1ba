package io.flotilla.broker.txn;

/**
 * The coordinator's safety rules. Not a setting: brokers run {@link #TRANSACTIONS}. Tests in this package override one rule at a time to
 * prove that the checkers notice.
 */
public class TransactionRules {
    /** The correct rules. */
    public static final TransactionRules TRANSACTIONS = new TransactionRules(0);

    private final short firstEpoch;

    TransactionRules() {
        this(0);
    }

    TransactionRules(int firstEpoch) {
        this.firstEpoch = (short) firstEpoch;
    }

    /** Returns the correct rules with another epoch for new transactional ids, so that tests soon run out of epochs. */
    public static TransactionRules startingAtEpoch(int epoch) {
        return new TransactionRules(epoch);
    }

    /** Markers leave only after the prepare record is committed; before that, the next coordinator could decide otherwise. */
    boolean markersWaitForCommit() {
        return true;
    }

    /** A cut holds new commits and waits for those under way; otherwise it could fall between a transaction's markers. */
    boolean cutsHoldCommits() {
        return true;
    }

    short firstEpoch() {
        return firstEpoch;
    }
}
