package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.listeners.ClientProperties;
import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.config.listeners.SecurityProtocol;
import io.flotilla.broker.config.listeners.TlsProperties;
import io.flotilla.broker.config.read.ConfigDraft;
import io.flotilla.broker.config.read.JaasEntry;
import io.flotilla.broker.config.read.Parsers;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Section;
import io.flotilla.broker.config.read.ValueType;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.handshake.SaslLogin;
import io.flotilla.wire.sasl.KerberosException;
import io.flotilla.wire.sasl.KerberosLogin;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The properties of mirror links. Those of one link stand behind {@code mirror.link.NAME.}, and never change while the broker runs. */
@NullMarked
public final class MirrorLinkProperties {
    /** What a link may be called. */
    public static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");

    private static final Pattern PREFIXED = Pattern.compile("mirror\\.link\\.(" + NAME + ")\\.(.+)");

    /** What a client's properties file may hold besides its security. */
    private static final Pattern CLIENT_TUNING = Pattern.compile(
            "acks|retries|client\\.(id|rack|dns\\.lookup)|group\\.(id|instance\\.id|protocol)|isolation\\.level|check\\.crcs"
                    + "|(key|value)\\.(de)?serializer|compression\\.type|batch\\.size|buffer\\.memory|partitioner\\.class"
                    + "|enable\\.(idempotence|auto\\.commit|metrics\\.push)|auto\\.offset\\.reset|allow\\.auto\\.create\\.topics"
                    + "|max\\.(poll\\.records|request\\.size|in\\.flight\\.requests\\.per\\.connection)|metadata\\.recovery\\.strategy"
                    + "|[a-z.]+\\.(ms|bytes)");

    static final Section SECTION = new Section();

    public static final Property<Long> SYNC_INTERVAL_MS = SECTION.longInteger("mirror.sync.interval.ms")
            .range(10, 3_600_000)
            .byDefault("5000")
            .doc(
                    "How often the metadata leader reads the topics, settings, group offsets and ACLs of each link's source, in"
                            + " milliseconds.");

    public static final Property<Long> PROMOTION_QUIET_MS = SECTION.longInteger("mirror.promotion.quiet.ms")
            .range(0, 3_600_000)
            .byDefault("5000")
            .doc(
                    "How long the source's topic must have received no record before a promotion opens its mirror, in milliseconds.");

    private static final Section LINK = new Section();

    public static final Property<List<HostPort>> BOOTSTRAP_SERVERS = LINK.parsed(
                    "bootstrap.servers", ValueType.LIST, "host:port, comma-separated", MirrorLinkProperties::addresses)
            .doc("Brokers of the source cluster. Set a link's properties on every broker.");

    public static final Property<String> CLIENT_CONFIG = LINK.text("client.config")
            .emptyIsUnset()
            .doc(
                    "The path of a Java or librdkafka client's properties file for the source. It supplies the link's properties that are not set here."
                            + " The broker reads it when it starts.");

    public static final Property<SecurityProtocol> SECURITY_PROTOCOL = LINK.parsed(
                    "security.protocol",
                    ValueType.STRING,
                    "PLAINTEXT or SSL or SASL_PLAINTEXT or SASL_SSL",
                    MirrorLinkProperties::protocol)
            .byDefault("PLAINTEXT")
            .doc(
                    "The protocol of the source's listener. With TLS, a link takes a client's `ssl.*` properties under its prefix, and"
                            + " none of the broker's own. Each new connection rereads their files.");

    public static final Property<String> SASL_MECHANISM = LINK.oneOf(
                    "sasl.mechanism",
                    "PLAIN",
                    "SCRAM-SHA-256",
                    "SCRAM-SHA-512",
                    KerberosLogin.MECHANISM,
                    SaslLogin.BEARER)
            .doc("How the link logs in to the source.");

    public static final Property<JaasEntry> JAAS_CONFIG = LINK.parsed(
                    "sasl.jaas.config",
                    ValueType.PASSWORD,
                    "a PlainLoginModule, ScramLoginModule, OAuthBearerLoginModule or Krb5LoginModule entry",
                    JaasEntry::parse)
            .emptyIsUnset()
            .doc(
                    "The `username` and `password` at the source, the `keyTab` and `principal`, or the `ssl.*` options for an OAuth issuer, written as for a Kafka client.");

    public static final Property<String> KERBEROS_SERVICE = LINK.text("sasl.kerberos.service.name")
            .emptyIsUnset()
            .doc(
                    "The first component of the source's Kerberos principals. Unset: the entry's `serviceName`, or `kafka`.");

    /** The properties of one link, apart from those of TLS. */
    public static final List<Property<?>> OF_A_LINK =
            Section.join(LINK, LinkOAuthProperties.SECTION, ClientProperties.SECTION);

    private MirrorLinkProperties() {}

    /** Returns what the names of a link's properties start with. */
    public static String prefix(String link) {
        return "mirror.link." + link + ".";
    }

    /** Returns a link's property by its full name; null if there is no such property. */
    public static @Nullable Property<?> find(String name) {
        Matcher parts = PREFIXED.matcher(name);
        if (!parts.matches()) {
            return null;
        }
        String rest = parts.group(2);
        for (Property<?> property : Stream.concat(
                        OF_A_LINK.stream(),
                        TlsProperties.SECTION.properties().stream().filter(Property::perListener))
                .toList()) {
            if (property.name().equals(rest)) {
                return property.prefixed(name);
            }
        }
        return CLIENT_TUNING.matcher(rest).matches()
                ? Property.parsed(name, ValueType.STRING, "any text", Function.<String>identity())
                        .perListener()
                        .doc(Property.NO_EFFECT + "a link does not use this setting of a client.")
                : null;
    }

    /** Whether a property only tunes a link. Release 0.3.0 took any text for those, so an invalid value must not stop a broker. */
    public static boolean isTuning(String name) {
        Matcher parts = PREFIXED.matcher(name);
        return parts.matches() && ClientProperties.SECTION.names().contains(parts.group(2));
    }

    /** Returns the end of the message about an unknown property of a link; null if the name belongs to no link. */
    public static @Nullable String hint(String name) {
        return name.startsWith("mirror.link.")
                ? "; mirror.link.NAME takes bootstrap.servers, client.config, security.protocol, sasl.mechanism, sasl.jaas.config and a client's OAuth and ssl"
                        + " settings, and NAME has only letters, digits, - and _"
                : null;
    }

    /** Returns the settings of a link among a broker's parsed values. Without {@link #BOOTSTRAP_SERVERS}, the broker lacks the link. */
    public static ListenerSettings settings(String link, Map<String, Object> values) {
        Object protocol = values.get(prefix(link) + SECURITY_PROTOCOL.name());
        return ListenerSettings.ofClient(
                link,
                prefix(link),
                protocol == null ? SecurityProtocol.PLAINTEXT : (SecurityProtocol) protocol,
                values);
    }

    /** Returns the credentials of a link whose mechanism is GSSAPI. */
    public static KerberosLogin kerberos(ListenerSettings link) {
        return KerberosLogin.of(link.get(JAAS_CONFIG).revealOptions(), link.get(KERBEROS_SERVICE));
    }

    /** Reports the links whose properties are incomplete or contradict each other. */
    public static void check(ConfigDraft draft) {
        links(draft.entries.keySet()).forEach(link -> check(draft, settings(link, draft.values)));
    }

    /** Returns the links to which some of these properties belong, in order. */
    public static List<String> links(Collection<String> properties) {
        return properties.stream()
                .map(PREFIXED::matcher)
                .filter(Matcher::matches)
                .map(parts -> parts.group(1))
                .distinct()
                .sorted()
                .toList();
    }

    private static void check(ConfigDraft draft, ListenerSettings link) {
        if (link.get(BOOTSTRAP_SERVERS) == null) {
            draft.problem(link.key(BOOTSTRAP_SERVERS) + " must be set, because link " + link.name()
                    + " has other properties");
        }
        TlsProperties.checkSources(draft, link);
        if (link.get(TlsProperties.KEYSTORE_LOCATION) == null && link.get(TlsProperties.KEYSTORE_CHAIN) == null) {
            Stream.<Property<?>>of(TlsProperties.KEYSTORE_KEY, TlsProperties.KEY_LOCATION)
                    .filter(key -> link.get(key) != null)
                    .forEach(key -> draft.problem(
                            link.key(key), "needs its certificate; set " + link.key(TlsProperties.KEYSTORE_CHAIN)));
        }
        if (!link.protocol().usesSasl()) {
            return;
        }
        String mechanism = link.get(SASL_MECHANISM);
        JaasEntry login = link.get(JAAS_CONFIG);
        if (SaslLogin.BEARER.equals(mechanism)) {
            try {
                var _ = LinkOAuthProperties.tokens(link);
            } catch (IllegalArgumentException e) {
                draft.problem(link.key(SASL_MECHANISM), String.valueOf(e.getMessage()));
            }
        } else if (mechanism == null || login == null) {
            draft.problem(
                    link.key(SECURITY_PROTOCOL),
                    link.protocol() + " needs " + link.key(mechanism == null ? SASL_MECHANISM : JAAS_CONFIG));
        } else if (mechanism.equals(KerberosLogin.MECHANISM)) {
            try {
                kerberos(link);
            } catch (KerberosException e) {
                draft.problem(link.key(JAAS_CONFIG), e.getMessage());
            }
        } else if (!login.options().containsKey("username") || !login.options().containsKey("password")) {
            draft.problem(link.key(JAAS_CONFIG), "needs the options username and password");
        } else if (login.options().containsKey("tokenauth")) {
            draft.problem(link.key(JAAS_CONFIG), "a link cannot log in with a delegation token; use a user's password");
        }
    }

    private static List<HostPort> addresses(String text) {
        List<HostPort> addresses = Parsers.items(text).stream()
                .map(item -> HostPort.parse(item.replaceFirst("^\\w+://", "")))
                .toList();
        if (addresses.isEmpty() || addresses.stream().anyMatch(address -> address.wildcard() || address.port() == 0)) {
            throw new IllegalArgumentException("must name brokers of the source as host:port, comma-separated");
        }
        return addresses;
    }

    private static SecurityProtocol protocol(String text) {
        return Stream.of(SecurityProtocol.values())
                .filter(protocol -> protocol.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "'" + text + "' is not allowed; must be PLAINTEXT or SSL or SASL_PLAINTEXT or SASL_SSL"));
    }
}
