package io.flotilla.broker.dispatch.steering;

import io.flotilla.broker.fitness.Fitness;
import io.flotilla.broker.fitness.Reason;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.leaders.ClusterView;
import java.util.List;
import java.util.Set;

/** Decides whether other brokers may know more about the cluster than this one. All connections share it. Thread-safe. */
public final class Steering {
    /** How far clients can rely on this broker's view of the cluster. */
    enum Standing {
        /** It reaches most brokers, so no other broker has a better answer. */
        CONNECTED,
        /** Its metadata is current, but it reaches at most half of the brokers. The others may lead partitions. */
        OUTNUMBERED,
        /** It starts, is in a minority or has a hanging disk, so its metadata may be stale too. */
        DETACHED,
        STOPPING
    }

    private final int nodeId;
    private final long incarnation;
    private final boolean hasOtherVoters;
    private final ClusterView view;
    private final Fitness fitness;
    private volatile boolean stopping;

    /** Takes the configured metadata voters, which show that other brokers exist before the metadata does. */
    public Steering(int nodeId, long incarnation, Set<Integer> voters, ClusterView view, Fitness fitness) {
        this.nodeId = nodeId;
        this.incarnation = incarnation;
        this.hasOtherVoters = voters.stream().anyMatch(voter -> voter != nodeId);
        this.view = view;
        this.fitness = fitness;
    }

    /** Returns the steering for a new connection to the listener of this name. */
    public ConnectionSteering newConnection(String listener) {
        return new ConnectionSteering(this, listener);
    }

    /** Call before the broker closes its links. */
    public void stop() {
        stopping = true;
    }

    Standing standing() {
        MetadataImage image = view.image();
        int brokers = view.allBrokers(image).size();
        boolean isStarting = !image.isRegistered(nodeId, incarnation);
        if (brokers == 1 && !(isStarting && hasOtherVoters)) {
            return Standing.CONNECTED;
        }
        if (stopping) {
            return Standing.STOPPING;
        }
        if (isStarting || fitness.isInMinority() || hasHangingDisk()) {
            return Standing.DETACHED;
        }
        return 2 * view.aliveBrokers(image).size() <= brokers ? Standing.OUTNUMBERED : Standing.CONNECTED;
    }

    private boolean hasHangingDisk() {
        return fitness.verdict().filter(problem -> !problem.recovering()).has(Reason.DISK_HANGING);
    }

    /** False until a starting broker has read another broker's registration. */
    boolean knowsOtherBrokers() {
        return view.allBrokers(view.image()).size() > 1;
    }

    List<BrokerInfo> registeredBrokers(String listener) {
        return BrokerInfo.reachedThrough(listener, view.allBrokers(view.image()));
    }

    int nodeId() {
        return nodeId;
    }
}
