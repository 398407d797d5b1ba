/**
 * The durable state of share groups: for each group and partition, the start offset and the fate of the records above it. Partition
 * leaders use it through {@link io.flotilla.broker.sharestate.ShareStateStore}.
 */
@NullMarked
package io.flotilla.broker.sharestate;

import org.jspecify.annotations.NullMarked;
