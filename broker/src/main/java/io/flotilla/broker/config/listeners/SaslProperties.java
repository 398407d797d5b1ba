package io.flotilla.broker.config.listeners;

import io.flotilla.broker.config.read.ConfigDraft;
import io.flotilla.broker.config.read.JaasEntry;
import io.flotilla.broker.config.read.KerberosRules;
import io.flotilla.broker.config.read.Parsers;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Secret;
import io.flotilla.broker.config.read.Section;
import io.flotilla.broker.config.read.UserPasswords;
import io.flotilla.broker.config.read.ValueType;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** The properties of SASL listeners. No client can change one while brokers run. */
@NullMarked
public final class SaslProperties {
    public static final String PLAIN = "PLAIN";
    public static final String OAUTHBEARER = "OAUTHBEARER";
    public static final String GSSAPI = "GSSAPI";

    private static final String NO_SASL_BETWEEN_BROKERS = "brokers do not use SASL among themselves.";

    /** Kafka's own handlers, whose work Flotilla does. */
    private static final List<String> KNOWN_HANDLERS = List.of(
            "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler",
            "org.apache.kafka.common.security.oauthbearer.secured.OAuthBearerValidatorCallbackHandler",
            "org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler",
            "org.apache.kafka.common.security.scram.internals.ScramServerCallbackHandler");

    public static final Section SECTION = new Section();

    public static final Property<List<String>> MECHANISMS = SECTION.someOf(
                    "sasl.enabled.mechanisms", PLAIN, "SCRAM-SHA-256", "SCRAM-SHA-512", OAUTHBEARER, GSSAPI)
            .byDefault("SCRAM-SHA-256,SCRAM-SHA-512")
            .perListener()
            .doc(
                    "The mechanisms that a SASL listener offers. Without a Krb5LoginModule entry, it skips GSSAPI with a warning.");

    public static final Property<JaasEntry> JAAS_CONFIG = SECTION.parsed(
                    "sasl.jaas.config", ValueType.PASSWORD, "one JAAS entry", JaasEntry::parse)
            .emptyIsUnset()
            .perListener()
            .doc(
                    "Read as data. The options `user_NAME=\"password\"` of a PlainLoginModule are the users of PLAIN; without"
                            + " such an entry, PLAIN checks passwords against the SCRAM users. GSSAPI takes `keyTab` and `principal` from a"
                            + " Krb5LoginModule. Other options have no effect.");

    public static final Property<String> KERBEROS_SERVICE = SECTION.text("sasl.kerberos.service.name")
            .emptyIsUnset()
            .perListener()
            .doc(
                    "The first component of the brokers' Kerberos principals. The broker warns if its principal has another.");

    public static final Property<KerberosRules> KERBEROS_RULES = SECTION.parsed(
                    "sasl.kerberos.principal.to.local.rules",
                    ValueType.LIST,
                    KerberosRules.SYNTAX,
                    KerberosRules::parse)
            .byDefault("DEFAULT")
            .perListener()
            .doc(
                    "How a Kerberos principal becomes a user name. `DEFAULT` takes the first component, in the default realm only.");

    public static final Property<Map<String, Secret>> INITIAL_USERS = SECTION.parsed(
                    "sasl.scram.initial.users", ValueType.PASSWORD, "name=password,...", UserPasswords::ofProperty)
            .emptyIsUnset()
            .doc("The users that a cluster creates if it has never had any. Set it on all brokers.");

    public static final Property<String> INITIAL_USERS_FILE = SECTION.parsed(
                    "sasl.scram.initial.users.file", ValueType.STRING, "a file name", Parsers::directory)
            .emptyIsUnset()
            .doc("Like `sasl.scram.initial.users`, from a file with one `name=password` a line.");

    public static final Property<Long> MAX_REAUTH_MS = SECTION.longInteger("connections.max.reauth.ms")
            .range(0, Long.MAX_VALUE)
            .acceptingFrom(Long.MIN_VALUE)
            .byDefault("0")
            .perListener()
            .doc("How long a SASL session lasts until the client must re-authenticate, in milliseconds. 0: no limit but"
                    + " the expiry of an OAuth token.");

    public static final Property<Integer> FAILURE_DELAY_MS = SECTION.integer(
                    "connection.failed.authentication.delay.ms")
            .range(0, Integer.MAX_VALUE)
            .byDefault("100")
            .perListener()
            .doc("How long the broker waits before it answers a failed login, in milliseconds.");

    public static final Property<URI> JWKS_URL = SECTION.parsed(
                    "sasl.oauthbearer.jwks.endpoint.url",
                    ValueType.STRING,
                    "an https, http or file URL",
                    SaslProperties::url)
            .emptyIsUnset()
            .perListener()
            .doc("Where the issuer publishes its keys. OAUTHBEARER needs it.");

    public static final Property<Long> JWKS_REFRESH_MS = SECTION.longInteger(
                    "sasl.oauthbearer.jwks.endpoint.refresh.ms")
            .range(1, Long.MAX_VALUE)
            .byDefault("3600000")
            .perListener()
            .doc("How often the broker fetches the keys, in milliseconds. It also does when no key verifies a token.");

    public static final Property<String> ISSUER = SECTION.text("sasl.oauthbearer.expected.issuer")
            .emptyIsUnset()
            .perListener()
            .doc("The `iss` claim that a token must have. OAUTHBEARER needs it.");

    public static final Property<List<String>> AUDIENCE = SECTION.parsed(
                    "sasl.oauthbearer.expected.audience",
                    ValueType.LIST,
                    "a comma-separated list",
                    text -> Parsers.items(text).stream()
                            .filter(item -> !item.isEmpty())
                            .toList())
            .byDefault("")
            .perListener()
            .doc("A token's `aud` claim must contain one of these. OAUTHBEARER needs it.");

    public static final Property<String> AUDIENCE_FALLBACK = SECTION.text(
                    "sasl.oauthbearer.audience.fallback.claim.name")
            .emptyIsUnset()
            .perListener()
            .doc(
                    "The claim that counts as the audience of a token without `aud`, such as Amazon Cognito's `client_id`.");

    public static final Property<List<String>> ALGORITHMS = SECTION.someOf(
                    "sasl.oauthbearer.allowed.algorithms",
                    "RS256",
                    "RS384",
                    "RS512",
                    "PS256",
                    "PS384",
                    "PS512",
                    "ES256",
                    "ES384",
                    "ES512",
                    "EdDSA")
            .byDefault("RS256,RS384,RS512,PS256,PS384,PS512,ES256,ES384,ES512,EdDSA")
            .perListener()
            .doc("The algorithms with which a token may be signed.");

    public static final Property<String> USER_PREFIX = SECTION.parsed(
                    "sasl.oauthbearer.sub.claim.prefix", ValueType.STRING, "any text", Function.<String>identity())
            .perListener()
            .doc(
                    "What the broker puts before the issuer's user names, such as `sso:`, so that they [cannot collide](../operate/authentication.md#user-names) with other users.");

    public static final Property<String> USER_CLAIM = SECTION.text("sasl.oauthbearer.sub.claim.name")
            .byDefault("sub")
            .perListener()
            .doc("The claim that holds the user name.");

    public static final Property<String> GROUPS_CLAIM = SECTION.text("sasl.oauthbearer.groups.claim.name")
            .emptyIsUnset()
            .perListener()
            .doc(
                    "The claim that holds the user's groups, which ACLs name as `Group:NAME`: a top-level name, or a JSON pointer"
                            + " such as `/realm_access/roles`. Unset: a token gets every group's denials and no group's rights.");

    public static final Property<Boolean> GROUPS_REQUIRED = SECTION.bool("sasl.oauthbearer.groups.claim.required")
            .byDefault("false")
            .perListener()
            .doc(
                    "Refuse a token without the groups claim instead of giving its user every group's denials. An empty list passes.");

    public static final Property<Integer> CLOCK_SKEW_SECONDS = SECTION.integer("sasl.oauthbearer.clock.skew.seconds")
            .range(0, Integer.MAX_VALUE)
            .byDefault("30")
            .perListener()
            .doc("How far the issuer's clock may differ from the broker's, in seconds.");

    static final Property<String> SERVER_HANDLER = SECTION.parsed(
                    "sasl.server.callback.handler.class",
                    ValueType.CLASS,
                    "Kafka's OAuthBearerValidatorCallbackHandler, PlainServerCallbackHandler or ScramServerCallbackHandler",
                    SaslProperties::knownHandler)
            .emptyIsUnset()
            .perListener()
            .doc("Accepted so that Kafka's files work. Flotilla makes the same checks itself and loads no class.");

    static final Property<String> TOKEN_VALIDATOR = TlsProperties.builtIn(
                    "sasl.oauthbearer.jwt.validator.class",
                    ValueType.CLASS,
                    "org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator",
                    "org.apache.kafka.common.security.oauthbearer.BrokerJwtValidator")
            .byDefault("org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator")
            .in(SECTION)
            .doc(Property.NO_EFFECT + "the broker makes the same checks itself.");

    static {
        withoutEffect("sasl.mechanism.inter.broker.protocol", ValueType.STRING, NO_SASL_BETWEEN_BROKERS);
        withoutEffect("sasl.mechanism.controller.protocol", ValueType.STRING, NO_SASL_BETWEEN_BROKERS);
        withoutEffect("sasl.login.callback.handler.class", ValueType.CLASS, NO_SASL_BETWEEN_BROKERS);
        withoutEffect("sasl.oauthbearer.token.endpoint.url", ValueType.STRING, NO_SASL_BETWEEN_BROKERS);
        withoutEffect("sasl.oauthbearer.scope.claim.name", ValueType.STRING, "scopes grant no rights.");
    }

    private SaslProperties() {}

    /** Returns what precedes the names in a listener's tokens; possibly empty. */
    public static String userPrefix(ListenerSettings listener) {
        return Objects.requireNonNullElse(listener.get(OAUTHBEARER, USER_PREFIX), "");
    }

    /** Reports what a SASL listener for clients lacks. */
    public static void check(ConfigDraft draft, ListenerSettings listener) {
        List<String> mechanisms = listener.get(MECHANISMS);
        if (mechanisms.isEmpty()) {
            draft.problem(
                    listener.key(MECHANISMS),
                    "listener " + listener.name()
                            + " needs some of PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER and GSSAPI");
        }
        for (String mechanism : mechanisms) {
            String key = listener.key(mechanism, JAAS_CONFIG);
            boolean isMechanismsOwn = !key.equals(listener.key(JAAS_CONFIG));
            JaasEntry entry = listener.get(mechanism, JAAS_CONFIG);
            if (isMechanismsOwn && entry != null && !entry.isFor(mechanism)) {
                draft.problem(key, "the login module is not that of " + mechanism);
            }
        }
        if (mechanisms.contains(OAUTHBEARER)) {
            for (Property<?> needed : List.of(JWKS_URL, ISSUER, AUDIENCE, ALGORITHMS)) {
                Object value = listener.get(OAUTHBEARER, needed);
                if (value == null || value.equals(List.of())) {
                    draft.problem("listener " + listener.name() + " offers OAUTHBEARER, so " + needed
                            + " must be set; Flotilla accepts only signed tokens of one issuer for a known audience");
                }
            }
        }
    }

    private static void withoutEffect(String name, ValueType type, String reason) {
        SECTION.parsed(name, type, "any text", Function.<String>identity())
                .perListener()
                .doc(Property.NO_EFFECT + reason);
    }

    private static String knownHandler(String text) {
        if (!KNOWN_HANDLERS.contains(text)) {
            throw new IllegalArgumentException(
                    "Flotilla loads no plugin classes, and ignoring this one would be unsafe;"
                            + " remove it to use the built-in checks");
        }
        return text;
    }

    /** The value is described and logged, so it must hold no password. */
    private static URI url(String text) {
        String allowed = "must be an https, http or file URL without a user name or password";
        try {
            URI url = new URI(text);
            boolean remote = ("https".equals(url.getScheme()) || "http".equals(url.getScheme()))
                    && url.getRawAuthority() != null
                    && !url.getRawAuthority().contains("@");
            boolean local = "file".equals(url.getScheme()) && url.getRawAuthority() == null && !url.isOpaque();
            if (!remote && !local) {
                throw new IllegalArgumentException(allowed);
            }
            return url;
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(allowed, e);
        }
    }
}
