/**
 * Share partitions (KIP-932): a share group's view of one partition, kept on the event loop of the partition's leader. They lock
 * records for members, count deliveries, and store what must survive a failover in {@link io.flotilla.broker.sharestate}.
 * {@link io.flotilla.broker.share.SharePartitions} is the way in.
 */
@NullMarked
package io.flotilla.broker.share;

import org.jspecify.annotations.NullMarked;
