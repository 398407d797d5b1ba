package io.flotilla.wire.message;

import org.jspecify.annotations.NullMarked;

/** The codes in a {@link DescribeReplicasResponse}. They are part of the protocol: append new ones, and never renumber. */
@NullMarked
public final class ReplicaCodes {
    /** The broker does not know the partition. */
    public static final byte UNKNOWN = 0;

    /** The broker knows the partition and has no replica of it. */
    public static final byte NONE = 1;

    /** The replica takes part in its group. */
    public static final byte OPEN = 2;

    /** The replica has stopped. */
    public static final byte STOPPED = 3;

    /** The replica is not open: its files are corrupt, or the broker is still reading them. */
    public static final byte NOT_OPENED = 4;

    /** As the term of a {@link ForceReplicaRequest}: the replica gives up its own history.  */
    public static final int YIELD_TERM = -2;

    /** A replica's Raft role; the code is the ordinal. */
    public enum Role {
        FOLLOWER,
        PRE_CANDIDATE,
        CANDIDATE,
        LEADER
    }

    /** How a leader sends to one follower; the code is the ordinal. */
    public enum ReplicationState {
        PROBE,
        REPLICATE,
        SNAPSHOT
    }

    /** Begins the problem of a replica that is {@link #NOT_OPENED} only because it still downloads its backup. */
    public static final String RESTORING = "restoring: ";

    private ReplicaCodes() {}

    /** The problem of an open replica whose log directory refuses new records. */
    public static String shortOfSpace(String directory) {
        return directory + " is short of space";
    }
}
