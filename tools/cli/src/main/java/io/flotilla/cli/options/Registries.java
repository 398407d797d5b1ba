package io.flotilla.cli.options;

import io.flotilla.broker.config.ConfigException;
import io.flotilla.broker.net.tls.ClientKeys;
import io.flotilla.client.ClientException;
import io.flotilla.client.admin.OwnRegistry;
import io.flotilla.client.connection.ClientSecurity;
import io.flotilla.client.connection.ClusterRights;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.schemas.client.RegistryClient;
import io.flotilla.schemas.client.RegistryHttp;
import io.flotilla.schemas.client.RegistryUrls;
import io.flotilla.wire.handshake.ClientTls;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * Opens a schema registry with the right credentials. The Kafka login and keys go only to the cluster's own registry, or to the
 * {@code schema.registry.url} of a file that says {@code SASL_INHERIT}.
 */
@NullMarked
public final class Registries {
    static final String URL = CommandConfig.REGISTRY;
    static final String VARIABLE = "FLOTILLA_REGISTRY";
    static final String USER_INFO = "basic.auth.user.info";
    static final String TOKEN = "bearer.auth.token";
    static final String SOURCE = "basic.auth.credentials.source";
    static final String INHERIT = "SASL_INHERIT";
    static final String PREFIX = "schema.registry.";

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final CommandSpec spec;
    private final @Nullable CommandConfig config;
    private final Consumer<String> warnings;

    public Registries(CommandSpec spec, @Nullable CommandConfig config, Consumer<String> warnings) {
        this.spec = spec;
        this.config = config;
        this.warnings = warnings;
    }

    RegistryClient connect(@Nullable String option, BootstrapOption cluster) {
        Choice choice = choose(option, cluster);
        if (choice != null && option == null) {
            cluster.announce(name(null, cluster), choice.origin.equals(URL) ? cluster.configChooser() : VARIABLE);
        }
        return configured(option, cluster).orElseGet(() -> own(cluster));
    }

    /** Like {@link #connect}, for a command that works without a registry. It asks brokers nothing that they would deny. */
    Optional<RegistryClient> find(BootstrapOption cluster) {
        return configured(null, cluster).or(() -> {
            try (KafkaClient client = cluster.connect()) {
                client.brokers().onMissingPart(warnings);
                List<String> urls =
                        ClusterRights.mayDescribeConfigs(client) ? OwnRegistry.urls(client, security()) : List.of();
                return urls.isEmpty() ? Optional.empty() : Optional.of(own(urls));
            }
        });
    }

    private Optional<RegistryClient> configured(@Nullable String option, BootstrapOption cluster) {
        if (config != null) {
            config.warnOfMistakes(warnings);
        }
        Choice choice = choose(option, cluster);
        return choice == null ? Optional.empty() : Optional.of(named(choice.origin, choice.urls));
    }

    /** Names the registry that {@link #connect} opens, without its credentials. */
    String name(@Nullable String option, BootstrapOption cluster) {
        Choice choice = choose(option, cluster);
        if (choice != null) {
            return "the schema registry at "
                    + String.join(",", parse(choice.origin, choice.urls).bases());
        }
        try (KafkaClient client = cluster.connect()) {
            return "the schema registry of cluster " + cluster.name(client);
        }
    }

    private record Choice(String origin, String urls) {}

    /** Returns null for the cluster's own registry. */
    private @Nullable Choice choose(@Nullable String option, BootstrapOption cluster) {
        if (option != null) {
            return new Choice("--registry", option);
        }
        String variable = cluster.isLocal() ? "" : Environment.of(spec).variable(VARIABLE);
        if (!property(URL).isEmpty() && (variable.isEmpty() || !isProfile())) {
            return new Choice(URL, property(URL));
        }
        return variable.isEmpty() ? null : new Choice(VARIABLE, variable);
    }

    /** Returns a client for URLs. Messages name their origin, an option or a property. */
    public RegistryClient named(String origin, String text) {
        RegistryUrls urls = parse(origin, text);
        boolean fileHasUrl = !property(URL).isEmpty();
        RegistryUrls ofFile = fileHasUrl ? parse(URL, property(URL)) : urls;
        if (fileHasUrl ? !ofFile.bases().containsAll(urls.bases()) : isProfile()) {
            return client(urls.bases(), null, urls::authorization);
        }
        ClientSecurity kafka =
                fileHasUrl && setting(SOURCE).equalsIgnoreCase(INHERIT) ? security() : ClientSecurity.PLAINTEXT;
        String login = Stream.of(urls.authorization(), ofFile.authorization(), registryLogin())
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        ClientTls tls = registryTls();
        return client(urls.bases(), tls == null ? kafka.tls() : tls, () -> login == null ? inherited(kafka) : login);
    }

    private RegistryClient own(BootstrapOption cluster) {
        List<String> urls;
        try (KafkaClient client = cluster.connect()) {
            urls = OwnRegistry.urls(client, security());
        } catch (ClientException e) {
            if (!e.isDenial()) {
                throw e;
            }
            throw new CommandException(
                    "finding the cluster's schema registry needs DESCRIBE_CONFIGS on the cluster\nadd " + URL
                            + "=URL and " + SOURCE + "=" + INHERIT + " to the file of --command-config");
        }
        if (urls.isEmpty()) {
            throw new CommandException("this cluster has no schema registry\nturn it on with `flotilla cluster start"
                    + " --schema-registry` or the property schema.registry.listener, or name one with --registry URL");
        }
        return own(urls);
    }

    private RegistryClient own(List<String> urls) {
        ClientSecurity kafka = security();
        ClientTls tls = registryTls();
        String login = registryLogin();
        return client(urls, tls == null ? kafka.tls() : tls, () -> login == null ? inherited(kafka) : login);
    }

    private static RegistryClient client(
            List<String> urls, @Nullable ClientTls tls, Supplier<@Nullable String> authorization) {
        RegistryHttp http = new RegistryHttp(urls, tls == null ? null : tls.context(), TIMEOUT);
        return new RegistryClient((method, target, json) -> {
            // A command may outlive a token.
            String header = authorization.get();
            return http.with(header == null ? Map.of() : Map.of("Authorization", header))
                    .send(method, target, json);
        });
    }

    private RegistryUrls parse(String origin, String text) {
        try {
            return RegistryUrls.parse(text);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), origin + ": " + e.getMessage());
        }
    }

    /** A profile's credentials go only to a registry that it names, or to its cluster's own. */
    private boolean isProfile() {
        return config != null && config.isProfile();
    }

    private ClientSecurity security() {
        return config == null ? ClientSecurity.PLAINTEXT : config.security(warnings);
    }

    private static @Nullable String inherited(ClientSecurity kafka) {
        ClientSecurity.Login login = kafka.login();
        if (login == null || login.kerberos() != null) {
            return null;
        }
        return login.mechanism().equals(ClientSecurity.Login.BEARER)
                ? RegistryUrls.bearer(login.secret())
                : RegistryUrls.basic(login.user() + ":" + login.password());
    }

    private @Nullable String registryLogin() {
        String token = setting(TOKEN);
        String userInfo = setting(USER_INFO);
        try {
            return !token.isEmpty()
                    ? RegistryUrls.bearer(token)
                    : userInfo.isEmpty() ? null : RegistryUrls.basic(userInfo);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(List.of("bearer.auth.token: " + e.getMessage()));
        }
    }

    private @Nullable ClientTls registryTls() {
        Map<String, String> ssl = new HashMap<>();
        ClientKeys.PROPERTIES.stream()
                .filter(name -> !property(PREFIX + name).isEmpty())
                .forEach(name -> ssl.put(name, property(PREFIX + name)));
        try {
            return ssl.isEmpty() ? null : ClientKeys.load(ssl, warnings);
        } catch (IOException e) {
            throw new ConfigException(List.of(PREFIX + "ssl.*: " + e.getMessage()));
        }
    }

    /** Serializers take these with and without the prefix. */
    private String setting(String name) {
        return property(name).isEmpty() ? property(PREFIX + name) : property(name);
    }

    private String property(String name) {
        return config == null ? "" : config.property(name);
    }
}
