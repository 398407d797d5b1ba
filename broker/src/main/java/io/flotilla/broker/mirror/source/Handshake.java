package io.flotilla.broker.mirror.source;

import io.flotilla.broker.config.listeners.ClientProperties;
import io.flotilla.broker.config.properties.LinkOAuthProperties;
import io.flotilla.broker.config.properties.MirrorLinkProperties;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.metadata.Feature;
import io.flotilla.broker.mirror.rules.SourceVersions;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.handshake.BrokerVersions;
import io.flotilla.wire.handshake.LoginRefusedException;
import io.flotilla.wire.handshake.SaslLogin;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ApiVersionsRequest;
import io.flotilla.wire.message.ApiVersionsResponse;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.sasl.KerberosLogin;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** What a new connection learns before its first request: the broker's versions, the login's lifetime, and the cluster id. */
final class Handshake {
    /** The first that reports features. */
    private static final short API_VERSIONS_VERSION = 3;

    /** A source whose format is at least this one answers DescribeMirrors. */
    private static final int FIRST_FORMAT_WITH_MIRRORS = 4;

    private static final int NONCE_BYTES = 24;
    private static final int KERBEROS_THREADS = 4;

    /** The part of a login's lifetime after which it is renewed. */
    private static final double RENEWAL = 0.8;

    private final Session session;
    private final Endpoint endpoint;
    private final Environment environment;
    private final EventLoop loop;
    private BrokerVersions versions = BrokerVersions.NONE;
    private String clusterId = "";
    private long loggedInNanos;

    /** 0 if the login does not expire. */
    private long lifetimeMs;

    Handshake(Session session, Endpoint endpoint, Environment environment, EventLoop loop) {
        this.session = session;
        this.endpoint = endpoint;
        this.environment = environment;
        this.loop = loop;
    }

    CompletableFuture<?> run() {
        ApiVersionsRequest request = new ApiVersionsRequest("flotilla-mirror", "1", null, -1);
        return session.ask(ApiVersionsResponse.class, ApiKey.API_VERSIONS, API_VERSIONS_VERSION, request, timeoutMs())
                .thenAccept(this::learn)
                .thenCompose(nothing -> logIn())
                .thenCompose(nothing -> ask(MetadataResponse.class, SourceCluster.metadataRequest(List.of())))
                .thenAccept(metadata -> {
                    if (metadata.clusterId() == null) {
                        // A broker that has just started may not know it yet.
                        throw new SourceException(
                                SourceException.Kind.UNAVAILABLE,
                                endpoint.address() + " reports no cluster id; wait until it has started");
                    }
                    clusterId = metadata.clusterId();
                });
    }

    /** The limit for each step. */
    long timeoutMs() {
        return endpoint.link().get(ClientProperties.SETUP_TIMEOUT_MS);
    }

    String clusterId() {
        return clusterId;
    }

    /** Returns the newest version that both sides have, up to {@code highest}; throws {@link SourceException} if there is none. */
    short version(ApiKey api, int highest) {
        int format = api == ApiKey.REQUEST_CUT ? FormatGate.MIRROR_CUTS.since() : FIRST_FORMAT_WITH_MIRRORS;
        if (api.isPrivate() && versions.supports(Feature.FORMAT.title(), format)) {
            // ApiVersions lists no private API.
            return api.lowestVersion();
        }
        return versions.highest(api, highest).orElseThrow(() -> endpoint.tooOld(api));
    }

    boolean isLoginDue() {
        return lifetimeMs > 0
                && TimeUnit.NANOSECONDS.toMillis(environment.clock().nanoTime() - loggedInNanos)
                        >= lifetimeMs * RENEWAL;
    }

    /** Logs in, or renews the login on the same connection (KIP-368). */
    CompletableFuture<Void> logIn() {
        if (!endpoint.link().protocol().usesSasl()) {
            return CompletableFuture.completedFuture(null);
        }
        loggedInNanos = environment.clock().nanoTime();
        return startLogin().thenCompose(this::advance).exceptionally(failure -> {
            throw failure.getCause() instanceof LoginRefusedException refused
                    ? endpoint.loginRefused(refused.getMessage() + advice(refused))
                    : SourceException.of(failure);
        });
    }

    private void learn(ApiVersionsResponse response) {
        if (response.errorCode() != ErrorCode.NONE.code()) {
            throw endpoint.tooOld(ApiKey.API_VERSIONS);
        }
        versions = new BrokerVersions(response);
        SourceVersions.missing(versions).ifPresent(what -> {
            throw endpoint.lacks(what);
        });
    }

    private CompletableFuture<SaslLogin> startLogin() {
        String mechanism = endpoint.link().get(MirrorLinkProperties.SASL_MECHANISM);
        if (!mechanism.equals(SaslLogin.BEARER)) {
            return CompletableFuture.supplyAsync(() -> newLogin(mechanism), Runnable::run);
        }
        // A silent issuer must delay only its own link.
        Executor thread =
                environment.scheduler().sharedPool("oauth-" + endpoint.link().name(), 1);
        return CompletableFuture.supplyAsync(
                        () -> LinkOAuthProperties.tokens(endpoint.link()).get(), thread)
                .handleAsync(
                        (token, failure) -> {
                            if (failure != null) {
                                throw endpoint.noToken(
                                        String.valueOf(Futures.cause(failure).getMessage()));
                            }
                            return SaslLogin.withSecret(mechanism, "", token, this::nonce);
                        },
                        loop);
    }

    private SaslLogin newLogin(String mechanism) {
        return mechanism.equals(KerberosLogin.MECHANISM)
                ? SaslLogin.withKerberos(
                        MirrorLinkProperties.kerberos(endpoint.link()),
                        endpoint.address().host())
                : SaslLogin.withSecret(mechanism, option("username"), option("password"), this::nonce);
    }

    private String nonce() {
        return Base64.getEncoder().encodeToString(environment.random().secretBytes(NONCE_BYTES));
    }

    private CompletableFuture<Void> advance(SaslLogin login) {
        if (login.isComplete()) {
            lifetimeMs = login.lifetimeMs();
            return CompletableFuture.completedFuture(null);
        }
        return nextRequest(login)
                .thenCompose(request -> ask(ApiMessage.class, request))
                .thenAccept(login::receive)
                .thenCompose(nothing -> advance(login));
    }

    private CompletableFuture<ApiMessage> nextRequest(SaslLogin login) {
        if (login.nextWork() == SaslLogin.Work.NONE) {
            return CompletableFuture.completedFuture(login.nextRequest());
        }
        // A silent KDC holds a thread for minutes, so Kerberos has threads of its own.
        Executor pool = login.nextWork() == SaslLogin.Work.KERBEROS
                ? environment.scheduler().sharedPool("kerberos", KERBEROS_THREADS)
                : environment.scheduler().blocking();
        return CompletableFuture.supplyAsync(login::nextRequest, pool)
                .whenCompleteAsync((request, failure) -> {}, loop);
    }

    private String advice(LoginRefusedException refused) {
        return switch (refused.reason()) {
            case NO_SASL -> "; check the port and " + endpoint.protocolKey();
            case WRONG_MECHANISM -> "; change " + endpoint.link().key(MirrorLinkProperties.SASL_MECHANISM);
            case WRONG_PASSWORD -> "; correct " + endpoint.link().key(MirrorLinkProperties.JAAS_CONFIG);
            case UNTRUSTED_BROKER -> "; check that this is the source's address";
            case OTHER -> "";
        };
    }

    private String option(String name) {
        return Objects.requireNonNull(endpoint.link()
                        .get(MirrorLinkProperties.JAAS_CONFIG)
                        .options()
                        .get(name))
                .reveal();
    }

    private <R extends ApiMessage> CompletableFuture<R> ask(Class<R> type, ApiMessage request) {
        ApiKey api = ApiKey.of(request.apiKey()).orElseThrow();
        try {
            return session.ask(type, api, version(api, api.highestVersion()), request, timeoutMs());
        } catch (SourceException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
