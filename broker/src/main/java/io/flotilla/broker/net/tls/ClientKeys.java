package io.flotilla.broker.net.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.flotilla.broker.config.listeners.TlsProperties;
import io.flotilla.broker.config.read.Property;
import io.flotilla.wire.handshake.ClientTls;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Turns a Kafka client's {@code ssl.*} properties into the TLS of a connection. It loads the same keys and stores as a broker. */
public final class ClientKeys {
    /** The names of the properties that have an effect, or that name a format, which the content reveals. */
    public static final Set<String> PROPERTIES = Stream.of(
                    TlsProperties.KEYSTORE_LOCATION,
                    TlsProperties.KEYSTORE_TYPE,
                    TlsProperties.KEYSTORE_PASSWORD,
                    TlsProperties.KEY_PASSWORD,
                    TlsProperties.KEY_LOCATION,
                    TlsProperties.KEYSTORE_KEY,
                    TlsProperties.KEYSTORE_CHAIN,
                    TlsProperties.KEY_MANAGER,
                    TlsProperties.TRUSTSTORE_LOCATION,
                    TlsProperties.TRUSTSTORE_TYPE,
                    TlsProperties.TRUSTSTORE_PASSWORD,
                    TlsProperties.TRUSTSTORE_CERTIFICATES,
                    TlsProperties.ENABLED_PROTOCOLS,
                    TlsProperties.CIPHER_SUITES,
                    TlsProperties.VERIFY_HOST_NAMES)
            .map(Property::name)
            .collect(Collectors.toUnmodifiableSet());

    /** The switch of librdkafka that turns off all checks of a broker's certificate. It is none of the {@link #PROPERTIES}, which also serve other servers. */
    public static final String VERIFY = "enable.ssl.certificate.verification";

    private final Map<String, String> properties;
    private final Consumer<String> warnings;

    private ClientKeys(Map<String, String> properties, Consumer<String> warnings) {
        this.properties = properties;
        this.warnings = warnings;
    }

    /**
     * Returns TLS with the configured trust store, or else the JDK's, and with the client's certificate if there is one.
     *
     * @param warnings takes a sentence for each key or cipher suite that is skipped
     * @throws IOException naming the property and what is wrong with it
     */
    public static ClientTls load(Map<String, String> properties, Consumer<String> warnings) throws IOException {
        try {
            return new ClientKeys(properties, warnings).tls();
        } catch (GeneralSecurityException e) {
            throw new IOException("the ssl.* properties are not usable: " + e.getMessage(), e);
        }
    }

    /** Returns the authorities of the configured trust store; none without one. Throws as {@link #load} does. */
    public static List<X509Certificate> authorities(Map<String, String> properties) throws IOException {
        return Objects.requireNonNullElse(new ClientKeys(properties, warning -> {}).authorities(), List.of());
    }

    private ClientTls tls() throws IOException, GeneralSecurityException {
        OwnKeys keys = keys();
        boolean verifies = verifies();
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                keys == null ? null : keys.managers().getKeyManagers(),
                (verifies ? KeyStores.trusting(authorities()) : KeyStores.trustingAll()).getTrustManagers(),
                null);
        List<String> suites = text(TlsProperties.CIPHER_SUITES) == null
                ? List.of(context.getDefaultSSLParameters().getCipherSuites())
                : value(TlsProperties.CIPHER_SUITES);
        TlsOffer offer = TlsOffer.of(value(TlsProperties.ENABLED_PROTOCOLS), suites, keys);
        offer.warnings().forEach(warnings);
        if (offer.keyProblem() != null) {
            warnings.accept("presenting no certificate: " + offer.keyProblem());
        }
        boolean verifiesHostName = verifies && !"".equals(properties.get(TlsProperties.VERIFY_HOST_NAMES.name()));
        return new ClientTls(() -> context, verifiesHostName, offer.versions(), offer.suites());
    }

    private boolean verifies() throws IOException {
        String value = properties.getOrDefault(VERIFY, "");
        if (value.matches("(?i)(true|t|1)?")) {
            return true;
        }
        if (!value.matches("(?i)false|f|0")) {
            throw new IOException(VERIFY + " must be true or false");
        }
        warnings.accept(VERIFY
                + " is false, so anyone on the network can pose as a broker; remove it, and set ssl.ca.location");
        return false;
    }

    private @Nullable List<X509Certificate> authorities() throws IOException {
        KeySource source = source(TlsProperties.TRUSTSTORE_LOCATION, TlsProperties.TRUSTSTORE_CERTIFICATES);
        if (source == null) {
            return null;
        }
        StorePassword password = password(TlsProperties.TRUSTSTORE_PASSWORD);
        List<X509Certificate> authorities = KeyStores.authorities(source, password);
        if (authorities.isEmpty()) {
            throw new IOException(KeyStores.whyEmpty(source, password));
        }
        return authorities;
    }

    private @Nullable OwnKeys keys() throws IOException {
        KeySource store = source(TlsProperties.KEYSTORE_LOCATION, TlsProperties.KEYSTORE_CHAIN);
        if (store == null) {
            return null;
        }
        OwnKeys keys = OwnKeys.load(
                store,
                source(TlsProperties.KEY_LOCATION, TlsProperties.KEYSTORE_KEY),
                password(TlsProperties.KEYSTORE_PASSWORD),
                password(TlsProperties.KEY_PASSWORD),
                keyManager());
        keys.skipped().forEach(why -> warnings.accept("skipping a key: " + why));
        return keys;
    }

    /** The algorithm only chooses among the store's keys, so an unknown one is no reason to stop. */
    private String keyManager() {
        try {
            return value(TlsProperties.KEY_MANAGER);
        } catch (IOException unknown) {
            warnings.accept(TlsProperties.KEY_MANAGER + " has no effect: the JDK has only SunX509 and PKIX");
            return TlsProperties.KEY_MANAGER.defaultValue();
        }
    }

    private <T> T value(Property<T> property) throws IOException {
        String text = text(property);
        try {
            return text == null ? property.defaultValue() : Objects.requireNonNull(property.parse(text));
        } catch (IllegalArgumentException e) {
            throw new IOException(property + ": " + e.getMessage(), e);
        }
    }

    private StorePassword password(Property<?> property) {
        return new StorePassword(property.name(), text(property));
    }

    /** An empty value means the same as no line. */
    private @Nullable String text(Property<?> property) {
        String text = properties.get(property.name());
        return text == null || text.isBlank() ? null : text;
    }

    private @Nullable KeySource source(Property<String> location, Property<?> inline) throws IOException {
        String text = text(inline);
        if (text != null) {
            return new KeySource(inline.name(), text);
        }
        if (text(location) == null) {
            return null;
        }
        String file = value(location);
        String name = file + " (" + location + ")";
        try {
            return new KeySource(name, read(Path.of(file)));
        } catch (IOException | InvalidPathException e) {
            throw new IOException(name + " does not exist or is not readable", e);
        }
    }

    /** As for OpenSSL, a folder stands for the certificates in it. */
    private static String read(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            return Files.readString(path, ISO_8859_1);
        }
        StringBuilder text = new StringBuilder();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(path, "*.{pem,crt,[0-9]}")) {
            for (Path file : files) {
                text.append(Files.isReadable(file) ? Files.readString(file, ISO_8859_1) : "")
                        .append('\n');
            }
        }
        return text.toString();
    }
}
