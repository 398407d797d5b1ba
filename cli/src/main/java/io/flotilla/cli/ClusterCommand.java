package io.flotilla.cli;

import io.flotilla.broker.config.ConfigException;
import io.flotilla.cli.local.ClusterPlan;
import io.flotilla.cli.local.LocalBroker;
import io.flotilla.cli.local.LocalCluster;
import io.flotilla.client.ClientException;
import io.flotilla.client.ClientSecurity;
import io.flotilla.client.KafkaClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** {@code flotilla cluster}: a cluster of processes on this machine, for development and tests. */
@Command(
        name = "cluster",
        description = "Run a cluster on this machine, for development and tests.",
        synopsisSubcommandLabel = "COMMAND")
final class ClusterCommand implements Runnable {
    private static final int DEFAULT_BROKERS = 3;
    private static final int DEFAULT_PORT = 9092;
    private static final int MAX_PORT = 65_535;
    private static final long START_TIMEOUT_MS = 60_000;
    private static final long STOP_TIMEOUT_MS = 30_000;
    private static final int FIRST_LOGIN_ATTEMPTS = 20;
    private static final long LOGIN_PAUSE_MS = 500;
    private static final String READY = "ready";

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            scope = ScopeType.INHERIT,
            description = "Where the brokers' files are (default: data/cluster beside bin/).")
    private Path dir;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Say what to do: start, stop, status or pids.");
    }

    @Command(
            name = "start",
            description = {
                "Start a cluster on 127.0.0.1 and wait until every broker serves. The brokers go on in the background.",
                "Started again, it starts the brokers that are down; each keeps its server.properties and data."
            })
    int start(
            @Option(names = "--brokers", paramLabel = "N", description = "How many, 1 to 7 (default: 3).")
                    Integer brokers,
            @Option(
                            names = "--base-port",
                            paramLabel = "P",
                            description = "Port of the first broker, the others count up from it (default: 9092)."
                                    + " Metrics are at the port 552 above: 9644.")
                    Integer basePort,
            @Option(
                            names = "--heap",
                            paramLabel = "SIZE",
                            converter = HeapSize.class,
                            description = "Heap of each broker, such as 1GB (default: 512m).")
                    String heap,
            @Option(
                            names = "--secure",
                            description = "Create the cluster with TLS, SCRAM-SHA-512 and ACLs. Writes DIR/ca.pem, and"
                                    + " DIR/admin.properties for the super user.")
                    boolean secure,
            @Option(
                            names = "--set",
                            paramLabel = "NAME=VALUE",
                            description = "Set a property in the server.properties of all brokers. Repeatable.")
                    List<String> assignments,
            @Option(names = "--clean", description = "Delete the cluster's data and settings first.") boolean clean)
            throws IOException, InterruptedException {
        checkRange("--brokers", brokers, LocalCluster.MAX_BROKERS);
        checkRange("--base-port", basePort, MAX_PORT - LocalCluster.MAX_BROKERS - LocalCluster.METRICS_OFFSET);
        Map<String, String> settings = settings(assignments);
        LocalCluster cluster = LocalCluster.open(dir());
        boolean isNew = clean || cluster.brokers().isEmpty();
        if (isNew) {
            int count = brokers == null ? DEFAULT_BROKERS : brokers;
            int port = basePort == null ? DEFAULT_PORT : basePort;
            // Checks the settings before --clean deletes anything.
            ClusterPlan plan = new ClusterPlan(dir(), count, port, secure, settings);
            if (clean) {
                clean(cluster);
            }
            LocalCluster.requirePorts(count, port);
            cluster = created(plan);
        } else {
            cluster.requireValid();
            requireSame(cluster, brokers, basePort, secure);
            cluster = cluster.with(settings);
        }
        cluster.requireValid();
        PrintWriter out = out();
        if (cluster.running().size() == cluster.brokers().size()
                && cluster.brokers().stream().allMatch(LocalBroker::ready)) {
            out.println("Already running: bootstrap.servers=" + cluster.bootstrap());
            return 0;
        }
        out.println("Starting " + count(cluster) + " in " + cluster.dir());
        long begin = System.nanoTime();
        cluster.start(
                script(),
                heap,
                START_TIMEOUT_MS,
                broker -> out.printf(
                        "  broker %d  %s  ready after %.1f s%n",
                        broker.id(), broker.address(), (System.nanoTime() - begin) / 1e9));
        awaitMembers(cluster, isNew);
        printReady(out, cluster);
        return 0;
    }

    @Command(
            name = "stop",
            description = "Stop the cluster's brokers cleanly; kill those that take longer than 30 s. Data is kept.")
    int stop() throws InterruptedException {
        LocalCluster cluster = LocalCluster.open(dir());
        List<LocalBroker> running = cluster.running();
        if (running.isEmpty()) {
            out().println("No broker runs in " + cluster.dir());
            return 0;
        }
        cluster.stop(STOP_TIMEOUT_MS, broker -> spec.commandLine()
                .getErr()
                .println("flotilla: broker " + broker.id() + " did not stop in " + STOP_TIMEOUT_MS / 1000
                        + " s and was killed; see " + broker.log()));
        out().println("Stopped " + running.size() + " of " + count(cluster));
        return 0;
    }

    @Command(
            name = "status",
            description = "Show the cluster's brokers.",
            exitCodeListHeading = "%nExit codes:%n",
            exitCodeList = {"0:every broker is ready", "1:at least one is not, or there is no cluster"})
    int status() {
        LocalCluster cluster = LocalCluster.open(dir());
        if (cluster.brokers().isEmpty()) {
            out().println("No cluster in " + cluster.dir() + "; make one with: flotilla cluster start");
            return 1;
        }
        Table table = new Table("BROKER", "PID", "ADDRESS", "STATE", "UPTIME");
        boolean allReady = true;
        for (LocalBroker broker : cluster.brokers()) {
            Optional<ProcessHandle> process = broker.process();
            boolean valid = broker.problems().isEmpty();
            String state = !valid ? "misconfigured" : process.isEmpty() ? "down" : broker.ready() ? READY : "not ready";
            allReady &= state.equals(READY);
            table.row(
                    broker.id(),
                    process.map(ProcessHandle::pid).map(String::valueOf).orElse("-"),
                    valid ? broker.address() : "-",
                    state,
                    process.flatMap(handle -> handle.info().startInstant())
                            .map(ClusterCommand::uptime)
                            .orElse("-"));
        }
        table.print(out());
        cluster.brokers().stream()
                .flatMap(broker -> broker.problems().stream())
                .forEach(problem -> spec.commandLine().getErr().println("flotilla: " + problem));
        return allReady ? 0 : 1;
    }

    @Command(
            name = "pids",
            description = "Print the process ids, comma-separated, in the order of the brokers.",
            exitCodeListHeading = "%nExit codes:%n",
            exitCodeList = {"0:every broker has a process", "1:at least one has not, or there is no cluster"})
    int pids() {
        LocalCluster cluster = LocalCluster.open(dir());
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

    private static void clean(LocalCluster cluster) throws IOException {
        if (!cluster.running().isEmpty()) {
            throw new CommandException(
                    "the cluster in " + cluster.dir() + " is running; stop it before --clean: flotilla cluster stop");
        }
        LocalCluster.delete(cluster.dir());
    }

    private Map<String, String> settings(List<String> assignments) {
        Map<String, String> settings = new LinkedHashMap<>();
        for (String assignment : assignments == null ? List.<String>of() : assignments) {
            String[] parts = assignment.split("=", 2);
            if (parts.length < 2 || parts[0].isBlank()) {
                throw new ParameterException(
                        spec.commandLine().getSubcommands().get("start"), "--set takes NAME=VALUE");
            }
            settings.put(parts[0].strip(), parts[1].strip());
        }
        return settings;
    }

    private static LocalCluster created(ClusterPlan plan) throws IOException {
        try {
            return plan.create();
        } catch (AccessDeniedException e) {
            throw new CommandException("you may not write to " + e.getFile() + "; choose another place with --dir");
        }
    }

    /** A cluster's size, ports and security are settled when it is made. */
    private static void requireSame(LocalCluster cluster, Integer brokers, Integer basePort, boolean secure) {
        if (secure && !cluster.isSecure()) {
            throw new CommandException(cluster.dir() + " holds a cluster that was created without --secure; choose"
                    + " another --dir, or delete it with --clean");
        }
        int port = cluster.brokers().get(0).address().port();
        boolean same =
                (brokers == null || brokers == cluster.brokers().size()) && (basePort == null || basePort == port);
        if (!same) {
            throw new CommandException(cluster.dir() + " holds a cluster of " + count(cluster) + " from port " + port
                    + "; choose another --dir, or delete it with --clean");
        }
    }

    private void checkRange(String option, Integer value, int max) {
        if (value != null && (value < 1 || value > max)) {
            CommandLine start = spec.commandLine().getSubcommands().get("start");
            throw new ParameterException(start, option + " must be 1 to " + max + ", but was " + value);
        }
    }

    /** Ready brokers know themselves; a cluster is up when they know each other. */
    private void awaitMembers(LocalCluster cluster, boolean isNew) throws InterruptedException {
        if (!cluster.isSecure() && !cluster.brokers().get(0).isPlaintext()) {
            return;
        }
        // A new cluster creates its first user moments after its brokers are ready.
        for (int attempts = isNew ? FIRST_LOGIN_ATTEMPTS : 1; ; attempts--) {
            try (KafkaClient client =
                    KafkaClient.connect(cluster.bootstrap(), security(cluster), START_TIMEOUT_MS, failure -> false)) {
                client.awaitBrokers(cluster.brokers().size());
                return;
            } catch (ClientException e) {
                if (!e.isAuthenticationFailure()) {
                    throw e;
                }
                if (attempts == 1) {
                    warnOfAdminFile(cluster.adminFile() + ": " + e.getMessage());
                    return;
                }
            } catch (ConfigException e) {
                warnOfAdminFile(e.getMessage());
                return;
            }
            Thread.sleep(LOGIN_PAUSE_MS);
        }
    }

    /** The brokers run even if the super user's password has changed or the file has moved. */
    private void warnOfAdminFile(String problem) {
        spec.commandLine().getErr().println("flotilla: the brokers are ready, but " + problem);
    }

    private static ClientSecurity security(LocalCluster cluster) {
        return cluster.isSecure() ? new CommandConfig(cluster.adminFile()).security() : ClientSecurity.PLAINTEXT;
    }

    private void printReady(PrintWriter out, LocalCluster cluster) {
        LocalBroker first = cluster.brokers().get(0);
        String option =
                cluster.isSecure() || first.address().port() == DEFAULT_PORT ? "" : " --bootstrap " + first.address();
        out.println();
        out.println("Flotilla is ready: bootstrap.servers=" + cluster.bootstrap());
        if (cluster.isSecure()) {
            out.println("Clients need SASL_SSL and ACLs. They must trust " + cluster.caFile());
            out.println("The super user's client properties are in " + cluster.adminFile());
        }
        out.println();
        out.println("Try:");
        if (cluster.isSecure()) {
            String quoted = cluster.adminFile().toString().replace("'", "'\\''");
            out.println("  export FLOTILLA_COMMAND_CONFIG='" + quoted + "'");
        }
        out.println("  bin/flotilla topic create hello --partitions 3" + option);
        out.println("  echo 'hello, world' | bin/flotilla produce hello" + option);
        out.println("  bin/flotilla consume hello --from-beginning --max-messages 1" + option);
        if (cluster.isSecure()) {
            out.println("  bin/flotilla user create alice --out alice.properties");
            out.println("  bin/flotilla acl create --user alice --producer --topic hello");
            out.println("  echo 'from alice' | bin/flotilla produce hello --command-config alice.properties");
        }
        out.println("  bin/flotilla cluster stop" + (dir == null ? "" : " --dir " + dir));
    }

    private static String count(LocalCluster cluster) {
        int brokers = cluster.brokers().size();
        return brokers + (brokers == 1 ? " broker" : " brokers");
    }

    private static String uptime(Instant start) {
        Duration uptime = Duration.between(start, Instant.now());
        return "%dh %02dm %02ds".formatted(uptime.toHours(), uptime.toMinutesPart(), uptime.toSecondsPart());
    }

    private Path dir() {
        return dir != null ? dir : home().resolve("data").resolve("cluster");
    }

    private static Path script() {
        return home().resolve("bin").resolve("flotilla");
    }

    /** The directory above bin/, as the script tells it. */
    private static Path home() {
        return Path.of(System.getProperty("flotilla.home", "")).toAbsolutePath();
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
