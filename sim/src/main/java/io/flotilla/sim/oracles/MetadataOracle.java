package io.flotilla.sim.oracles;

import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.broker.metadata.leaders.ClusterView.PartitionView;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.Role;
import io.flotilla.sim.world.Excuse;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimProcess;
import io.flotilla.sim.world.SimWorld;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Compares what each broker would answer to Metadata with the replicas themselves. A leader must have led in the epoch named. News takes
 * time to travel, so a leader that no longer leads, or an in-sync replica that is not, may be named for a short while, and for as long
 * as brokers cannot reach each other.
 */
@NullMarked
public final class MetadataOracle {
    /** The brokers' {@code replica.lag.time.max.ms}, unless a simulation sets its own. */
    public static final long MAX_LAG_MS = 1_000;

    private static final long INTERVAL = 200 * SimWorld.MILLIS;

    /** A second in which a broken connection may go unnoticed, and some more. */
    private static final long TOLERANCE_MS = 1_500;

    /** After this time, a broker's wrong idea of who runs excuses nothing. */
    private static final long NOTICE_TIME = 5_000 * SimWorld.MILLIS;

    /** What one broker says of one replica; {@code leads} if it names it as leader, else as in sync. */
    private record Claim(int observer, PartitionId partition, int broker, boolean leads) {}

    /** Since when a claim is false, and what was committed then. */
    private record Doubt(long since, long committed) {}

    private final SimWorld world;
    private final SimNetwork network;
    private final List<SimBroker> brokers;
    private final Oracle oracle;
    private final long maxLagMs;
    private Map<Claim, Doubt> doubts = new HashMap<>();
    /** Those that ran at the last check. */
    private List<SimProcess> processes = List.of();

    private long disturbedAt;

    /** @param maxLagMs the brokers' {@code replica.lag.time.max.ms} */
    public MetadataOracle(SimWorld world, SimNetwork network, List<SimBroker> brokers, Oracle oracle, long maxLagMs) {
        this.maxLagMs = maxLagMs;
        this.world = world;
        this.network = network;
        this.brokers = brokers;
        this.oracle = oracle;
    }

    /** Checks now, and regularly from now on. */
    public void check() {
        world.after(INTERVAL, this::check);
        Map<Claim, Doubt> before =
                world.excuse(Excuse.ACTIVE_FAULT, isDisturbed() && !doubts.isEmpty()) ? Map.of() : doubts;
        doubts = new HashMap<>();
        for (SimBroker observer : running()) {
            ClusterView view = observer.broker().view();
            for (TopicInfo topic : view.image().topics()) {
                for (int partition = 0; partition < topic.partitions(); partition++) {
                    check(observer.id(), topic, partition, view.partition(topic, partition), before);
                }
            }
            if (!view.isAlive(view.controller())) {
                world.fail("broker " + observer.id() + " names " + view.controller() + " as controller", null);
            }
        }
    }

    private void check(int observer, TopicInfo topic, int partition, PartitionView view, Map<Claim, Doubt> before) {
        PartitionId id = new PartitionId(topic.id(), partition);
        if (!view.hasLeader()) {
            return;
        }
        if (!oracle.hasLed(id, view.leader(), view.leaderEpoch())) {
            fail(observer, topic, partition, view, "that broker never led in that epoch");
        }
        long committed = oracle.committed(id, view.leaderEpoch());
        if (!leads(view.leader(), id, view.leaderEpoch())
                && isOverdue(new Claim(observer, id, view.leader(), true), committed, before)) {
            fail(observer, topic, partition, view, "that broker has long ceased to lead a majority");
        }
        for (int follower : view.inSync()) {
            Claim claim = new Claim(observer, id, follower, false);
            Doubt doubt = before.get(claim);
            // A restore may have replaced the history in which the doubt arose by a shorter one.
            long needed = doubt == null ? committed : Math.min(doubt.committed(), committed);
            if (follower != view.leader() && !holds(follower, id, needed) && isOverdue(claim, committed, before)) {
                fail(
                        observer,
                        topic,
                        partition,
                        view,
                        "broker " + follower + " has long been without its vote or index " + needed);
            }
        }
    }

    private void fail(int observer, TopicInfo topic, int partition, PartitionView view, String truth) {
        world.fail(
                "broker " + observer + " reports " + topic.name() + "-" + partition + " as " + view + ", but " + truth,
                null);
    }

    /** Notes that a claim is false now, and returns whether it has been for too long. */
    private boolean isOverdue(Claim claim, long committed, Map<Claim, Doubt> before) {
        Doubt doubt = before.getOrDefault(claim, new Doubt(world.now(), committed));
        doubts.put(claim, doubt);
        return world.now() - doubt.since() > (maxLagMs + TOLERANCE_MS) * SimWorld.MILLIS;
    }

    private boolean leads(int broker, PartitionId partition, int term) {
        RaftCore core = core(broker, partition);
        return core != null
                && core.role() == Role.LEADER
                && core.term() == term
                && Oracle.isDecided(core.configuration(), voter -> core(voter, partition) != null);
    }

    private boolean holds(int broker, PartitionId partition, long index) {
        RaftCore core = core(broker, partition);
        return core != null
                && !core.isForgetful()
                && core.configuration().isVoter(broker)
                && core.status().durableIndex() >= index;
    }

    /** The Raft core of a replica that runs, or null. */
    private @Nullable RaftCore core(int broker, PartitionId partition) {
        SimBroker machine = brokers.get(broker - 1);
        Replica replica = machine.isRunning() ? machine.broker().replicas().get(partition) : null;
        return replica == null || !replica.isServing() ? null : replica.group().core();
    }

    private List<SimBroker> running() {
        return brokers.stream().filter(SimBroker::isRunning).toList();
    }

    /** Whether reports cannot travel, or brokers have yet to notice a recent fault, start or stop. Call it at every check. */
    private boolean isDisturbed() {
        List<SimProcess> before = processes;
        processes = running().stream().map(SimBroker::process).toList();
        boolean hasFault = network.isAnythingBlocked()
                || network.isSlow()
                || processes.stream().anyMatch(SimProcess::isHalted);
        if (hasFault || !processes.equals(before)) {
            disturbedAt = world.now();
        }
        boolean isRecent = world.now() - disturbedAt < NOTICE_TIME;
        return hasFault
                || (isRecent
                        && running().stream()
                                .map(observer -> observer.broker().view())
                                .anyMatch(this::misjudgesLiveness));
    }

    private boolean misjudgesLiveness(ClusterView view) {
        return brokers.stream().anyMatch(other -> view.isAlive(other.id()) != other.isRunning());
    }

    /** In a healed cluster at rest: what a broker still reports as missing, in words, or null. */
    public @Nullable String unfinished() {
        for (SimBroker observer : running()) {
            ClusterView view = observer.broker().view();
            for (TopicInfo topic : view.image().topics()) {
                for (int partition = 0; partition < topic.partitions(); partition++) {
                    PartitionView now = view.partition(topic, partition);
                    if (!now.hasLeader()
                            || !leads(now.leader(), new PartitionId(topic.id(), partition), now.leaderEpoch())
                            || !now.inSync().equals(now.replicas())) {
                        return "broker " + observer.id() + " reports " + topic.name() + "-" + partition + " as " + now;
                    }
                }
            }
        }
        return null;
    }
}
