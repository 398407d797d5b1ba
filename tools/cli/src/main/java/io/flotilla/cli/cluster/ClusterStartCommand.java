package io.flotilla.cli.cluster;

import io.flotilla.broker.config.ConfigException;
import io.flotilla.cli.local.ClusterGrowth;
import io.flotilla.cli.local.ClusterPlan;
import io.flotilla.cli.local.LocalBroker;
import io.flotilla.cli.local.LocalCluster;
import io.flotilla.cli.local.LocalClusterException;
import io.flotilla.cli.local.LocalRacks;
import io.flotilla.cli.local.Relocation;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.options.Confirmation;
import io.flotilla.cli.options.Hints;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.HumanWriter;
import io.flotilla.client.ClientException;
import io.flotilla.client.admin.OwnRegistry;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.preview.Preview;
import io.flotilla.log.fs.Platform;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code flotilla cluster start}: creates, restarts or grows a cluster of processes on this machine. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "start",
        description = {
            "Start a cluster on 127.0.0.1 and wait until every broker serves. The brokers go on in the background.",
            "Started again, it starts the brokers that are down, unless they were decommissioned; each keeps its"
                    + " server.properties and data."
        })
final class ClusterStartCommand implements Callable<Integer> {
    private static final int DEFAULT_BROKERS = 3;
    static final int DEFAULT_PORT = 9092;
    private static final int MAX_PORT = 65_535;
    private static final long START_TIMEOUT_MS = 60_000;
    private static final int FIRST_LOGIN_ATTEMPTS = 20;
    private static final long LOGIN_PAUSE_MS = 500;

    @Spec
    private CommandSpec spec;

    @ParentCommand
    private ClusterCommand parent;

    @Option(
            names = "--brokers",
            paramLabel = "N",
            description = "How many, 1 to 7 (default: 3). An existing cluster with fewer grows to this number.")
    private @Nullable Integer brokers;

    @Option(
            names = "--base-port",
            paramLabel = "P",
            description = "Port of the first broker, the others count up from it (default: 9092)."
                    + " Metrics are at the port 552 above (9644), the console 652 above (9744).")
    private @Nullable Integer basePort;

    @Option(
            names = "--heap",
            paramLabel = "SIZE",
            converter = HeapSize.class,
            description = "Heap of each broker, such as 1GB (default: 512m).")
    private @Nullable String heap;

    @Option(
            names = "--secure",
            description = "Create the cluster with TLS, SCRAM-SHA-512 and ACLs. Writes DIR/ca.pem, and"
                    + " DIR/admin.properties for the super user.")
    private boolean secure;

    @Option(
            names = "--schema-registry",
            description = "Turn on the schema registry, at the port 1011 below each broker's (8081). It stays on.")
    private boolean schemaRegistry;

    @Option(
            names = "--racks",
            description =
                    "Spread the brokers that have no rack over rack-a, rack-b and rack-c. They keep their racks, and"
                            + " added brokers get one too.")
    private boolean racks;

    @Option(
            names = "--set",
            paramLabel = "NAME=VALUE",
            description = "Set a property in the server.properties of all brokers. Repeatable.")
    private List<String> assignments = new ArrayList<>();

    @Option(names = "--clean", description = "Delete the cluster's data and settings first.")
    private boolean clean;

    @Option(names = "--yes", description = Confirmation.HELP)
    private boolean yes;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (Platform.IS_WINDOWS) {
            throw new CommandException("on Windows, a local cluster needs WSL or Docker. Run one broker with:"
                    + " bin\\flotilla start config\\server.properties");
        }
        Usage usage = new Usage(spec);
        usage.requirePositive("--brokers", brokers, LocalCluster.MAX_BROKERS);
        usage.requirePositive(
                "--base-port", basePort, MAX_PORT - LocalCluster.MAX_BROKERS - LocalCluster.CONSOLE_OFFSET);
        Map<String, String> settings = settings();
        usage.require(
                !racks || !settings.containsKey(LocalRacks.PROPERTY),
                "--racks and --set broker.rack exclude each other");
        if (!clean) {
            Relocation.follow(parent.dir());
        }
        LocalCluster found = LocalMembers.open(parent.dir());
        boolean isNew = clean || found.brokers().isEmpty();
        LocalCluster cluster = isNew ? create(found, settings) : change(found, settings);
        cluster.requireValid();
        if (schemaRegistry) {
            cluster = cluster.withSchemaRegistry();
        }
        if (racks) {
            cluster = LocalRacks.assign(cluster);
        }
        if (cluster.running().size() == cluster.brokers().size()
                && cluster.brokers().stream().allMatch(LocalBroker::ready)) {
            out().println("Already running: bootstrap.servers=" + cluster.bootstrap());
            printAddresses(cluster);
            return 0;
        }
        out().println("Starting " + ClusterCommand.count(cluster) + " in " + cluster.dir());
        cluster = start(cluster);
        awaitMembers(cluster, isNew);
        printReady(cluster);
        return 0;
    }

    private LocalCluster create(LocalCluster old, Map<String, String> settings) throws IOException {
        int count = brokers == null ? DEFAULT_BROKERS : brokers;
        int port = basePort == null ? DEFAULT_PORT : basePort;
        // Checks the settings before --clean deletes anything.
        ClusterPlan plan = new ClusterPlan(old.dir(), count, port, secure, settings);
        if (clean) {
            if (!old.running().isEmpty()) {
                throw new CommandException(
                        "the cluster in " + old.dir() + " is running; stop it before --clean: flotilla cluster stop");
            }
            if (!old.brokers().isEmpty()) {
                new Confirmation(spec, () -> "the local cluster in " + old.dir())
                        .require(Preview.of("All topics, groups and settings are deleted."), yes);
            }
            LocalCluster.delete(old.dir());
        }
        LocalCluster.requirePorts(count, port);
        if (schemaRegistry && !settings.containsKey(OwnRegistry.LISTENER)) {
            for (int id = 1; id <= count; id++) {
                LocalCluster.freeRegistryAddress(id, port + id - 1);
            }
        }
        try {
            return plan.create();
        } catch (AccessDeniedException e) {
            throw new CommandException("you may not write to " + e.getFile() + "; choose another place with --dir");
        }
    }

    private LocalCluster change(LocalCluster cluster, Map<String, String> settings) throws IOException {
        cluster.requireValid();
        requireSame(cluster);
        if (racks) {
            LocalRacks.requireAssignable(cluster);
        }
        int missing = brokers == null ? 0 : brokers - cluster.brokers().size();
        if (missing < 0) {
            throw new CommandException(cluster.dir() + " holds a cluster of " + ClusterCommand.count(cluster)
                    + "; remove one with `flotilla broker decommission ID" + FirstSteps.dirOption(cluster)
                    + "`, or delete the cluster with --clean");
        }
        if (missing == 0) {
            return cluster.with(settings);
        }
        LocalCluster.requireShared(settings, cluster.brokers().size() + missing);
        // Checks the ports before a setting is written.
        ClusterGrowth growth = new ClusterGrowth(cluster, missing);
        cluster.with(settings);
        // A rack in the settings wins over the one that a new broker was given.
        return growth.create().with(settings);
    }

    /** A cluster's ports and security are fixed when it is created. */
    private void requireSame(LocalCluster cluster) {
        if (secure && !cluster.isSecure()) {
            throw new CommandException(cluster.dir() + " holds a cluster that was created without --secure; choose"
                    + " another --dir, or delete it with --clean");
        }
        LocalBroker first = cluster.brokers().get(0);
        int port = first.address().port() - first.id() + 1;
        if (basePort != null && basePort != port) {
            throw new CommandException(cluster.dir() + " holds a cluster of " + ClusterCommand.count(cluster)
                    + " from port " + port + "; choose another --dir, or delete it with --clean");
        }
    }

    /** Starts the brokers and returns the cluster, without those that turn out to be decommissioned. */
    private LocalCluster start(LocalCluster planned) throws IOException, InterruptedException {
        Path script = ClusterCommand.home().resolve("bin").resolve("flotilla");
        long begin = System.nanoTime();
        Set<Integer> announced = new HashSet<>();
        LocalCluster cluster = planned;
        while (true) {
            try {
                cluster.start(script, heap, START_TIMEOUT_MS, broker -> {
                    if (announced.add(broker.id())) {
                        out().printf(
                                        "  broker %d  %s%s  ready after %.1f s%n",
                                        broker.id(),
                                        broker.address(),
                                        broker.rack().map(rack -> "  " + rack).orElse(""),
                                        (System.nanoTime() - begin) / 1e9);
                    }
                });
                return cluster;
            } catch (LocalClusterException e) {
                // While the whole cluster was down, nobody could say that this broker is no longer part of it.
                LocalCluster current = LocalMembers.open(cluster.dir());
                if (current.brokers().size() == cluster.brokers().size()) {
                    throw e;
                }
                cluster = current;
            }
        }
    }

    private Map<String, String> settings() {
        Map<String, String> settings = new LinkedHashMap<>();
        for (String assignment : assignments) {
            String[] parts = assignment.split("=", 2);
            if (parts.length < 2 || parts[0].isBlank()) {
                throw new ParameterException(spec.commandLine(), "--set takes NAME=VALUE");
            }
            settings.put(parts[0].strip(), parts[1].strip());
        }
        return new Usage(spec).plain(settings);
    }

    /** Ready brokers know themselves; a cluster is up when they know each other. */
    private void awaitMembers(LocalCluster cluster, boolean isNew) throws InterruptedException {
        if (!cluster.isSecure() && !cluster.brokers().get(0).isPlaintext()) {
            return;
        }
        // A new cluster creates its first user moments after its brokers are ready.
        for (int attempts = isNew ? FIRST_LOGIN_ATTEMPTS : 1; ; attempts--) {
            try (KafkaClient client = LocalMembers.connect(cluster, START_TIMEOUT_MS)) {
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
    private void warnOfAdminFile(@Nullable String problem) {
        spec.commandLine().getErr().println("flotilla: the brokers are ready, but " + problem);
    }

    private void printReady(LocalCluster cluster) {
        PrintWriter out = out();
        out.println();
        out.println("Flotilla is ready: bootstrap.servers=" + cluster.bootstrap());
        printAddresses(cluster);
        if (cluster.isSecure()) {
            out.println("Clients need SASL_SSL and ACLs. They must trust " + cluster.caFile());
            out.println("The super user's client properties are in " + cluster.adminFile());
        }
        out.println();
        out.println("Try:");
        // These commands name their cluster already.
        PrintWriter verbatim = HumanWriter.forDocument(out);
        FirstSteps.of(cluster, Hints.isClusterPreselected(spec), parent.dirOption())
                .forEach(line -> verbatim.println("  " + Escapes.line(line)));
    }

    /** Every broker serves the same, so the others still show the cluster when the first is down. */
    private void printAddresses(LocalCluster cluster) {
        printUrls("Console", cluster, LocalBroker::consoleUrl);
        printUrls("Schema registry", cluster, LocalBroker::registryUrl);
    }

    private void printUrls(String what, LocalCluster cluster, Function<LocalBroker, Optional<String>> url) {
        List<String> urls = cluster.brokers().stream()
                .flatMap(broker -> url.apply(broker).stream())
                .toList();
        if (!urls.isEmpty()) {
            String others = String.join(", ", urls.subList(1, urls.size()));
            out().println(what + ": " + urls.get(0) + (others.isEmpty() ? "" : " (also " + others + ")"));
        }
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
