package io.flotilla.cli.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.flotilla.broker.net.tls.Pem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Loads the keys and certificates that a Kafka client's {@code ssl.*} properties name. The content decides between PEM, PKCS12 and JKS. */
public final class ClientKeys {
    private static final String KEY_PASSWORD = "ssl.key.password";
    private static final String KEYSTORE_PASSWORD = "ssl.keystore.password";
    private static final String JKS_MAGIC = "\u00fe\u00ed\u00fe\u00ed";

    private final Map<String, String> properties;

    /** A file or an inline text, with one character for each byte. */
    private record Source(String name, String content) {
        boolean isPem() {
            return content.contains("-----BEGIN ");
        }

        List<X509Certificate> certificates() throws IOException {
            try {
                return Pem.certificates(content);
            } catch (IOException e) {
                throw new IOException(name + " " + e.getMessage(), e);
            }
        }
    }

    private ClientKeys(Map<String, String> properties) {
        this.properties = properties;
    }

    /**
     * Returns a context with the configured trust store, or else the JDK's, and with the client's certificate if there is one.
     *
     * @throws IOException naming the property and what is wrong with it
     */
    public static SSLContext load(Map<String, String> properties) throws IOException {
        ClientKeys keys = new ClientKeys(properties);
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.keyManagers(), keys.trustManagers(), null);
            return context;
        } catch (UnrecoverableKeyException e) {
            throw new IOException(KEY_PASSWORD + " does not unlock the key", e);
        } catch (GeneralSecurityException e) {
            throw new IOException("the ssl.* properties are not usable: " + e.getMessage(), e);
        }
    }

    private TrustManager @Nullable [] trustManagers() throws IOException, GeneralSecurityException {
        Source source = source("ssl.truststore.location", "ssl.truststore.certificates");
        if (source == null) {
            return null;
        }
        KeyStore store = source.isPem() ? emptyStore() : open(source, "ssl.truststore.password");
        if (source.isPem()) {
            for (X509Certificate certificate : source.certificates()) {
                store.setCertificateEntry("ca-" + store.size(), certificate);
            }
        }
        boolean trustsAny = false;
        for (String alias : Collections.list(store.aliases())) {
            trustsAny |= store.getCertificate(alias) != null;
        }
        if (!trustsAny) {
            throw new IOException(source.name() + " has no certificate; a PKCS12 file needs ssl.truststore.password");
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }

    private KeyManager @Nullable [] keyManagers() throws IOException, GeneralSecurityException {
        Source source = source("ssl.keystore.location", "ssl.keystore.certificate.chain");
        if (source == null) {
            return null;
        }
        char[] password = password(properties.containsKey(KEY_PASSWORD) ? KEY_PASSWORD : KEYSTORE_PASSWORD);
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        if (source.isPem()) {
            List<X509Certificate> chain = source.certificates();
            KeyStore store = emptyStore();
            store.setKeyEntry(
                    "client", pemKey(source, password, chain), new char[0], chain.toArray(X509Certificate[]::new));
            factory.init(store, new char[0]);
        } else if (properties.containsKey(KEYSTORE_PASSWORD)) {
            factory.init(open(source, KEYSTORE_PASSWORD), password);
        } else {
            throw new IOException(source.name() + " needs " + KEYSTORE_PASSWORD);
        }
        return factory.getKeyManagers();
    }

    private PrivateKey pemKey(Source certificates, char @Nullable [] password, List<X509Certificate> chain)
            throws IOException {
        Source key = Objects.requireNonNullElse(source("ssl.key.location", "ssl.keystore.key"), certificates);
        try {
            return Pem.privateKey(key.content(), password, chain.get(0).getPublicKey());
        } catch (IOException e) {
            throw new IOException(key.name() + " " + e.getMessage(), e);
        }
    }

    private KeyStore open(Source source, String passwordProperty) throws IOException {
        try {
            KeyStore store = KeyStore.getInstance(source.content().startsWith(JKS_MAGIC) ? "JKS" : "PKCS12");
            store.load(new ByteArrayInputStream(source.content().getBytes(ISO_8859_1)), password(passwordProperty));
            return store;
        } catch (IOException | GeneralSecurityException e) {
            throw new IOException(
                    e.getCause() instanceof UnrecoverableKeyException
                            ? source.name() + " cannot be opened: " + passwordProperty + " is wrong"
                            : source.name() + " is not in PEM, PKCS12 or JKS format",
                    e);
        }
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }

    private char @Nullable [] password(String property) {
        String password = properties.get(property);
        return password == null ? null : password.toCharArray();
    }

    private @Nullable Source source(String location, String inline) throws IOException {
        String text = properties.get(inline);
        if (text != null) {
            return new Source(inline, text);
        }
        String file = properties.get(location);
        if (file == null) {
            return null;
        }
        String name = file + " (" + location + ")";
        try {
            return new Source(name, Files.readString(Path.of(file), ISO_8859_1));
        } catch (IOException e) {
            throw new IOException(name + " does not exist or is not readable", e);
        }
    }
}
