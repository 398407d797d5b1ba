package io.flotilla.itests.security;

import static io.flotilla.itests.security.Handshakes.accepting;
import static io.flotilla.itests.security.Handshakes.broker;
import static io.flotilla.itests.security.Handshakes.commandLine;
import static io.flotilla.itests.security.Handshakes.console;
import static io.flotilla.itests.security.Handshakes.dialing;
import static io.flotilla.itests.security.Handshakes.kafkaClient;
import static io.flotilla.itests.security.Handshakes.kafkaServer;
import static io.flotilla.itests.security.Handshakes.peer;
import static io.flotilla.itests.security.Handshakes.shake;
import static io.flotilla.itests.security.Handshakes.with;
import static io.flotilla.itests.security.TestKeys.PASSWORD;
import static io.flotilla.itests.security.TestKeys.keyStore;
import static io.flotilla.itests.security.TestKeys.save;
import static io.flotilla.itests.security.TestKeys.trustStore;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.net.tls.TlsEngines;
import io.flotilla.client.tls.CertificateAuthority.Identity;
import io.flotilla.itests.security.TestKeys.Authority;
import io.flotilla.itests.security.TestKeys.Kind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.spec.ECGenParameterSpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Whatever works between two of Kafka's {@code SslFactory} works in each of Flotilla's roles, and proves the same identity. */
@Tag("ci")
final class TlsKeysTest {
    private static final String KEYS = "ssl.keystore.location";
    private static final String KEYS_TYPE = "ssl.keystore.type";
    private static final String KEYS_PASSWORD = "ssl.keystore.password";
    private static final String KEY_PASSWORD = "ssl.key.password";
    private static final String TRUST = "ssl.truststore.location";
    private static final String TRUST_TYPE = "ssl.truststore.type";
    private static final String TRUST_PASSWORD = "ssl.truststore.password";
    private static final String VERSIONS = "ssl.enabled.protocols";
    private static final String SUITES = "ssl.cipher.suites";

    private static final Authority ROOT = Authority.root(Kind.RSA, Kind.RSA.generate());
    private static final Identity LEAF = ROOT.issue(Kind.RSA);

    @TempDir
    static Path directory;

    @ParameterizedTest
    @MethodSource("allowedKinds")
    void everyKindOfKeyWorksInEveryRole(Kind kind) throws Exception {
        assertWorksAsInKafka(with(jks(ROOT.issue(kind)), VERSIONS, kind == Kind.DSA ? "TLSv1.2" : "TLSv1.3"));
    }

    @Tag("full")
    @ParameterizedTest
    @MethodSource("allowedKinds")
    void everyKindOfKeyWorksInTls12AndInPem(Kind kind) throws Exception {
        Identity identity = ROOT.issue(kind);
        assertWorksAsInKafka(with(jks(identity), VERSIONS, "TLSv1.2"));
        assertWorks(pem(identity.pem()), "CN=" + kind, "CN=" + kind);
    }

    @Tag("full")
    @ParameterizedTest
    @MethodSource("allowedKinds")
    void everyKindOfKeyWorksAsAnAuthority(Kind kind) throws Exception {
        Authority root = Authority.root(kind, kind.generate());
        String trust = save(directory, trustStore("JKS", root), PASSWORD);
        for (String version : kind == Kind.DSA ? List.of("TLSv1.2") : List.of("TLSv1.2", "TLSv1.3")) {
            assertWorksAsInKafka(with(jks(root.issue(Kind.RSA)), TRUST, trust, VERSIONS, version));
            assertWorksAsInKafka(with(jks(ROOT.intermediate(kind).issue(Kind.P_256)), VERSIONS, version));
        }
    }

    /** The listener's own key and authority give no hint of what its clients have. */
    @ParameterizedTest
    @MethodSource("allowedKinds")
    void aListenerWithAnRsaKeyKnowsAClientWithAnyKey(Kind kind) throws Exception {
        for (String clientAuth : List.of("requested", "required")) {
            SSLEngine server = accepting(broker(jks(LEAF), clientAuth));
            shake(commandLine(jks(ROOT.issue(kind))), server);
            assertThat(peer(server)).isEqualTo("CN=" + kind);
        }
    }

    @Tag("full")
    @ParameterizedTest
    @MethodSource
    void everyStoreWorksInEveryRole(Map<String, String> properties) throws Exception {
        assertWorksAsInKafka(properties);
    }

    @ParameterizedTest
    @MethodSource("everyStoreWorksInEveryRole")
    void everyStoreLoadsInABrokerAndTheCommandLine(Map<String, String> properties) throws Exception {
        SSLEngine server = accepting(broker(properties, "required"));
        shake(commandLine(properties), server);
        assertThat(peer(server)).startsWith("CN=");
    }

    static Stream<Named<Map<String, String>>> everyStoreWorksInEveryRole() throws Exception {
        Map<String, Map<String, String>> cases = new LinkedHashMap<>();
        for (String type : List.of("JKS", "PKCS12", "JCEKS", "CaseExactJKS")) {
            String keys = save(directory, keyStore(type, "key-secret", LEAF), PASSWORD);
            String trust = save(directory, trustStore(type, ROOT), PASSWORD);
            Map<String, String> both = with(jks(LEAF), KEYS, keys, KEYS_TYPE, type, TRUST, trust, TRUST_TYPE, type);
            cases.put(type, with(both, KEY_PASSWORD, "key-secret", TRUST_PASSWORD, PASSWORD));
        }
        String emptyKeys = save(directory, keyStore("PKCS12", "", LEAF), "");
        String emptyTrust = save(directory, trustStore("PKCS12", ROOT), "");
        cases.put(
                "empty passwords, and PKCS12 declared as JKS",
                with(jks(LEAF), KEYS, emptyKeys, KEYS_PASSWORD, "", TRUST, emptyTrust, TRUST_PASSWORD, ""));
        KeyStore mixed = keyStore("JCEKS", PASSWORD, LEAF);
        mixed.setCertificateEntry("ca", ROOT.own().chain().get(0));
        mixed.setKeyEntry("aes", new SecretKeySpec(new byte[16], "AES"), PASSWORD.toCharArray(), null);
        String one = save(directory, mixed, PASSWORD);
        cases.put("one store for all", with(jks(LEAF), KEYS, one, KEYS_TYPE, "JCEKS", TRUST, one, TRUST_TYPE, "JCEKS"));
        Map<String, String> several = jks(ROOT.issue("CN=other", Kind.RSA.pair(), false), LEAF, ROOT.issue(Kind.DSA));
        cases.put("several keys", several);
        cases.put("several keys, PKIX", with(several, "ssl.keymanager.algorithm", "PKIX"));
        cases.put("several kinds", jks(LEAF, ROOT.issue(Kind.ED25519)));
        cases.put("a chain", jks(ROOT.intermediate(Kind.P_256).issue(Kind.RSA)));
        cases.put("a disabled suite", with(jks(LEAF), SUITES, "SSL_RSA_WITH_RC4_128_SHA,TLS_AES_128_GCM_SHA256"));
        cases.put("obsolete versions", with(jks(LEAF), VERSIONS, "TLSv1.2,TLSv1.1,TLSv1,SSLv3"));
        addPemCases(cases);
        return cases.entrySet().stream().map(entry -> Named.of(entry.getKey(), entry.getValue()));
    }

    private static void addPemCases(Map<String, Map<String, String>> cases) throws Exception {
        String text = LEAF.pem();
        cases.put("PEM, key last", pem(LEAF.chainPem() + LEAF.keyPem().strip()));
        cases.put("PEM from Windows", pem("\ufeff" + text.replace("\n", "\r\n")));
        cases.put("PEM from PKCS12", pem(text.replace("-----BEGIN", "Bag Attributes\n  localKeyID: 01\n-----BEGIN")));
        cases.put("PEM with headers", pem(text.replaceAll("(BEGIN.*\n)", "$1Comment: a-b\n\n")));
        cases.put("PEM with fewer dashes", pem(text.replace("-----", "----")));
        cases.put(
                "PEM with other labels", pem(text.replace(" CERT", " X509 CERT").replace(" PRIV", " RSA PRIV")));
        cases.put("PEM, encrypted", with(pem(encrypted(LEAF) + LEAF.chainPem()), KEY_PASSWORD, PASSWORD));
        cases.put(
                "PEM inline",
                with(
                        Map.of(KEYS_TYPE, "PEM", TRUST_TYPE, "PEM"),
                        "ssl.keystore.key",
                        LEAF.keyPem().replace("\n", " "),
                        "ssl.keystore.certificate.chain",
                        LEAF.chainPem(),
                        "ssl.truststore.certificates",
                        ROOT.own().chainPem().replace("\n", " ")));
    }

    @Test
    void aKeyThatIsUnusableDoesNotAffectTheOthers() throws Exception {
        Identity mismatched = new Identity(
                ROOT.own().key(), ROOT.issue("CN=wrong", Kind.RSA.pair(), false).chain());
        assertWorks(jks(mismatched, onBrainpool(), LEAF), "CN=RSA", "CN=RSA");
    }

    @Test
    void pemInUtf16IsRefusedWithTheRemedy() throws Exception {
        var keys = with(pem(""), KEYS, save(directory, LEAF.pem().getBytes(UTF_16)));

        assertThatThrownBy(() -> broker(keys, "none")).hasMessageContaining("save it as UTF-8");
    }

    @Test
    void anEmptyTrustStoreTrustsNobody() throws Exception {
        Map<String, String> empty = with(jks(LEAF), TRUST, save(directory, trustStore("JKS"), PASSWORD));
        TlsEngines broker = broker(empty, "none");

        shake(kafkaClient(jks(LEAF)), accepting(broker));
        assertThatThrownBy(() -> shake(dialing(broker), kafkaServer(jks(LEAF)))).isInstanceOf(SSLException.class);
        assertThatThrownBy(() -> broker(empty, "required")).hasMessageContaining("has no trusted certificate");
    }

    @ParameterizedTest
    @EnumSource(names = {"RSA", "ED25519"})
    void aCertificateOfAnotherAuthorityIsRefused(Kind kind) throws Exception {
        Map<String, String> forged = jks(Authority.root(Kind.RSA).issue(kind));
        TlsEngines broker = broker(jks(LEAF), "required");

        assertThatThrownBy(() -> shake(kafkaClient(forged), accepting(broker))).isInstanceOf(SSLException.class);
        assertThatThrownBy(() -> shake(commandLine(jks(LEAF)), kafkaServer(forged)))
                .isInstanceOf(SSLException.class);
    }

    @Test
    void theCommandLineKeepsToItsVersionsAndSuites() throws Exception {
        String suite = "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256";
        SSLEngine client = commandLine(with(jks(LEAF), SUITES, suite));
        shake(client, kafkaServer(jks(LEAF)));
        assertThat(client.getSession().getCipherSuite()).isEqualTo(suite);

        SSLEngine old = kafkaServer(with(jks(LEAF), VERSIONS, "TLSv1.2"));
        assertThatThrownBy(() -> shake(commandLine(with(jks(LEAF), VERSIONS, "TLSv1.3")), old))
                .isInstanceOf(SSLException.class);
    }

    @Test
    void aRefusalGivesTheTrueReason() throws Exception {
        byte[] store = Files.readAllBytes(Path.of(jks(LEAF).get(KEYS)));
        assertRefused(pem(onBrainpool().pem()), "on the curve brainpoolP256r1");
        assertRefused(pem(ROOT.issue(Kind.ED448).keyPem() + LEAF.chainPem()), "does not match the certificate");
        assertRefused(pem(ROOT.own().keyPem() + LEAF.chainPem()), "does not match the first certificate");
        assertRefused(pem(LEAF.chainPem() + LEAF.keyPem().substring(0, 200)), "without its END line");
        assertRefused(pem(encrypted(LEAF) + LEAF.chainPem()), "set ssl.key.password");
        assertRefused(with(jks(LEAF), KEYS, save(directory, Arrays.copyOf(store, 100))), "is damaged");
        assertRefused(with(jks(LEAF), KEYS, jks(LEAF).get(TRUST)), "has no private key");
        assertRefused(with(jks(LEAF), KEYS_PASSWORD, "hunter2"), "ssl.keystore.password is wrong");
        assertRefused(with(jks(LEAF), KEY_PASSWORD, "hunter2"), "ssl.key.password does not unlock");
        assertThatThrownBy(() -> broker(with(jks(ROOT.issue(Kind.DSA)), VERSIONS, "TLSv1.3"), "none"))
                .hasMessageContaining("the key is a DSA key");
        assertRefused(with(jks(LEAF), KEYS, LEAF.pem()), "PEM text belongs in ssl.keystore.key");
    }

    /** A JDK may disable DSA in TLS, for Kafka too. */
    static Stream<Kind> allowedKinds() throws Exception {
        String[] suites = SSLContext.getDefault().getSupportedSSLParameters().getCipherSuites();
        boolean allowsDsa = Stream.of(suites).anyMatch(suite -> suite.contains("_DSS_"));
        return Stream.of(Kind.values()).filter(kind -> kind != Kind.DSA || allowsDsa);
    }

    private static void assertRefused(Map<String, String> properties, String reason) {
        String[] secrets = {"hunter2", PASSWORD, LEAF.keyPem().substring(100, 130)};
        assertThatThrownBy(() -> broker(properties, "none"))
                .hasMessageContaining(reason)
                .hasMessageNotContainingAny(secrets);
        assertThatThrownBy(() -> commandLine(properties))
                .hasMessageContaining(reason)
                .hasMessageNotContainingAny(secrets);
    }

    private static void assertWorksAsInKafka(Map<String, String> properties) throws Exception {
        SSLEngine client = kafkaClient(properties);
        SSLEngine server = kafkaServer(properties);
        shake(client, server);
        TlsEngines broker = broker(properties, "required");
        assertProves(kafkaClient(properties), accepting(broker), peer(server), peer(client));
        assertProves(dialing(broker), kafkaServer(properties), peer(server), peer(client));
        assertWorks(properties, peer(server), peer(client));
    }

    private static void assertWorks(Map<String, String> properties, String client, String server) throws Exception {
        TlsEngines strict = broker(properties, "required");
        TlsEngines open = broker(properties, "none");
        assertProves(commandLine(properties), accepting(strict), client, server);
        assertProves(dialing(strict), accepting(strict), client, server);
        for (SSLEngine anonymous : List.of(console(open), dialing(open))) {
            shake(anonymous, accepting(open));
            assertThat(peer(anonymous)).isEqualTo(server);
        }
    }

    private static void assertProves(SSLEngine client, SSLEngine server, String clientName, String serverName)
            throws SSLException {
        shake(client, server);
        assertThat(List.of(peer(server), peer(client))).containsExactly(clientName, serverName);
    }

    /** The trust store has no password, which JKS does not need. */
    private static Map<String, String> jks(Identity... identities) throws Exception {
        return Map.of(
                KEYS, save(directory, keyStore("JKS", PASSWORD, identities), PASSWORD),
                KEYS_PASSWORD, PASSWORD,
                TRUST, save(directory, trustStore("JKS", ROOT), PASSWORD));
    }

    private static Map<String, String> pem(String text) throws Exception {
        String trust = save(directory, ROOT.own().chainPem().getBytes(UTF_8));
        return Map.of(KEYS, save(directory, text.getBytes(UTF_8)), KEYS_TYPE, "PEM", TRUST, trust, TRUST_TYPE, "PEM");
    }

    private static String encrypted(Identity identity) throws Exception {
        String algorithm = "PBEWithSHA1AndDESede";
        Cipher cipher = Cipher.getInstance(algorithm);
        cipher.init(
                Cipher.ENCRYPT_MODE,
                SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec(PASSWORD.toCharArray())));
        byte[] key = cipher.doFinal(identity.key().getEncoded());
        return "-----BEGIN ENCRYPTED PRIVATE KEY-----\n"
                + Base64.getMimeEncoder()
                        .encodeToString(new EncryptedPrivateKeyInfo(cipher.getParameters(), key).getEncoded())
                + "\n-----END ENCRYPTED PRIVATE KEY-----\n";
    }

    private static Identity onBrainpool() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC", TestKeys.BOUNCY_CASTLE);
        generator.initialize(new ECGenParameterSpec("brainpoolP256r1"));
        return ROOT.issue("CN=brainpool", generator.generateKeyPair(), false);
    }
}
