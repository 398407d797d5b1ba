package io.flotilla.broker.net.tls;

import io.flotilla.wire.text.ControlCharacters;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.KeyManagerFactory;
import org.jspecify.annotations.Nullable;

/** The private keys and certificate chains that a listener or a client can present, each key checked against its certificate. Immutable. */
public final class OwnKeys {
    /** At least one. */
    private final List<Entry> entries;

    private final KeyManagerFactory managers;
    private final List<String> skipped;

    /** A key and its chain, which starts with the key's own certificate. */
    record Entry(PrivateKey key, List<X509Certificate> chain) {
        @Override
        public String toString() {
            return chain.get(0).getSubjectX500Principal().getName();
        }
    }

    private OwnKeys(List<Entry> entries, KeyManagerFactory managers, List<String> skipped) {
        this.entries = entries;
        this.managers = managers;
        this.skipped = skipped;
    }

    /**
     * Parses a key store, or a PEM chain and its key.
     *
     * @param key null if the key is in {@code store}
     * @param keyPassword if it is unset, {@code storePassword} unlocks the key
     * @param algorithm of the {@link KeyManagerFactory} that chooses among several keys
     * @throws IOException naming the file or property and what is wrong with it, if no key is usable
     */
    public static OwnKeys load(
            KeySource store,
            @Nullable KeySource key,
            StorePassword storePassword,
            StorePassword keyPassword,
            String algorithm)
            throws IOException {
        StorePassword unlocking = keyPassword.isSet() || !storePassword.isSet() ? keyPassword : storePassword;
        try {
            if (store.isPem() || key != null) {
                return ofOne(fromPem(store, Objects.requireNonNullElse(key, store), unlocking), List.of());
            }
            StorePassword named = new StorePassword(keyPassword.property(), unlocking.text());
            return fromStore(store, KeyStores.open(store, storePassword), named, algorithm);
        } catch (GeneralSecurityException e) {
            throw new IOException(store + " has a key that cannot be read: " + e.getMessage(), e);
        }
    }

    /** Returns what chooses a key for each handshake, by what the other side accepts. */
    public KeyManagerFactory managers() {
        return managers;
    }

    /** Returns one sentence for each key of the store that is unusable. */
    public List<String> skipped() {
        return skipped;
    }

    List<Entry> entries() {
        return entries;
    }

    /** Returns the certificates of all chains. The first is the first key's own. */
    List<X509Certificate> certificates() {
        return entries.stream().flatMap(entry -> entry.chain().stream()).toList();
    }

    private static Entry fromPem(KeySource certificates, KeySource keySource, StorePassword password)
            throws IOException {
        List<X509Certificate> chain = certificates.pemCertificates();
        try {
            KeyKinds.requireUsable(chain.get(0));
        } catch (IOException e) {
            throw certificates.blame(e);
        }
        try {
            PrivateKey key =
                    Pem.privateKey(keySource.content(), password, chain.get(0).getPublicKey());
            KeyKinds.requirePair(key, chain.get(0));
            return new Entry(key, chain);
        } catch (IOException e) {
            throw keySource.blame(e);
        }
    }

    private static OwnKeys fromStore(KeySource source, KeyStore store, StorePassword password, String algorithm)
            throws IOException, GeneralSecurityException {
        List<Entry> entries = new ArrayList<>();
        List<String> skipped = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (!store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                // A secret key with a password of its own would fail the key manager.
                store.deleteEntry(alias);
                continue;
            }
            try {
                entries.add(entry(store, alias, password));
            } catch (IOException e) {
                skipped.add(source + ", entry " + ControlCharacters.hide(alias) + ", " + e.getMessage());
                store.deleteEntry(alias);
            }
        }
        if (entries.isEmpty()) {
            throw new IOException(
                    skipped.isEmpty() ? source + " has no private key; is it a trust store?" : skipped.get(0));
        }
        if (entries.size() == 1) {
            return ofOne(entries.get(0), skipped);
        }
        // The store itself, so that the same aliases in the same order lead to the choice that Kafka makes.
        KeyManagerFactory managers = KeyManagerFactory.getInstance(algorithm);
        managers.init(store, password.characters());
        return new OwnKeys(List.copyOf(entries), managers, List.copyOf(skipped));
    }

    private static Entry entry(KeyStore store, String alias, StorePassword password)
            throws IOException, GeneralSecurityException {
        Certificate[] certificates = store.getCertificateChain(alias);
        if (certificates == null || certificates.length == 0) {
            throw new IOException("has a key without a certificate");
        }
        List<X509Certificate> chain =
                Arrays.stream(certificates).map(X509Certificate.class::cast).toList();
        KeyKinds.requireUsable(chain.get(0));
        try {
            PrivateKey key = (PrivateKey) store.getKey(alias, password.characters());
            KeyKinds.requirePair(key, chain.get(0));
            return new Entry(key, chain);
        } catch (UnrecoverableKeyException e) {
            throw new IOException("has a key that " + password + " does not unlock", e);
        }
    }

    private static OwnKeys ofOne(Entry entry, List<String> skipped) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStores.empty();
        store.setKeyEntry("own", entry.key(), new char[0], entry.chain().toArray(Certificate[]::new));
        KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(store, new char[0]);
        return new OwnKeys(List.of(entry), managers, List.copyOf(skipped));
    }
}
