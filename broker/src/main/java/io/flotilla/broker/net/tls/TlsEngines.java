package io.flotilla.broker.net.tls;

import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.config.listeners.TlsProperties;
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
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509TrustManager;

/**
 * Creates the TLS handlers of one listener for one version of its keys and certificates. BoringSSL is faster, but verifies only RSA,
 * P-256 and P-384 keys, and Netty cannot widen that. So the JDK's engine serves wherever another kind may appear. Thread-safe.
 */
public final class TlsEngines implements DialingEngines {
    /** Everything else has left by then; a client that reads nothing must not keep its socket open. */
    static final long CLOSE_NOTIFY_MS = 100;

    private static final int MAX_REMEMBERED_BROKERS = 1024;

    private final KeyMaterial material;
    private final X509Certificate firstToExpire;
    private final ListenerSettings settings;
    private final List<String> warnings;
    private final SslContext server;
    private final SslContext client;

    /** The same as {@link #client} unless that is BoringSSL. */
    private final SslContext jdkClient;

    /** The brokers with which a handshake of BoringSSL has failed, as host:port. */
    private final Set<String> needJdk = ConcurrentHashMap.newKeySet();

    /** By whether they have the listener's key; created on first use. */
    private final Map<Boolean, SSLContext> localClients = new ConcurrentHashMap<>();

    TlsEngines(KeyMaterial material, ListenerSettings settings, boolean preferNative) throws IOException {
        this.material = material;
        this.firstToExpire = material.firstToExpire();
        this.settings = settings;
        TlsOffer jdkOffer = offer(TlsOffer.JDK_SUITES);
        TlsOffer nativeOffer = offer(TlsOffer.USUAL_SUITES);
        this.warnings = new ArrayList<>(material.warnings());
        if (jdkOffer.keyProblem() != null) {
            throw new IOException(jdkOffer.keyProblem());
        }
        if (settings.get(TlsProperties.CIPHER_SUITES) != null) {
            warnings.addAll(jdkOffer.warnings());
        }
        TlsProperties.Provider provider = settings.get(TlsProperties.PROVIDER);
        boolean dialsNatively = preferNative && provider != TlsProperties.Provider.JDK && suitsBoringSsl(nativeOffer);
        boolean acceptsNatively = dialsNatively
                && (provider == TlsProperties.Provider.BORINGSSL
                        || settings.clientAuth() == TlsProperties.ClientAuth.NONE);
        this.server = acceptsNatively ? server(SslProvider.OPENSSL, nativeOffer) : server(SslProvider.JDK, jdkOffer);
        this.jdkClient = client(SslProvider.JDK, jdkOffer);
        this.client = dialsNatively ? client(SslProvider.OPENSSL, nativeOffer) : jdkClient;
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
    @Override
    public SslHandler connect(ByteBufAllocator allocator, InetSocketAddress address) {
        SslContext context = needJdk.contains(name(address)) ? jdkClient : client;
        SslHandler handler = context.newHandler(allocator, address.getHostString(), address.getPort());
        handler.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MS);
        return handler;
    }

    /**
     * Makes later connections to a broker use the JDK's engine, after a failed handshake: BoringSSL may not know the kind of its key.
     *
     * @return false if they already did
     */
    @Override
    public boolean fallBackFor(InetSocketAddress address) {
        if (needJdk.size() >= MAX_REMEMBERED_BROKERS) {
            needJdk.clear();
        }
        return isNative(client) && needJdk.add(name(address));
    }

    /** Returns the accepting end of a {@link LinkTrial}, which the caller releases. */
    SSLEngine trialServer() {
        return server.newEngine(ByteBufAllocator.DEFAULT);
    }

    /** Returns the dialing end of a {@link LinkTrial}. It is the JDK's engine, which links fall back to. */
    SSLEngine trialClient(String host) {
        return jdkClient.newEngine(ByteBufAllocator.DEFAULT, host, -1);
    }

    /** Returns the certificates of all keys' chains. */
    public List<X509Certificate> chains() {
        return material.keys().certificates();
    }

    /** Returns the certificates of the trust store; empty without one. */
    public List<X509Certificate> authorities() {
        return Objects.requireNonNullElse(material.trusted(), List.of());
    }

    /** Whether the certificate of at least one key is valid at that time. */
    boolean isValidAt(Instant time) {
        return material.keys().entries().stream()
                .map(entry -> entry.chain().get(0))
                .anyMatch(own -> !time.isBefore(own.getNotBefore().toInstant())
                        && !time.isAfter(own.getNotAfter().toInstant()));
    }

    /** Returns a context for a client in this process. It trusts what the listener trusts and the listener's own chains, and has no key. */
    public SSLContext anonymousClient() {
        return localClients.computeIfAbsent(false, this::localClient);
    }

    /** Like {@link #anonymousClient}, but presents the listener's certificate. Its user must not act with that certificate's rights. */
    public SSLContext clientWithOwnKey() {
        return localClients.computeIfAbsent(true, this::localClient);
    }

    private SSLContext localClient(boolean withKey) {
        try {
            List<X509Certificate> anchors = new ArrayList<>(material.keys().certificates());
            X509TrustManager trusted =
                    (X509TrustManager) KeyStores.trusting(material.trusted()).getTrustManagers()[0];
            anchors.addAll(List.of(trusted.getAcceptedIssuers()));
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    withKey ? material.keys().managers().getKeyManagers() : null,
                    KeyStores.trusting(anchors).getTrustManagers(),
                    null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("this JDK has no TLS", e);
        }
    }

    /** Returns the certificate of the first key. If there are several, each handshake chooses one. */
    public X509Certificate certificate() {
        return material.keys().certificates().get(0);
    }

    /** Returns the first to expire among the listener's chains and their trusted authorities. */
    public X509Certificate firstToExpire() {
        return firstToExpire;
    }

    /** Returns when {@link #firstToExpire} expires. */
    public Instant expiry() {
        return firstToExpire.getNotAfter().toInstant();
    }

    /** Returns the name of the TLS implementation of accepted connections. */
    public String implementation() {
        return isNative(server) ? OpenSsl.versionString() : "the JDK's engine";
    }

    /** Returns a sentence for each key, store or suite that loaded and will not work. */
    List<String> warnings() {
        return warnings;
    }

    private SslContext server(SslProvider provider, TlsOffer offer) throws IOException {
        ClientAuth clientAuth = switch (settings.clientAuth()) {
            case NONE -> ClientAuth.NONE;
            case REQUESTED -> ClientAuth.OPTIONAL;
            case REQUIRED -> ClientAuth.REQUIRE;
        };
        OwnKeys.Entry only = material.keys().entries().get(0);
        SslContextBuilder builder = provider == SslProvider.JDK
                ? SslContextBuilder.forServer(material.keys().managers())
                : SslContextBuilder.forServer(only.key(), only.chain());
        return build(builder.clientAuth(clientAuth), provider, offer);
    }

    private SslContext client(SslProvider provider, TlsOffer offer) throws IOException {
        OwnKeys.Entry only = material.keys().entries().get(0);
        SslContextBuilder builder = provider == SslProvider.JDK
                ? SslContextBuilder.forClient().keyManager(material.keys().managers())
                : SslContextBuilder.forClient().keyManager(only.key(), only.chain());
        builder.endpointIdentificationAlgorithm(settings.get(TlsProperties.VERIFY_HOST_NAMES) ? "HTTPS" : null);
        return build(builder, provider, offer);
    }

    private SslContext build(SslContextBuilder builder, SslProvider provider, TlsOffer offer) throws IOException {
        try {
            return builder.trustManager(KeyStores.trusting(material.trusted()))
                    // Netty passes the key through a store in memory. PKCS12 would spend 20,000 hash rounds on that.
                    .keyStoreType("JKS")
                    .sslProvider(provider)
                    .protocols(offer.versions())
                    .ciphers(offer.suites())
                    .build();
        } catch (GeneralSecurityException e) {
            throw new IOException("the trusted certificates are not usable: " + e.getMessage(), e);
        }
    }

    private TlsOffer offer(List<String> defaultSuites) throws IOException {
        return TlsOffer.of(
                settings.get(TlsProperties.ENABLED_PROTOCOLS),
                Objects.requireNonNullElse(settings.get(TlsProperties.CIPHER_SUITES), defaultSuites),
                material.keys());
    }

    /** BoringSSL offers all suites of TLS 1.3 or none. */
    private boolean suitsBoringSsl(TlsOffer offer) {
        List<String> suites = offer.suites();
        return material.keys().entries().size() == 1
                && material.keys().certificates().stream().allMatch(KeyKinds::suitsBoringSsl)
                && OpenSsl.isAvailable()
                && suites.stream().allMatch(OpenSsl::isCipherSuiteAvailable)
                && (suites.containsAll(TlsOffer.TLS_13_SUITES)
                        || suites.stream().noneMatch(TlsOffer.TLS_13_SUITES::contains));
    }

    private static boolean isNative(SslContext context) {
        return context.sessionContext() instanceof OpenSslSessionContext;
    }

    private static String name(InetSocketAddress address) {
        return address.getHostString() + ":" + address.getPort();
    }
}
