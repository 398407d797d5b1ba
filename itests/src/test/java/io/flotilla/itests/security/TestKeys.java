package io.flotilla.itests.security;

import io.flotilla.client.tls.CertificateAuthority.Identity;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Keys of every kind, each generated once, and certificates and stores made from them. Every certificate names 127.0.0.1. */
final class TestKeys {
    static final String PASSWORD = "store-secret";
    static final BouncyCastleProvider BOUNCY_CASTLE = new BouncyCastleProvider();

    private static final Map<Kind, KeyPair> PAIRS = new ConcurrentHashMap<>();

    enum Kind {
        RSA("RSA", 2048, "SHA256withRSA"),
        RSA_PSS("RSASSA-PSS", 2048, "SHA256withRSAandMGF1"),
        P_256("EC", 256, "SHA256withECDSA"),
        P_384("EC", 384, "SHA384withECDSA"),
        P_521("EC", 521, "SHA512withECDSA"),
        ED25519("Ed25519", 255, "Ed25519"),
        ED448("Ed448", 448, "Ed448"),
        DSA("DSA", 2048, "SHA256withDSA");

        private final String algorithm;
        private final int bits;
        private final String signature;

        Kind(String algorithm, int bits, String signature) {
            this.algorithm = algorithm;
            this.bits = bits;
            this.signature = signature;
        }

        KeyPair pair() {
            return PAIRS.computeIfAbsent(this, Kind::generate);
        }

        KeyPair generate() {
            try {
                KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
                generator.initialize(bits);
                return generator.generateKeyPair();
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** An authority, whose own chain ends in the root. What it signs expires after {@code validity}, which may be negative. */
    record Authority(Kind kind, Identity own, Duration validity) {
        Authority(Kind kind, Identity own) {
            this(kind, own, Duration.ofDays(1));
        }

        Authority signingFor(Duration other) {
            return new Authority(kind, own, other);
        }

        static Authority root(Kind kind) {
            return root(kind, kind.pair());
        }

        static Authority root(Kind kind, KeyPair pair) {
            X500Principal name = new X500Principal("CN=" + kind + " root");
            Identity unsigned = new Identity(pair.getPrivate(), List.of());
            X509Certificate certificate = new Authority(kind, unsigned).sign(name, name, pair.getPublic(), true);
            return new Authority(kind, new Identity(pair.getPrivate(), List.of(certificate)));
        }

        Authority intermediate(Kind other) {
            return new Authority(other, issue("CN=intermediate", other.pair(), true));
        }

        Identity issue(Kind leaf) {
            return issue("CN=" + leaf, leaf.pair(), false);
        }

        Identity issue(String subject, KeyPair pair, boolean isAuthority) {
            List<X509Certificate> chain = new ArrayList<>(own.chain());
            X500Principal issuer = chain.get(0).getSubjectX500Principal();
            chain.add(0, sign(issuer, new X500Principal(subject), pair.getPublic(), isAuthority));
            return new Identity(pair.getPrivate(), chain);
        }

        private X509Certificate sign(X500Principal issuer, X500Principal subject, PublicKey key, boolean isAuthority) {
            Instant now = Instant.now();
            Duration day = Duration.ofDays(1);
            X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                    issuer, BigInteger.ONE, Date.from(now.minus(day)), Date.from(now.plus(validity)), subject, key);
            GeneralNames host = new GeneralNames(new GeneralName(GeneralName.iPAddress, "127.0.0.1"));
            try {
                builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(isAuthority));
                builder.addExtension(Extension.subjectAlternativeName, false, host);
                JcaContentSignerBuilder signer = new JcaContentSignerBuilder(kind.signature).setProvider(BOUNCY_CASTLE);
                return new JcaX509CertificateConverter().getCertificate(builder.build(signer.build(own.key())));
            } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private TestKeys() {}

    /** Returns a store with the identities under the aliases Key0, Key1 and so on. */
    static KeyStore keyStore(String type, String keyPassword, Identity... identities) throws Exception {
        KeyStore store = KeyStore.getInstance(type);
        store.load(null, null);
        for (Identity identity : identities) {
            Certificate[] chain = identity.chain().toArray(Certificate[]::new);
            store.setKeyEntry("Key" + store.size(), identity.key(), keyPassword.toCharArray(), chain);
        }
        return store;
    }

    static KeyStore trustStore(String type, Authority... authorities) throws Exception {
        KeyStore store = keyStore(type, "");
        for (Authority authority : authorities) {
            store.setCertificateEntry("ca" + store.size(), authority.own.chain().get(0));
        }
        return store;
    }

    /** Saves the store in a new file, and returns its name. */
    static String save(Path directory, KeyStore store, String password) throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        store.store(out, password.toCharArray());
        return save(directory, out.toByteArray());
    }

    static String save(Path directory, byte[] content) throws IOException {
        return Files.write(Files.createTempFile(directory, "store", ""), content)
                .toString();
    }
}
