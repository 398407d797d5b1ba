package io.flotilla.broker.txn;

import io.flotilla.wire.message.MalformedMessageException;

/** The states of a transactional id, with Kafka's numbers and names. */
public enum TransactionState {
    /** The producer has begun no transaction since InitProducerId. */
    EMPTY(0, "Empty"),
    ONGOING(1, "Ongoing"),
    /** Decided; the markers are on their way. */
    PREPARE_COMMIT(2, "PrepareCommit"),
    PREPARE_ABORT(3, "PrepareAbort"),
    /** Every partition has its marker. */
    COMPLETE_COMMIT(4, "CompleteCommit"),
    COMPLETE_ABORT(5, "CompleteAbort"),
    /** Never stored; only filters name it. */
    DEAD(6, "Dead"),
    /** Never stored; only filters name it. */
    PREPARE_EPOCH_FENCE(7, "PrepareEpochFence");

    private final byte id;
    private final String title;

    TransactionState(int id, String title) {
        this.id = (byte) id;
        this.title = title;
    }

    static TransactionState of(byte id) {
        for (TransactionState state : values()) {
            if (state.id == id) {
                return state;
            }
        }
        throw new MalformedMessageException("unknown transaction state " + id);
    }

    byte id() {
        return id;
    }

    /** Returns the name in requests and responses. */
    public String title() {
        return title;
    }

    boolean isPrepared() {
        return this == PREPARE_COMMIT || this == PREPARE_ABORT;
    }

    boolean isComplete() {
        return this == COMPLETE_COMMIT || this == COMPLETE_ABORT;
    }

    /** Returns whether partitions may still wait for a marker. */
    public boolean isInProgress() {
        return this == ONGOING || isPrepared();
    }
}
