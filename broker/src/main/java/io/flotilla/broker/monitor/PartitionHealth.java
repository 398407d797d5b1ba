package io.flotilla.broker.monitor;

import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.leaders.ClusterView;
import io.flotilla.broker.metadata.leaders.LeaderTable;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.ReplicaView;
import java.util.function.Predicate;

/** Counts the partitions that lack replicas or a leader. Thread-safe. */
public final class PartitionHealth {
    private static final int NO_LEADER = -1;

    /**
     * The replicas of one partition.
     *
     * @param assigned without those that a reassignment adds
     * @param required in sync for a write with {@code acks=all}
     */
    private record Copies(int assigned, int inSync, int required) {
        boolean isUnderReplicated() {
            return inSync < assigned;
        }
    }

    private final ClusterView view;
    private final LeaderTable leaders;
    private final Replicas replicas;

    public PartitionHealth(ClusterView view, LeaderTable leaders, Replicas replicas) {
        this.view = view;
        this.leaders = leaders;
        this.replicas = replicas;
    }

    /** Registers the gauges. */
    public void report(Metrics metrics) {
        metrics.gauge("flotilla_partitions_under_replicated", "Partitions led here that have a replica out of sync")
                .follow(() -> countLed(Copies::isUnderReplicated));
        metrics.gauge(
                        "flotilla_partitions_at_minimum",
                        "Under-replicated partitions led here that refuse writes if one more replica fails")
                .follow(() -> countLed(copies -> copies.isUnderReplicated() && copies.inSync() == copies.required()));
        metrics.gauge(
                        "flotilla_partitions_under_minimum",
                        "Partitions led here with too few in-sync replicas for writes with acks=all")
                .follow(() -> countLed(copies -> copies.inSync() < copies.required()));
        metrics.gauge("flotilla_partitions_offline", "Partitions of the cluster that have no leader, as seen from here")
                .follow(this::countOffline);
        metrics.gauge("flotilla_brokers_registered", "Brokers of the cluster, up or down")
                .follow(() -> view.image().brokers().size());
        metrics.gauge("flotilla_metadata_leader_id", "The broker that leads the cluster metadata, or -1")
                .follow(() -> leaderOf(PartitionId.METADATA));
        metrics.gauge("flotilla_metadata_leading", "1 if this broker leads the cluster metadata")
                .follow(() -> {
                    ReplicaView metadata = replicas.metadata();
                    return metadata != null && metadata.isLeading() ? 1 : 0;
                });
    }

    private long countLed(Predicate<Copies> condition) {
        MetadataImage image = view.image();
        long count = 0;
        for (ReplicaView replica : replicas.all()) {
            TopicInfo topic = replica.isLeading() ? image.topic(replica.id().topicId()) : null;
            if (topic != null
                    && topic.hasPartition(replica.id().partition())
                    && condition.test(copies(topic, replica))) {
                count++;
            }
        }
        return count;
    }

    private Copies copies(TopicInfo topic, ReplicaView leader) {
        int partition = leader.id().partition();
        int assigned = topic.assignments().get(partition).origin().size();
        int configured = Math.min(leader.config().durability().minInSyncReplicas(), assigned);
        return new Copies(
                assigned, view.partition(topic, partition).inSync().size(), Math.max(assigned / 2 + 1, configured));
    }

    private long countOffline() {
        long count = 0;
        for (TopicInfo topic : view.image().topics()) {
            for (int partition = 0; partition < topic.partitions(); partition++) {
                if (leaderOf(new PartitionId(topic.id(), partition)) == NO_LEADER) {
                    count++;
                }
            }
        }
        return count;
    }

    private int leaderOf(PartitionId partition) {
        LeaderTable.Leader leader = leaders.leader(partition);
        return leader != null && view.isAlive(leader.brokerId()) ? leader.brokerId() : NO_LEADER;
    }
}
