/**
 * Consumer groups (KIP-848): the broker assigns partitions, and members reconcile one by one, without a barrier.
 *
 * <p>{@link io.flotilla.broker.group.consumer.ConsumerGroups} handles heartbeats on the core in {@code broker.group.membership}.
 * {@code Expressions} resolves subscriptions by regular expression. While a deployment rolls from one protocol to the other,
 * {@code Conversions} changes the group's type and {@code ClassicMembers} serves the members that use the classic protocol.
 */
@NullMarked
package io.flotilla.broker.group.consumer;

import org.jspecify.annotations.NullMarked;
