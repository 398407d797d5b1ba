package io.flotilla.broker.fitness;

/** How one broker reaches another. */
public enum LinkState {
    UP,
    /** Both ends see the heartbeats stall repeatedly. */
    LOSSY,
    /** The link is broken, but the peer answers through a third broker. Calls work, and replication does not. */
    RELAYED,
    /** The peer is dead, or no path leads to it. */
    DOWN
}
