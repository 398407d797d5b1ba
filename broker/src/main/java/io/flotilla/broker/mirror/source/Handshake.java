package io.flotilla.broker.mirror.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.flotilla.broker.config.properties.MirrorLinkProperties;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.metadata.Feature;
import io.flotilla.broker.metadata.Mirrors;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ApiVersionsRequest;
import io.flotilla.wire.message.ApiVersionsResponse;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.SaslAuthenticateRequest;
import io.flotilla.wire.message.SaslAuthenticateResponse;
import io.flotilla.wire.message.SaslHandshakeRequest;
import io.flotilla.wire.message.SaslHandshakeResponse;
import io.flotilla.wire.sasl.KerberosClient;
import io.flotilla.wire.sasl.KerberosException;
import io.flotilla.wire.sasl.KerberosLogin;
import io.flotilla.wire.sasl.ScramClient;
import io.flotilla.wire.sasl.ScramMechanism;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** What a new connection learns before its first request: the broker's versions, the login's lifetime, and the cluster id. */
final class Handshake {
    static final long TIMEOUT_MS = 10_000;

    /** The first that reports features. */
    private static final short API_VERSIONS_VERSION = 3;

    private static final int NONCE_BYTES = 24;
    private static final int KERBEROS_THREADS = 4;

    /** The part of a login's lifetime after which it is renewed. */
    private static final double RENEWAL = 0.8;

    private final Session session;
    private final Endpoint endpoint;
    private final Environment environment;
    private final EventLoop loop;
    private final Map<Short, ApiVersionsResponse.ApiVersion> versions = new HashMap<>();
    private boolean mirrors;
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
        return session.ask(ApiVersionsResponse.class, ApiKey.API_VERSIONS, API_VERSIONS_VERSION, request, TIMEOUT_MS)
                .thenAccept(this::learn)
                .thenCompose(nothing -> logIn())
                .thenCompose(nothing ->
                        ask(MetadataResponse.class, ApiKey.METADATA, SourceCluster.metadataRequest(List.of())))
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

    String clusterId() {
        return clusterId;
    }

    /** Returns the newest version that both sides have, up to {@code highest}; throws {@link SourceException} if there is none. */
    short version(ApiKey api, int highest) {
        if (api == ApiKey.DESCRIBE_MIRRORS && mirrors) {
            // ApiVersions lists no private API.
            return api.lowestVersion();
        }
        ApiVersionsResponse.ApiVersion theirs = versions.get(api.number());
        int version = theirs == null ? -1 : Math.min(Math.min(highest, api.highestVersion()), theirs.maxVersion());
        if (theirs == null || version < Math.max(api.lowestVersion(), theirs.minVersion())) {
            throw endpoint.tooOld(api);
        }
        return (short) version;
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
        String mechanism = endpoint.link().get(MirrorLinkProperties.SASL_MECHANISM);
        loggedInNanos = environment.clock().nanoTime();
        return ask(SaslHandshakeResponse.class, ApiKey.SASL_HANDSHAKE, new SaslHandshakeRequest(mechanism))
                .thenAccept(this::requireMechanism)
                .thenCompose(nothing -> mechanism.equals(KerberosLogin.MECHANISM)
                        ? kerberos()
                        : ScramMechanism.ofName(mechanism).map(this::scram).orElseGet(this::plain));
    }

    private void learn(ApiVersionsResponse response) {
        if (response.errorCode() != ErrorCode.NONE.code()) {
            throw endpoint.tooOld(ApiKey.API_VERSIONS);
        }
        response.apiKeys().forEach(api -> versions.put(api.apiKey(), api));
        mirrors = response.supportedFeatures().stream()
                .anyMatch(feature -> feature.name().equals(Feature.FORMAT.title())
                        && feature.maxVersion() >= Mirrors.FORMAT_VERSION);
    }

    private void requireMechanism(SaslHandshakeResponse response) {
        if (response.errorCode() == ErrorCode.NONE.code()) {
            return;
        }
        throw endpoint.loginRefused(
                response.errorCode() == ErrorCode.ILLEGAL_SASL_STATE.code()
                                || response.mechanisms().isEmpty()
                        ? "this listener does not use SASL; check the port and " + endpoint.protocolKey()
                        : "this listener offers only " + String.join(", ", response.mechanisms()) + "; change "
                                + endpoint.link().key(MirrorLinkProperties.SASL_MECHANISM));
    }

    private CompletableFuture<Void> plain() {
        return token("\0" + option("username") + "\0" + option("password")).thenAccept(outcome -> {});
    }

    private CompletableFuture<Void> scram(ScramMechanism mechanism) {
        String nonce = Base64.getEncoder().encodeToString(environment.random().secretBytes(NONCE_BYTES));
        ScramClient client = new ScramClient(mechanism, option("username"), option("password"), nonce);
        return token(client.first())
                // Hashing the password takes thousands of rounds.
                .thenApplyAsync(client::proof, environment.scheduler().blocking())
                .whenCompleteAsync((proof, failure) -> {}, loop)
                .thenCompose(this::token)
                .thenAccept(client::verify)
                .exceptionally(failure -> {
                    throw failure.getCause() instanceof IllegalArgumentException wrong
                            ? endpoint.loginRefused(wrong.getMessage() + "; check that this is the source's address")
                            : SourceException.of(failure);
                });
    }

    private CompletableFuture<Void> kerberos() {
        KerberosClient client = new KerberosClient(
                MirrorLinkProperties.kerberos(endpoint.link()),
                endpoint.address().host());
        return kerberos(client, client::first).exceptionally(failure -> {
            throw failure.getCause() instanceof KerberosException wrong
                    ? endpoint.loginRefused(wrong.getMessage())
                    : SourceException.of(failure);
        });
    }

    /** A silent KDC holds a thread for minutes, so these steps have threads of their own. */
    private CompletableFuture<Void> kerberos(KerberosClient client, Supplier<byte[]> step) {
        return CompletableFuture.supplyAsync(step, environment.scheduler().sharedPool("kerberos", KERBEROS_THREADS))
                .whenCompleteAsync((token, failure) -> {}, loop)
                .thenCompose(token -> exchange(token, message -> message))
                .thenCompose(challenge -> client.isComplete()
                        ? CompletableFuture.completedFuture(null)
                        : kerberos(client, () -> client.answer(challenge)));
    }

    private CompletableFuture<String> token(String token) {
        String why = "the user name or the password is wrong; correct "
                + endpoint.link().key(MirrorLinkProperties.JAAS_CONFIG);
        return exchange(token.getBytes(UTF_8), message -> why).thenApply(answer -> new String(answer, UTF_8));
    }

    /** Sends a token and returns the source's. {@code explain} turns the message of a refusal into the reason to report. */
    private CompletableFuture<byte[]> exchange(byte[] token, UnaryOperator<String> explain) {
        return ask(SaslAuthenticateResponse.class, ApiKey.SASL_AUTHENTICATE, new SaslAuthenticateRequest(token))
                .thenApply(response -> {
                    if (response.errorCode() != ErrorCode.NONE.code()) {
                        throw endpoint.loginRefused(explain.apply(String.valueOf(response.errorMessage())));
                    }
                    lifetimeMs = response.sessionLifetimeMs();
                    return response.authBytes();
                });
    }

    private String option(String name) {
        return Objects.requireNonNull(endpoint.link()
                        .get(MirrorLinkProperties.JAAS_CONFIG)
                        .options()
                        .get(name))
                .reveal();
    }

    private <R extends ApiMessage> CompletableFuture<R> ask(Class<R> type, ApiKey api, ApiMessage request) {
        try {
            return session.ask(type, api, version(api, api.highestVersion()), request, TIMEOUT_MS);
        } catch (SourceException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
