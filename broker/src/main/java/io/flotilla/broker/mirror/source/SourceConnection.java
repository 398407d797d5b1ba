package io.flotilla.broker.mirror.source;

import io.flotilla.broker.config.listeners.ClientProperties;
import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.env.Backoff;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ApiRequest;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The way to one broker of a source. It connects and logs in when a request needs that, and sends requests one at a time, in order.
 * After a failure or a throttled response, the next request waits here, so callers may retry at once.
 *
 * <p>Use it on the loop of its {@link SourceCluster}. Futures complete there, and fail with {@link SourceException}. A broken connection
 * fails all waiting requests.
 */
public final class SourceConnection {
    private static final int MAX_WAITING = 1_000;
    private static final long UNSENT_PAUSE_MS = 100;
    private static final long MAX_THROTTLE_MS = 300_000;

    private final Endpoint endpoint;
    private final Dialer dialer;
    private final Environment environment;
    private final EventLoop loop;
    private final @Nullable String expectedClusterId;
    private final long requestTimeoutMs;
    private final Backoff backoff;
    private final Deque<Call> waiting = new ArrayDeque<>();
    private @Nullable Session session;
    private @Nullable Handshake handshake;

    /** Whether a handshake, request or pause is under way; its end calls {@link #next}. */
    private boolean busy;

    private boolean closed;

    private record Call(
            ApiKey api,
            int highestVersion,
            IntFunction<? extends ApiMessage> request,
            CompletableFuture<Session.Answer> answer) {}

    SourceConnection(
            Endpoint endpoint,
            Dialer dialer,
            Environment environment,
            EventLoop loop,
            @Nullable String expectedClusterId) {
        this.endpoint = endpoint;
        this.dialer = dialer;
        this.environment = environment;
        this.loop = loop;
        this.expectedClusterId = expectedClusterId;
        ListenerSettings link = endpoint.link();
        this.requestTimeoutMs = link.get(ClientProperties.REQUEST_TIMEOUT_MS);
        this.backoff = new Backoff(
                link.get(ClientProperties.RECONNECT_BACKOFF_MS), link.get(ClientProperties.RECONNECT_BACKOFF_MAX_MS));
    }

    public HostPort address() {
        return endpoint.address();
    }

    /** Sends a request other than Fetch in the newest version that both sides have. */
    public <R extends ApiMessage> CompletableFuture<R> call(ApiRequest<R> request) {
        ApiKey api = ApiKey.of(request.apiKey()).orElseThrow();
        return call(request.responseType(), api, api.highestVersion(), version -> request);
    }

    /**
     * Sends a request other than Fetch.
     *
     * @param request builds it for the negotiated version, just before it is sent
     */
    public <R extends ApiMessage> CompletableFuture<R> call(
            Class<R> type, ApiKey api, int highestVersion, IntFunction<? extends ApiMessage> request) {
        return enqueue(api, highestVersion, request).thenApply(answer -> {
            answer.frame().release();
            return type.cast(answer.body());
        });
    }

    /**
     * Sends a Fetch. The caller must take the result and release it, so it must not cancel the future.
     *
     * @param request builds it for the negotiated version, just before it is sent
     */
    public CompletableFuture<Fetched> fetch(int highestVersion, IntFunction<FetchRequest> request) {
        return enqueue(ApiKey.FETCH, highestVersion, request)
                .thenApply(answer -> new Fetched((FetchResponse) answer.body(), answer.version(), answer.frame()));
    }

    /** Fails the waiting requests and all later ones. */
    void close() {
        closed = true;
        fail(closedFailure());
    }

    private CompletableFuture<Session.Answer> enqueue(
            ApiKey api, int highestVersion, IntFunction<? extends ApiMessage> request) {
        if (closed) {
            return CompletableFuture.failedFuture(closedFailure());
        }
        if (waiting.size() >= MAX_WAITING) {
            return CompletableFuture.failedFuture(new SourceException(
                    SourceException.Kind.UNAVAILABLE,
                    MAX_WAITING + " requests already wait for " + address() + ", which answers too slowly"));
        }
        Call call = new Call(api, highestVersion, request, new CompletableFuture<>());
        waiting.add(call);
        if (!busy) {
            // In a turn of its own, so that the request is never built inside its caller.
            pause(0);
        }
        return call.answer();
    }

    private void next() {
        busy = !closed && !waiting.isEmpty();
        if (!busy) {
            return;
        }
        if (session == null || handshake == null || session.hasEnded()) {
            connect();
        } else if (handshake.isLoginDue()) {
            Session open = session;
            Handshake agreed = handshake;
            // Without a second check, which a very short lifetime would never pass.
            after(handshake.logIn(), () -> send(open, agreed));
        } else {
            send(session, handshake);
        }
    }

    private void connect() {
        Session opening = new Session(endpoint, loop);
        Handshake agreed = new Handshake(opening, endpoint, environment, loop);
        session = opening;
        handshake = agreed;
        EventLoop.Timer deadline =
                loop.schedule(() -> opening.end(endpoint.silent(agreed.timeoutMs())), agreed.timeoutMs());
        CompletableFuture<?> ready = opening.whenOpened()
                .whenComplete((open, failure) -> deadline.cancel())
                .thenCompose(open -> agreed.run())
                .thenRun(() -> {
                    if (expectedClusterId != null && !expectedClusterId.equals(agreed.clusterId())) {
                        throw endpoint.otherCluster(agreed.clusterId(), expectedClusterId);
                    }
                });
        after(ready, () -> send(opening, agreed));
        dialer.dial(address(), opening);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the action handles both outcomes
    private void after(CompletableFuture<?> step, Runnable then) {
        step.whenComplete((result, failure) -> {
            if (failure == null) {
                then.run();
            } else {
                backOff(SourceException.of(failure));
            }
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the action handles both outcomes
    private void send(Session open, Handshake agreed) {
        Call call = waiting.poll();
        if (call == null) {
            busy = false;
            return;
        }
        exchange(open, agreed, call).whenComplete((answer, failure) -> {
            if (failure == null) {
                backoff.reset();
                pause(Math.min(answer.body().throttleTimeMs(), MAX_THROTTLE_MS));
                call.answer().complete(answer);
            } else if (open.hasEnded()) {
                waiting.addFirst(call);
                backOff(SourceException.of(failure));
            } else {
                pause(UNSENT_PAUSE_MS);
                call.answer().completeExceptionally(failure);
            }
        });
    }

    private CompletableFuture<Session.Answer> exchange(Session open, Handshake agreed, Call call) {
        try {
            short version = agreed.version(call.api(), call.highestVersion());
            ApiMessage request = call.request().apply(version);
            long timeoutMs = requestTimeoutMs + (request instanceof FetchRequest fetch ? fetch.maxWaitMs() : 0);
            return open.exchange(call.api(), version, request, timeoutMs);
        } catch (RuntimeException | OutOfMemoryError e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void backOff(SourceException why) {
        pause(backoff.nextMs());
        fail(why);
    }

    private void fail(SourceException why) {
        List<Call> failed = List.copyOf(waiting);
        waiting.clear();
        if (session != null) {
            session.end(why);
        }
        failed.forEach(call -> call.answer().completeExceptionally(why));
    }

    private void pause(long delayMs) {
        busy = true;
        if (closed) {
            return;
        }
        if (delayMs > 0) {
            loop.schedule(this::next, delayMs);
        } else {
            loop.execute(this::next);
        }
    }

    private SourceException closedFailure() {
        return new SourceException(
                SourceException.Kind.UNAVAILABLE, "The link has closed its connection to " + address());
    }
}
