package io.flotilla.broker.txn;

import io.flotilla.wire.record.RecordBatch;

/** One epoch of a producer id. */
public record ProducerEpoch(long id, short epoch) {
    /** Stands for no producer. */
    public static final ProducerEpoch NONE =
            new ProducerEpoch(RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH);
}
