package io.flotilla.client.health;

import io.flotilla.client.admin.ClusterState;
import io.flotilla.client.admin.ClusterState.Partition;
import io.flotilla.client.admin.Reachability;
import io.flotilla.wire.text.Amounts;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Whether one broker can be stopped now. The answer is for one broker at a time: stopping it changes the answer for the others.
 *
 * @param safe whether every partition is known to stay writable, the others can load its coordinators, and nothing keeps the broker from returning
 * @param partitions those that would lose their majority or fall below {@code min.insync.replicas}; empty in an unsafe answer when the
 *     cluster could not be read completely
 * @param obstacles why the broker may not return, each a sentence without a full stop
 * @param shortfalls which brokers lack the heap for its coordinators, each a sentence without a full stop
 */
public record StopCheck(
        int broker, boolean safe, List<String> partitions, List<String> obstacles, List<String> shortfalls) {
    /** What an operator can do about {@link #shortfalls}. */
    public static final String SHORTFALL_ADVICE = "Delete unused groups or let transactional ids expire first."
            + " If you stop it anyway, for example to add heap, records go on, and what does not fit waits until it returns.";

    public static StopCheck of(ClusterState cluster, int broker) {
        boolean alive = cluster.brokers().stream().anyMatch(other -> other.id() == broker && other.alive());
        Map<Integer, Set<String>> full = DiskChecks.fullReplicas(cluster);
        List<String> needing = PartitionChecks.names(
                cluster.groups(), partition -> alive && needs(partition, broker, cluster.links(), full));
        List<String> obstacles = alive
                ? Stream.concat(
                                ListenerChecks.restartObstacles(cluster, broker).stream(),
                                DiskChecks.restartObstacles(cluster, broker))
                        .toList()
                : List.of();
        List<String> shortfalls = cluster.takeovers().stream()
                .filter(takeover -> takeover.stopping() == broker && !takeover.fits())
                .map(takeover ->
                        "Broker %d would load about %s of groups and transactional ids, and has %s of heap for them"
                                .formatted(
                                        takeover.successor(),
                                        Amounts.bytes(takeover.neededBytes()),
                                        Amounts.bytes(takeover.loadableBytes())))
                .toList();
        return new StopCheck(
                broker,
                needing.isEmpty()
                        && obstacles.isEmpty()
                        && shortfalls.isEmpty()
                        && cluster.unread().isEmpty(),
                needing,
                obstacles,
                shortfalls);
    }

    /** @param full by broker, the replicas that would leave the in-sync set with the next record */
    private static boolean needs(Partition partition, int broker, Reachability links, Map<Integer, Set<String>> full) {
        if (partition.leader() == ClusterState.NO_LEADER) {
            // Without a leader nobody knows which replicas are in sync, and the election may need any of them.
            return partition.replicas().contains(broker);
        }
        if (!partition.inSync().contains(broker)) {
            return false;
        }
        List<Integer> left = partition.inSync().stream()
                .filter(id -> id != broker && !full.getOrDefault(id, Set.of()).contains(partition.name()))
                .toList();
        return left.stream().allMatch(leader -> areTooFew(links.reachedBy(leader, left), partition));
    }

    /** @param left a possible leader, and the in-sync replicas that it reaches */
    private static boolean areTooFew(List<Integer> left, Partition partition) {
        // A move counts on its new voters only once all have caught up.
        boolean switching = partition.inSync().containsAll(partition.adding());
        return left.size() < partition.minInSync()
                || !isMajority(left, partition.current())
                || (switching && !isMajority(left, partition.target()));
    }

    static boolean isMajority(List<Integer> brokers, List<Integer> voters) {
        return voters.stream().filter(brokers::contains).count() > voters.size() / 2;
    }
}
