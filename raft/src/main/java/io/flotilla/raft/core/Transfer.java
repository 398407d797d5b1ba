package io.flotilla.raft.core;

/** A leadership transfer under way (thesis 3.10). While one is, the leader takes no proposals. */
final class Transfer {
    /** The longest that a step may take, in election timeouts: producers wait meanwhile. */
    private static final int MAX_STEP_TIMEOUTS = 15;

    private int target = RaftCore.NO_NODE;
    private int elapsedTicks;
    private boolean told;

    boolean isActive() {
        return target != RaftCore.NO_NODE;
    }

    int target() {
        return target;
    }

    void start(int node) {
        target = node;
        elapsedTicks = 0;
        told = false;
    }

    void stop() {
        target = RaftCore.NO_NODE;
    }

    /** Returns true once, when the target has the whole log: now it is to campaign. */
    boolean isDue(Progress peer, long lastIndex) {
        if (!isActive() || told || peer == null || peer.node != target || peer.matchIndex() < lastIndex) {
            return false;
        }
        told = true;
        elapsedTicks = 0;
        return true;
    }

    /**
     * Gives up if a step takes too long. There are two, and each needs a round trip and a sync: the target acknowledges the last entry,
     * and then it starts its term.
     *
     * @param peer the target's progress, or null
     */
    void tick(int electionTimeoutTicks, Progress peer) {
        long responseTicks = peer != null && peer.isUp() ? peer.responseTime.ticks() : 0;
        long timeout = Math.min(electionTimeoutTicks + 3 * responseTicks, MAX_STEP_TIMEOUTS * electionTimeoutTicks);
        if (isActive() && ++elapsedTicks >= timeout) {
            stop();
        }
    }
}
