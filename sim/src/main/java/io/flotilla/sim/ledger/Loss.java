package io.flotilla.sim.ledger;

/**
 * What a recovery may cost: the writes that were under way at some time between two {@linkplain Ledger#mark marks}.
 *
 * @param splitsTransactions whether a partition may keep half of such a transaction
 * @param losesOutput whether a group's offset may outlive the results that such a transaction wrote with it
 */
public record Loss(long from, long to, boolean splitsTransactions, boolean losesOutput) {
    public static final Loss NONE = new Loss(0, 0);

    /** A loss that keeps each partition's transactions whole, and offsets behind their results. */
    public Loss(long from, long to) {
        this(from, to, false, false);
    }

    boolean covers(long begun, long ended) {
        return begun < to && ended >= from;
    }
}
