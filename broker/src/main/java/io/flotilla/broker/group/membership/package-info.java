/**
 * Membership and reconciliation for the group types that the broker assigns: consumer, share and streams groups.
 *
 * <p>A group is an immutable {@link io.flotilla.broker.group.membership.Roster}. Its <em>group epoch</em> rises whenever the input of the
 * assignment changes. {@code Targets} then computes a <em>target assignment</em> for that epoch, and each heartbeat moves one member's
 * {@link io.flotilla.broker.group.membership.Progress} toward it: first the member gives up what it loses, then it gets what nobody else
 * holds. A type extends {@link io.flotilla.broker.group.membership.MemberGroups} and supplies a
 * {@link io.flotilla.broker.group.membership.GroupFormat} and {@link io.flotilla.broker.group.membership.GroupRules}.
 *
 * <p>Type parameters throughout, all immutable values with {@code equals}: {@code G} is the group's own state (such as a hash of its
 * topics), {@code M} what a member says about itself (such as its subscription), and {@code T} one assigned thing (a partition, a task).
 */
@NullMarked
package io.flotilla.broker.group.membership;

import org.jspecify.annotations.NullMarked;
