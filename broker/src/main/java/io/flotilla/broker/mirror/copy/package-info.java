/**
 * The data plane of mirroring: each partition's leader fetches from the source's leader as a {@code read_uncommitted} consumer, and
 * appends the batches at their own offsets. Everything but {@link io.flotilla.broker.mirror.copy.Copiers} and the metrics lives on the
 * loop of its partitions.
 */
@NullMarked
package io.flotilla.broker.mirror.copy;

import org.jspecify.annotations.NullMarked;
