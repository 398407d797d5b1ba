package io.flotilla.sim.ledger;

/**
 * What a recovery may cost: the writes that were under way at some time between two {@linkplain Ledger#mark marks}.
 *
 * @param splitsTransactions whether a partition may keep half of such a transaction
 */
public record Loss(long from, long to, boolean splitsTransactions) {
    public static final Loss NONE = new Loss(0, 0, false);

    boolean covers(long begun, long ended) {
        return begun < to && ended >= from;
    }
}
