package io.flotilla.cli.options;

import io.flotilla.cli.local.LocalCluster;
import io.flotilla.client.ClientException;
import io.flotilla.client.admin.OwnRegistry;
import io.flotilla.client.connection.ClientSecurity;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.preview.ClusterName;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Chooses a cluster by options, variables and profiles, and connects to it. Only the commands under {@code flotilla cluster}, which inherit
 * {@code --dir}, use this class itself; the others use {@link BootstrapOption}.
 */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public sealed class ConnectionOptions permits BootstrapOption {
    public static final long TIMEOUT_MS = 15_000;

    private static final String BOOTSTRAP_VARIABLE = "FLOTILLA_BOOTSTRAP";
    private static final String CONFIG_VARIABLE = "FLOTILLA_COMMAND_CONFIG";

    /** The variables that choose a cluster or its registry without a profile. */
    static final List<String> VARIABLES = List.of(BOOTSTRAP_VARIABLE, CONFIG_VARIABLE, Registries.VARIABLE);

    private static final String LOCAL_CLUSTER = "127.0.0.1:9092,127.0.0.1:9093,127.0.0.1:9094";
    private static final String DEFAULT_ORIGIN = "the default of --bootstrap";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = {"-b", "--bootstrap", "--bootstrap-server"},
            paramLabel = "HOST:PORT,...",
            description = {
                "Brokers to connect to; the first that answers names the others.",
                "(default: bootstrap.servers of --command-config, else the environment's FLOTILLA_BOOTSTRAP, else the profile's, else 127.0.0.1:9092, 9093 and 9094)"
            })
    private @Nullable String bootstrap;

    @Option(
            names = "--command-config",
            paramLabel = "FILE",
            description = {
                "A Java or librdkafka client's properties, for TLS and SASL.",
                "(default: the environment's FLOTILLA_COMMAND_CONFIG)"
            })
    private @Nullable String commandConfig;

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            description = {
                "Connect as this profile says.",
                "(default, if nothing else names a cluster: the environment's FLOTILLA_PROFILE, else the one of `flotilla profile use`)"
            })
    private @Nullable String profile;

    private @Nullable Path dir;

    /** Chosen once, so that all connections of a command go to one cluster. */
    private @Nullable Target target;

    private final Set<String> printed = ConcurrentHashMap.newKeySet();

    /** Chooses the local cluster in a directory, unless that is null. */
    public void setDir(@Nullable Path dir) {
        this.dir = dir;
    }

    public KafkaClient connect() {
        return connect(failure -> false);
    }

    /** Connects with the patience that {@link KafkaClient#connect(String, long, Predicate)} takes. */
    public KafkaClient connect(Predicate<ClientException> patience) {
        CommandConfig config = config();
        announce("the cluster at " + target().bootstrap(), chooser());
        ClientSecurity security = config == null ? ClientSecurity.PLAINTEXT : config.security(this::warn);
        try {
            KafkaClient client = KafkaClient.connect(target().bootstrap(), security, TIMEOUT_MS, patience);
            client.brokers().onMissingPart(this::warn);
            return client;
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), target().origin() + ": " + e.getMessage());
        } catch (ClientException e) {
            if (target().isProfile() && !e.isAuthenticationFailure()) {
                throw ClientException.fatal(e.getMessage() + "\nthe address comes from " + target().origin());
            }
            throw e;
        }
    }

    /** Names the cluster of a client that these options connected. */
    public ClusterName name(KafkaClient client) {
        CommandConfig config = config();
        ClusterName found = ClusterName.of(client);
        String address = target().origin().equals(DEFAULT_ORIGIN) ? found.address() : target().bootstrap();
        return new ClusterName(config == null ? null : config.profile(), found.id(), address);
    }

    /** Returns the confirmation for a loss in that cluster. */
    public Confirmation confirmation(KafkaClient client) {
        return new Confirmation(spec, () -> "cluster " + name(client));
    }

    /** Whether an option, a variable or a profile names brokers, and none of them belongs to this local cluster. */
    public boolean namesOtherThan(LocalCluster local) {
        if (dir != null) {
            requireDirAlone();
            return false;
        }
        List<String> named = List.of(target().bootstrap().split("\\s*,\\s*", -1));
        return !target().origin().equals(DEFAULT_ORIGIN)
                && local.brokers().stream()
                        .filter(broker -> broker.problems().isEmpty())
                        .noneMatch(broker -> named.contains(broker.address().toString()));
    }

    /** Returns the client properties with which a SCRAM user reaches this listener. */
    public Map<String, String> propertiesFor(String user, String password) {
        CommandConfig config = config();
        if (config == null || !config.usesScram()) {
            throw new ParameterException(
                    spec.commandLine(), "--out copies from --command-config, which must log in by SCRAM");
        }
        return config.forUser(target().bootstrap(), user, password);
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

    /** Names what a command is about to change, unless {@code chooser}, a profile or a variable, is null. */
    void announce(String what, @Nullable String chooser) {
        if (chooser != null && Effects.mayChange(spec)) {
            printOnce("Using " + what + ", from " + chooser);
        }
    }

    /** The profile or variable that gave the address; null if an option or the default did. */
    private @Nullable String chooser() {
        CommandConfig config = config();
        if (bootstrap == null && config != null && config.bootstrap() != null) {
            return configChooser();
        }
        return target().origin().equals(BOOTSTRAP_VARIABLE) ? BOOTSTRAP_VARIABLE : null;
    }

    /** The profile or variable that gave {@link #config}; null if an option did. */
    @Nullable
    String configChooser() {
        if (target().isProfile()) {
            return target().origin();
        }
        return dir == null && commandConfig == null ? CONFIG_VARIABLE : null;
    }

    void warn(String warning) {
        printOnce("warning: " + warning);
    }

    /** A command may connect many times. */
    private void printOnce(String line) {
        if (printed.add(line)) {
            spec.commandLine().getErr().println(line);
            spec.commandLine().getErr().flush();
        }
    }

    @Nullable
    CommandConfig config() {
        return target().config();
    }

    /** Whether {@code --dir} chose the cluster, so that no variable applies. */
    boolean isLocal() {
        return dir != null;
    }

    private Target target() {
        if (target == null) {
            target = choose();
        }
        return target;
    }

    /** A profile applies whole or not at all, so its credentials go only to its own address. */
    private Target choose() {
        Usage usage = new Usage(spec);
        if (dir != null) {
            requireDirAlone();
            Target local = Target.local(dir);
            LocalCluster.open(dir).requireOwnAddresses();
            return local;
        }
        Environment environment = Environment.of(spec);
        String file = commandConfig == null ? environment.variable(CONFIG_VARIABLE) : commandConfig;
        String variable = environment.variable(BOOTSTRAP_VARIABLE);
        if (bootstrap == null && file.isEmpty() && variable.isEmpty()) {
            Profiles profiles = new Profiles(environment);
            String name = profile == null ? profiles.current() : profile;
            if (profile != null || !name.isEmpty()) {
                CommandConfig config = profiles.read(name);
                return new Target(config.property(CommandConfig.BOOTSTRAP), "the profile " + name, config);
            }
        }
        // Either guess might change the wrong cluster.
        usage.require(
                profile == null,
                "--profile goes with none of --bootstrap, --command-config and the variables FLOTILLA_BOOTSTRAP and"
                        + " FLOTILLA_COMMAND_CONFIG; remove the one that is set.");
        CommandConfig config = file.isEmpty() ? null : new CommandConfig(Path.of(file));
        if (bootstrap != null) {
            return new Target(bootstrap, "--bootstrap", config);
        }
        if (config != null && config.bootstrap() != null) {
            return new Target(config.bootstrap(), CommandConfig.BOOTSTRAP + " in " + file, config);
        }
        return variable.isEmpty()
                ? new Target(LOCAL_CLUSTER, DEFAULT_ORIGIN, config)
                : new Target(variable, BOOTSTRAP_VARIABLE, config);
    }

    private void requireDirAlone() {
        new Usage(spec)
                .require(
                        bootstrap == null && commandConfig == null && profile == null,
                        "--dir goes with none of --bootstrap, --command-config and --profile.");
    }
}
