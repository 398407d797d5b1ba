package io.flotilla.log.index;

import org.jspecify.annotations.NullMarked;

/**
 * An aborted transaction in one log: the producer's transactional batches between the two offsets belong to it.
 *
 * @param firstOffset offset of its first record
 * @param markerOffset offset of its abort marker
 */
@NullMarked
public record AbortedTransaction(long producerId, long firstOffset, long markerOffset) {}
