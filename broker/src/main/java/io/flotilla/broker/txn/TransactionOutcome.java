package io.flotilla.broker.txn;

import java.util.Arrays;

/** What the coordinator says about a transaction that is open in a partition. */
public enum TransactionOutcome {
    /** This coordinator does not know the producer id. */
    UNKNOWN(0),
    /** The coordinator will send the marker. */
    IN_PROGRESS(1),
    COMMIT(2),
    ABORT(3);

    private final byte code;

    TransactionOutcome(int code) {
        this.code = (byte) code;
    }

    /** Returns the outcome with this {@link #code}; IN_PROGRESS, which causes no action, for any other. */
    public static TransactionOutcome of(byte code) {
        return Arrays.stream(values())
                .filter(outcome -> outcome.code == code)
                .findFirst()
                .orElse(IN_PROGRESS);
    }

    /** Returns the number in a TransactionOutcomes response. */
    public byte code() {
        return code;
    }
}
