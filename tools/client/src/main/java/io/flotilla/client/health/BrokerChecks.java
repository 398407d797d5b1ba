package io.flotilla.client.health;

import io.flotilla.client.admin.Balancing;
import io.flotilla.client.admin.ClusterState;
import io.flotilla.client.admin.ClusterState.Broker;
import io.flotilla.client.health.Finding.Kind;
import io.flotilla.wire.message.BrokerState;
import io.flotilla.wire.message.DescribeReplicasResponse.Replica;
import io.flotilla.wire.message.ReplicaCodes;
import io.flotilla.wire.text.Amounts;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The findings about single brokers. */
final class BrokerChecks {
    /** A decommission leaves the cluster metadata this many voters, if it had them. */
    private static final int MIN_VOTERS = 3;

    /** The disk checks report these, also for older brokers. */
    private static final List<String> REASONS_WITH_OWN_KIND = List.of("disk_full", "disk_slow");

    private static final String CLOCK_SKEW = "clock_skew";

    private BrokerChecks() {}

    static Stream<Finding> down(ClusterState cluster) {
        return cluster.brokers().stream()
                .filter(broker -> !broker.alive() && broker.presence() != ClusterState.Presence.FOREIGN)
                .map(broker -> down(cluster, broker));
    }

    private static Finding down(ClusterState cluster, Broker broker) {
        String message = "Broker %d (%s) is down".formatted(broker.id(), broker.address());
        String advice = adviceOnDown(cluster, broker.id());
        if (broker.presence() == ClusterState.Presence.SILENT) {
            message += " or unreachable: neither this check nor a responding broker reaches it";
            advice = "If its process runs, check its network and its log. If not: " + advice;
        }
        return new Finding(Kind.BROKER_DOWN, message, List.of(), advice);
    }

    static Stream<Finding> fitness(ClusterState cluster) {
        return cluster.brokers().stream()
                .flatMap(broker -> broker.status().problems().stream()
                        .filter(problem -> !REASONS_WITH_OWN_KIND.contains(problem.reason()) || problem.recovering())
                        .map(problem -> problem.recovering()
                                ? new Finding(
                                        Kind.BROKER_RECOVERING,
                                        "Broker %d waits before it leads again. Its last problem: %s"
                                                .formatted(broker.id(), problem.detail()))
                                : new Finding(
                                        problem.reason().equals(CLOCK_SKEW) ? Kind.CLOCK_SKEW : Kind.BROKER_UNFIT,
                                        "Broker %d is unfit to lead: %s".formatted(broker.id(), problem.detail()))));
    }

    /** The clocks that disagree although their brokers stay fit. {@link #fitness} reports the others. */
    static Stream<Finding> clocks(ClusterState cluster) {
        return cluster.brokers().stream()
                .filter(broker -> !broker.status().clockProblem().isEmpty())
                .filter(broker -> broker.status().problems().stream()
                        .noneMatch(problem -> problem.reason().equals(CLOCK_SKEW) && !problem.recovering()))
                .map(broker -> new Finding(
                        Kind.CLOCK_SKEW,
                        "The brokers' clocks disagree: " + broker.status().clockProblem()));
    }

    /** Advises a decommission only where the cluster would accept and finish it. */
    private static String adviceOnDown(ClusterState cluster, int id) {
        List<Integer> leaving = cluster.balance().stream()
                .flatMap(status -> status.brokers().stream())
                .filter(broker -> broker.state() == BrokerState.DECOMMISSIONING)
                .map(Balancing.Broker::id)
                .toList();
        if (cluster.metadata().leader() == ClusterState.NO_LEADER || leaving.contains(id)) {
            return Kind.BROKER_DOWN.advice();
        }
        long remaining = cluster.brokers().stream()
                .filter(other -> other.id() != id && other.alive() && !leaving.contains(other.id()))
                .count();
        int needed = Math.max(
                Math.min(MIN_VOTERS, cluster.metadata().replicas().size()),
                cluster.partitions().stream()
                        .mapToInt(partition -> partition.target().size())
                        .max()
                        .orElse(0));
        String decommission = "`flotilla broker decommission " + id + "`.";
        return remaining >= needed
                ? "Start it, or remove it with " + decommission
                : "Start it, with empty log directories if its disks are lost. To remove it, add a broker first and then run "
                        + decommission;
    }

    static Stream<Finding> restored(ClusterState cluster) {
        int partitions = cluster.brokers().stream()
                .mapToInt(broker -> broker.status().recoveredAfterRestore())
                .sum();
        String message = "Brokers were restored from snapshots. %s from the most complete copy, without later records"
                .formatted(partitions == 1 ? "1 log continues" : partitions + " logs continue");
        return partitions == 0 ? Stream.empty() : Stream.of(new Finding(Kind.RESTORED_FROM_SNAPSHOTS, message));
    }

    static Stream<Finding> pausedCleanup(ClusterState cluster) {
        return cluster.brokers().stream().anyMatch(broker -> broker.status().cleanupPaused())
                ? Stream.of(new Finding(Kind.CLEANUP_PAUSED, "Retention and compaction are paused, so the disks fill"))
                : Stream.empty();
    }

    static Stream<Finding> heldLevels(ClusterState cluster) {
        List<String> ids = cluster.brokers().stream()
                .filter(broker -> broker.status().holdsLevels())
                .map(broker -> Integer.toString(broker.id()))
                .toList();
        String message = (ids.size() == 1 ? "Broker %s has" : "Brokers %s have").formatted(String.join(", ", ids))
                + " feature.auto.upgrade.enable=false";
        return ids.isEmpty() ? Stream.empty() : Stream.of(new Finding(Kind.FEATURE_UPGRADES_OFF, message));
    }

    static Stream<Finding> pausedGroups(ClusterState cluster) {
        return cluster.brokers().stream()
                .flatMap(broker -> broker.status().pausedGroups().stream())
                .distinct()
                .map(id -> new Finding(Kind.GROUP_PAUSED, "Group " + id + " is paused"));
    }

    static Stream<Finding> memory(ClusterState cluster) {
        return cluster.memoryProblems().stream().map(problem -> {
            if (!problem.waiting().isEmpty()) {
                return new Finding(Kind.COORDINATOR_WAITING, problem.message(), problem.waiting(), problem.remedy());
            }
            Kind full = problem.stored() ? Kind.COORDINATOR_FULL : Kind.MEMORY_FULL;
            Kind filling = problem.stored() ? Kind.COORDINATOR_FILLING : Kind.MEMORY_FILLING;
            return new Finding(problem.refusing() ? full : filling, problem.message(), List.of(), problem.remedy());
        });
    }

    static Stream<Finding> stoppedReplicas(ClusterState cluster) {
        return cluster.brokers().stream().flatMap(broker -> {
            List<String> stopped = broker.replicas().stream()
                    .filter(BrokerChecks::isStopped)
                    .map(PartitionChecks::name)
                    .toList();
            return PartitionChecks.about(
                    Kind.REPLICAS_STOPPED,
                    "Replicas on broker " + broker.id() + " have stopped or cannot open",
                    stopped);
        });
    }

    /** A replica that is not open and has no problem, or downloads its backup, is about to open. */
    private static boolean isStopped(Replica replica) {
        return replica.state() == ReplicaCodes.STOPPED
                || (replica.state() == ReplicaCodes.NOT_OPENED
                        && replica.problem() != null
                        && !replica.problem().startsWith(ReplicaCodes.RESTORING));
    }

    /** One finding for all brokers. Their reasons may name different objects, so it quotes only the first. */
    static Stream<Finding> objectStore(ClusterState cluster) {
        List<Broker> affected = cluster.brokers().stream()
                .filter(broker -> broker.storeProblem() != null)
                .toList();
        if (affected.isEmpty()) {
            return Stream.empty();
        }
        Broker first = affected.get(0);
        boolean sameReason =
                affected.stream().map(Broker::storeProblem).distinct().count() == 1;
        String message = "%s %s cannot use the object store%s: %s"
                .formatted(
                        affected.size() == 1 ? "Broker" : "Brokers",
                        affected.stream().map(broker -> "" + broker.id()).collect(Collectors.joining(", ")),
                        sameReason ? "" : "; broker " + first.id() + " reports",
                        first.storeProblem());
        return Stream.of(new Finding(Kind.STORE_UNREACHABLE, message));
    }

    static Stream<Finding> codecs(ClusterState cluster) {
        return cluster.brokers().stream()
                .flatMap(broker -> broker.status().codecFailures().stream()
                        .map(failure -> new Finding(
                                Kind.CODEC_UNAVAILABLE,
                                "Broker %d refuses batches of one codec: %s".formatted(broker.id(), failure))));
    }

    static Stream<Finding> plannedWork(ClusterState cluster) {
        return cluster.balance().stream()
                .flatMap(status -> status.brokers().stream())
                .flatMap(BrokerChecks::plannedWork);
    }

    private static Stream<Finding> plannedWork(Balancing.Broker broker) {
        String name = "Broker " + broker.id();
        if (broker.blocker() != null) {
            return Stream.of(new Finding(
                    Kind.BROKER_BLOCKED,
                    "%s (%s) is blocked: %s".formatted(name, broker.state().label(), broker.blocker())));
        }
        return switch (broker.state()) {
            case ACTIVE -> Stream.empty();
            case MAINTENANCE -> Stream.of(new Finding(Kind.MAINTENANCE, name + " is in maintenance"));
            case DECOMMISSIONING ->
                Stream.of(new Finding(
                        Kind.DECOMMISSIONING,
                        name + " is being decommissioned and still has "
                                + Amounts.count(broker.replicas(), "replica")));
        };
    }

    static Stream<Finding> unread(ClusterState cluster) {
        return cluster.unread().stream().map(what -> new Finding(Kind.NOT_CHECKED, "Could not check " + what));
    }
}
