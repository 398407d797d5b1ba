package io.flotilla.broker.net.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The versions of TLS and the cipher suites that one side of a handshake offers.
 *
 * @param versions not empty; each has a suite
 * @param disabled the configured suites that the JDK knows and has disabled as weak
 * @param keyProblem why no handshake can use the keys; null if one can
 */
public record TlsOffer(
        List<String> versions,
        List<String> suites,
        List<String> disabled,
        @Nullable String keyProblem) {
    static final List<String> TLS_13_SUITES =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    /** The suites of a listener that names none, and that BoringSSL has too. */
    static final List<String> USUAL_SUITES = Stream.concat(
                    TLS_13_SUITES.stream(),
                    Stream.of("AES_128_GCM_SHA256", "AES_256_GCM_SHA384", "CHACHA20_POLY1305_SHA256")
                            .flatMap(cipher ->
                                    Stream.of("TLS_ECDHE_ECDSA_WITH_" + cipher, "TLS_ECDHE_RSA_WITH_" + cipher)))
            .toList();

    /** The same for the JDK's engine, with the suites that a DSA key needs. */
    static final List<String> JDK_SUITES = Stream.concat(
                    USUAL_SUITES.stream(),
                    Stream.of("TLS_DHE_DSS_WITH_AES_128_GCM_SHA256", "TLS_DHE_DSS_WITH_AES_256_GCM_SHA384"))
            .toList();

    private static final String TLS_12 = "TLSv1.2";
    private static final String TLS_13 = "TLSv1.3";

    /**
     * Leaves out what cannot work: suites that the JDK has disabled, versions without a suite, and TLS 1.3 if all keys are DSA.
     *
     * @param keys null for a client without a certificate
     * @throws IOException if a suite is unknown or no version is left
     */
    public static TlsOffer of(List<String> versions, List<String> configured, @Nullable OwnKeys keys)
            throws IOException {
        SSLEngine engine = engine();
        List<String> supported = List.of(engine.getSupportedCipherSuites());
        List<String> suites = new ArrayList<>();
        List<String> disabled = new ArrayList<>();
        for (String name : configured) {
            String suite = standardName(engine, name);
            (supported.contains(suite) ? suites : disabled).add(suite);
        }
        List<String> possible = versions.stream()
                .filter(version ->
                        suites.stream().anyMatch(suite -> TLS_13_SUITES.contains(suite) == version.equals(TLS_13)))
                .toList();
        if (possible.isEmpty()) {
            throw new IOException("ssl.cipher.suites has no suite for " + versions
                    + (disabled.isEmpty() ? "" : "; the JDK has disabled " + disabled));
        }
        String keyProblem = null;
        if (keys != null
                && keys.entries().stream()
                        .allMatch(entry -> entry.key().getAlgorithm().equals("DSA"))) {
            if (supported.stream().noneMatch(suite -> suite.contains("_DSS_"))) {
                keyProblem = "the key is a DSA key, and this JDK disables DSA or DHE in jdk.tls.disabledAlgorithms";
            } else if (!possible.contains(TLS_12)) {
                keyProblem =
                        "the key is a DSA key and needs TLSv1.2, which ssl.enabled.protocols or ssl.cipher.suites excludes";
            } else {
                possible = List.of(TLS_12);
            }
        }
        return new TlsOffer(possible, List.copyOf(suites), List.copyOf(disabled), keyProblem);
    }

    /** Returns one sentence if suites were left out. */
    public List<String> warnings() {
        return disabled.isEmpty()
                ? List.of()
                : List.of("ssl.cipher.suites: skipping " + disabled + ", which the JDK has disabled");
    }

    /** Some suites have two names. */
    private static String standardName(SSLEngine engine, String suite) throws IOException {
        try {
            engine.setEnabledCipherSuites(new String[] {suite});
            return engine.getEnabledCipherSuites()[0];
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    "ssl.cipher.suites: '" + suite + "' is not supported; use standard names such as "
                            + TLS_13_SUITES.get(0),
                    e);
        }
    }

    /** Without trust managers, so that the JDK does not read its public authorities for this. */
    private static SSLEngine engine() throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[0], null);
            return context.createSSLEngine();
        } catch (GeneralSecurityException e) {
            throw new IOException("this JDK has no TLS", e);
        }
    }
}
