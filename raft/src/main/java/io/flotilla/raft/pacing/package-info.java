/**
 * The limits that pace replication for all groups together: what may wait on a link to a peer, how fast old entries go to learners, and
 * how much memory a disk's followers may fill. They count bytes and turns, and know no group. {@code raft.host} applies them to each
 * group, in {@code FollowerFeed}, {@code SnapshotFeed} and {@code FollowerPace}.
 */
package io.flotilla.raft.pacing;
