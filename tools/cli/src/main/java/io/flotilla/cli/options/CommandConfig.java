package io.flotilla.cli.options;

import io.flotilla.broker.config.ConfigException;
import io.flotilla.broker.config.read.ConfigProviders;
import io.flotilla.broker.config.read.JaasEntry;
import io.flotilla.broker.config.read.JaasFile;
import io.flotilla.broker.config.read.LibrdkafkaNames;
import io.flotilla.broker.config.read.NearestName;
import io.flotilla.broker.config.read.PropertyFile;
import io.flotilla.broker.config.read.Secret;
import io.flotilla.broker.net.tls.ClientKeys;
import io.flotilla.broker.oauth.OAuthException;
import io.flotilla.broker.oauth.OAuthProperties;
import io.flotilla.broker.oauth.RenewingToken;
import io.flotilla.broker.oauth.ServiceLogin;
import io.flotilla.cli.local.Credentials;
import io.flotilla.cli.oauth.PersonalLogin;
import io.flotilla.cli.oauth.TokenFile;
import io.flotilla.client.ClientException;
import io.flotilla.client.connection.ClientSecurity;
import io.flotilla.wire.handshake.ClientTls;
import io.flotilla.wire.sasl.KerberosException;
import io.flotilla.wire.sasl.KerberosLogin;
import io.flotilla.wire.sasl.ScramMechanism;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A Java or librdkafka client's properties file, of which the commands use the address and the security settings. Every problem is a {@link ConfigException}
 * that names the file and quotes no secret.
 */
@NullMarked
public final class CommandConfig {
    public static final String BOOTSTRAP = "bootstrap.servers";
    public static final String REGISTRY = "schema.registry.url";

    private static final String PROTOCOL = "security.protocol";
    private static final String HOST_CHECK = "ssl.endpoint.identification.algorithm";
    private static final String JAAS = "sasl.jaas.config";
    private static final String SERVICE = "sasl.kerberos.service.name";
    private static final List<String> LOGIN_PROPERTIES = List.of("sasl.mechanism", JAAS);
    private static final List<String> PROTOCOLS = List.of("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL");

    private static final int MAX_TYPOS = 2;

    private final Path file;

    /** The profile's name; null for any other file. */
    private final @Nullable String profile;

    private final Map<String, String> properties = new TreeMap<>();

    /** For messages: the names in the file of the properties that were translated. */
    private final Map<String, String> writtenNames = new TreeMap<>();

    /** The entries whose values came from config providers, and so stay out of messages. */
    private final List<PropertyFile.Entry> resolved = new ArrayList<>();

    /** These only cause warnings: Java's name counts, as it does for Kafka's tools. */
    private final List<String> contradictions = new ArrayList<>();

    /** Kept, so that all clients of a command share one token. */
    private volatile @Nullable Supplier<String> tokens;

    /** Reads the file as Kafka's tools do: in ISO 8859-1, without spaces around values, and with its config providers. */
    public CommandConfig(Path file) {
        this(file, null);
    }

    CommandConfig(Path file, @Nullable String profile) {
        this(file, profile, resolve(entries(file)));
    }

    private CommandConfig(Path file, @Nullable String profile, Map<String, PropertyFile.Entry> entries) {
        this.file = file;
        this.profile = profile;
        LibrdkafkaNames.translate(entries, contradictions::add).forEach((name, entry) -> {
            properties.put(name, entry.value().strip());
            if (entry.unresolved() != null) {
                resolved.add(entry);
            }
            if (!name.equals(entry.name())) {
                writtenNames.put(name, entry.name());
            }
        });
    }

    /** Returns what {@link #properties} would, but with references to config providers as they are written. */
    public static Map<String, String> unresolvedProperties(Path file) {
        return new CommandConfig(file, null, entries(file)).properties();
    }

    private static Map<String, PropertyFile.Entry> resolve(Map<String, PropertyFile.Entry> entries) {
        List<String> problems = new ArrayList<>();
        Map<String, PropertyFile.Entry> resolved =
                ConfigProviders.resolveClient(entries, System.getenv(), problems::add);
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
        return resolved;
    }

    /** Returns a file's entries under the names that it uses, with their references unresolved. */
    public static Map<String, PropertyFile.Entry> entries(Path file) {
        try {
            return PropertyFile.readClient(file);
        } catch (IOException e) {
            throw new ConfigException(List.of(file + ": does not exist or is not readable"));
        } catch (IllegalArgumentException e) {
            throw new ConfigException(List.of(file + ": is not a properties file: " + e.getMessage()));
        }
    }

    /** All properties by the Java client's names, secrets included. */
    public Map<String, String> properties() {
        return Collections.unmodifiableMap(properties);
    }

    /** Returns the name of the profile that this is, or null. */
    @Nullable
    String profile() {
        return profile;
    }

    boolean isProfile() {
        return profile != null;
    }

    /** Returns a hint for each name that is nearly one that commands read. A file may hold any other property of a client. */
    public static List<String> misspellings(Set<String> names) {
        Set<String> known = new TreeSet<>(ClientKeys.PROPERTIES);
        known.addAll(List.of(Registries.SOURCE, Registries.USER_INFO, Registries.TOKEN));
        List.copyOf(known).forEach(name -> known.add(Registries.PREFIX + name));
        known.addAll(LOGIN_PROPERTIES);
        known.addAll(LibrdkafkaNames.names());
        known.add(ClientKeys.VERIFY);
        known.addAll(OAuthProperties.NAMES);
        known.addAll(List.of(BOOTSTRAP, PROTOCOL, REGISTRY, SERVICE));
        List<String> hints = new ArrayList<>();
        for (String name : names) {
            String typed = name.toLowerCase(Locale.ROOT).replaceAll("[_-]", ".");
            String nearest = known.contains(name) ? null : NearestName.of(typed, known);
            if (nearest != null && !names.contains(nearest) && NearestName.distance(typed, nearest) <= MAX_TYPOS) {
                hints.add(name + " has no effect; did you mean " + nearest + "?");
            }
        }
        return hints;
    }

    void warnOfMistakes(Consumer<String> warnings) {
        contradictions.forEach(contradiction -> warnings.accept(file + ": " + contradiction));
        misspellings(properties.keySet()).forEach(hint -> warnings.accept(file + ": " + hint));
    }

    @Nullable
    String bootstrap() {
        return properties.get(BOOTSTRAP);
    }

    /**
     * Loads the keys and credentials that the protocol needs. With OAuth, it gets a token or throws {@link ClientException}.
     *
     * @param warnings takes a sentence about the {@code ssl.*} and {@code sasl.*} settings without effect, and about each skipped key
     */
    public ClientSecurity security(Consumer<String> warnings) {
        warnOfMistakes(warnings);
        String protocol = protocol();
        Consumer<String> named = warning -> warnings.accept(file + ": " + warning);
        List<String> ignored = properties.keySet().stream()
                .filter(name -> name.matches("(ssl|sasl)\\.[a-z.]+"))
                .filter(name -> !ClientKeys.PROPERTIES.contains(name) && !LOGIN_PROPERTIES.contains(name))
                .filter(name -> !(name.equals(SERVICE) && usesKerberos()))
                .filter(name -> !(OAuthProperties.NAMES.contains(name) && usesOAuth()))
                .toList();
        if (!ignored.isEmpty()) {
            named.accept("these settings have no effect: " + String.join(", ", ignored));
        }
        return new ClientSecurity(
                protocol.endsWith("SSL") ? tls(named) : null, protocol.startsWith("SASL") ? login(named) : null);
    }

    /** Returns the properties for another user of the same listener, without this file's own key and password. */
    Map<String, String> forUser(String bootstrap, String user, String password) {
        Map<String, String> copy = new LinkedHashMap<>();
        copy.put(BOOTSTRAP, bootstrap);
        copy.put(PROTOCOL, protocol());
        properties.forEach((name, value) -> {
            if (name.startsWith("ssl.truststore.") || name.equals(HOST_CHECK)) {
                copy.put(name, value);
            }
        });
        copy.putAll(Credentials.login(user, password));
        copy.put("sasl.mechanism", mechanism());
        return copy;
    }

    /** Returns what serializers need to reach the cluster's own registry with the Kafka login; nothing without URLs. */
    Map<String, String> forRegistry(List<String> urls) {
        Map<String, String> added = new LinkedHashMap<>();
        if (!urls.isEmpty()) {
            added.put(Registries.URL, String.join(",", urls));
            added.put(Registries.SOURCE, Registries.INHERIT);
            properties.forEach((name, value) -> {
                if (name.startsWith("ssl.truststore.")) {
                    added.put(Registries.PREFIX + name, value);
                }
            });
        }
        return added;
    }

    /** Returns a value; empty if it is unset. */
    String property(String name) {
        return properties.getOrDefault(name, "");
    }

    boolean usesScram() {
        return protocol().startsWith("SASL")
                && ScramMechanism.ofName(mechanism()).isPresent();
    }

    private boolean usesOAuth() {
        return protocol().startsWith("SASL") && mechanism().equals(ClientSecurity.Login.BEARER);
    }

    /** GSSAPI is the default of Kafka's clients, so files for Kerberos often name no mechanism. */
    private boolean usesKerberos() {
        return mechanism().isEmpty()
                ? properties.containsKey(SERVICE)
                        || property(JAAS).contains("Krb5LoginModule")
                        || (property(JAAS).isEmpty() && JaasFile.name().isPresent())
                : mechanism().equals(KerberosLogin.MECHANISM);
    }

    private String protocol() {
        String protocol = properties.getOrDefault(PROTOCOL, "PLAINTEXT").toUpperCase(Locale.ROOT);
        if (!PROTOCOLS.contains(protocol)) {
            throw problem(PROTOCOL + " is '" + protocol + "'; must be one of " + String.join(", ", PROTOCOLS));
        }
        return protocol;
    }

    private String mechanism() {
        return properties.getOrDefault("sasl.mechanism", "");
    }

    private ClientTls tls(Consumer<String> warnings) {
        try {
            return ClientKeys.load(properties, warnings);
        } catch (IOException e) {
            throw problem(String.valueOf(e.getMessage()));
        }
    }

    private ClientSecurity.Login login(Consumer<String> warnings) {
        if (usesOAuth()) {
            return ClientSecurity.Login.withTokens(tokens(warnings));
        }
        if (usesKerberos()) {
            return new ClientSecurity.Login(kerberos());
        }
        if (!mechanism().equals("PLAIN") && !usesScram()) {
            throw problem("sasl.mechanism is '" + mechanism() + "'; this command supports PLAIN, SCRAM-SHA-256,"
                    + " SCRAM-SHA-512, OAUTHBEARER and GSSAPI");
        }
        if (property(JAAS).isEmpty()) {
            throw problem(mechanism() + " needs " + JAAS + ", or sasl.username and sasl.password");
        }
        Map<String, Secret> options = jaasEntry().options();
        Secret user = options.get("username");
        Secret password = options.get("password");
        if (user == null || password == null) {
            throw problem("sasl.jaas.config needs username=\"...\" and password=\"...\"");
        }
        return new ClientSecurity.Login(mechanism(), user.reveal(), password.reveal());
    }

    private Supplier<String> tokens(Consumer<String> warnings) {
        Supplier<String> source = tokens;
        if (source == null) {
            RenewingToken token = property(OAuthProperties.ISSUER).isEmpty()
                    ? serviceTokens(warnings)
                    : personalLogin(warnings).tokens();
            source = () -> current(token);
            // A failure here names the issuer alone; during a login, it would look like a broker's.
            var _ = source.get();
            tokens = source;
        }
        return source;
    }

    /** The client retries after an outage of the issuer, but not after a refusal. */
    private static String current(RenewingToken token) {
        try {
            return token.get();
        } catch (OAuthException e) {
            throw e.isOutage()
                    ? ClientException.network(e.getMessage())
                    : ClientException.authentication(e.getMessage());
        }
    }

    private RenewingToken serviceTokens(Consumer<String> warnings) {
        Map<String, String> options =
                property(JAAS).isEmpty() ? Map.of() : jaasEntry().revealOptions();
        try {
            return new ServiceLogin(properties, options, warnings).tokens();
        } catch (IllegalArgumentException e) {
            throw problem(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the login that a person confirms in a browser. */
    public PersonalLogin personalLogin(Consumer<String> warnings) {
        if (profile == null) {
            throw problem("only a profile can keep a login at " + OAuthProperties.ISSUER
                    + "; run `flotilla profile create NAME --command-config FILE`, then `flotilla profile login NAME`");
        }
        if (!usesOAuth()) {
            throw problem("a login in the browser needs security.protocol=SASL_SSL and sasl.mechanism=OAUTHBEARER");
        }
        try {
            return new PersonalLogin(profile, new TokenFile(file), properties, InstantSource.system(), warnings);
        } catch (IllegalArgumentException e) {
            throw problem(String.valueOf(e.getMessage()));
        }
    }

    /** Without any JAAS entry, uses the ticket that kinit left. */
    private KerberosLogin kerberos() {
        try {
            Map<String, String> options = property(JAAS).isEmpty()
                    ? JaasFile.kerberosOptions("KafkaClient").orElse(Map.of("useTicketCache", "true"))
                    : jaasEntry().revealOptions();
            return KerberosLogin.of(options, property(SERVICE).isEmpty() ? null : property(SERVICE));
        } catch (KerberosException | IllegalArgumentException e) {
            throw problem(String.valueOf(e.getMessage()));
        }
    }

    private JaasEntry jaasEntry() {
        try {
            return JaasEntry.parse(property(JAAS));
        } catch (IllegalArgumentException e) {
            throw problem(JAAS + ": " + e.getMessage());
        }
    }

    private ConfigException problem(String what) {
        String message = what;
        for (PropertyFile.Entry entry : resolved) {
            message = entry.redact(message);
        }
        for (Map.Entry<String, String> name : writtenNames.entrySet()) {
            message = message.replace(name.getKey(), name.getValue());
        }
        return new ConfigException(List.of(file + ": " + message));
    }
}
