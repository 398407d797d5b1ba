package io.flotilla.cli;

import io.flotilla.client.Amounts;
import io.flotilla.client.Balancing;
import io.flotilla.client.KafkaClient;
import io.flotilla.wire.message.RebalanceResponse;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code flotilla cluster rebalance}: shows and starts the moves that even out the cluster. */
@NullMarked
@Command(
        name = "rebalance",
        description =
                "Even out replicas and leaders over the brokers, also where auto.replica.rebalance.enable is false.")
final class RebalanceCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @ParentCommand
    private ClusterCommand parent;

    @Mixin
    private BootstrapOption cluster;

    @Option(names = "--dry-run", description = "List the moves, and start none.")
    private boolean dryRun;

    @Option(names = "--wait", description = "Show progress until the moves have ended. Ctrl-C ends only the waiting.")
    private boolean wait;

    @Option(names = "--json", description = "Print the plan as JSON.")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException {
        if (wait && (dryRun || json)) {
            throw new ParameterException(spec.commandLine(), "--wait goes with neither --dry-run nor --json.");
        }
        try (KafkaClient client = parent.connect(cluster, spec)) {
            Balancing balancing = new Balancing(client);
            RebalanceResponse plan = balancing.rebalance(dryRun);
            if (json) {
                out().println(Json.of(fields(plan)));
            } else {
                print(plan);
            }
            if (wait) {
                await(balancing);
            }
        }
        return 0;
    }

    private Map<String, Object> fields(RebalanceResponse plan) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("dryRun", dryRun);
        fields.put("replicaMoves", plan.replicaMoves());
        fields.put("leaderMoves", plan.leaderMoves());
        fields.put("bytes", plan.bytes());
        fields.put("moves", Json.tree(plan.moves()));
        return fields;
    }

    private void print(RebalanceResponse plan) {
        int moves = plan.replicaMoves() + plan.leaderMoves();
        if (moves == 0) {
            out().println("No further moves are needed.");
            return;
        }
        if (dryRun) {
            Table table = new Table("PARTITION", "REPLICAS", "TARGET", "COPIES", "REASON");
            plan.moves()
                    .forEach(move -> table.row(
                            move.topic().isEmpty() ? "(hidden)" : move.topic() + "-" + move.partition(),
                            ids(move.replicas()),
                            ids(move.target()),
                            Amounts.bytes(move.bytes()),
                            move.reason()));
            table.print(out());
            if (moves > plan.moves().size()) {
                out().println("... and " + (moves - plan.moves().size()) + " more");
            }
        }
        out().printf(
                        "%s %s (%s to copy) and %s.%n",
                        dryRun ? "Would move" : "Moving",
                        Amounts.count(plan.replicaMoves(), "partition"),
                        Amounts.bytes(plan.bytes()),
                        Amounts.count(plan.leaderMoves(), "leader"));
    }

    private void await(Balancing balancing) throws InterruptedException {
        long start = System.nanoTime();
        try (ProgressLine line = new ProgressLine(out(), Terminal.isPresent())) {
            for (Balancing.Status status = balancing.status();
                    status.rebalancing() || status.moveCount() > 0;
                    status = balancing.status()) {
                line.show(
                        Duration.ofNanos(System.nanoTime() - start),
                        Math.min(1, (double) status.moveBytesDone() / Math.max(1, status.moveBytesTotal())),
                        "of the %s in progress, %s of %s"
                                .formatted(
                                        Amounts.count(status.moveCount(), "move"),
                                        Amounts.bytes(status.moveBytesDone()),
                                        Amounts.bytes(status.moveBytesTotal())));
                Thread.sleep(ProgressLine.POLL.toMillis());
            }
        }
        out().println("The rebalance has ended.");
    }

    private static String ids(List<Integer> brokers) {
        return brokers.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
