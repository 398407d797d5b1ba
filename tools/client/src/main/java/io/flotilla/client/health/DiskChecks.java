package io.flotilla.client.health;

import io.flotilla.client.admin.Balancing;
import io.flotilla.client.admin.ClusterState;
import io.flotilla.client.admin.ClusterState.Broker;
import io.flotilla.client.admin.ClusterState.Disk;
import io.flotilla.client.admin.DiskForecast;
import io.flotilla.client.admin.TopicRuleUse;
import io.flotilla.client.health.Finding.Kind;
import io.flotilla.wire.message.BrokerState;
import io.flotilla.wire.message.DescribeBrokerStatusResponse.StrayLogs;
import io.flotilla.wire.message.ReplicaCodes;
import io.flotilla.wire.text.Amounts;
import io.flotilla.wire.text.ShellWords;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The findings about log directories. */
final class DiskChecks {
    private static final double MIN_FREE_SHARE = 0.1;

    private static final long MIN_RESTART_BYTES = 1 << 20;

    private DiskChecks() {}

    static Stream<Finding> disks(ClusterState cluster) {
        return cluster.brokers().stream()
                .flatMap(broker -> broker.disks().stream().flatMap(disk -> disk(broker, disk)));
    }

    static Stream<Finding> slowDisks(ClusterState cluster) {
        return cluster.brokers().stream()
                .flatMap(broker -> broker.disks().stream()
                        .filter(Disk::slow)
                        .map(disk -> new Finding(
                                Kind.DISK_SLOW, name(broker, disk) + " is much slower than the other brokers' disks")));
    }

    static Stream<Finding> cordons(ClusterState cluster) {
        return cluster.brokers().stream()
                .flatMap(broker -> broker.disks().stream()
                        .filter(Disk::cordoned)
                        .map(disk -> new Finding(
                                Kind.DISK_CORDONED, name(broker, disk) + " is cordoned, and gets no new replicas")));
    }

    static Stream<Finding> failingMoves(ClusterState cluster) {
        return cluster.brokers().stream()
                .flatMap(broker -> broker.disks().stream()
                        .filter(disk -> disk.failedMoves() > 0)
                        .map(disk -> new Finding(
                                Kind.DISK_MOVE_FAILING,
                                "%s cannot take replicas: %s to it failed, the last with %s"
                                        .formatted(
                                                name(broker, disk),
                                                Amounts.count(disk.failedMoves(), "move"),
                                                disk.moveFailure()))));
    }

    /** One finding for each broker that is down, and one for all that run. A decommission reports its own shortage as a blocker. */
    static Stream<Finding> repairs(ClusterState cluster) {
        List<Balancing.Broker> lacking = cluster.balance().stream()
                .flatMap(status -> status.brokers().stream())
                .filter(broker -> broker.missingSpace() != null && broker.state() != BrokerState.DECOMMISSIONING)
                .toList();
        List<Balancing.Broker> alive =
                lacking.stream().filter(Balancing.Broker::alive).toList();
        List<Integer> others = alive.stream().skip(1).map(Balancing.Broker::id).toList();
        Stream<String> down = lacking.stream()
                .filter(broker -> !broker.alive())
                .map(broker -> "The loss of broker %d cannot be repaired fully: %s"
                        .formatted(broker.id(), broker.missingSpace()));
        Stream<String> running = alive.stream()
                .limit(1)
                .map(broker -> "If broker %d were lost, the balancer could not repair it fully: %s%s"
                        .formatted(
                                broker.id(),
                                broker.missingSpace(),
                                others.isEmpty()
                                        ? ""
                                        : ". Space is also missing for a loss of " + Amounts.brokers(others)));
        return Stream.concat(down, running).map(message -> new Finding(Kind.REPAIR_LACKS_SPACE, message));
    }

    static Stream<Finding> topicRules(ClusterState cluster) {
        return cluster.topicRules().stream()
                .filter(TopicRuleUse::isOverSize)
                .map(use -> new Finding(
                        Kind.TOPIC_RULE_OVER_SIZE,
                        "The topics of the rule for '%s' take %s, more than its total-size of %s"
                                .formatted(
                                        use.rule().match(),
                                        Amounts.bytes(use.storedBytes()),
                                        Amounts.bytes(use.rule().maxBytes()))));
    }

    static Stream<Finding> strayLogs(ClusterState cluster) {
        return cluster.brokers().stream()
                .flatMap(broker -> broker.status().strayLogs().stream().map(strays -> strayLogs(broker, strays)));
    }

    private static Finding strayLogs(Broker broker, StrayLogs strays) {
        String message = "Log directory %s of broker %d holds %s in %s: %s%s"
                .formatted(
                        strays.path(),
                        broker.id(),
                        Amounts.bytes(strays.bytes()),
                        Amounts.count(strays.count(), "stray log"),
                        String.join(", ", strays.largest()),
                        strays.count() > strays.largest().size() ? " and smaller ones" : "");
        String advice =
                "The broker has set them aside, and never reads them. They may be the only copy of records or whole topics"
                        + " that a recovery or a restore gave up. `flotilla log dump -r` prints one."
                        + " Only if you need none of their records, run `rm -r %s/*-stray` on its machine; the broker can keep running."
                                .formatted(ShellWords.word(strays.path()));
        return new Finding(Kind.STRAY_LOGS, message, List.of(), advice);
    }

    private static String name(Broker broker, Disk disk) {
        return "Log directory %s of broker %d".formatted(disk.path(), broker.id());
    }

    private static Stream<Finding> disk(Broker broker, Disk disk) {
        String name = name(broker, disk);
        if (disk.failed()) {
            return Stream.of(new Finding(Kind.DISK_FAILED, name + " has failed"));
        }
        String free = "%s has %s of %s free"
                .formatted(name, Amounts.bytes(disk.freeBytes()), Amounts.bytes(disk.totalBytes()));
        DiskForecast forecast = disk.forecast();
        String growing = forecast.growing().isEmpty() ? "" : "; growing: " + forecast.growing();
        if (isFull(broker, disk)) {
            return Stream.of(shortage(Kind.DISK_FULL, free + " and refuses new records" + growing, forecast));
        }
        boolean runsOut = forecast.timeLeft().isPresent();
        String message = free + (runsOut ? ", which lasts " + forecast.lasts() : "") + growing;
        if (disk.freeBytes() >= 0 && disk.freeBytes() < disk.totalBytes() * MIN_FREE_SHARE) {
            return Stream.of(shortage(Kind.DISK_FILLING, message, forecast));
        }
        return runsOut && forecast.hasGrowingTopics()
                ? Stream.of(shortage(Kind.DISK_FORECAST, message, forecast))
                : Stream.empty();
    }

    private static Finding shortage(Kind kind, String message, DiskForecast forecast) {
        String advice =
                "Find what else writes to this file system, with `du -x` on the broker's machine. Stop it, or add space.";
        return forecast.isFilledByOthers() ? new Finding(kind, message, List.of(), advice) : new Finding(kind, message);
    }

    /** Why a broker might not return from a stop. Releasing ballast would have freed more, so little of it is left. */
    static Stream<String> restartObstacles(ClusterState cluster, int id) {
        return cluster.brokers().stream()
                .filter(broker -> broker.id() == id)
                .flatMap(broker -> broker.disks().stream()
                        .filter(disk -> disk.freeBytes() < MIN_RESTART_BYTES && isFull(broker, disk))
                        .map(disk -> name(broker, disk) + " may have too little free space for a restart"));
    }

    private static boolean isFull(Broker broker, Disk disk) {
        return fullReplicas(broker, disk).findAny().isPresent();
    }

    /** By broker, the names of the replicas that take no new records. */
    static Map<Integer, Set<String>> fullReplicas(ClusterState cluster) {
        return cluster.brokers().stream().collect(Collectors.toMap(Broker::id, DiskChecks::fullReplicas));
    }

    private static Set<String> fullReplicas(Broker broker) {
        return broker.disks().stream()
                .flatMap(disk -> fullReplicas(broker, disk))
                .collect(Collectors.toSet());
    }

    private static Stream<String> fullReplicas(Broker broker, Disk disk) {
        String refusal = ReplicaCodes.shortOfSpace(disk.path());
        return broker.replicas().stream()
                .filter(replica -> refusal.equals(replica.problem()))
                .map(PartitionChecks::name);
    }
}
