package io.flotilla.broker.coordinator;

import org.jspecify.annotations.NullMarked;

/**
 * The producer in whose transaction a command writes its records.
 *
 * @param guard taken before the transaction coordinator confirmed that the partition is in the transaction
 */
@NullMarked
public record TransactionalWrite(long producerId, short producerEpoch, VerificationGuard guard) {}
