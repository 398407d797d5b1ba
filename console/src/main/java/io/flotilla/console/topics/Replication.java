package io.flotilla.console.topics;

import io.flotilla.client.topics.TopicDetails;
import java.util.Comparator;

/** How well a partition is replicated, from best to worst. */
public enum Replication {
    IN_SYNC("in sync", "ok"),
    CATCHING_UP("under-replicated", "warn"),
    LEADERLESS("no leader", "bad");

    private final String label;
    private final String tone;

    Replication(String label, String tone) {
        this.label = label;
        this.tone = tone;
    }

    public static Replication of(TopicDetails.Partition partition) {
        if (partition.leader() == null) {
            return LEADERLESS;
        }
        return partition.inSync().containsAll(partition.replicas()) ? IN_SYNC : CATCHING_UP;
    }

    /** Returns the state of the topic's worst partition. */
    public static Replication of(TopicDetails topic) {
        return topic.partitions().stream()
                .map(Replication::of)
                .max(Comparator.naturalOrder())
                .orElse(IN_SYNC);
    }

    public String label() {
        return label;
    }

    public String tone() {
        return tone;
    }
}
