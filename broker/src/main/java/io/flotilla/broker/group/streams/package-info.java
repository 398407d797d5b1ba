/**
 * Streams groups (KIP-1071): the members of a Kafka Streams application send its topology, and the broker assigns them tasks.
 * {@link io.flotilla.broker.group.streams.StreamsGroups} is the entry point. Membership and reconciliation come from
 * {@link io.flotilla.broker.group.membership}, and the pure functions from {@link io.flotilla.broker.group.streams.topology}.
 */
@NullMarked
package io.flotilla.broker.group.streams;

import org.jspecify.annotations.NullMarked;
