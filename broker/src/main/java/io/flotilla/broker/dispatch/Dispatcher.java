package io.flotilla.broker.dispatch;

import io.flotilla.broker.authn.Authenticator;
import io.flotilla.broker.clients.TopicUsage;
import io.flotilla.broker.config.listeners.ListenerSettings;
import io.flotilla.broker.dispatch.steering.ConnectionSteering;
import io.flotilla.broker.dispatch.steering.Steering;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.ConnectionHandler;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.quota.Quotas;
import io.flotilla.broker.request.HandlerTable;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.request.Route;
import io.flotilla.wire.message.ApiMessage;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * What all connections share: the table of handlers, the limits, and the way to the controller. Each connection gets a
 * handler of its own that decodes, routes, counts and answers in order. Thread-safe.
 */
public final class Dispatcher {
    private final HandlerTable table;
    private final RequestLimits limits;
    private final ControllerForwarder forwarder;
    private final Quotas quotas;
    private final TopicUsage usage;
    private final @Nullable Steering steering;
    private final Clock clock;
    private final RequestBudget budget;
    private final ResponseMemory responses;
    private final RequestHeap heap;
    private final LargeRequests largeRequests;
    private final AtomicLong connections = new AtomicLong();

    public Dispatcher(
            HandlerTable table,
            RequestLimits limits,
            ControllerForwarder forwarder,
            Quotas quotas,
            TopicUsage usage,
            @Nullable Steering steering,
            EventLoop largeRequestLoop,
            Clock clock,
            Metrics metrics) {
        this.quotas = quotas;
        this.usage = usage;
        this.steering = steering;
        this.table = table;
        this.limits = limits;
        this.forwarder = forwarder;
        this.clock = clock;
        this.budget = new RequestBudget(limits.memory().pool(Pool.REQUESTS));
        this.responses = new ResponseMemory(limits.memory().pool(Pool.RESPONSES), clock);
        this.heap = new RequestHeap(limits.memory());
        this.largeRequests = new LargeRequests(this, heap, limits.memory(), largeRequestLoop, clock);
        metrics.requestBytesInFlight.follow(budget::used);
    }

    /** A handler for one connection from an anonymous client to the listener of this name. */
    public ConnectionHandler client(String listener) {
        return quotas.admitting(listener, new KafkaConnection(this, limits, false, listener));
    }

    /** A handler for one connection from a client that the listener's authenticator must identify first. */
    public ConnectionHandler client(Authenticator authenticator, AddressTickets tickets) {
        ListenerSettings listener = authenticator.settings();
        KafkaConnection requests = new KafkaConnection(this, limits, false, listener.name());
        return quotas.admitting(
                listener.name(),
                switch (listener.protocol()) {
                    case PLAINTEXT -> new RelayedConnection(requests, requests::setClientAddress, tickets);
                    case SSL ->
                        new RelayedConnection(
                                new CertificateConnection(requests, authenticator),
                                requests::setClientAddress,
                                requests::setPrincipal,
                                tickets);
                    case SASL_PLAINTEXT, SASL_SSL -> {
                        SaslConnection sasl = new SaslConnection(requests, authenticator);
                        yield new RelayedConnection(sasl, sasl::setClientAddress, tickets);
                    }
                });
    }

    /** A handler for the requests of another broker, which may use the private APIs too and is not held back by limits. */
    public ConnectionHandler peer() {
        return new KafkaConnection(this, limits.unlimited(), true, "");
    }

    /** Whether unanswered requests hold all of {@code queued.max.request.bytes}, so that large produces wait. */
    public boolean isBudgetExhausted() {
        return budget.exhausted();
    }

    ResponseMemory responses() {
        return responses;
    }

    RequestHeap heap() {
        return heap;
    }

    LargeRequests largeRequests() {
        return largeRequests;
    }

    HandlerTable table() {
        return table;
    }

    RequestBudget budget() {
        return budget;
    }

    Quotas quotas() {
        return quotas;
    }

    TopicUsage usage() {
        return usage;
    }

    Clock clock() {
        return clock;
    }

    @Nullable
    ConnectionSteering newSteering(String listener) {
        return steering == null ? null : steering.newConnection(listener);
    }

    long nextConnectionId() {
        return connections.incrementAndGet();
    }

    /** Has a request answered, here or by the controller; failures are answers too, so the future never fails. */
    CompletableFuture<Reply> answer(Route route, RequestContext context, ApiMessage request, ByteBuf body) {
        if (route.isTooEarly(context)) {
            // Any error code would mislead. Clients treat this like a broker that does not listen yet.
            return CompletableFuture.completedFuture(new Reply.Close("this broker has not loaded the ACLs yet"));
        }
        if (route.onController(request)) {
            return forwarder
                    .forward(route, context, request, body)
                    .exceptionally(thrown -> failure(route, context, request, thrown));
        }
        return route.handle(context, request)
                .handle((response, thrown) ->
                        thrown == null ? Reply.of(response) : failure(route, context, request, thrown));
    }

    /** Closes the connection if the request has no response that could carry the error. */
    static Reply failure(Route route, RequestContext context, ApiMessage request, Throwable thrown) {
        ApiMessage response = route.answerFailure(context, request, thrown);
        return response == null ? new Reply.Close(Futures.cause(thrown).getMessage()) : new Reply.Message(response);
    }
}
