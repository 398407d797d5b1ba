package io.flotilla.cli.cluster;

import io.flotilla.cli.options.ConnectionOptions;
import io.flotilla.cli.options.Usage;
import io.flotilla.client.admin.Balancing;
import io.flotilla.client.admin.RedundancyPlan;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code flotilla cluster replicate}: shows and applies a {@link RedundancyPlan}. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "replicate",
        description = {
            "Make a grown cluster survive the loss of a broker or rack.",
            "It raises the metadata voters, the topics' replicas and default.replication.factor to three, and spreads voters"
                    + " and replicas over the racks. Without --yes it only shows the plan."
        })
final class ReplicateCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @ParentCommand
    private ClusterCommand parent;

    @Mixin
    private ConnectionOptions cluster;

    @Option(names = "--exclude", paramLabel = "TOPIC", split = ",", description = "Add no replicas to these topics.")
    private Set<String> excluded = new HashSet<>();

    @Option(names = "--yes", description = "Apply the plan.")
    private boolean yes;

    @Option(names = "--wait", description = "Show progress until the moves have ended. Ctrl-C ends only the waiting.")
    private boolean wait;

    @Override
    public Integer call() throws InterruptedException {
        new Usage(spec).require(yes || !wait, "--wait needs --yes.");
        PrintWriter out = spec.commandLine().getOut();
        try (KafkaClient client = parent.connect(cluster)) {
            RedundancyPlan plan = RedundancyPlan.of(client, excluded);
            while (yes && plan.awaitsMoves()) {
                out.println("Waiting for the moves in progress to end. Ctrl-C changes nothing.");
                out.flush();
                RebalanceCommand.await(new Balancing(client), out);
                plan = RedundancyPlan.of(client, excluded);
            }
            if (plan.isEmpty()) {
                out.println("There is nothing to change.");
            } else {
                print(plan, out);
                if (yes) {
                    plan.apply(client);
                }
                out.println(
                        yes
                                ? "Started. `flotilla cluster health` shows what is left."
                                : "Nothing was done. Add --yes to apply this plan.");
            }
            if (yes && !plan.newVoters().isEmpty()) {
                out.println(
                        "Add the new voters to controller.quorum.voters on every broker, so that a broker with an empty disk finds them.");
            }
            if (wait) {
                RebalanceCommand.await(new Balancing(client), out);
                out.println("The moves have ended.");
            }
        }
        return 0;
    }

    private static void print(RedundancyPlan plan, PrintWriter out) {
        out.println("The plan:");
        if (plan.awaitsMoves()) {
            out.println("  Wait for the moves in progress, which may change this plan.");
        }
        if (!plan.newVoters().isEmpty()) {
            out.println("  Add " + Amounts.brokers(plan.newVoters()) + " to the metadata voters.");
        }
        plan.moves()
                .forEach((topic, moves) -> out.printf(
                        "  Raise %s of %s to 3 replicas.%n", Amounts.count(moves.size(), "partition"), topic));
        if (plan.rebalances()) {
            out.println(
                    "  Rebalance, to spread voters and replicas over the racks. Pinned partitions stay, and an even number may not spread.");
        }
        if (plan.raisesDefault()) {
            out.println("  Set default.replication.factor=3 for all brokers.");
        }
        out.flush();
    }
}
