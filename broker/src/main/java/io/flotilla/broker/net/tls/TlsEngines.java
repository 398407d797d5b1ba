package io.flotilla.broker.net.tls;

import io.flotilla.broker.config.ListenerSettings;
import io.flotilla.broker.config.TlsProperties;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Creates the TLS handlers of one listener for one version of its key and certificates. Thread-safe. */
public final class TlsEngines {
    private static final List<String> TLS_13_SUITES =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    private static final List<String> DEFAULT_SUITES = Stream.concat(
                    TLS_13_SUITES.stream(),
                    Stream.of("AES_128_GCM_SHA256", "AES_256_GCM_SHA384", "CHACHA20_POLY1305_SHA256")
                            .flatMap(cipher ->
                                    Stream.of("TLS_ECDHE_ECDSA_WITH_" + cipher, "TLS_ECDHE_RSA_WITH_" + cipher)))
            .toList();

    /** Everything else has left by then; a client that reads nothing must not keep its socket open. */
    private static final long CLOSE_NOTIFY_MS = 100;

    private final List<X509Certificate> chain;
    private final List<X509Certificate> trusted;
    private final SslProvider provider;
    private final SslContext server;
    private final SslContext client;

    /** Takes BoringSSL if that is preferred, has loaded, and can keep to the cipher suites; the JDK's engine otherwise. */
    TlsEngines(KeyMaterial material, ListenerSettings settings, boolean preferNative) throws IOException {
        List<String> suites = suites(settings);
        this.chain = material.chain;
        this.trusted = material.trusted;
        this.provider = preferNative && boringSslSupports(suites) ? SslProvider.OPENSSL : SslProvider.JDK;
        ClientAuth clientAuth =
                switch (settings.clientAuth()) {
                    case NONE -> ClientAuth.NONE;
                    case REQUESTED -> ClientAuth.OPTIONAL;
                    case REQUIRED -> ClientAuth.REQUIRE;
                };
        this.server = build(
                SslContextBuilder.forServer(material.key, chain).clientAuth(clientAuth), material, settings, suites);
        this.client = build(
                SslContextBuilder.forClient()
                        .keyManager(material.key, chain)
                        .endpointIdentificationAlgorithm(
                                settings.get(TlsProperties.VERIFY_HOST_NAMES) ? "HTTPS" : null),
                material,
                settings,
                suites);
        if (client.sessionContext() instanceof OpenSslSessionContext sessions) {
            // Links between brokers last long, so resuming saves nothing.
            sessions.setSessionCacheEnabled(false);
        }
    }

    /** Returns a handler for an accepted connection. It has no handshake timeout, because the listener has its own. */
    public SslHandler accept(ByteBufAllocator allocator) {
        SslHandler handler = server.newHandler(allocator);
        handler.setHandshakeTimeoutMillis(0);
        handler.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MS);
        return handler;
    }

    /** Returns a handler for a connection to another broker, whose certificate must name the address's host. */
    public SslHandler connect(ByteBufAllocator allocator, InetSocketAddress address) {
        SslHandler handler = client.newHandler(allocator, address.getHostString(), address.getPort());
        handler.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MS);
        return handler;
    }

    /** Returns a context for a client in this process. It trusts what the listener trusts and the listener's own chain, and has no key. */
    public SSLContext anonymousClient() {
        try {
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            List<X509Certificate> anchors = new ArrayList<>(chain);
            anchors.addAll(trusted);
            if (trusted.isEmpty()) {
                trust.init((KeyStore) null);
                anchors.addAll(List.of(((X509TrustManager) trust.getTrustManagers()[0]).getAcceptedIssuers()));
            }
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (X509Certificate anchor : anchors) {
                store.setCertificateEntry(Integer.toString(store.size()), anchor);
            }
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("this JDK has no TLS", e);
        }
    }

    /** Returns the certificate that the handlers present. */
    public X509Certificate certificate() {
        return chain.get(0);
    }

    /** Returns when the first certificate of the chain expires. */
    public Instant expiry() {
        return chain.stream()
                .map(certificate -> certificate.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** Returns the name of the TLS implementation. */
    public String implementation() {
        return provider == SslProvider.JDK ? "the JDK's engine" : OpenSsl.versionString();
    }

    private SslContext build(
            SslContextBuilder builder, KeyMaterial material, ListenerSettings settings, List<String> suites)
            throws IOException {
        if (!material.trusted.isEmpty()) {
            builder.trustManager(material.trusted);
        }
        List<String> versions = settings.get(TlsProperties.ENABLED_PROTOCOLS).stream()
                .filter(version ->
                        suites.stream().anyMatch(suite -> TLS_13_SUITES.contains(suite) == version.equals("TLSv1.3")))
                .toList();
        if (versions.isEmpty()) {
            throw new IOException(settings.key(TlsProperties.CIPHER_SUITES) + " has no suite for "
                    + settings.get(TlsProperties.ENABLED_PROTOCOLS));
        }
        return builder.sslProvider(provider).protocols(versions).ciphers(suites).build();
    }

    private static List<String> suites(ListenerSettings settings) throws IOException {
        List<String> suites = settings.get(TlsProperties.CIPHER_SUITES);
        if (suites == null) {
            return DEFAULT_SUITES;
        }
        try {
            List<String> known =
                    List.of(SSLContext.getDefault().getSupportedSSLParameters().getCipherSuites());
            for (String suite : suites) {
                if (!known.contains(suite)) {
                    throw new IOException(settings.key(TlsProperties.CIPHER_SUITES) + ": '" + suite
                            + "' is not supported; use standard names such as " + TLS_13_SUITES.get(0));
                }
            }
        } catch (NoSuchAlgorithmException e) {
            throw new IOException("this JDK has no TLS", e);
        }
        return suites;
    }

    /** BoringSSL offers all suites of TLS 1.3 or none. */
    private static boolean boringSslSupports(List<String> suites) {
        return OpenSsl.isAvailable()
                && suites.stream().allMatch(OpenSsl::isCipherSuiteAvailable)
                && (suites.containsAll(TLS_13_SUITES) || suites.stream().noneMatch(TLS_13_SUITES::contains));
    }
}
