package io.flotilla.broker.config.listeners;

import io.flotilla.broker.config.read.ConfigDraft;
import io.flotilla.broker.config.read.Parsers;
import io.flotilla.broker.config.read.PrincipalMappingRules;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.config.read.Secret;
import io.flotilla.broker.config.read.Section;
import io.flotilla.broker.config.read.StraySecrets;
import io.flotilla.broker.config.read.ValueType;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The properties of TLS. Read them through {@link ListenerSettings}. */
@NullMarked
public final class TlsProperties {
    private static final List<String> VERSIONS = List.of("TLSv1.2", "TLSv1.3");
    private static final List<String> OBSOLETE_VERSIONS = List.of("SSLv2Hello", "SSLv3", "TLSv1", "TLSv1.1");

    /** Whether a listener asks clients for a certificate. */
    public enum ClientAuth {
        NONE,
        REQUESTED,
        REQUIRED
    }

    /** Which engine a listener uses. */
    public enum Provider {
        /** BoringSSL wherever it refuses no key that the JDK's engine takes. */
        AUTO,
        /** BoringSSL also where clients present certificates. */
        BORINGSSL,
        JDK
    }

    public static final Section SECTION = new Section();

    public static final Property<String> KEYSTORE_LOCATION = file("ssl.keystore.location")
            .doc("The file with the broker's certificate chain and private key: PEM, PKCS12, JKS or JCEKS.");

    public static final Property<String> KEYSTORE_TYPE = storeType("ssl.keystore.type");

    public static final Property<Secret> KEYSTORE_PASSWORD =
            SECTION.secret("ssl.keystore.password").perListener().doc("The password of a key store that is not PEM.");

    public static final Property<Secret> KEY_PASSWORD = SECTION.secret("ssl.key.password")
            .perListener()
            .doc("The password of an encrypted private key. Unset: `ssl.keystore.password`.");

    public static final Property<String> KEY_LOCATION = file("ssl.key.location")
            .doc("A PEM file with the private key, if `ssl.keystore.location` holds only the certificate chain.");

    public static final Property<Secret> KEYSTORE_KEY =
            SECTION.secret("ssl.keystore.key").perListener().doc("The private key as PEM text, instead of a file.");

    public static final Property<Secret> KEYSTORE_CHAIN = SECTION.secret("ssl.keystore.certificate.chain")
            .perListener()
            .doc("The certificate chain as PEM text, the broker's own certificate first, instead of a file.");

    public static final Property<String> TRUSTSTORE_LOCATION = file("ssl.truststore.location")
            .doc("The file with the authorities that sign the certificates of clients and other brokers: PEM, PKCS12,"
                    + " JKS or JCEKS. Unset: the JDK's public authorities.");

    public static final Property<String> TRUSTSTORE_TYPE = storeType("ssl.truststore.type");

    public static final Property<Secret> TRUSTSTORE_PASSWORD = SECTION.secret("ssl.truststore.password")
            .perListener()
            .doc("The password of a trust store that is not PEM.");

    public static final Property<Secret> TRUSTSTORE_CERTIFICATES = SECTION.secret("ssl.truststore.certificates")
            .perListener()
            .doc("The trusted authorities as PEM text, instead of a file.");

    public static final Property<ClientAuth> CLIENT_AUTH = SECTION.parsed(
                    "ssl.client.auth", ValueType.STRING, "none or requested or required", TlsProperties::clientAuth)
            .byDefault("none")
            .perListener()
            .doc("Whether clients present a certificate. A SASL_SSL listener uses only its own"
                    + " `listener.name.NAME.ssl.client.auth`.");

    public static final Property<PrincipalMappingRules> PRINCIPAL_MAPPING_RULES = SECTION.parsed(
                    "ssl.principal.mapping.rules",
                    ValueType.STRING,
                    "DEFAULT or RULE:pattern/replacement/ with an optional L or U, comma-separated",
                    PrincipalMappingRules::parse)
            .emptyIsUnset()
            .byDefault("DEFAULT")
            .perListener()
            .doc(
                    "Turns the subject of a certificate into a user name. The first rule that matches applies; DEFAULT keeps"
                            + " the whole subject.");

    public static final Property<List<String>> ENABLED_PROTOCOLS = SECTION.parsed(
                    "ssl.enabled.protocols", ValueType.LIST, "TLSv1.2, TLSv1.3 or both", TlsProperties::versions)
            .emptyIsUnset()
            .byDefault("TLSv1.2,TLSv1.3")
            .perListener()
            .doc("The versions of TLS that the broker speaks. It skips older ones in this list.");

    public static final Property<String> PROTOCOL = SECTION.parsed(
                    "ssl.protocol", ValueType.STRING, "any text", Function.<String>identity())
            .byDefault("TLSv1.3")
            .perListener()
            .doc(Property.NO_EFFECT + "ssl.enabled.protocols chooses the versions of TLS.");

    public static final Property<List<String>> CIPHER_SUITES = SECTION.parsed(
                    "ssl.cipher.suites", ValueType.LIST, "standard names of cipher suites", Parsers::items)
            .emptyIsUnset()
            .perListener()
            .doc(
                    "The cipher suites that the broker accepts. Unset: AES-GCM and ChaCha20-Poly1305 with forward secrecy.");

    public static final Property<Boolean> VERIFY_HOST_NAMES = SECTION.parsed(
                    "ssl.endpoint.identification.algorithm",
                    ValueType.STRING,
                    "https, or empty",
                    TlsProperties::verifiesHostNames)
            .byDefault("https")
            .perListener()
            .doc(
                    "With https, the certificate of another broker must name the host at which this broker connects to it.");

    public static final Property<Provider> PROVIDER = SECTION.parsed(
                    "ssl.provider", ValueType.STRING, "SunJSSE or BoringSSL, or empty", TlsProperties::provider)
            .byDefault("")
            .perListener()
            .doc("SunJSSE: always the JDK's engine. BoringSSL: the faster engine also with `ssl.client.auth`, where it"
                    + " takes only RSA, P-256 and P-384 keys.");

    public static final Property<String> KEY_MANAGER = builtIn(
                    "ssl.keymanager.algorithm", ValueType.STRING, "SunX509", "PKIX", "NewSunX509")
            .byDefault("SunX509")
            .in(SECTION)
            .doc("How the JDK chooses among several keys of a store. PKIX prefers a certificate that has not expired.");

    static final Property<String> TRUST_MANAGER = builtIn(
                    "ssl.trustmanager.algorithm", ValueType.STRING, "PKIX", "SunPKIX", "SunX509", "X509", "X.509")
            .byDefault("PKIX")
            .in(SECTION)
            .doc(Property.NO_EFFECT + "the broker checks certificates with PKIX.");

    static final Property<String> ENGINE_FACTORY = builtIn(
                    "ssl.engine.factory.class",
                    ValueType.CLASS,
                    "org.apache.kafka.common.security.ssl.DefaultSslEngineFactory")
            .in(SECTION)
            .doc(Property.NO_EFFECT + "the broker loads the same keys and stores itself.");

    static final Property<String> SECURE_RANDOM = SECTION.parsed(
                    "ssl.secure.random.implementation", ValueType.STRING, "any text", Function.<String>identity())
            .perListener()
            .doc(Property.NO_EFFECT + "TLS takes its random numbers from the operating system.");

    public static final Property<Long> RELOAD_INTERVAL_MS = SECTION.longInteger("ssl.reload.interval.ms")
            .range(10, Integer.MAX_VALUE)
            .byDefault("5000")
            .doc("How often the broker checks its certificate and key files for changes, in milliseconds.");

    private TlsProperties() {}

    /** Reports a TLS listener whose key or certificates are missing or given twice. The files are read later. */
    public static void check(ConfigDraft draft, ListenerSettings listener) {
        checkSources(draft, listener);
        if (listener.get(KEYSTORE_LOCATION) == null && listener.get(KEYSTORE_CHAIN) == null) {
            draft.problem(
                    ListenerProperties.LISTENERS,
                    "listener " + listener.name() + " uses " + listener.protocol() + " and needs a certificate; set "
                            + KEYSTORE_LOCATION + ", or " + KEYSTORE_CHAIN + " and " + KEYSTORE_KEY);
        }
    }

    /** Reports a key or certificates that are given both as a file and as text. */
    public static void checkSources(ConfigDraft draft, ListenerSettings listener) {
        exclusive(draft, listener, KEYSTORE_CHAIN, KEYSTORE_LOCATION);
        exclusive(draft, listener, KEYSTORE_KEY, KEY_LOCATION);
        exclusive(draft, listener, TRUSTSTORE_CERTIFICATES, TRUSTSTORE_LOCATION);
    }

    private static void exclusive(ConfigDraft draft, ListenerSettings listener, Property<?> text, Property<?> file) {
        if (listener.get(text) != null && listener.get(file) != null) {
            draft.problem(listener.key(text), listener.key(file) + " is set too; remove one of them");
        }
    }

    /** Defines a property that names an implementation. Any but those of the JDK and Kafka may hold checks that the user relies on. */
    static Property.Draft<String> builtIn(String name, ValueType type, String... known) {
        String allowed = String.join(" or ", known);
        return Property.parsed(
                        name,
                        type,
                        allowed,
                        text -> Stream.of(known)
                                .filter(text::equalsIgnoreCase)
                                .findFirst()
                                .orElseThrow(() -> new IllegalArgumentException("must be " + allowed
                                        + "; Flotilla loads no plugin classes, and ignoring this one would be unsafe")))
                .emptyIsUnset()
                .perListener();
    }

    private static Property.Draft<String> file(String name) {
        return SECTION.parsed(name, ValueType.STRING, "a file name", text -> {
                    StraySecrets.misplacedKey(text).ifPresent(problem -> {
                        throw new IllegalArgumentException(problem);
                    });
                    return Parsers.directory(text);
                })
                .emptyIsUnset()
                .perListener();
    }

    private static Property<String> storeType(String name) {
        return SECTION.parsed(name, ValueType.STRING, "PEM or PKCS12 or JKS or JCEKS", text -> {
                    String type = text.toUpperCase(Locale.ROOT);
                    if (!List.of("PEM", "PKCS12", "JKS", "CASEEXACTJKS", "JCEKS")
                            .contains(type)) {
                        throw new IllegalArgumentException(
                                "'" + text + "' is not allowed; must be PEM or PKCS12 or JKS or JCEKS");
                    }
                    return type;
                })
                .emptyIsUnset()
                .byDefault("JKS")
                .perListener()
                .doc("Need not be set: the broker recognizes the formats by their content.");
    }

    /** Conscrypt is BoringSSL too. */
    private static Provider provider(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "" -> Provider.AUTO;
            case "sunjsse" -> Provider.JDK;
            case "boringssl", "conscrypt" -> Provider.BORINGSSL;
            default ->
                throw new IllegalArgumentException("must be SunJSSE or BoringSSL; Flotilla loads no other provider,"
                        + " and ignoring one, such as for FIPS, would be unsafe");
        };
    }

    private static ClientAuth clientAuth(String text) {
        try {
            return ClientAuth.valueOf(text.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not allowed; must be none or requested or required", e);
        }
    }

    private static List<String> versions(String text) {
        List<String> versions = Parsers.items(text).stream()
                .filter(version -> !OBSOLETE_VERSIONS.contains(version))
                .toList();
        if (versions.isEmpty() || !VERSIONS.containsAll(versions)) {
            throw new IllegalArgumentException("'" + text + "' is not allowed; must be TLSv1.2, TLSv1.3 or both");
        }
        return versions;
    }

    private static boolean verifiesHostNames(String text) {
        if (!text.isEmpty() && Stream.of("https", "ldap", "ldaps").noneMatch(text::equalsIgnoreCase)) {
            throw new IllegalArgumentException("'" + text + "' is not allowed; must be https, or empty");
        }
        return !text.isEmpty();
    }
}
