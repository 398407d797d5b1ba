package io.flotilla.broker.net.tls;

import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.config.listeners.TlsProperties;
import io.flotilla.broker.env.TlsContext;
import io.flotilla.log.fs.FileSystem;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The TLS of connections to another cluster, for one version of its files. It needs no key of its own. Immutable. */
public final class ClientTls implements TlsContext, DialingEngines {
    private final Content content;
    private final SslContext context;

    private record Content(
            @Nullable KeySource store,
            @Nullable KeySource key,
            @Nullable KeySource trust) {}

    private ClientTls(Content content, SslContext context) {
        this.content = content;
        this.context = context;
    }

    /**
     * Reads the files that the settings name. Blocks.
     *
     * @param previous the result for the same settings, if any; returned again if no file has changed
     * @throws IOException naming the file or property, and what is wrong with it
     */
    public static ClientTls load(ListenerSettings settings, FileSystem files, @Nullable ClientTls previous)
            throws IOException {
        Content content = new Content(
                KeySource.read(settings, TlsProperties.KEYSTORE_LOCATION, TlsProperties.KEYSTORE_CHAIN, files),
                KeySource.read(settings, TlsProperties.KEY_LOCATION, TlsProperties.KEYSTORE_KEY, files),
                KeySource.read(
                        settings, TlsProperties.TRUSTSTORE_LOCATION, TlsProperties.TRUSTSTORE_CERTIFICATES, files));
        return previous != null && previous.content.equals(content)
                ? previous
                : new ClientTls(content, build(content, settings));
    }

    @Override
    public SslHandler connect(ByteBufAllocator allocator, InetSocketAddress address) {
        SslHandler handler = context.newHandler(allocator, address.getHostString(), address.getPort());
        handler.setCloseNotifyFlushTimeoutMillis(TlsEngines.CLOSE_NOTIFY_MS);
        return handler;
    }

    private static SslContext build(Content content, ListenerSettings settings) throws IOException {
        KeySource store = content.store();
        OwnKeys keys = store == null
                ? null
                : OwnKeys.load(
                        store,
                        content.key(),
                        KeyMaterial.password(settings, TlsProperties.KEYSTORE_PASSWORD),
                        KeyMaterial.password(settings, TlsProperties.KEY_PASSWORD),
                        settings.get(TlsProperties.KEY_MANAGER));
        // The source's kind of key is unknown here, and BoringSSL verifies only some kinds.
        boolean boringSsl =
                settings.get(TlsProperties.PROVIDER) == TlsProperties.Provider.BORINGSSL && OpenSsl.isAvailable();
        TlsOffer offer = TlsOffer.of(
                settings.get(TlsProperties.ENABLED_PROTOCOLS),
                Objects.requireNonNullElse(
                        settings.get(TlsProperties.CIPHER_SUITES),
                        boringSsl ? TlsOffer.USUAL_SUITES : TlsOffer.JDK_SUITES),
                keys);
        if (offer.keyProblem() != null) {
            throw new IOException(offer.keyProblem());
        }
        SslContextBuilder builder = SslContextBuilder.forClient()
                .sslProvider(boringSsl ? SslProvider.OPENSSL : SslProvider.JDK)
                .endpointIdentificationAlgorithm(settings.get(TlsProperties.VERIFY_HOST_NAMES) ? "HTTPS" : null)
                .protocols(offer.versions())
                .ciphers(offer.suites());
        if (keys != null) {
            builder.keyManager(keys.managers());
        }
        try {
            return builder.trustManager(KeyStores.trusting(authorities(content.trust(), settings)))
                    .build();
        } catch (GeneralSecurityException e) {
            throw new IOException("the trusted certificates are not usable: " + e.getMessage(), e);
        }
    }

    /** Returns null for the JDK's public authorities. */
    private static @Nullable List<X509Certificate> authorities(@Nullable KeySource trust, ListenerSettings settings)
            throws IOException {
        if (trust == null) {
            return null;
        }
        StorePassword password = KeyMaterial.password(settings, TlsProperties.TRUSTSTORE_PASSWORD);
        List<X509Certificate> authorities = KeyStores.authorities(trust, password);
        if (authorities.isEmpty()) {
            throw new IOException(KeyStores.whyEmpty(trust, password));
        }
        return authorities;
    }
}
