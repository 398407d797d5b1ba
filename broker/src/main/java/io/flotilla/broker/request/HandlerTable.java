package io.flotilla.broker.request;

import io.flotilla.broker.clients.ConnectedClients;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.metadata.FeatureLevels;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.wire.frame.ApiKey;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Every API this broker answers. What ApiVersions tells clients is made from it, so it cannot differ from what is answered.
 * Thread-safe.
 */
public final class HandlerTable {
    private final Map<ApiKey, Route> routes = new EnumMap<>(ApiKey.class);
    private final LogThrottle logThrottle;
    private final Gatekeeper gatekeeper;
    private final ConnectedClients clients = new ConnectedClients();

    /**
     * The given handlers, and two that the table knows best itself: ApiVersions, and Forward for those
     * {@linkplain ApiKey#onController() on the controller}.
     *
     * @param levels the finalized feature levels for ApiVersions, empty while they are unknown; called on any thread
     * @throws IllegalArgumentException when two handlers answer one API
     */
    public HandlerTable(
            List<Handler<?, ?>> handlers, Supplier<Optional<FeatureLevels>> levels, Clock clock, Metrics metrics) {
        this(handlers, Gatekeeper.OFF, BrokerIdentity.UNKNOWN, levels, clock, metrics);
    }

    /** Like the shorter form, with authorization, auditing and an identity. */
    public HandlerTable(
            List<Handler<?, ?>> handlers,
            Gatekeeper gatekeeper,
            BrokerIdentity identity,
            Supplier<Optional<FeatureLevels>> levels,
            Clock clock,
            Metrics metrics) {
        this.gatekeeper = gatekeeper;
        this.logThrottle = new LogThrottle(clock);
        List<ApiKey> advertised = new ArrayList<>();
        Map<ApiKey, Route> onController = new EnumMap<>(ApiKey.class);
        for (Handler<?, ?> handler : handlers) {
            Route route = add(handler, metrics);
            if (!route.api().isPrivate()) {
                advertised.add(handler.api());
            }
            if (route.onController()) {
                onController.put(handler.api(), route);
            }
        }
        advertised.add(ApiKey.API_VERSIONS);
        add(new ApiVersionsHandler(advertised, identity, levels), metrics);
        add(new ForwardHandler(onController), metrics);
    }

    private Route add(Handler<?, ?> handler, Metrics metrics) {
        Route route = new Route(handler, gatekeeper, metrics.api(handler.api().title()), logThrottle);
        if (routes.put(handler.api(), route) != null) {
            throw new IllegalArgumentException("two handlers for " + handler.api());
        }
        return route;
    }

    /** The APIs whose handlers do not declare their {@link Handler#access}. */
    public List<ApiKey> undeclared() {
        return routes.values().stream()
                .filter(route -> !route.declaresAccess())
                .map(Route::api)
                .toList();
    }

    /** The connections that use this table. */
    public ConnectedClients clients() {
        return clients;
    }

    /** Tells all handlers that a connection has closed. */
    public void disconnected(long connectionId) {
        clients.remove(connectionId);
        routes.values().forEach(route -> route.disconnected(connectionId));
    }

    /** For what is logged of requests and who makes them. */
    public LogThrottle logThrottle() {
        return logThrottle;
    }

    /** The route of the API with this number, if this broker answers it. */
    public Optional<Route> route(short apiNumber) {
        return ApiKey.of(apiNumber).map(routes::get);
    }
}
