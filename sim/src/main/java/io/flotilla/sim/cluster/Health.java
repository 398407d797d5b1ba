package io.flotilla.sim.cluster;

import io.flotilla.broker.fitness.Problem;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.check.Partition;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.world.Excuse;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimNetwork;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Says which brokers and partitions no fault touches right now, from what the simulator has done to machines and network. */
@NullMarked
public final class Health {
    private final SimCluster cluster;
    private final SimNetwork network;

    /** A leader in one term. */
    public record Leader(SimBroker broker, Replica replica, int term) {}

    public Health(SimCluster cluster, SimNetwork network) {
        this.cluster = cluster;
        this.network = network;
    }

    /** Returns the leader with the highest term, or null. */
    public @Nullable Leader leader(Partition partition) {
        Leader newest = null;
        for (SimBroker broker : cluster.all()) {
            TopicInfo topic = broker.isRunning() ? broker.broker().image().topic(partition.topic()) : null;
            Replica replica = topic == null ? null : replica(broker, new PartitionId(topic.id(), partition.number()));
            if (replica != null && replica.isLeading() && (newest == null || replica.term() > newest.term())) {
                newest = new Leader(broker, replica, replica.term());
            }
        }
        return newest;
    }

    /** Returns a broker's replica of a leader's partition, or null. It is another object after each restart or move. */
    public @Nullable Replica replicaOn(int broker, Leader leader) {
        SimBroker machine = cluster.broker(broker);
        return machine.isRunning() ? replica(machine, leader.replica().id()) : null;
    }

    /** How often faults have cut the way between a broker and a leader. */
    public int cuts(int broker, Leader leader) {
        return network.cuts(cluster.broker(broker).host(), leader.broker().host());
    }

    /** Whether a client's requests reach a broker that runs. Its disk and its peers may be in any state. */
    public boolean isReachable(SimBroker broker, SimClient client) {
        return !excuse(Excuse.ACTIVE_FAULT, !runs(broker) || !network.isClear(client.host(), broker.host()));
    }

    /** Whether a leader and a majority of its voters run on healthy disks, and nothing is between them. */
    public boolean canCommit(Leader leader) {
        return isHealthy(leader.broker(), leader)
                && Oracle.isDecided(
                        leader.replica().group().core().configuration(),
                        voter -> isHealthy(cluster.broker(voter), leader));
    }

    private boolean isHealthy(SimBroker broker, Leader leader) {
        if (excuse(
                Excuse.ACTIVE_FAULT,
                !runs(broker)
                        || !broker.process().hasQuickDisk()
                        || !broker.disk().isSound()
                        || broker.disk().isShort()
                        || !network.isClear(broker.host(), leader.broker().host()))) {
            return false;
        }
        Replica replica = replica(broker, leader.replica().id());
        boolean lacksState = replica == null
                || !replica.isServing()
                || replica.group().core().isForgetful();
        boolean isDelayed = replica == null || !replica.isServing() || writesBacklog(replica);
        return !excuse(Excuse.LOST_STATE, lacksState && broker.disk().mayBeOutdated())
                && !excuse(Excuse.SHORTAGE_BACKLOG, isDelayed && broker.hasHadShortage());
    }

    /** Whether a broker declines leadership for problems that faults explain. After a relapse, that lasts a minute or more. */
    public boolean isUnfitAfterFault(SimBroker broker) {
        return isUnfitAfterFault(broker, Excuse.UNFIT_LEADER);
    }

    /** Whether a broker's followers get no consumers, for the problems of {@link #isUnfitAfterFault}. */
    public boolean servesNoConsumersAfterFault(SimBroker broker) {
        return isUnfitAfterFault(broker, Excuse.UNFIT_FOLLOWER);
    }

    private boolean isUnfitAfterFault(SimBroker broker, Excuse excuse) {
        List<Problem> problems =
                broker.isRunning() ? broker.broker().fitness().verdict().problems() : List.of();
        return excuse(
                excuse,
                !problems.isEmpty()
                        && problems.stream().allMatch(problem -> switch (problem.reason()) {
                            case DISK_FULL, DISK_HANGING, DISK_SLOW -> broker.hasBeenImpaired();
                            default ->
                                network.hasHadFaults()
                                        || cluster.running().stream().anyMatch(SimBroker::hasBeenImpaired);
                        }));
    }

    private boolean excuse(Excuse excuse, boolean applies) {
        return network.world().excuse(excuse, applies);
    }

    /** A disk that was full takes no records until it has written what waited for space. On slow hardware that takes seconds. */
    private static boolean writesBacklog(Replica replica) {
        return replica.directory().isShortOfSpace() && replica.directory().queuedBytes() > 0;
    }

    private static boolean runs(SimBroker broker) {
        return broker.isReady() && !broker.isStopping() && !broker.process().isHalted();
    }

    private static @Nullable Replica replica(SimBroker broker, PartitionId id) {
        return broker.broker().replicas().get(id);
    }
}
