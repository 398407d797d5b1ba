package io.flotilla.cli.cluster;

import io.flotilla.cli.options.ConnectionOptions;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Listing;
import io.flotilla.cli.output.ProgressLine;
import io.flotilla.cli.output.Terminal;
import io.flotilla.client.admin.Balancing;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.RebalanceResponse;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code flotilla cluster rebalance}: shows and starts the moves that even out the cluster. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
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
    private ConnectionOptions cluster;

    @Option(names = "--dry-run", description = "List the moves, and start none.")
    private boolean dryRun;

    @Option(names = "--unpin", description = "Also move partitions whose brokers a user chose, now and later.")
    private boolean unpin;

    @Option(names = "--wait", description = "Show progress until the moves have ended. Ctrl-C ends only the waiting.")
    private boolean wait;

    @Option(names = "--json", description = "Print the plan as JSON.")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException {
        new Usage(spec).require(!wait || !(dryRun || json), "--wait goes with neither --dry-run nor --json.");
        try (KafkaClient client = parent.connect(cluster)) {
            Balancing balancing = new Balancing(client);
            RebalanceResponse plan = balancing.rebalance(dryRun, unpin);
            if (json) {
                out().println(Json.of(fields(plan)));
            } else {
                print(plan);
            }
            if (wait) {
                await(balancing, out());
                out().println("The rebalance has ended.");
            }
        }
        return 0;
    }

    private Map<String, Object> fields(RebalanceResponse plan) {
        return Json.object(
                "dryRun", dryRun,
                "replicaMoves", plan.replicaMoves(),
                "leaderMoves", plan.leaderMoves(),
                "bytes", plan.bytes(),
                "moves", moves(plan).rows());
    }

    private static Listing moves(RebalanceResponse plan) {
        Listing moves = new Listing("topic", "partition", "replicas", "target", "bytes", "reason");
        for (RebalanceResponse.Move move : plan.moves()) {
            String topic = move.topic().isEmpty() ? null : move.topic();
            moves.row(topic, move.partition(), move.replicas(), move.target(), move.bytes(), move.reason());
        }
        return moves;
    }

    private void print(RebalanceResponse plan) {
        int moves = plan.replicaMoves() + plan.leaderMoves();
        if (moves == 0) {
            out().println("No further moves are needed.");
            return;
        }
        if (dryRun) {
            moves(plan).print(out(), false);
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

    /** Shows the progress until no move is left. */
    static void await(Balancing balancing, PrintWriter out) throws InterruptedException {
        long start = System.nanoTime();
        try (ProgressLine line = new ProgressLine(out, Terminal.isPresent())) {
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
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
