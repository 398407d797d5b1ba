package io.flotilla.broker.config;

import io.flotilla.broker.config.listeners.ListenerProperties;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.read.IgnoredSettings;
import io.flotilla.broker.config.read.PropertyFile.Entry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Turns the environment of a container into properties: {@code FLOTILLA_*}, and {@code KAFKA_*} and {@code CLUSTER_ID} as the images of
 * Apache Kafka and Confluent read them. Used once.
 */
@NullMarked
final class ContainerEnvironment {
    private static final String FLOTILLA = "FLOTILLA_";
    private static final String KAFKA = "KAFKA_";
    private static final String LISTENERS = ListenerProperties.LISTENERS.name();
    private static final String ADVERTISED = ListenerProperties.ADVERTISED_LISTENERS.name();

    /** Variables that the scripts and commands read, and those that describe an image. */
    private static final Pattern NOT_A_PROPERTY =
            Pattern.compile("FLOTILLA_(HEAP|OPTS|NO_BUILD|BOOTSTRAP|COMMAND_CONFIG|REGISTRY)"
                    + "|KAFKA_(HEAP_OPTS|LOG4J_ROOT_LOGLEVEL|VERSION|HOME)");

    /** Kubernetes and Docker links describe each service whose name starts with flotilla or kafka in such variables. */
    private static final Pattern SERVICE_LINK =
            Pattern.compile(".*_(SERVICE_HOST|SERVICE_PORT.*|PORT_[0-9].*)|FLOTILLA(_.*)?_PORT");

    private static final Pattern KAFKA_LAUNCHER = Pattern.compile("KAFKA_((.*_)?OPTS|JMX_.*|(TOOLS_)?LOG4J_.*)");
    private static final Pattern SECURITY = Pattern.compile(".*(SSL|TLS|SASL|JAAS|AUTH|PASSWORD|SECUR).*");
    private static final Pattern ONE_PLAINTEXT_LISTENER = Pattern.compile("\\s*PLAINTEXT://[^,]*");

    private final SortedMap<String, String> variables;
    private final IgnoredSettings ignored;
    private final KafkaVariables kafkaVariables;
    private final Map<String, Entry> entries = new LinkedHashMap<>();

    ContainerEnvironment(Map<String, String> variables, IgnoredSettings ignored, KafkaVariables kafkaVariables) {
        this.kafkaVariables = kafkaVariables;
        this.variables = new TreeMap<>(variables);
        this.ignored = ignored;
    }

    /** Returns what the variables set; {@code FLOTILLA_*} wins over {@code KAFKA_*}, and that over {@code CLUSTER_ID}. */
    List<Entry> entries() {
        String clusterId = variables.getOrDefault("CLUSTER_ID", "");
        if (!clusterId.isEmpty()) {
            add(BrokerProperties.CLUSTER_ID.name(), clusterId, "CLUSTER_ID");
        }
        for (String prefix : List.of(KAFKA, FLOTILLA)) {
            variables.forEach((variable, value) -> {
                if (variable.startsWith(prefix) && isProperty(variable, value)) {
                    add(propertyName(variable), value, variable);
                }
            });
        }
        return List.copyOf(entries.values());
    }

    /** Returns the property that a variable stands for: {@code _} is a dot, {@code __} an underscore and {@code ___} a dash. */
    static String propertyName(String variable) {
        return variable.replaceFirst("^(KAFKA_(CFG_)?|FLOTILLA_)", "")
                .toLowerCase(Locale.ROOT)
                .replace('_', '.')
                .replace("...", "-")
                .replace("..", "_");
    }

    private boolean isProperty(String variable, String value) {
        if (NOT_A_PROPERTY.matcher(variable).matches()
                || SERVICE_LINK.matcher(variable).matches()
                || (variable.endsWith("_PORT") && value.contains("://"))) {
            return false;
        }
        if (KAFKA_LAUNCHER.matcher(variable).matches()) {
            ignored.add(variable, "only Kafka's start scripts read it");
            return false;
        }
        // Other programs use the KAFKA_ prefix too, so an unknown name is refused only if it looks like a typo or like
        // security.
        String name = propertyName(variable);
        if (variable.startsWith(KAFKA)
                && !SECURITY.matcher(variable).matches()
                && BrokerSettings.find(name) == null
                && BrokerSettings.nearest(name) == null) {
            ignored.add(variable, "not a broker setting");
            return false;
        }
        return true;
    }

    private void add(String name, String value, String variable) {
        if (!variable.startsWith(KAFKA)) {
            entries.put(name, Entry.literal(name, value, variable));
            return;
        }
        for (Entry line : kafkaVariables.read(variable, name, value)) {
            // A property's own variable wins over a further line of another variable.
            if (line.name().equals(name) || !entries.containsKey(line.name())) {
                entries.put(line.name(), line);
            }
        }
    }

    /** Adds the defaults of a container to what the file, the environment and the command line have set. */
    static void addDefaults(Map<String, Entry> set, String dataDirectory) {
        if (!set.containsKey(BrokerProperties.BROKER_ID.name())) {
            addDefault(set, BrokerProperties.NODE_ID.name(), "1");
        }
        addDefault(set, BrokerProperties.METRICS_LISTENER.name(), "0.0.0.0:9644");
        addDefault(set, BrokerProperties.LOG_DIR.name(), dataDirectory);
        Entry listeners = set.get(LISTENERS);
        Entry advertised = set.get(ADVERTISED);
        if (advertised == null || advertised.value().isBlank() || isSingleListener(advertised)) {
            addDefault(set, LISTENERS, "PLAINTEXT://:9092");
        } else {
            addDefault(set, LISTENERS, advertised.value().replaceAll("://[^,]*:", "://0.0.0.0:"));
        }
        if (listeners == null || isSingleListener(listeners)) {
            addDefault(set, ADVERTISED, "PLAINTEXT://localhost:9092");
        }
    }

    /** Whether port 9092 inside the container is implied. Kafka's images derive the port from the advertised one instead. */
    private static boolean isSingleListener(Entry entry) {
        return !entry.origin().startsWith(KAFKA)
                && ONE_PLAINTEXT_LISTENER.matcher(entry.value()).matches();
    }

    private static void addDefault(Map<String, Entry> set, String name, String value) {
        set.putIfAbsent(name, Entry.literal(name, value, "container default"));
    }
}
