package io.flotilla.console.topics;

import io.flotilla.client.topics.TopicDetails;
import io.flotilla.console.web.Formats;
import io.flotilla.wire.message.MetadataResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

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
        return of(partition.leader() != null, partition.replicas(), partition.inSync());
    }

    /** Returns the state of the topic's worst partition. */
    static Replication of(MetadataResponse.Topic topic) {
        return topic.partitions().stream()
                .map(partition -> of(partition.leaderId() >= 0, partition.replicaNodes(), partition.isrNodes()))
                .max(Comparator.naturalOrder())
                .orElse(IN_SYNC);
    }

    private static Replication of(boolean led, List<Integer> replicas, List<Integer> inSync) {
        if (!led) {
            return LEADERLESS;
        }
        return inSync.containsAll(replicas) ? IN_SYNC : CATCHING_UP;
    }

    /** Returns a text such as {@code broker 3 is down}, about the brokers of a topic's replicas; empty if all are up. */
    static String outage(MetadataResponse.Topic topic, Set<Integer> up) {
        List<Integer> down = topic.partitions().stream()
                .flatMap(partition -> partition.replicaNodes().stream())
                .filter(broker -> !up.contains(broker))
                .distinct()
                .sorted()
                .toList();
        if (down.isEmpty()) {
            return "";
        }
        return (down.size() == 1 ? "broker %s is down" : "brokers %s are down").formatted(Formats.list(down));
    }

    /** Higher is worse. */
    int rank() {
        return compareTo(IN_SYNC);
    }

    public String label() {
        return label;
    }

    public String tone() {
        return tone;
    }
}
