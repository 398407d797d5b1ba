package io.flotilla.broker.net.tls;

import static io.flotilla.broker.config.TlsProperties.KEYSTORE_CHAIN;
import static io.flotilla.broker.config.TlsProperties.KEYSTORE_KEY;
import static io.flotilla.broker.config.TlsProperties.KEYSTORE_LOCATION;
import static io.flotilla.broker.config.TlsProperties.KEYSTORE_PASSWORD;
import static io.flotilla.broker.config.TlsProperties.KEY_LOCATION;
import static io.flotilla.broker.config.TlsProperties.KEY_PASSWORD;
import static io.flotilla.broker.config.TlsProperties.TRUSTSTORE_CERTIFICATES;
import static io.flotilla.broker.config.TlsProperties.TRUSTSTORE_LOCATION;
import static io.flotilla.broker.config.TlsProperties.TRUSTSTORE_PASSWORD;

import io.flotilla.broker.config.ListenerSettings;
import io.flotilla.broker.config.Property;
import io.flotilla.broker.config.Secret;
import io.flotilla.log.fs.FileSystem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.UnrecoverableKeyException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A listener's private key, its certificate chain and the authorities that it trusts, checked against each other. Immutable. */
final class KeyMaterial {
    private static final String JKS_MAGIC = "\u00fe\u00ed\u00fe\u00ed";

    final PrivateKey key;

    /** The listener's own certificate first. */
    final List<X509Certificate> chain;

    /** Empty for the JDK's public authorities. */
    final List<X509Certificate> trusted;

    /** What a listener's properties name, unparsed; equal as long as no file changes. */
    record Sources(
            KeySource store,
            @Nullable KeySource key,
            @Nullable KeySource trust) {
        /** Reads the files. Blocks. */
        static Sources read(ListenerSettings settings, FileSystem files) throws IOException {
            return new Sources(
                    Objects.requireNonNull(KeySource.read(settings, KEYSTORE_LOCATION, KEYSTORE_CHAIN, files)),
                    KeySource.read(settings, KEY_LOCATION, KEYSTORE_KEY, files),
                    KeySource.read(settings, TRUSTSTORE_LOCATION, TRUSTSTORE_CERTIFICATES, files));
        }
    }

    private KeyMaterial(PrivateKey key, List<X509Certificate> chain, List<X509Certificate> trusted) {
        this.key = key;
        this.chain = chain;
        this.trusted = trusted;
    }

    /**
     * Parses the sources.
     *
     * @throws IOException naming the file or property and what is wrong with it
     */
    static KeyMaterial parse(Sources sources, ListenerSettings settings) throws IOException {
        KeySource trust = sources.trust();
        List<X509Certificate> trusted = trust == null ? List.of() : trusted(trust, settings);
        KeySource store = sources.store();
        KeySource keySource = Objects.requireNonNullElse(sources.key(), store);
        KeyMaterial material = store.isPem() || sources.key() != null
                ? fromPem(store, keySource, settings, trusted)
                : fromKeyStore(store, settings, trusted);
        material.checkPair(keySource);
        return material;
    }

    private static KeyMaterial fromPem(
            KeySource certificates, KeySource key, ListenerSettings settings, List<X509Certificate> trusted)
            throws IOException {
        List<X509Certificate> chain = pemCertificates(certificates);
        try {
            return new KeyMaterial(
                    Pem.privateKey(
                            key.content(), keyPassword(settings), chain.get(0).getPublicKey()),
                    chain,
                    trusted);
        } catch (IOException e) {
            throw key.blame(e);
        }
    }

    private static List<X509Certificate> pemCertificates(KeySource source) throws IOException {
        try {
            return Pem.certificates(source.content());
        } catch (IOException e) {
            throw source.blame(e);
        }
    }

    private static KeyMaterial fromKeyStore(KeySource source, ListenerSettings settings, List<X509Certificate> trusted)
            throws IOException {
        KeyStore store = open(source, settings, KEYSTORE_PASSWORD);
        if (settings.get(KEYSTORE_PASSWORD) == null) {
            throw new IOException(source + " needs a password; set " + KEYSTORE_PASSWORD);
        }
        try {
            List<String> keys = new ArrayList<>();
            for (String alias : Collections.list(store.aliases())) {
                if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                    keys.add(alias);
                }
            }
            if (keys.size() != 1) {
                throw new IOException(source + " must have one private key, and has " + keys.size() + " " + keys);
            }
            List<X509Certificate> chain = Arrays.stream(store.getCertificateChain(keys.get(0)))
                    .map(X509Certificate.class::cast)
                    .toList();
            return new KeyMaterial((PrivateKey) store.getKey(keys.get(0), keyPassword(settings)), chain, trusted);
        } catch (UnrecoverableKeyException e) {
            throw new IOException(source + " has a key that " + settings.key(KEY_PASSWORD) + " does not unlock", e);
        } catch (GeneralSecurityException e) {
            throw new IOException(source + " has a key that cannot be read: " + e.getMessage(), e);
        }
    }

    private static List<X509Certificate> trusted(KeySource source, ListenerSettings settings) throws IOException {
        if (source.isPem()) {
            return pemCertificates(source);
        }
        KeyStore store = open(source, settings, TRUSTSTORE_PASSWORD);
        List<X509Certificate> trusted = new ArrayList<>();
        try {
            for (String alias : Collections.list(store.aliases())) {
                if (store.getCertificate(alias) instanceof X509Certificate certificate) {
                    trusted.add(certificate);
                }
            }
        } catch (KeyStoreException e) {
            throw new IOException(source + " cannot be read: " + e.getMessage(), e);
        }
        if (trusted.isEmpty()) {
            throw new IOException(source + " has no trusted certificate; a PKCS12 file needs " + TRUSTSTORE_PASSWORD
                    + " and must come from keytool -importcert");
        }
        return trusted;
    }

    private static KeyStore open(KeySource source, ListenerSettings settings, Property<Secret> password)
            throws IOException {
        try {
            KeyStore store = KeyStore.getInstance(source.content().startsWith(JKS_MAGIC) ? "JKS" : "PKCS12");
            store.load(new ByteArrayInputStream(source.bytes()), characters(settings.get(password)));
            return store;
        } catch (IOException | GeneralSecurityException e) {
            throw new IOException(
                    e.getCause() instanceof UnrecoverableKeyException
                            ? source + " cannot be opened: " + settings.key(password) + " is wrong"
                            : source + " is not in PEM, PKCS12 or JKS format",
                    e);
        }
    }

    private static char @Nullable [] keyPassword(ListenerSettings settings) {
        return characters(settings.get(settings.get(KEY_PASSWORD) == null ? KEYSTORE_PASSWORD : KEY_PASSWORD));
    }

    private static char @Nullable [] characters(@Nullable Secret secret) {
        return secret == null ? null : secret.reveal().toCharArray();
    }

    /** Without this check, a key of another certificate would show only as handshakes that fail. */
    private void checkPair(KeySource source) throws IOException {
        String algorithm =
                switch (key.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default ->
                        throw new IOException(
                                source + " has a key of type " + key.getAlgorithm() + "; must be RSA or EC");
                };
        String mismatch = source + " has a private key that does not match the first certificate of the chain, "
                + chain.get(0).getSubjectX500Principal().getName();
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            byte[] signed = signature.sign();
            signature.initVerify(chain.get(0).getPublicKey());
            if (!signature.verify(signed)) {
                throw new IOException(mismatch);
            }
        } catch (GeneralSecurityException e) {
            throw new IOException(mismatch, e);
        }
    }
}
