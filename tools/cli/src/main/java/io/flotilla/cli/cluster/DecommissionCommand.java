package io.flotilla.cli.cluster;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.ProgressLine;
import io.flotilla.cli.output.Terminal;
import io.flotilla.client.admin.Balancing;
import io.flotilla.client.admin.DecommissionProgress;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.BrokerState;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla broker decommission}: starts, follows and cancels the removal of a broker. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "decommission",
        description = {
            "Remove a broker for good: move its replicas away, replace it as a metadata voter, and unregister it.",
            "The cluster does the work, also if the broker is down, and refuses if too few brokers or racks would be left."
        })
final class DecommissionCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Parameters(paramLabel = "ID", description = "The broker.")
    private int id;

    @Option(names = "--yes", description = "Do not ask for confirmation; required without a terminal.")
    private boolean yes;

    @Option(names = "--wait", description = "Show progress until the broker is gone. Ctrl-C ends only the waiting.")
    private boolean wait;

    @Option(names = "--cancel", description = "Cancel the decommission, and keep the broker.")
    private boolean cancel;

    @Override
    public Integer call() throws InterruptedException {
        new Usage(spec).requireAtMostOne("--cancel", "--wait");
        try (KafkaClient client = cluster.connect()) {
            Balancing balancing = new Balancing(client);
            if (cancel) {
                boolean was = balancing.cancelDecommission(id) == BrokerState.DECOMMISSIONING;
                out().println(
                                was
                                        ? "Cancelled: broker " + id + " is active again."
                                        : "Broker " + id + " is not being decommissioned.");
                return 0;
            }
            if (balancing.decommission(id, true) != BrokerState.DECOMMISSIONING) {
                balancing.status().broker(id).ifPresent(this::confirm);
                balancing.decommission(id, false);
            }
            out().println("Decommissioning broker " + id + ". "
                    + (wait ? "--cancel stops" : "--wait follows and --cancel stops") + " it.");
            if (wait) {
                await(balancing);
                out().println("Broker " + id
                        + " is decommissioned. Its process exits, and its data is no longer needed.");
            }
        }
        return 0;
    }

    private void confirm(Balancing.Broker broker) {
        if (yes) {
            return;
        }
        String effect = "This moves %s (%s) off broker %d at %s, and removes it for good."
                .formatted(
                        Amounts.count(broker.replicas(), "replica"),
                        Amounts.bytes(broker.bytes()),
                        id,
                        broker.address());
        if (!Terminal.isPresent()) {
            throw new ParameterException(spec.commandLine(), effect + " Add --yes to do it.");
        }
        if (!Terminal.confirm(effect + " Continue?")) {
            throw new CommandException("nothing was changed");
        }
    }

    private void await(Balancing balancing) throws InterruptedException {
        long start = System.nanoTime();
        DecommissionProgress progress = null;
        String blocker = null;
        try (ProgressLine line = new ProgressLine(out(), Terminal.isPresent())) {
            for (Optional<Balancing.Broker> found = balancing.status().broker(id);
                    found.isPresent();
                    found = balancing.status().broker(id)) {
                Balancing.Broker broker = found.get();
                if (broker.state() != BrokerState.DECOMMISSIONING) {
                    throw new CommandException("the decommission of broker " + id + " was cancelled");
                }
                if (broker.blocker() != null && !Objects.equals(broker.blocker(), blocker)) {
                    line.note("Blocked: " + broker.blocker());
                }
                blocker = broker.blocker();
                progress = progress == null
                        ? DecommissionProgress.of(broker)
                        : progress.next(broker, Duration.ofNanos(System.nanoTime() - start));
                line.show(progress.elapsed(), progress.fraction(), describe(progress));
                Thread.sleep(ProgressLine.POLL.toMillis());
            }
        }
    }

    static String describe(DecommissionProgress progress) {
        if (progress.replicasLeft() == 0) {
            return "all replicas have moved; unregistering the broker";
        }
        return "%s and %s to move%s"
                .formatted(
                        Amounts.count(progress.replicasLeft(), "replica"),
                        Amounts.bytes(progress.bytesLeft()),
                        progress.timeLeft()
                                .map(left -> ", " + Amounts.duration(left) + " left")
                                .orElse(""));
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
