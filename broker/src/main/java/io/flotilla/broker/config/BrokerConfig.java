package io.flotilla.broker.config;

import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.config.listeners.Listeners;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.MirrorLinkProperties;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.PropertyFile;
import io.flotilla.broker.config.read.UnreadableFileException;
import io.flotilla.wire.frame.HostPort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The properties one broker runs with, checked one by one and against each other. Immutable; safe to share between threads.
 * Reading a property is a map lookup: keep what a hot path needs in a field.
 */
public final class BrokerConfig {

    private final SortedMap<String, String> texts;
    private final SortedMap<String, String> shown;
    private final SortedMap<String, String> derived;
    private final SortedMap<String, Object> values;
    private final Listeners listeners;
    private final Optional<String> warning;
    private final Optional<String> firstStartProblem;

    /** Takes values that {@link ConfigReader} has checked. */
    BrokerConfig(
            SortedMap<String, String> texts,
            SortedMap<String, String> shown,
            SortedMap<String, String> derived,
            SortedMap<String, Object> values,
            Listeners listeners,
            Optional<String> warning,
            Optional<String> firstStartProblem) {
        this.texts = Collections.unmodifiableSortedMap(texts);
        this.shown = Collections.unmodifiableSortedMap(shown);
        this.derived = Collections.unmodifiableSortedMap(derived);
        this.values = values;
        this.listeners = listeners;
        this.warning = warning;
        this.firstStartProblem = firstStartProblem;
    }

    /**
     * Reads a properties file.
     *
     * @param overrides replace what the file says
     * @throws ConfigException when anything in it is refused; names every problem, with file and line
     * @throws IOException when the file cannot be read
     */
    public static BrokerConfig load(Path file, Map<String, String> overrides) throws IOException {
        return new ConfigReader(file.toString())
                .file(entries(file))
                .overrides(overrides)
                .finish();
    }

    /**
     * Reads the properties of a container: overrides win over the environment, that over the file, and that over a container's
     * defaults. Throws what {@link #load} throws.
     *
     * @param dataDirectory the default of {@code log.dir}
     */
    public static BrokerConfig loadInContainer(
            Path file, Map<String, String> environment, Map<String, String> overrides, String dataDirectory)
            throws IOException {
        return new ConfigReader(file.toString())
                .file(entries(file))
                .environment(environment)
                .overrides(overrides)
                .containerDefaults(dataDirectory)
                .finish();
    }

    private static List<PropertyFile.Entry> entries(Path file) throws IOException {
        try {
            return PropertyFile.read(file);
        } catch (UnreadableFileException e) {
            throw new ConfigException(List.of(e.getMessage()));
        }
    }

    /**
     * Takes properties from a program.
     *
     * @throws ConfigException when any is refused
     */
    public static BrokerConfig of(Map<String, String> properties) {
        return new ConfigReader("configuration").overrides(properties).finish();
    }

    /** Returns this configuration with the defaults that follow from the machine. */
    public BrokerConfig on(Machine machine) {
        SortedMap<String, String> allDerived = new TreeMap<>(derived);
        SortedMap<String, Object> allValues = new TreeMap<>(values);
        machine.defaults(this).forEach((property, value) -> {
            if (explicit(property) == null) {
                allDerived.put(property.name(), value.toString());
                allValues.put(property.name(), value);
            }
        });
        return new BrokerConfig(texts, shown, allDerived, allValues, listeners, warning, firstStartProblem);
    }

    /** The value that counts: the one set, else the default, else null. */
    @SuppressWarnings("unchecked") // only values parsed by the property itself are put under its name
    public <T> T get(Property<T> property) {
        Object value = values.get(property.name());
        return value == null ? property.defaultValue() : (T) value;
    }

    /** The text somebody set, or null while the default counts. */
    public String explicit(Property<?> property) {
        return texts.get(property.name());
    }

    /** What was set, by name. */
    public SortedMap<String, String> explicit() {
        return texts;
    }

    /** Like {@link #explicit()}, with a config provider's reference in place of each value that may be a secret. Passwords still need hiding. */
    public SortedMap<String, String> shown() {
        return shown;
    }

    /** Defaults that follow from other properties or the {@linkplain #on machine}, by name. */
    public SortedMap<String, String> derivedDefaults() {
        return derived;
    }

    /** One line that names the settings that have no effect or may not mean what they seem to, if there are any. */
    public Optional<String> warning() {
        return warning;
    }

    /** Why a broker without data must not start with these properties. One with data has served with them, and only warns. */
    public Optional<String> firstStartProblem() {
        return firstStartProblem;
    }

    public int nodeId() {
        return get(BrokerProperties.NODE_ID);
    }

    public Listeners listeners() {
        return listeners;
    }

    /** The names of the links that this broker has properties for. */
    public List<String> mirrorLinks() {
        return MirrorLinkProperties.links(values.keySet());
    }

    /** The properties behind {@code mirror.link.NAME.}; all are unset for a link that this broker lacks. */
    public ListenerSettings mirrorLink(String name) {
        return MirrorLinkProperties.settings(name, values);
    }

    /** Where the inter-broker listener accepts connections; port 0 lets the system choose, for tests. */
    public HostPort listener() {
        return listeners.interBroker().bind();
    }

    /** The address that the inter-broker listener advertises. */
    public HostPort advertised() {
        return listeners.interBroker().advertised();
    }

    /**
     * The brokers that the cluster starts with, by node id; this one alone when nothing was configured. Others may have joined
     * since.
     */
    public SortedMap<Integer, HostPort> voters() {
        SortedMap<Integer, HostPort> voters = get(BrokerProperties.VOTERS);
        if (voters != null) {
            return voters;
        }
        return Collections.unmodifiableSortedMap(new TreeMap<>(Map.of(nodeId(), advertised())));
    }

    /** Whether no other broker votes on the cluster metadata, as far as the properties tell. */
    public boolean isOnlyVoter() {
        return voters().keySet().equals(Set.of(nodeId()));
    }

    /** Directories for data, at least one. */
    public List<Path> logDirs() {
        return logDirs(get(BrokerProperties.LOG_DIRS), get(BrokerProperties.LOG_DIR));
    }

    /** Resolves {@code log.dirs}, or {@code log.dir} if that is null. */
    static List<Path> logDirs(List<String> dirs, String dir) {
        List<String> names = dirs == null ? List.of(dir) : dirs;
        return names.stream()
                .map(name -> Path.of(name).toAbsolutePath().normalize())
                .toList();
    }

    /** Number of event loops; at least one. */
    public int eventLoops() {
        int configured = get(BrokerProperties.NUM_NETWORK_THREADS);
        return configured > 0
                ? configured
                : Machine.eventLoops(Runtime.getRuntime().availableProcessors());
    }
}
