package io.flotilla.sim.oracles;

import io.flotilla.broker.replica.Replica;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.quorum.Configuration;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.sim.world.Excuse;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimWorld;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Checks that a follower which one replica adds to its in-sync replicas holds what was committed in earlier terms, and a moment ago. */
@NullMarked
final class InSyncCheck {
    /** A follower joins the in-sync replicas with what was committed a second before; clocks drift a little. */
    private static final long MAX_JOIN_LAG = 1_200 * SimWorld.MILLIS;

    private final SimWorld world;
    private final Map<Integer, SimBroker> machines;
    private NodeSet inSync = NodeSet.EMPTY;

    /** Its commit index at least {@link #MAX_JOIN_LAG} ago, and a later sample that will take that one's place. */
    private long committedEarlier;

    private long sampled;
    private long sampledAt;

    /** The configuration at the previous event. */
    private @Nullable Configuration configuration;

    /** @param machines by id; the caller adds each broker when it first runs */
    InSyncCheck(SimWorld world, Map<Integer, SimBroker> machines) {
        this.world = world;
        this.machines = machines;
    }

    /** Call it after each event of the replica's loop. */
    @SuppressWarnings("ReferenceEquality") // Only skips a set that was checked.
    void check(SimBroker machine, Replica leader, CommittedLog history) {
        if (world.now() - sampledAt >= MAX_JOIN_LAG) {
            committedEarlier = sampled;
            sampled = leader.log().committedIndex();
            sampledAt = world.now();
        }
        RaftCore core = leader.group().core();
        Configuration earlier = configuration == null ? core.configuration() : configuration;
        configuration = core.configuration();
        if (core.inSyncReplicas() == inSync) {
            return;
        }
        NodeSet joined = core.inSyncReplicas().minus(inSync).without(machine.id());
        inSync = core.inSyncReplicas();
        joined.forEach(node -> {
            long needed = Math.max(committedEarlier, history.committedUpTo(core.term() - 1));
            SimBroker other = machines.get(node);
            Replica follower = other == null || !other.isRunning()
                    ? null
                    : other.broker().replicas().get(leader.id());
            // Otherwise the leader may have gone by a late answer of an earlier process, or of a log that was set
            // aside.
            boolean follows = follower != null
                    && follower.isServing()
                    && follower.leaderId() == machine.id()
                    && (!follower.group().core().isForgetful()
                            || core.forgetfulPeers().contains(node));
            // One event can add an outgoing voter and then end the joint configuration.
            boolean votes = earlier.isVoter(node) || core.configuration().isVoter(node);
            boolean lags = follower == null || follower.group().core().status().durableIndex() < needed;
            if (!votes || (lags && !world.excuse(Excuse.VANISHED_REPLICA, !follows))) {
                world.fail(
                        Oracle.where(machine, leader) + " takes broker " + node
                                + " for in sync, which lacks its vote or index " + needed,
                        null);
            }
        });
    }
}
