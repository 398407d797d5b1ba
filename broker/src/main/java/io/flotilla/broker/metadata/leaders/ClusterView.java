package io.flotilla.broker.metadata.leaders;

import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.LeaderTable.Leader;
import io.flotilla.broker.metadata.leaders.Leaders.Leadership;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.raft.quorum.NodeSet;
import java.util.ArrayList;
import java.util.List;

/**
 * The cluster as this broker would describe it to a client: committed metadata, announced leaders and living brokers put
 * together. Thread-safe; answers may differ from one call to the next.
 */
public final class ClusterView {
    private static final int NOBODY = -1;
    private static final int NO_EPOCH = -1;

    private final BrokerInfo self;
    private final MetadataCache cache;
    private final Leaders leaders;
    private final Liveness liveness;

    /** @param self this broker, which is there for its clients even before it is registered */
    public ClusterView(BrokerInfo self, MetadataCache cache, Leaders leaders, Liveness liveness) {
        this.self = self;
        this.cache = cache;
        this.leaders = leaders;
        this.liveness = liveness;
    }

    /**
     * One partition at one moment.
     *
     * @param leader its leader when that is known, alive and has not resigned, else -1
     * @param leaderEpoch the newest known term, -1 when none is
     * @param replicas all replicas, the preferred leader first
     * @param inSync those that the leader reports as caught up and voting, in the same order; none without a leader. In format
     *     version 1 leaders report nothing: then all on living brokers, except those that a reassignment adds
     * @param offline those on brokers that are not alive, and those that have stopped or cannot be opened
     */
    public record PartitionView(
            int leader, int leaderEpoch, List<Integer> replicas, List<Integer> inSync, List<Integer> offline) {
        public boolean hasLeader() {
            return leader != NOBODY;
        }
    }

    public MetadataImage image() {
        return cache.image();
    }

    /** See {@link Leaders#announcements}. */
    public long announcements() {
        return leaders.announcements();
    }

    /** See {@link Leaders#watch}. */
    public Runnable watchAnnouncements(Runnable watcher) {
        return leaders.watch(watcher);
    }

    public boolean isAlive(int brokerId) {
        return brokerId == self.id() || liveness.isAlive(brokerId);
    }

    /** Registered brokers that are alive, and this one, ordered by id. */
    public List<BrokerInfo> aliveBrokers(MetadataImage image) {
        List<BrokerInfo> alive = new ArrayList<>();
        for (BrokerInfo broker : allBrokers(image)) {
            if (isAlive(broker.id())) {
                alive.add(broker);
            }
        }
        return alive;
    }

    /** Registered brokers, and this one, ordered by id. */
    public List<BrokerInfo> allBrokers(MetadataImage image) {
        List<BrokerInfo> all =
                new ArrayList<>(image.brokers().headMap(self.id()).values());
        all.add(image.brokers().getOrDefault(self.id(), self));
        all.addAll(image.brokers().tailMap(self.id() + 1).values());
        return all;
    }

    /**
     * The broker to which clients send admin requests: the metadata leader, or this broker while no living leader is known. Every
     * broker forwards such requests.
     */
    public int controller() {
        Leader leader = leaders.leader(PartitionId.METADATA);
        boolean isListed = leader != null
                && isAlive(leader.brokerId())
                && image().brokers().containsKey(leader.brokerId());
        return isListed ? leader.brokerId() : self.id();
    }

    public PartitionView partition(TopicInfo topic, int partition) {
        PartitionId id = new PartitionId(topic.id(), partition);
        Assignment assignment = topic.assignments().get(partition);
        Leadership known = leaders.leadership(id);
        boolean isLed =
                known != null && !known.isOver() && isAlive(known.leader().brokerId());
        boolean isReported = known == null || known.inSync() != null;
        NodeSet stopped = leaders.offline(id);
        List<Integer> inSync = new ArrayList<>(assignment.replicas().size());
        List<Integer> offline = new ArrayList<>(0);
        for (Integer replica : assignment.replicas()) {
            if (!isAlive(replica) || stopped.contains(replica)) {
                offline.add(replica);
            } else if (isReported
                    ? isLed && known.inSync().contains(replica)
                    : !assignment.adding().contains(replica)) {
                inSync.add(replica);
            }
        }
        return new PartitionView(
                isLed ? known.leader().brokerId() : NOBODY,
                known == null ? NO_EPOCH : known.leader().term(),
                assignment.replicas(),
                inSync,
                offline);
    }
}
