package io.flotilla.raft.core;

import org.jspecify.annotations.NullMarked;

/**
 * A leader lacks entries of this log that clients may have seen acknowledged, as after a forced recovery or a restore of most replicas.
 *
 * @param index of an entry that the leader contradicts, or that its snapshot may hide
 * @param committed whether this replica knows that entry to be committed
 * @param diverges false if the entry may just be the uncommitted tail of a former leader
 */
@NullMarked
record LogConflict(long index, boolean committed, boolean diverges) {}
