package io.flotilla.cli.local;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.ConfigException;
import io.flotilla.broker.config.RegistryListener;
import io.flotilla.broker.config.listeners.SecurityProtocol;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.ConsoleProperties;
import io.flotilla.console.ConsoleSettings;
import io.flotilla.log.fs.JdkFileSystem;
import io.flotilla.log.fs.Permissions;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.HostPort;
import java.io.File;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * One broker of a local cluster: its directory with {@code server.properties}, {@code data} and {@code flotilla.log}, and
 * the process that runs from it, if any.
 */
public final class LocalBroker {
    private static final int HTTP_TIMEOUT_MS = 1_000;
    private static final String START = "start";
    private static final String DECOMMISSIONED = "decommissioned";

    private final int id;
    private final Path dir;
    private BrokerConfig config;
    private List<String> problems = List.of();

    /**
     * Opens a broker's directory, which holds at least its {@code server.properties}. When these are refused, the process can
     * still be found and stopped.
     */
    LocalBroker(int id, Path dir) {
        this.id = id;
        this.dir = dir;
        try {
            config = BrokerConfig.load(properties(), Map.of());
        } catch (ConfigException e) {
            problems = e.problems();
        } catch (IOException e) {
            problems = List.of(properties() + " cannot be read");
        }
    }

    public int id() {
        return id;
    }

    /** What is wrong in {@code server.properties}; empty when nothing is. */
    public List<String> problems() {
        return problems;
    }

    /** Where clients connect. */
    public HostPort address() {
        return config().advertised();
    }

    /** Its {@code broker.rack}; nothing if it has none. */
    public Optional<String> rack() {
        return Optional.ofNullable(config().get(BrokerProperties.BROKER_RACK));
    }

    public Path log() {
        return dir.resolve("flotilla.log");
    }

    /** Whether the cluster has ever registered this broker, as far as its data tells. */
    public boolean hasJoined() {
        try {
            return MetaProperties.read(new JdkFileSystem(), config().logDirs().get(0))
                    .map(MetaProperties::clusterId)
                    .isPresent();
        } catch (IOException e) {
            return false;
        }
    }

    boolean isDecommissioned() {
        return Files.exists(dir.resolve(DECOMMISSIONED));
    }

    void markDecommissioned() throws IOException {
        Files.writeString(
                dir.resolve(DECOMMISSIONED),
                "The cluster has removed this broker, so `flotilla cluster start` skips it.\n");
    }

    /** Whether {@link #address} accepts clients without TLS and SASL. */
    public boolean isPlaintext() {
        return config().listeners().interBroker().protocol() == SecurityProtocol.PLAINTEXT;
    }

    /** @throws ConfigException if the broker would refuse its file with these properties */
    boolean isChangedBy(Map<String, String> settings) throws IOException {
        BrokerConfig changed = BrokerConfig.load(properties(), settings);
        return config == null || !changed.explicit().equals(config.explicit());
    }

    /** Puts properties into the broker's file, and keeps its other lines. */
    void write(Map<String, String> settings) throws IOException {
        PropertyFiles.rewrite(properties(), PropertyFiles.read(properties()), settings);
    }

    HostPort metricsAddress() {
        return config().get(BrokerProperties.METRICS_LISTENER);
    }

    /** Where browsers connect; nothing if the console is off. */
    public Optional<String> consoleUrl() {
        return ConsoleSettings.of(config()).map(ConsoleSettings::url);
    }

    /** Where serializers connect; nothing if the schema registry is off. */
    public Optional<String> registryUrl() {
        return RegistryListener.of(config()).map(RegistryListener::localUrl);
    }

    Optional<HostPort> registryAddress() {
        return RegistryListener.of(config()).map(RegistryListener::bind);
    }

    Optional<HostPort> consoleAddress() {
        return Optional.ofNullable(config().get(ConsoleProperties.LISTENER));
    }

    BrokerConfig config() {
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
        return config;
    }

    Path properties() {
        return dir.resolve("server.properties");
    }

    /**
     * The running process: the one that was started with this broker's properties. Where there are several, as for a moment when a cluster
     * is started twice at once, the first one has the data, and the others end.
     */
    public Optional<ProcessHandle> process() {
        return ProcessHandle.allProcesses()
                .filter(this::runsThisBroker)
                .min(Comparator.comparing(
                        process -> process.info().startInstant().orElse(Instant.MAX)));
    }

    private boolean runsThisBroker(ProcessHandle process) {
        return propertiesOf(process)
                .filter(file -> isSameFile(file, properties()) || isMovedFrom(file))
                .isPresent();
    }

    /** A broker whose folder is moved under it must still be stopped. */
    private boolean isMovedFrom(Path file) {
        return !Files.exists(file)
                && Relocation.remembered(properties()).map(this::propertiesIn).equals(Optional.of(file));
    }

    /** The folder of another local cluster whose broker of this id runs at this broker's address, as that of a copy does. */
    Optional<Path> rival() {
        return ProcessHandle.allProcesses()
                .flatMap(process -> propertiesOf(process).stream())
                .filter(file -> !isSameFile(file, properties()))
                .map(file -> new LocalBroker(id, file.getParent()))
                .filter(other -> other.problems.isEmpty() && other.address().equals(address()))
                .map(LocalBroker::clusterDir)
                .findFirst();
    }

    /** The file that a process was started with, if it is the broker of this id in any local cluster. */
    private Optional<Path> propertiesOf(ProcessHandle process) {
        List<String> words = commandLine(process);
        String ending = File.separator + clusterDir().relativize(properties());
        return IntStream.range(1, words.size())
                .filter(i -> words.get(i - 1).equals(START) && words.get(i).endsWith(ending))
                .mapToObj(i -> Path.of(words.get(i)))
                .filter(Path::isAbsolute)
                .findFirst();
    }

    Path clusterDir() {
        return dir.getParent();
    }

    /** Where this broker's properties would be in another cluster folder. */
    Path propertiesIn(Path clusterDir) {
        return clusterDir.resolve(clusterDir().relativize(properties()));
    }

    /** Whether two paths are equal, or lead to one file through links. */
    static boolean isSameFile(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException e) {
            return false;
        }
    }

    private static List<String> commandLine(ProcessHandle process) {
        try {
            // ProcessHandle cuts long command lines short; the kernel's own file does not.
            return List.of(Files.readString(Path.of("/proc", Long.toString(process.pid()), "cmdline"))
                    .split("\0"));
        } catch (IOException e) {
            return List.of(process.info().arguments().orElse(new String[0]));
        }
    }

    /** True when the broker says that it serves. */
    public boolean ready() {
        try {
            URI uri = URI.create("http://" + metricsAddress() + "/health/ready");
            HttpURLConnection http = (HttpURLConnection) uri.toURL().openConnection();
            http.setConnectTimeout(HTTP_TIMEOUT_MS);
            http.setReadTimeout(HTTP_TIMEOUT_MS);
            try {
                return http.getResponseCode() == HttpURLConnection.HTTP_OK;
            } finally {
                http.disconnect();
            }
        } catch (IOException e) {
            return false;
        }
    }

    /** @throws LocalClusterException when another program holds a port that this broker needs */
    void requirePorts() {
        requireFree(id, config().listener());
        requireFree(id, metricsAddress());
        consoleAddress().ifPresent(address -> requireFree(id, address));
        registryAddress().ifPresent(address -> requireFree(id, address));
    }

    /** @throws LocalClusterException when another program holds a port that a broker needs */
    static void requireFree(int id, HostPort address) {
        try {
            new ServerSocket(address.port(), 1, InetAddress.getByName(address.host())).close();
        } catch (IOException e) {
            throw new LocalClusterException("port " + address.port() + " on " + address.host() + ", which broker " + id
                    + " needs, is in use: stop the program that holds it, or choose other ports with --base-port,"
                    + " and another --dir if this cluster was there before");
        }
    }

    /**
     * Starts the broker, detached: it outlives this process and its terminal.
     *
     * @param script bin/flotilla, which knows how a broker's JVM is run
     * @param heap for the JVM, as {@code 512m}; null for FLOTILLA_HEAP, or else 512m
     * @param allWereStopped whether no broker of the cluster was running, so that this one may migrate an old release's data
     */
    Process spawn(Path script, String heap, boolean allWereStopped) throws IOException {
        Permissions.closeToOthers(dir);
        Relocation.remember(this);
        ProcessBuilder builder = new ProcessBuilder(
                OwnSession.program(), script.toString(), START, properties().toString());
        if (allWereStopped) {
            builder.command()
                    .addAll(List.of(
                            "--override", BrokerProperties.OFFLINE_UPGRADE_FORMAT.name() + "=" + FormatGate.FLOOR));
        }
        builder.environment().put("FLOTILLA_NO_BUILD", "1");
        if (heap != null) {
            builder.environment().put("FLOTILLA_HEAP", heap);
        } else if (builder.environment().getOrDefault("FLOTILLA_HEAP", "").isEmpty()) {
            // The script would size each broker as if it had the machine to itself.
            builder.environment().put("FLOTILLA_HEAP", "512m");
        }
        builder.redirectInput(new File("/dev/null"))
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                .redirectErrorStream(true);
        return builder.start();
    }

    /** The last lines of the broker's log, for a message about why it did not start. */
    List<String> logTail(int lines) {
        try {
            List<String> all = Files.readAllLines(log());
            return all.subList(Math.max(0, all.size() - lines), all.size());
        } catch (IOException e) {
            return List.of();
        }
    }
}
