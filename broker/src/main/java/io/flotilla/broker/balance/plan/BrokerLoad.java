package io.flotilla.broker.balance.plan;

import io.flotilla.wire.message.BrokerState;
import java.util.List;

/**
 * A registered broker, as the planner sees it.
 *
 * @param rack empty for a broker without one; such a broker shares a rack with no other
 * @param gone whether it has been down for so long that its replicas are to be rebuilt elsewhere
 * @param directories the working ones; empty if it is down or has not reported them
 */
public record BrokerLoad(int id, String rack, BrokerState state, boolean gone, List<DirectoryLoad> directories) {
    /** Whether all its replicas must move, pinned or not. */
    boolean isLeaving() {
        return gone || state == BrokerState.DECOMMISSIONING;
    }

    /** Whether it may take replicas, and give some up for the sake of balance. */
    boolean isAvailable() {
        return state == BrokerState.ACTIVE && !gone && !directories.isEmpty();
    }

    /** Whether its disks are known to be short of space. */
    public boolean isFull() {
        return !directories.isEmpty() && directories.stream().allMatch(DirectoryLoad::isFull);
    }

    /** Whether it may take over a leadership, as far as is known. */
    public boolean mayLead() {
        return state == BrokerState.ACTIVE && !gone;
    }
}
