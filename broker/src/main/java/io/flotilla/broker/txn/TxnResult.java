package io.flotilla.broker.txn;

import io.flotilla.wire.frame.ErrorCode;

/**
 * The coordinator's answer to a producer.
 *
 * @param producer the id and epoch to continue with; {@link ProducerEpoch#NONE} on an error
 */
public record TxnResult(ErrorCode error, ProducerEpoch producer) {
    static TxnResult ok(ProducerEpoch producer) {
        return new TxnResult(ErrorCode.NONE, producer);
    }

    static TxnResult failed(ErrorCode error) {
        return new TxnResult(error, ProducerEpoch.NONE);
    }
}
