package io.flotilla.cli.local;

import io.flotilla.broker.config.ConfigException;
import io.flotilla.client.admin.OwnRegistry;
import io.flotilla.wire.frame.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The brokers under one directory, {@code DIR/broker-1} and so on. Once made, what they are is said by their files. */
public final class LocalCluster {
    /** Metrics ports lie this far above the Kafka ports: 9644 for 9092. */
    public static final int METRICS_OFFSET = 552;

    /** A broker's console is this many ports above its clients: 9744 for 9092. */
    public static final int CONSOLE_OFFSET = 652;

    /** A broker's schema registry is this many ports below its clients: 8081 for 9092. */
    public static final int REGISTRY_OFFSET = 1_011;

    /** More on one machine only cost memory: five already survive two failures. */
    public static final int MAX_BROKERS = 7;

    /** The ids of decommissioned brokers are not used again. */
    static final int MAX_ID = 99;

    static final String HOST = "127.0.0.1";
    static final String CONSOLE = "console.listener";
    static final String VOTERS = "controller.quorum.voters";

    private static final List<String> PER_BROKER = List.of(
            "node.id",
            "broker.id",
            "listeners",
            "advertised.listeners",
            "metrics.listener",
            CONSOLE,
            OwnRegistry.LISTENER,
            "log.dir",
            "log.dirs",
            "logging.file");

    private static final long POLL_MS = 50;
    private static final int LOG_LINES = 5;

    private final Path dir;
    private final List<LocalBroker> all;
    private final List<LocalBroker> brokers;

    private LocalCluster(Path dir, List<LocalBroker> all) {
        this.dir = dir;
        this.all = List.copyOf(all);
        this.brokers = all.stream().filter(broker -> !broker.isDecommissioned()).toList();
    }

    /** Opens what is in a directory; a cluster without brokers when nothing is. */
    public static LocalCluster open(Path dir) {
        Path absolute = dir.toAbsolutePath().normalize();
        List<LocalBroker> brokers = new ArrayList<>();
        for (int id = 1; id <= MAX_ID; id++) {
            Path brokerDir = brokerDir(absolute, id);
            if (Files.exists(brokerDir.resolve("server.properties"))) {
                brokers.add(new LocalBroker(id, brokerDir));
            }
        }
        return new LocalCluster(absolute, brokers);
    }

    /**
     * Checks the ports of a cluster that is to be made, so that others can be chosen as long as there is none.
     *
     * @throws LocalClusterException when another program holds one of them
     */
    public static void requirePorts(int count, int basePort) {
        for (int id = 1; id <= count; id++) {
            int port = basePort + id - 1;
            LocalBroker.requireFree(id, new HostPort(HOST, port));
            LocalBroker.requireFree(id, new HostPort(HOST, port + METRICS_OFFSET));
            LocalBroker.requireFree(id, new HostPort(HOST, port + CONSOLE_OFFSET));
        }
    }

    /** Writes the directories of a new cluster on loopback, with ports counting up from {@code basePort}. */
    public static LocalCluster create(Path dir, int count, int basePort) throws IOException {
        return new ClusterPlan(dir, count, basePort, false, Map.of()).create();
    }

    /** @throws ConfigException for a property in which brokers must differ */
    public static void requireShared(Map<String, String> settings, int count) {
        List<String> problems = PER_BROKER.stream()
                .filter(name -> count > 1 && settings.containsKey(name))
                .filter(name ->
                        !(List.of(CONSOLE, OwnRegistry.LISTENER).contains(name) && "".equals(settings.get(name))))
                .map(name -> "--set " + name + ": each broker needs its own value; edit the server.properties files")
                .toList();
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
    }

    /**
     * Writes properties to all brokers' files, or to none, and returns the changed cluster.
     *
     * @throws ConfigException if a broker would refuse them
     * @throws LocalClusterException if they would change a broker that runs
     */
    public LocalCluster with(Map<String, String> settings) throws IOException {
        if (settings.isEmpty()) {
            return this;
        }
        requireShared(settings, brokers.size());
        List<LocalBroker> changed = new ArrayList<>();
        for (LocalBroker broker : brokers) {
            if (broker.isChangedBy(settings)) {
                if (broker.process().isPresent()) {
                    throw new LocalClusterException("--set would change broker " + broker.id()
                            + ", which is running; stop the cluster first: flotilla cluster stop");
                }
                changed.add(broker);
            }
        }
        for (LocalBroker broker : changed) {
            broker.write(settings);
        }
        return open(dir);
    }

    /**
     * Turns the schema registry on in the files of the brokers that lack it, and returns the changed cluster.
     *
     * @throws LocalClusterException if one of them runs, or a port is taken; nothing is changed then
     */
    public LocalCluster withSchemaRegistry() throws IOException {
        Map<LocalBroker, Map<String, String>> changes = new LinkedHashMap<>();
        for (LocalBroker broker : brokers) {
            if (broker.registryAddress().isEmpty()) {
                if (broker.process().isPresent()) {
                    throw new LocalClusterException("broker " + broker.id()
                            + " runs without the schema registry; stop the cluster first: flotilla cluster stop");
                }
                HostPort address =
                        freeRegistryAddress(broker.id(), broker.address().port());
                changes.put(broker, Map.of(OwnRegistry.LISTENER, address.toString()));
            }
        }
        for (Map.Entry<LocalBroker, Map<String, String>> change : changes.entrySet()) {
            change.getKey().write(change.getValue());
        }
        return open(dir);
    }

    /** Returns where the schema registry of a broker with this client port listens, or throws {@link LocalClusterException}. */
    public static HostPort freeRegistryAddress(int id, int clientPort) {
        if (clientPort <= REGISTRY_OFFSET) {
            throw new LocalClusterException("--schema-registry needs a --base-port above " + REGISTRY_OFFSET);
        }
        HostPort address = new HostPort(HOST, clientPort - REGISTRY_OFFSET);
        LocalBroker.requireFree(id, address);
        return address;
    }

    /** Marks brokers so that they are not started again, drops them from the others' files, and returns the smaller cluster. Their data stays. */
    public LocalCluster withDecommissioned(List<LocalBroker> removed) throws IOException {
        if (removed.isEmpty()) {
            return this;
        }
        for (LocalBroker broker : removed) {
            broker.markDecommissioned();
        }
        LocalCluster smaller = open(dir);
        for (LocalBroker broker : smaller.brokers) {
            broker.write(Map.of(VOTERS, smaller.voters()));
        }
        return open(dir);
    }

    /** A value for {@code controller.quorum.voters}: the brokers that have joined, or those that will found the cluster. */
    String voters() {
        List<LocalBroker> joined =
                brokers.stream().filter(LocalBroker::hasJoined).toList();
        Map<Integer, HostPort> voters =
                new TreeMap<>(joined.isEmpty() ? brokers.get(0).config().voters() : Map.of());
        joined.forEach(broker -> voters.put(broker.id(), broker.address()));
        return voters.entrySet().stream()
                .map(voter -> voter.getKey() + "@" + voter.getValue())
                .collect(Collectors.joining(","));
    }

    int highestId() {
        return all.get(all.size() - 1).id();
    }

    /** Whether the cluster was created with {@code --secure}. */
    public boolean isSecure() {
        return all.stream()
                .anyMatch(broker -> Files.exists(brokerDir(dir, broker.id()).resolve(LocalSecurity.KEY_FILE)));
    }

    /** The client properties of a secure cluster's super user. */
    public Path adminFile() {
        return dir.resolve(LocalSecurity.ADMIN_FILE);
    }

    /** The certificate of a secure cluster's authority. */
    public Path caFile() {
        return dir.resolve(LocalSecurity.CA_FILE);
    }

    static Path brokerDir(Path dir, int id) {
        return dir.resolve("broker-" + id);
    }

    public Path dir() {
        return dir;
    }

    /** The brokers that the cluster has removed, by id. */
    public List<LocalBroker> decommissioned() {
        return all.stream().filter(broker -> !brokers.contains(broker)).toList();
    }

    /** By id, without the decommissioned ones. */
    public List<LocalBroker> brokers() {
        return brokers;
    }

    /** For clients' {@code bootstrap.servers}. */
    public String bootstrap() {
        return brokers.stream().map(broker -> broker.address().toString()).collect(Collectors.joining(","));
    }

    /** @throws ConfigException with everything that is wrong in the brokers' properties */
    public void requireValid() {
        List<String> problems =
                brokers.stream().flatMap(broker -> broker.problems().stream()).toList();
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
    }

    /** @throws LocalClusterException if this cluster is stopped and another local one, such as its copy, answers at its addresses */
    public void requireOwnAddresses() {
        if (!running().isEmpty()) {
            return;
        }
        for (LocalBroker broker : brokers) {
            broker.rival().ifPresent(other -> {
                throw new LocalClusterException("the cluster in " + dir + " is not running, and the one in " + other
                        + " uses its address " + broker.address() + "; stop that one first");
            });
        }
    }

    /** Brokers that have a process, ready or not. */
    public List<LocalBroker> running() {
        return brokers.stream().filter(broker -> broker.process().isPresent()).toList();
    }

    /**
     * Starts the brokers that do not run and waits until all are ready.
     *
     * @param script bin/flotilla
     * @param heap of each broker, or null for the default
     * @param onReady hears of each broker as it becomes ready
     * @throws LocalClusterException when a port is taken, a broker ends, or the time is over; brokers that run stay
     */
    public void start(Path script, String heap, long timeoutMs, Consumer<LocalBroker> onReady)
            throws IOException, InterruptedException {
        requireOwnAddresses();
        List<LocalBroker> down = new ArrayList<>(brokers);
        down.removeAll(running());
        down.forEach(LocalBroker::requirePorts);
        Map<LocalBroker, Process> spawned = new LinkedHashMap<>();
        for (LocalBroker broker : down) {
            spawned.put(broker, broker.spawn(script, heap, down.equals(brokers)));
        }
        List<LocalBroker> waiting = new ArrayList<>(brokers);
        boolean done = await(timeoutMs, () -> {
            spawned.forEach(LocalCluster::requireAlive);
            waiting.removeIf(broker -> {
                boolean ready = broker.ready();
                if (ready) {
                    onReady.accept(broker);
                }
                return ready;
            });
            return waiting.isEmpty();
        });
        if (!done) {
            throw new LocalClusterException(names(waiting) + " not ready after " + timeoutMs / 1000 + " s; look into "
                    + waiting.get(0).log() + ", and stop the cluster with `flotilla cluster stop`");
        }
    }

    private static void requireAlive(LocalBroker broker, Process process) {
        if (!process.isAlive()) {
            throw new LocalClusterException("broker " + broker.id() + " ended with exit code " + process.exitValue()
                    + "; the end of " + broker.log() + ":\n"
                    + broker.logTail(LOG_LINES).stream()
                            .map(line -> "  " + line)
                            .collect(Collectors.joining("\n")));
        }
    }

    /**
     * Asks all brokers to stop, waits, and kills those that did not.
     *
     * @param onKill hears of each broker that had to be killed
     */
    public void stop(long timeoutMs, Consumer<LocalBroker> onKill) throws InterruptedException {
        Map<LocalBroker, ProcessHandle> processes = new LinkedHashMap<>();
        for (LocalBroker broker : all) {
            Optional<ProcessHandle> process = broker.process();
            process.ifPresent(handle -> processes.put(broker, handle));
        }
        processes.values().forEach(ProcessHandle::destroy);
        await(timeoutMs, () -> processes.values().stream().noneMatch(ProcessHandle::isAlive));
        processes.forEach((broker, process) -> {
            if (process.isAlive()) {
                onKill.accept(broker);
                process.destroyForcibly();
            }
        });
        await(timeoutMs, () -> processes.values().stream().noneMatch(ProcessHandle::isAlive));
    }

    /** Deletes the brokers' directories and a secure cluster's two files, nothing else. The brokers must not run. */
    public static void delete(Path dir) throws IOException {
        LocalCluster cluster = open(dir);
        if (cluster.isSecure()) {
            Files.deleteIfExists(cluster.adminFile());
            Files.deleteIfExists(cluster.caFile());
        }
        for (int id = 1; id <= MAX_ID; id++) {
            Path brokerDir = brokerDir(dir.toAbsolutePath().normalize(), id);
            if (!Files.exists(brokerDir)) {
                continue;
            }
            List<Path> paths;
            try (Stream<Path> walk = Files.walk(brokerDir)) {
                paths = walk.sorted(Comparator.reverseOrder()).toList();
            }
            for (Path path : paths) {
                Files.delete(path);
            }
        }
    }

    /** "broker 2 is", "brokers 1, 3 are". */
    private static String names(List<LocalBroker> brokers) {
        String ids =
                brokers.stream().map(broker -> Integer.toString(broker.id())).collect(Collectors.joining(", "));
        return brokers.size() == 1 ? "broker " + ids + " is" : "brokers " + ids + " are";
    }

    /** True as soon as the condition holds; false when the time is over. */
    private static boolean await(long timeoutMs, BooleanSupplier condition) throws InterruptedException {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start) > timeoutMs) {
                return false;
            }
            Thread.sleep(POLL_MS);
        }
        return true;
    }
}
