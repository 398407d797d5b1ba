package io.flotilla.broker.config.properties;

import io.flotilla.broker.config.listeners.ListenerConfig;
import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.config.listeners.SecurityProtocol;
import io.flotilla.broker.config.listeners.TlsProperties;
import io.flotilla.broker.config.read.ConfigDraft;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Secret;
import io.flotilla.broker.config.read.Section;
import io.flotilla.broker.config.read.ValueType;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.NullMarked;

/** The properties by which brokers prove to each other that they are brokers. */
@NullMarked
public final class PeerProperties {
    private static final int MIN_SECRET_LENGTH = 16;
    private static final String OPTIONAL = "optional";

    static final Section SECTION = new Section();

    public static final Property<Secret> SECRET = secret("inter.broker.secret")
            .doc(
                    "A secret that all brokers of the cluster share, such as the output of `openssl rand -base64 32`. They prove"
                            + " that they know it without sending it.");

    public static final Property<Secret> ALTERNATE_SECRET = secret("inter.broker.secret.alternate")
            .doc("A second secret that this broker accepts from others, while the secret is being changed.");

    public static final Property<List<X500Principal>> SUBJECTS = SECTION.parsed(
                    "inter.broker.subjects",
                    ValueType.STRING,
                    "distinguished names, separated by semicolons",
                    PeerProperties::subjects)
            .emptyIsUnset()
            .doc(
                    "The subjects of the brokers' certificates, such as `CN=broker,O=Example`. No other certificate passes as a"
                            + " broker's, whoever signed it.");

    public static final Property<String> AUTHENTICATION = SECTION.oneOf(
                    "inter.broker.authentication", "required", OPTIONAL)
            .byDefault("required")
            .doc("With optional, this broker also links to brokers that have no secret yet. Only for the first step of"
                    + " securing a running cluster.");

    private PeerProperties() {}

    /**
     * Returns whether other brokers must authenticate, and reports a configuration in which anyone could pose as a broker although clients
     * are restricted. A secured broker that is its own cluster needs no credentials: it then accepts no other broker.
     */
    public static boolean resolve(ConfigDraft draft, List<ListenerConfig> listeners, ListenerSettings toVoters) {
        boolean secured = draft.isSet(AuthorizerProperties.AUTHORIZER)
                || toVoters.protocol() != SecurityProtocol.PLAINTEXT
                || listeners.stream().anyMatch(listener -> listener.protocol() != SecurityProtocol.PLAINTEXT);
        boolean hasCredentials = draft.isSet(SECRET) || draft.isSet(SUBJECTS);
        boolean optional = draft.get(AUTHENTICATION).equals(OPTIONAL);
        if (secured && optional) {
            draft.problem(
                    AUTHENTICATION,
                    "with optional, anyone could pose as a broker and bypass TLS, SASL and ACLs; remove it once all brokers"
                            + " have " + SECRET);
        } else if (secured && !hasCredentials && !isOnlyVoter(draft)) {
            draft.problem("this broker uses TLS, SASL or ACLs, but anyone could bypass them by posing as a broker; set "
                    + SECRET + " or " + SUBJECTS + " on all brokers (see docs/operate/tls.md)");
        }
        if (draft.isSet(ALTERNATE_SECRET) && !draft.isSet(SECRET)) {
            draft.problem(ALTERNATE_SECRET, "needs " + SECRET);
        }
        if (draft.isSet(SUBJECTS)) {
            Stream<ListenerSettings> accepting =
                    listeners.stream().filter(ListenerConfig::servesBrokers).map(ListenerConfig::settings);
            Stream.concat(accepting, Stream.of(toVoters))
                    .distinct()
                    .forEach(listener -> checkCertificates(draft, listener));
        }
        return !optional && (secured || hasCredentials);
    }

    private static void checkCertificates(ConfigDraft draft, ListenerSettings listener) {
        boolean tls = listener.protocol().usesTls();
        if (!draft.isSet(SECRET) && listener.clientAuth() == TlsProperties.ClientAuth.NONE) {
            String fix = tls ? "set " + listener.ownKey(TlsProperties.CLIENT_AUTH) + "=required" : "use SSL for it";
            draft.problem(
                    SUBJECTS,
                    "brokers connect to listener " + listener.name() + ", which sees no certificates; " + fix
                            + ", or set " + SECRET);
        } else if (tls
                && listener.get(TlsProperties.TRUSTSTORE_LOCATION) == null
                && listener.get(TlsProperties.TRUSTSTORE_CERTIFICATES) == null) {
            draft.problem(
                    SUBJECTS,
                    "listener " + listener.name() + " would accept these subjects from any public authority; set "
                            + TlsProperties.TRUSTSTORE_LOCATION);
        }
    }

    private static boolean isOnlyVoter(ConfigDraft draft) {
        return !draft.isSet(BrokerProperties.VOTERS)
                || draft.get(BrokerProperties.VOTERS).keySet().equals(Set.of(draft.get(BrokerProperties.NODE_ID)));
    }

    private static Property.Draft<Secret> secret(String name) {
        return SECTION.parsed(name, ValueType.PASSWORD, MIN_SECRET_LENGTH + " characters or more", text -> {
                    if (text.length() < MIN_SECRET_LENGTH) {
                        throw new IllegalArgumentException("must have " + MIN_SECRET_LENGTH
                                + " characters or more; create one with: openssl rand -base64 32");
                    }
                    return new Secret(text);
                })
                .emptyIsUnset();
    }

    private static List<X500Principal> subjects(String text) {
        return Arrays.stream(text.split("(?<!\\\\);", -1))
                .map(String::trim)
                .map(PeerProperties::subject)
                .toList();
    }

    private static X500Principal subject(String text) {
        String problem = "'" + text + "' is not a distinguished name, such as CN=broker,O=Example";
        if (text.isEmpty()) {
            throw new IllegalArgumentException(problem);
        }
        try {
            return new X500Principal(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(problem, e);
        }
    }
}
