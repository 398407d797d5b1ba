package io.flotilla.sim.ledger;

/**
 * What a recovery may cost: the writes that were under way at some time between two {@linkplain Ledger#mark marks}.
 *
 * @param splitsTransactions whether a partition may keep half of such a transaction
 * @param losesOutput whether a group's offset may outlive the results that such a transaction wrote with it
 * @param endsAtCut whether each transaction must be whole in all partitions together, and no input may be processed twice
 */
public record Loss(long from, long to, boolean splitsTransactions, boolean losesOutput, boolean endsAtCut) {
    public static final Loss NONE = new Loss(0, 0);

    /** A loss that keeps each partition's transactions whole, and offsets behind their results. */
    public Loss(long from, long to) {
        this(from, to, false, false);
    }

    public Loss(long from, long to, boolean splitsTransactions, boolean losesOutput) {
        this(from, to, splitsTransactions, losesOutput, false);
    }

    /** The loss of a restore that ends at a cut. */
    public static Loss atCut(long from, long to) {
        return new Loss(from, to, false, false, true);
    }

    boolean covers(long begun, long ended) {
        return begun < to && ended >= from;
    }
}
