package io.flotilla.broker.net.tls;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.UnrecoverableKeyException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Opens key stores and trust stores, whose content decides between PEM, PKCS12, JKS and JCEKS. Failures name the source and quote nothing of it. */
public final class KeyStores {
    private KeyStores() {}

    /** Returns the certificates of a trust store, which may be none. A key's own certificate counts, as it does for the JDK. */
    public static List<X509Certificate> authorities(KeySource source, StorePassword password) throws IOException {
        if (source.isPem()) {
            return source.pemCertificates();
        }
        if (password.isSet()) {
            return certificates(source, open(source, password));
        }
        // Without a password the JDK skips the integrity check, and also what PKCS12 has encrypted, even with the empty
        // password.
        List<X509Certificate> readable = certificates(source, open(source, password, null));
        try {
            return readable.isEmpty() ? certificates(source, open(source, password)) : readable;
        } catch (IOException needsPassword) {
            return readable;
        }
    }

    /** Accepts any certificate, for a client whose user has turned verification off. */
    public static TrustManagerFactory trustingAll() {
        return InsecureTrustManagerFactory.INSTANCE;
    }

    /** Says why {@link #authorities} may have found nothing. */
    public static String whyEmpty(KeySource source, StorePassword password) {
        return source + " has no trusted certificate; a PKCS12 file needs " + password
                + " and must come from keytool -importcert";
    }

    /** Returns a factory that trusts exactly these authorities; for null, the JDK's public ones. */
    public static TrustManagerFactory trusting(@Nullable List<X509Certificate> authorities)
            throws GeneralSecurityException, IOException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        KeyStore store = null;
        if (authorities != null) {
            store = empty();
            for (X509Certificate authority : authorities) {
                store.setCertificateEntry(Integer.toString(store.size()), authority);
            }
        }
        factory.init(store);
        return factory;
    }

    /** JKS, because it derives no keys from passwords and takes a chain in any order. */
    static KeyStore empty() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }

    static KeyStore open(KeySource source, StorePassword password) throws IOException {
        return open(source, password, password.characters());
    }

    private static KeyStore open(KeySource source, StorePassword password, char @Nullable [] characters)
            throws IOException {
        String type = source.storeType();
        if (type == null) {
            throw new IOException(
                    source + " is not in PEM, PKCS12, JKS or JCEKS format; if it is PEM in UTF-16, save it as UTF-8");
        }
        try {
            KeyStore store = KeyStore.getInstance(type);
            store.load(new ByteArrayInputStream(source.bytes()), characters);
            return store;
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(
                    e.getCause() instanceof UnrecoverableKeyException
                            ? source + " cannot be opened: " + password.failure()
                            : source + " is damaged, or is not a key store that the JDK reads: " + e,
                    e);
        }
    }

    private static List<X509Certificate> certificates(KeySource source, KeyStore store) throws IOException {
        List<X509Certificate> certificates = new ArrayList<>();
        try {
            for (String alias : Collections.list(store.aliases())) {
                if (store.getCertificate(alias) instanceof X509Certificate certificate) {
                    certificates.add(certificate);
                }
            }
        } catch (GeneralSecurityException e) {
            throw new IOException(source + " cannot be read: " + e.getMessage(), e);
        }
        return certificates;
    }
}
