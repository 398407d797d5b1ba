package io.flotilla.cli.cluster;

import io.flotilla.cli.local.LocalBroker;
import io.flotilla.cli.local.LocalCluster;
import io.flotilla.cli.options.ConnectionOptions;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Listing;
import io.flotilla.client.admin.ClusterInspector;
import io.flotilla.client.admin.ClusterState;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.text.Amounts;
import io.flotilla.wire.text.ShellWords;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** {@code flotilla cluster}: commands for a whole cluster, and for the processes of one on this machine. */
@Command(
        name = "cluster",
        description =
                "Check, test, configure, rebalance and restore a cluster; run one on this machine, for development and tests.",
        subcommands = {
            ClusterStartCommand.class,
            HealthCommand.class,
            TestCommand.class,
            RebalanceCommand.class,
            ReplicateCommand.class,
            ClusterRestoreCommand.class,
            ClusterConfigCommand.class
        },
        synopsisSubcommandLabel = "COMMAND")
public final class ClusterCommand implements Runnable {
    private static final long STOP_TIMEOUT_MS = 30_000;
    private static final String READY = "ready";

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            scope = ScopeType.INHERIT,
            description =
                    "The directory of a local cluster. Without it, a command that has --bootstrap connects to those"
                            + " brokers. The other commands use data/cluster in the installation, or"
                            + " ~/.local/state/flotilla/cluster if the installation is read-only.")
    private Path dir;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "Say what to do: start, stop, status, pids, health, test, rebalance, replicate, restore or config.");
    }

    @Command(
            name = "stop",
            description = "Stop the cluster's brokers cleanly; kill those that take longer than 30 s. Data is kept.")
    int stop() throws IOException, InterruptedException {
        LocalCluster cluster = LocalMembers.open(dir());
        List<LocalBroker> running = cluster.running();
        if (running.isEmpty()) {
            out().println("No broker runs in " + cluster.dir());
            return 0;
        }
        cluster.stop(
                STOP_TIMEOUT_MS,
                broker -> spec.commandLine()
                        .getErr()
                        .println("flotilla: broker " + broker.id() + " did not stop in " + STOP_TIMEOUT_MS / 1000
                                + " s and was killed; see " + broker.log()));
        out().println("Stopped " + running.size() + " of " + count(cluster));
        return 0;
    }

    @Command(
            name = "status",
            description =
                    "Show the local cluster's brokers, or those of the cluster that an option, a variable or a profile names.",
            exitCodeListHeading = "%nExit codes:%n",
            exitCodeList = {"0:every broker is ready", "1:at least one is not, or there is no cluster"})
    int status(@Mixin ConnectionOptions options, @Option(names = "--json", description = Json.HELP) boolean json)
            throws IOException {
        options.setDir(dir);
        if (options.namesOtherThan(LocalCluster.open(dir()))) {
            return remoteStatus(options, json);
        }
        LocalCluster cluster = LocalMembers.open(dir());
        if (cluster.brokers().isEmpty()) {
            out().println(json ? "[]" : "No cluster in " + cluster.dir() + "; make one with: flotilla cluster start");
            return 1;
        }
        Listing listing = statusListing();
        boolean allReady = true;
        for (LocalBroker broker : cluster.brokers()) {
            Optional<ProcessHandle> process = broker.process();
            boolean valid = broker.problems().isEmpty();
            String state = !valid ? "misconfigured" : process.isEmpty() ? "down" : broker.ready() ? READY : "not ready";
            allReady &= state.equals(READY);
            listing.row(
                    broker.id(),
                    process.map(ProcessHandle::pid).orElse(null),
                    valid ? broker.address() : null,
                    state,
                    process.flatMap(handle -> handle.info().startInstant())
                            .map(ClusterCommand::uptime)
                            .orElse(null),
                    valid ? broker.rack().orElse(null) : null);
        }
        cluster.decommissioned().forEach(broker -> listing.row(broker.id(), null, null, "decommissioned", null, null));
        printStatus(listing, json);
        cluster.brokers().stream()
                .flatMap(broker -> broker.problems().stream())
                .forEach(problem -> spec.commandLine().getErr().println("flotilla: " + problem));
        return allReady ? 0 : 1;
    }

    /** Only a local cluster has known process ids and uptimes. */
    private int remoteStatus(ConnectionOptions options, boolean json) {
        ClusterState cluster;
        Map<Integer, String> racks = new HashMap<>();
        try (KafkaClient client = options.connect()) {
            cluster = ClusterInspector.inspectBriefly(client);
            client.call(MetadataRequest.builder().topics(List.of()).build())
                    .brokers()
                    .forEach(broker -> racks.put(broker.nodeId(), broker.rack()));
        }
        Listing listing = statusListing();
        cluster.brokers()
                .forEach(broker -> listing.row(
                        broker.id(), null, broker.address(), state(cluster, broker), null, racks.get(broker.id())));
        printStatus(listing, json);
        return cluster.brokers().stream()
                        .allMatch(broker -> state(cluster, broker).equals(READY))
                ? 0
                : 1;
    }

    /** A broker that did not answer has reported no disks. */
    private static String state(ClusterState cluster, ClusterState.Broker broker) {
        return !broker.alive()
                ? "down"
                : broker.disks().isEmpty() || cluster.isCutOff(broker.id()) ? "not ready" : READY;
    }

    private static Listing statusListing() {
        return new Listing("broker", "pid", "address", "state", "uptime", "rack");
    }

    private void printStatus(Listing listing, boolean json) {
        boolean hasRacks = listing.rows().stream().anyMatch(row -> row.get("rack") != null);
        (json || hasRacks ? listing : listing.without("rack")).print(out(), json);
    }

    @Command(
            name = "pids",
            description = "Print the process ids, comma-separated, in the order of the brokers.",
            exitCodeListHeading = "%nExit codes:%n",
            exitCodeList = {"0:every broker has a process", "1:at least one has not, or there is no cluster"})
    int pids() throws IOException {
        LocalCluster cluster = LocalMembers.open(dir());
        List<LocalBroker> running = cluster.running();
        if (running.isEmpty()) {
            return 1;
        }
        out().println(running.stream()
                .flatMap(broker -> broker.process().stream())
                .map(process -> Long.toString(process.pid()))
                .collect(Collectors.joining(",")));
        return running.size() == cluster.brokers().size() ? 0 : 1;
    }

    /** Connects to the cluster in {@code --dir} if that was given, and otherwise as any command does. */
    KafkaClient connect(ConnectionOptions options) {
        options.setDir(dir);
        return options.connect();
    }

    /** The option as the user gave it, with a leading blank; empty if not given. */
    String dirOption() {
        return dir == null ? "" : " --dir " + ShellWords.word(dir.toString());
    }

    static String count(LocalCluster cluster) {
        return Amounts.count(cluster.brokers().size(), "broker");
    }

    private static String uptime(Instant start) {
        Duration uptime = Duration.between(start, Instant.now());
        return "%dh %02dm %02ds".formatted(uptime.toHours(), uptime.toMinutesPart(), uptime.toSecondsPart());
    }

    Path dir() {
        return dir != null ? dir : defaultDir();
    }

    /** Beside bin/ if a cluster is there or this user can create one; otherwise in the user's state directory. */
    private static Path defaultDir() {
        Path data = home().resolve("data");
        Path cluster = data.resolve("cluster");
        if (Files.exists(cluster) || Files.isWritable(Files.exists(data) ? data : home())) {
            return cluster;
        }
        String state = System.getenv().getOrDefault("XDG_STATE_HOME", "");
        String userHome = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
        return (state.isEmpty() ? Path.of(userHome, ".local", "state") : Path.of(state))
                .resolve("flotilla")
                .resolve("cluster");
    }

    /** The directory above bin/, as the script tells it. */
    static Path home() {
        return Path.of(System.getProperty("flotilla.home", "")).toAbsolutePath();
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
