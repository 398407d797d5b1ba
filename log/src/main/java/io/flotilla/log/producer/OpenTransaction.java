package io.flotilla.log.producer;

import org.jspecify.annotations.NullMarked;

/**
 * A transaction that has records in a log and no marker yet.
 *
 * @param producerEpoch the producer's current epoch in this log
 * @param coordinatorEpoch of the producer's last marker, or -1
 * @param firstOffset offset of its first record
 * @param startedMs when this replica appended that record, or replayed it after a crash, in milliseconds since the epoch. The record's
 *     own timestamp is the producer's choice and says nothing about the transaction's age
 */
@NullMarked
public record OpenTransaction(
        long producerId, short producerEpoch, int coordinatorEpoch, long firstOffset, long startedMs) {}
