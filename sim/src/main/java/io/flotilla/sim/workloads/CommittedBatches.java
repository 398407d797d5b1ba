package io.flotilla.sim.workloads;

import io.flotilla.wire.message.FetchResponse.AbortedTransaction;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.TransactionMarker;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Filters the batches of one fetch response as Kafka's consumer does: an aborted range lasts until its producer's abort marker. */
@NullMarked
public final class CommittedBatches {
    private final PriorityQueue<AbortedTransaction> ahead =
            new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
    private final Set<Long> aborting = new HashSet<>();

    public CommittedBatches(@Nullable List<AbortedTransaction> aborted) {
        if (aborted != null) {
            ahead.addAll(aborted);
        }
    }

    /** Takes the response's next batch, and returns whether the application gets its records. */
    public boolean delivers(RecordBatch batch) {
        while (!ahead.isEmpty() && ahead.element().firstOffset() <= batch.lastOffset()) {
            aborting.add(ahead.remove().producerId());
        }
        if (TransactionMarker.is(batch)
                && batch.recordCount() > 0
                && !TransactionMarker.parse(batch).commit()) {
            aborting.remove(batch.producerId());
        }
        return !batch.isControl() && !(batch.isTransactional() && aborting.contains(batch.producerId()));
    }
}
