/** Appends what was written since a promotion to the original Kafka cluster, at the same offsets. Start at {@link io.flotilla.client.mirror.back.MirrorReturn}. */
@NullMarked
package io.flotilla.client.mirror.back;

import org.jspecify.annotations.NullMarked;
