package io.flotilla.sim.ledger;

import io.flotilla.check.Partition;
import java.util.Map;

/**
 * What a recovery may cost: the writes that were under way at some time between two {@linkplain Ledger#mark marks}, and that the
 * survivor had not committed.
 *
 * @param survived each partition's last stable offset on the survivor. Nothing that begins below it may be lost. A missing partition has 0.
 * @param splitsTransactions whether a partition may keep half of such a transaction
 * @param losesOutput whether a group's offset may outlive the results that such a transaction wrote with it
 * @param endsAtCut whether each transaction must be whole in all partitions together, and no input may be processed twice
 */
public record Loss(
        long from,
        long to,
        Map<Partition, Long> survived,
        boolean splitsTransactions,
        boolean losesOutput,
        boolean endsAtCut) {
    public static final Loss NONE = new Loss(0, 0);

    /** In {@link #survived}, for a partition that loses nothing. */
    public static final long EVERYTHING = Long.MAX_VALUE;

    /** A loss that keeps each partition's transactions whole, and offsets behind their results. */
    public Loss(long from, long to) {
        this(from, to, false, false);
    }

    public Loss(long from, long to, boolean splitsTransactions, boolean losesOutput) {
        this(from, to, Map.of(), splitsTransactions, losesOutput, false);
    }

    /** The loss of a restore that ends at a cut. */
    public static Loss atCut(long from, long to) {
        return new Loss(from, to, Map.of(), false, false, true);
    }

    /** The loss of a failover to a standby that had these last stable offsets. */
    public static Loss ofFailover(Map<Partition, Long> survived, long to) {
        return new Loss(0, to, survived, false, false, false);
    }

    /** The same for a failover that ends at a cut. */
    public static Loss ofFailoverAtCut(Map<Partition, Long> survived, long to) {
        return new Loss(0, to, survived, false, false, true);
    }

    /** The loss of forced recoveries from replicas that had these last stable offsets. */
    public static Loss ofForcedRecovery(Map<Partition, Long> survived, long to) {
        return new Loss(0, to, survived, true, true, false);
    }

    /** Whether a partition may have lost a write that began at an offset, and was under way between two marks. */
    boolean covers(Partition partition, long offset, long begun, long ended) {
        return begun < to && ended >= from && offset >= survived.getOrDefault(partition, 0L);
    }
}
