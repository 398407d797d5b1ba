package io.flotilla.cli.options;

import io.flotilla.client.ClientException;
import io.flotilla.client.admin.OwnRegistry;
import io.flotilla.client.connection.ClientSecurity;
import io.flotilla.client.connection.KafkaClient;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The cluster a command talks to; mixed into every command that does. Kafka's name for the option works as well. */
public final class BootstrapOption {
    private static final long TIMEOUT_MS = 15_000;
    private static final String LOCAL_CLUSTER = "127.0.0.1:9092,127.0.0.1:9093,127.0.0.1:9094";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = {"-b", "--bootstrap", "--bootstrap-server"},
            paramLabel = "HOST:PORT,...",
            description = {
                "Brokers to connect to; the first that answers names the others.",
                "(default: bootstrap.servers of --command-config, else the environment's FLOTILLA_BOOTSTRAP, else 127.0.0.1:9092, 9093 and 9094)"
            })
    private String bootstrap;

    @Option(
            names = "--command-config",
            paramLabel = "FILE",
            defaultValue = "${env:FLOTILLA_COMMAND_CONFIG}",
            description = {
                "A Java client's properties, for TLS and SASL.",
                "(default: the environment's FLOTILLA_COMMAND_CONFIG)"
            })
    private String commandConfig;

    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    public KafkaClient connect() {
        return connect(failure -> false);
    }

    /** @param patience as {@link KafkaClient#connect(String, long, Predicate)} takes it */
    public KafkaClient connect(Predicate<ClientException> patience) {
        CommandConfig config = config();
        ClientSecurity security = config == null ? ClientSecurity.PLAINTEXT : config.security(this::warn);
        try {
            return KafkaClient.connect(bootstrap(config), security, TIMEOUT_MS, patience);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--bootstrap: " + e.getMessage());
        }
    }

    /** Returns the client properties with which a SCRAM user reaches this listener. */
    public Map<String, String> propertiesFor(String user, String password) {
        CommandConfig config = config();
        if (config == null || !config.usesScram()) {
            throw new ParameterException(
                    spec.commandLine(), "--out copies from --command-config, which must log in by SCRAM");
        }
        return config.forUser(bootstrap(config), user, password);
    }

    /** Returns the client properties with which a user of this listener reaches the cluster's schema registry, if this user can find it. */
    public Map<String, String> registryProperties(KafkaClient client) {
        CommandConfig config = config();
        try {
            return config == null
                    ? Map.of()
                    : config.forRegistry(OwnRegistry.urls(client, config.security(this::warn)));
        } catch (ClientException e) {
            return Map.of();
        }
    }

    /** A command may connect many times. */
    void warn(String warning) {
        if (warned.add(warning)) {
            spec.commandLine().getErr().println("warning: " + warning);
            spec.commandLine().getErr().flush();
        }
    }

    CommandConfig config() {
        return commandConfig == null || commandConfig.isEmpty() ? null : new CommandConfig(Path.of(commandConfig));
    }

    private String bootstrap(CommandConfig config) {
        if (bootstrap != null) {
            return bootstrap;
        }
        return config != null && config.bootstrap() != null
                ? config.bootstrap()
                : System.getenv().getOrDefault("FLOTILLA_BOOTSTRAP", LOCAL_CLUSTER);
    }
}
