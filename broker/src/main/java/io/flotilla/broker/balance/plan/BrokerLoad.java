package io.flotilla.broker.balance.plan;

import io.flotilla.wire.message.BrokerState;

/**
 * A registered broker, as the planner sees it.
 *
 * @param rack empty for a broker without one; all such brokers share a rack
 * @param gone whether it has been down for so long that its replicas are to be rebuilt elsewhere
 * @param spareBytes free space above the reserve once the moves in progress have ended; may be negative
 * @param totalBytes size of its disks; 0 if it is down or has not reported them
 */
public record BrokerLoad(int id, String rack, BrokerState state, boolean gone, long spareBytes, long totalBytes) {
    /** Whether all its replicas must move, pinned or not. */
    boolean isLeaving() {
        return gone || state == BrokerState.DECOMMISSIONING;
    }

    /** Whether it may take replicas, and give some up for the sake of balance. */
    boolean isAvailable() {
        return state == BrokerState.ACTIVE && !gone && totalBytes > 0;
    }

    /** Whether its disks are known to be short of space. */
    public boolean isFull() {
        return totalBytes > 0 && spareBytes < 0;
    }

    /** Whether it may take over a leadership, as far as is known. */
    public boolean mayLead() {
        return state == BrokerState.ACTIVE && !gone;
    }
}
