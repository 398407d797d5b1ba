package io.flotilla.cli.cluster;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Table;
import io.flotilla.client.admin.Balancing;
import io.flotilla.client.admin.DirectoryDrain;
import io.flotilla.client.admin.LeaderHandover;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.BrokerState;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code flotilla broker}: the brokers of a cluster and their states. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "broker",
        description = "List brokers, remove one, put one into maintenance, or empty one of its disks.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = DecommissionCommand.class)
public final class BrokerCommand implements Runnable {
    private static final long POLL_MS = 1_000;

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "Say what to do: list, decommission, maintenance or empty-dir.");
    }

    @Command(name = "list", description = "List the brokers with their state, replicas, leaders and disk space.")
    void list(@Mixin BootstrapOption cluster, @Option(names = "--json", description = Json.HELP) boolean json) {
        Balancing.Status status;
        try (KafkaClient client = cluster.connect()) {
            status = new Balancing(client).status();
        }
        if (json) {
            out().println(Json.of(status.brokers().stream()
                    .map(broker -> fields(broker, status))
                    .toList()));
            return;
        }
        Table table =
                new Table("BROKER", "ADDRESS", "RACK", "STATE", "METADATA", "REPLICAS", "LEADERS", "DATA", "FREE");
        for (Balancing.Broker broker : status.brokers()) {
            table.row(
                    broker.id(),
                    broker.address(),
                    broker.rack() == null ? "-" : broker.rack(),
                    state(broker),
                    broker.id() == status.metadataLeader() ? "leader" : broker.metadataVoter() ? "voter" : "-",
                    broker.replicas(),
                    broker.leaders(),
                    Amounts.bytes(broker.bytes()),
                    Amounts.bytes(broker.freeBytes()));
        }
        table.print(out());
        status.brokers().stream()
                .filter(broker -> broker.blocker() != null)
                .forEach(broker -> out().println("Broker " + broker.id() + " is blocked: " + broker.blocker()));
    }

    private static Map<String, Object> fields(Balancing.Broker broker, Balancing.Status status) {
        return Json.object(
                "broker", broker.id(),
                "address", broker.address(),
                "rack", broker.rack(),
                "state", broker.state().label(),
                "alive", broker.alive(),
                "metadataVoter", broker.metadataVoter(),
                "metadataLeader", broker.id() == status.metadataLeader(),
                "replicas", broker.replicas(),
                "leaders", broker.leaders(),
                "bytes", known(broker.bytes()),
                "freeBytes", known(broker.freeBytes()),
                "totalBytes", known(broker.totalBytes()),
                "bytesToMove", known(broker.bytesToMove()),
                "blocker", broker.blocker());
    }

    private static @Nullable Long known(long bytes) {
        return bytes < 0 ? null : bytes;
    }

    private static String state(Balancing.Broker broker) {
        if (broker.alive()) {
            return broker.state().label();
        }
        return broker.state() == BrokerState.ACTIVE
                ? "down"
                : "down," + broker.state().label();
    }

    @Command(
            name = "maintenance",
            description =
                    "Move all leaders off a broker, or let them return. Its replicas stay, also while it is down.")
    void maintenance(
            @Mixin BootstrapOption cluster,
            @Parameters(index = "0", paramLabel = "ID", description = "The broker.") int id,
            @Parameters(index = "1", paramLabel = "on|off", description = "Start or end maintenance.") String mode) {
        Usage.of(spec, "maintenance").require(mode.matches("on|off"), "'" + mode + "' is not allowed; say on or off.");
        boolean on = mode.equals("on");
        try (KafkaClient client = cluster.connect()) {
            boolean wasOn = new Balancing(client).maintenance(id, on) == BrokerState.MAINTENANCE;
            if (on == wasOn) {
                out().println("Broker " + id + (on ? " is already in maintenance." : " is not in maintenance."));
            } else if (on) {
                String outlook = LeaderHandover.of(client, id)
                        .caution()
                        .orElse("`flotilla broker list` shows its leaders leave.");
                out().println("Broker " + id + " is in maintenance. " + outlook);
            } else {
                out().println("Broker " + id + " is active again; its leaders will return.");
            }
        }
    }

    @Command(
            name = "empty-dir",
            description = {
                "Move all replicas of a cordoned log directory to the broker's other directories, and wait.",
                "The partitions stay available. If you interrupt the command, the moves continue."
            })
    void emptyDirectory(
            @Mixin BootstrapOption cluster,
            @Parameters(index = "0", paramLabel = "ID", description = "The broker.") int id,
            @Parameters(index = "1", paramLabel = "DIRECTORY", description = "The absolute path on the broker.")
                    String path) {
        try (KafkaClient client = cluster.connect()) {
            DirectoryDrain drain = new DirectoryDrain(client, id, path.replaceFirst("(?<=.)/$", ""));
            int reported = 0;
            for (int left = drain.start(); left > 0; left = drain.remaining()) {
                if (left != reported) {
                    spec.commandLine().getErr().println(Amounts.count(left, "replica") + " left to move");
                    reported = left;
                }
                KafkaClient.pause(POLL_MS);
            }
            out().println("Log directory " + path + " of broker " + id + " holds no replica of a topic.");
        }
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
