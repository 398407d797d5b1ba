package io.flotilla.cli.cluster;

import io.flotilla.cli.options.ConnectionOptions;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Json;
import io.flotilla.client.admin.ClusterInspector;
import io.flotilla.client.admin.ClusterState;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.health.Finding;
import io.flotilla.client.health.Health;
import io.flotilla.client.health.StopCheck;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code flotilla cluster health}: what needs attention, and which brokers can be stopped. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "health",
        description =
                "Check brokers, partitions, disks, moves and transactions, and say which brokers can be stopped now.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:healthy; with --can-stop: yes",
            "1:the cluster could not be asked",
            "2:wrong usage",
            "3:degraded; with --can-stop: no",
            "4:critical: some clients cannot read or write"
        })
final class HealthCommand implements Callable<Integer> {
    private static final int DEGRADED = 3;
    private static final int CRITICAL = 4;
    private static final int MAX_LISTED = 5;

    @Spec
    private CommandSpec spec;

    @ParentCommand
    private ClusterCommand parent;

    @Mixin
    private ConnectionOptions cluster;

    @Option(
            names = "--can-stop",
            paramLabel = "ID",
            description = "Say only whether every partition and group stays available if this broker stops now.")
    private @Nullable Integer canStop;

    @Option(names = "--json", description = "Print JSON, with every partition concerned.")
    private boolean json;

    @Override
    public Integer call() {
        ClusterState state;
        try (KafkaClient client = parent.connect(cluster)) {
            state = ClusterInspector.inspect(client);
        }
        if (canStop != null) {
            return checkStop(state, canStop);
        }
        Health health = Health.of(state);
        if (json) {
            out().println(Json.of(report(state)));
        } else {
            print(state, health);
        }
        return switch (health.status()) {
            case HEALTHY -> 0;
            case DEGRADED -> DEGRADED;
            case CRITICAL -> CRITICAL;
        };
    }

    private int checkStop(ClusterState state, int broker) {
        List<Integer> ids =
                state.brokers().stream().map(ClusterState.Broker::id).toList();
        new Usage(spec).require(ids.contains(broker), "There is no broker " + broker + "; the brokers are " + ids);
        StopCheck check = StopCheck.of(state, broker);
        if (json) {
            out().println(Json.of(Json.object(
                    "broker",
                    broker,
                    "safe",
                    check.safe(),
                    "partitions",
                    check.partitions(),
                    "obstacles",
                    check.obstacles(),
                    "shortfalls",
                    check.shortfalls())));
        } else if (check.safe()) {
            out().println("Broker " + broker + " can be stopped now.");
        } else if (!check.obstacles().isEmpty()) {
            out().println("Do not stop broker " + broker + " now: it may not be able to return.");
            check.obstacles().forEach(obstacle -> out().println("  " + Escapes.line(obstacle)));
        } else if (check.partitions().isEmpty() && !check.shortfalls().isEmpty()) {
            out().println("Do not stop broker " + broker + " now: the others lack the memory to take over.");
            check.shortfalls().forEach(shortfall -> out().println("  " + shortfall));
            out().println(StopCheck.SHORTFALL_ADVICE);
        } else if (check.partitions().isEmpty()) {
            out().println("Do not stop broker " + broker + " now: could not check "
                    + state.unread().get(0));
        } else {
            boolean full =
                    Health.of(state).findings().stream().anyMatch(finding -> finding.kind() == Finding.Kind.DISK_FULL);
            out().printf(
                            "Do not stop broker %d now: %s would have too few in-sync replicas%s%s (%s)%n",
                            broker,
                            state.count(check.partitions()),
                            full ? " with free space" : "",
                            state.links().connectsAll(state.running()) ? "" : " that reach each other",
                            some(check.partitions()));
        }
        return check.safe() ? 0 : DEGRADED;
    }

    /** The output of {@code --json}. */
    static Map<String, Object> report(ClusterState state) {
        Health health = Health.of(state);
        return Json.object(
                "status", Json.name(health.status()),
                "clusterId", state.clusterId(),
                "metadataLeader",
                        state.metadata().leader() == ClusterState.NO_LEADER
                                ? null
                                : state.metadata().leader(),
                "brokers", state.brokers().size(),
                "brokersUp", state.running().size(),
                "partitions", state.partitions().size(),
                "canStop", stoppable(state),
                "findings",
                        health.findings().stream().map(HealthCommand::fields).toList());
    }

    private static Map<String, Object> fields(Finding finding) {
        return Json.object(
                "kind", Json.name(finding.kind()),
                "severity", Json.name(finding.severity()),
                "message", finding.message(),
                "advice", finding.advice(),
                "partitions", finding.partitions());
    }

    private void print(ClusterState state, Health health) {
        PrintWriter out = out();
        out.printf(
                "The cluster is %s: %d of %s up, %s.%n",
                Json.name(health.status()),
                state.running().size(),
                Amounts.count(state.brokers().size(), "broker"),
                Amounts.count(state.partitions().size(), "partition"));
        for (Finding finding : health.findings()) {
            String listed = finding.partitions().isEmpty() ? "" : " (" + some(finding.partitions()) + ")";
            out.printf("  %-8s  %s%s%n", finding.severity(), Escapes.line(finding.message()), listed);
            if (!finding.advice().isEmpty()) {
                out.printf("  %-8s  %s%n", "", finding.advice());
            }
        }
        String stoppable = stoppable(state).stream().map(String::valueOf).collect(Collectors.joining(", "));
        out.println(
                stoppable.isEmpty()
                        ? "No broker can be stopped now; --can-stop ID says why."
                        : "Any one of these brokers can be stopped now: " + stoppable);
    }

    private static List<Integer> stoppable(ClusterState state) {
        return state.running().stream()
                .filter(id -> StopCheck.of(state, id).safe())
                .toList();
    }

    private static String some(List<String> names) {
        return names.stream().limit(MAX_LISTED).collect(Collectors.joining(", "))
                + (names.size() > MAX_LISTED ? ", ..." : "");
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
