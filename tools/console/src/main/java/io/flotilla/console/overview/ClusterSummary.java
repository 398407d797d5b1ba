package io.flotilla.console.overview;

import io.flotilla.client.admin.Balancing;
import io.flotilla.client.admin.ClusterInspector;
import io.flotilla.client.admin.ClusterState;
import io.flotilla.client.admin.Reachability;
import io.flotilla.client.health.Finding;
import io.flotilla.client.health.Health;
import io.flotilla.console.web.Formats;
import io.flotilla.console.web.Visit;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.BrokerState;
import io.flotilla.wire.message.DescribeBalanceResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ClusterState} reduced to what the overview shows. Immutable.
 *
 * @param partitions of all topics that the user may describe
 * @param balance empty while the metadata has no leader
 */
public record ClusterSummary(
        String clusterId,
        Health health,
        List<BrokerRow> brokers,
        Reachability links,
        int partitions,
        Optional<Balancing.Status> balance) {
    private static final int MAX_MOVES = 10;

    /** The health check looks at every partition, so it is repeated less often than the charts. */
    private static final Duration MAX_AGE = Duration.ofSeconds(3);

    /**
     * A broker. Sizes are in bytes, and -1 if unknown.
     *
     * @param rack empty if it has none
     * @param state a word such as {@code up} or {@code maintenance}
     * @param disks empty if it is down or did not answer
     * @param storeProblem why its last call to the object store failed
     */
    public record BrokerRow(
            int id,
            HostPort address,
            String rack,
            String state,
            boolean leadsMetadata,
            long leaders,
            long replicas,
            long dataBytes,
            long freeBytes,
            long totalBytes,
            List<ClusterState.Disk> disks,
            @Nullable String storeProblem) {
        private static final double MIN_FREE_SHARE = 0.1;

        public String tone() {
            return switch (state) {
                case "up" -> "ok";
                case "down", "cut off", "in another cluster" -> "bad";
                case "unreachable" -> "warn";
                default -> "info";
            };
        }

        public String diskTone() {
            return freeBytes < totalBytes * MIN_FREE_SHARE ? "warn" : "";
        }
    }

    /** One direction of a link, as a badge. */
    public record LinkCell(String text, String tone) {}

    /** Returns what broker {@code from} reports about its link to another. */
    public LinkCell link(int from, int to) {
        return links.link(from, to)
                .map(link -> link.alive()
                        ? new LinkCell("up", "ok")
                        : link.connected() ? new LinkCell("one way", "warn") : new LinkCell("broken", "bad"))
                .orElse(new LinkCell("unknown", ""));
    }

    /** Returns the summary of a few seconds ago at most. The user needs {@code DESCRIBE} on the cluster. */
    public static ClusterSummary load(Visit visit) {
        return visit.memory()
                .cached(
                        "cluster",
                        ClusterSummary.class,
                        MAX_AGE,
                        () -> of(ClusterInspector.inspectBriefly(visit.client())));
    }

    static ClusterSummary of(ClusterState cluster) {
        List<BrokerRow> brokers =
                cluster.brokers().stream().map(broker -> row(cluster, broker)).toList();
        return new ClusterSummary(
                cluster.clusterId(),
                Health.of(cluster),
                brokers,
                cluster.links(),
                cluster.partitions().size(),
                cluster.balance());
    }

    private static BrokerRow row(ClusterState cluster, ClusterState.Broker broker) {
        int id = broker.id();
        Optional<Balancing.Broker> load = cluster.balance().flatMap(status -> status.broker(id));
        String state = load.map(Balancing.Broker::state)
                .filter(planned -> planned != BrokerState.ACTIVE)
                .map(BrokerState::label)
                .orElse("up");
        return new BrokerRow(
                id,
                broker.address(),
                load.map(Balancing.Broker::rack).orElse(""),
                switch (broker.presence()) {
                    case ANSWERS -> cluster.isCutOff(id) ? "cut off" : state;
                    case UNREACHABLE -> "unreachable";
                    case FOREIGN -> "in another cluster";
                    case SILENT, DOWN -> "down";
                },
                cluster.metadata().leader() == id,
                cluster.partitions().stream()
                        .filter(partition -> partition.leader() == id)
                        .count(),
                cluster.partitions().stream()
                        .filter(partition -> partition.replicas().contains(id))
                        .count(),
                load.map(Balancing.Broker::bytes).orElse(-1L),
                load.map(Balancing.Broker::freeBytes).orElse(-1L),
                load.map(Balancing.Broker::totalBytes).orElse(-1L),
                broker.disks(),
                broker.storeProblem());
    }

    /** Returns the cluster's health in one sentence. */
    public String headline() {
        long down =
                brokers.stream().filter(broker -> broker.state().equals("down")).count();
        String outage = down == 0
                ? ""
                : "%d of %s %s down. "
                        .formatted(down, Formats.count(brokers.size(), "broker"), down == 1 ? "is" : "are");
        boolean storeAbsent = brokers.stream().anyMatch(broker -> broker.storeProblem() != null);
        String store = storeAbsent ? "The object store is unavailable. " : "";
        String served = storeAbsent
                ? "Clients are served from local disks only."
                : "Clients are served, but something needs attention.";
        return switch (health.status()) {
            case HEALTHY -> "Every broker is up and every partition is in sync.";
            case DEGRADED -> outage + store + served;
            case CRITICAL -> outage + store + "Some clients cannot read or write.";
        };
    }

    public String tone() {
        return switch (health.status()) {
            case HEALTHY -> "ok";
            case DEGRADED -> "warn";
            case CRITICAL -> "bad";
        };
    }

    public static String tone(Finding finding) {
        return switch (finding.severity()) {
            case INFO -> "info";
            case WARNING -> "warn";
            case CRITICAL -> "bad";
        };
    }

    /** Returns the partitions whose pages explain a finding, those of users' topics first. */
    public static List<String> explainedBy(Finding finding) {
        return finding.kind() == Finding.Kind.METADATA_LEADERLESS
                ? List.of("__cluster_metadata-0")
                : finding.partitions().stream()
                        .sorted(Comparator.comparing(name -> name.startsWith("__")))
                        .toList();
    }

    /** Returns the first moves in progress. */
    public List<DescribeBalanceResponse.Move> moves() {
        return balance.stream()
                .flatMap(status -> status.moves().stream())
                .limit(MAX_MOVES)
                .toList();
    }
}
