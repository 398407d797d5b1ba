/** The classic group protocol (JoinGroup, SyncGroup, Heartbeat): a group, its members, its rebalances and its records. */
package io.flotilla.broker.group.classic;
