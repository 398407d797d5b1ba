package io.flotilla.sim.oracles;

import io.flotilla.broker.Broker;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.PartitionLog;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.sim.world.Excuse;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimWorld;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Checks what must hold at the moment of a leader's commit. */
@NullMarked
final class CommitCheck {
    /** Above the sum of the small jumps that all clocks make, and below the errors that only one machine has. */
    private static final long MAX_CLOCK_ERROR_MS = 3_600_000;

    private final SimWorld world;
    private final Map<Integer, SimBroker> machines;
    private final PromiseOracle promises;

    /** @param machines by id; the caller adds each broker when it first runs */
    CommitCheck(SimWorld world, Map<Integer, SimBroker> machines, PromiseOracle promises) {
        this.world = world;
        this.machines = machines;
        this.promises = promises;
    }

    /** Deletions and timestamps take effect by commits. The metadata log must commit before a broker can know its peers. */
    void checkClock(SimBroker machine, Replica leader) {
        if (machine.isRunning()
                && !leader.id().equals(PartitionId.METADATA)
                && machine.broker().replicas().get(leader.id()) == leader) {
            long errorMs = machine.broker().clock().millis() - machine.process().trueMillis();
            if (Math.abs(errorMs) > MAX_CLOCK_ERROR_MS) {
                world.fail(Oracle.where(machine, leader) + " leads by a clock that is off by " + errorMs + " ms", null);
            }
        }
    }

    /** What a leader commits is on the disks of a majority, by the members in force now or at that index. */
    void checkDurable(SimBroker machine, Replica leader, long index) {
        RaftCore core = leader.group().core();
        int term = leader.log().termAt(index);
        Predicate<IntPredicate> decides = agrees ->
                Oracle.isDecided(core.configuration(), agrees) || Oracle.isDecided(core.configurationAt(index), agrees);
        IntPredicate has = node -> has(intactReplica(node, leader.id()), index, term);
        IntPredicate had = node -> hasVanishedWith(node, leader, index);
        if (!decides.test(has) && !world.excuse(Excuse.VANISHED_REPLICA, decides.test(has.or(had)))) {
            world.fail(
                    Oracle.where(machine, leader) + " commits index " + index + ", which no majority has on disk",
                    null);
        }
    }

    /** Returns null if the replica has ended or lost its state. */
    private @Nullable Replica intactReplica(int node, PartitionId partition) {
        SimBroker machine = machines.get(node);
        Broker broker = machine == null ? null : machine.broker();
        Replica replica = broker == null ? null : broker.replicas().get(partition);
        return replica == null || replica.isFailed() || replica.group().core().isForgetful() ? null : replica;
    }

    /** Whether a follower acknowledged an index to this leader, and has since ended or lost its state. */
    @SuppressWarnings("ReferenceEquality") // A replica that reopens is another object.
    private boolean hasVanishedWith(int node, Replica leader, long index) {
        Replica follower = promises.whoAcknowledged(node, leader, index);
        return follower != null && follower != intactReplica(node, leader.id());
    }

    private static boolean has(@Nullable Replica replica, long index, int term) {
        if (replica == null) {
            return false;
        }
        // A snapshot replaces the log before the core hears of it, which is when that is durable.
        PartitionLog log = replica.log();
        return replica.group().core().status().durableIndex() >= index
                && (index < log.firstIndex() || (index <= log.lastIndex() && log.termAt(index) == term));
    }
}
