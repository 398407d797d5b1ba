package io.flotilla.wire.fetched;

import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.record.RecordBatch;
import java.util.Comparator;
import java.util.HashSet;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Finds the batches of aborted transactions in one partition of a Fetch response. For one thread. */
@NullMarked
public final class AbortedBatches {
    private final Queue<FetchResponse.AbortedTransaction> ahead =
            new PriorityQueue<>(Comparator.comparingLong(FetchResponse.AbortedTransaction::firstOffset));

    /** The producers whose aborted transaction has begun, and whose marker has not come yet. */
    private final Set<Long> aborting = new HashSet<>();

    public AbortedBatches(FetchResponse.Partition fetched) {
        if (fetched.abortedTransactions() != null) {
            ahead.addAll(fetched.abortedTransactions());
        }
    }

    /** Whether a batch is a marker or holds aborted records. Call it for every batch, in offset order. */
    public boolean hides(RecordBatch batch) {
        while (!ahead.isEmpty() && ahead.element().firstOffset() <= batch.lastOffset()) {
            aborting.add(ahead.remove().producerId());
        }
        if (batch.isControl()) {
            aborting.remove(batch.producerId());
            return true;
        }
        return batch.isTransactional() && aborting.contains(batch.producerId());
    }
}
