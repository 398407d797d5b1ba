package io.flotilla.broker.telemetry;

import io.flotilla.broker.clients.ClientNames;
import io.flotilla.broker.clients.ConnectedClient;
import io.flotilla.broker.clients.ConnectedClients;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.FairWorkers;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.telemetry.subscription.ClientIdentity;
import io.flotilla.broker.telemetry.subscription.Selection;
import io.flotilla.broker.telemetry.subscription.Subscriptions;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The client instances that have asked lately. Forgetting one is harmless: its next request re-creates it with the same subscription id,
 * as on another broker. Thread-safe; the instances live on one event loop.
 */
final class Instances {
    static final int MAX_INSTANCES = 16_384;
    private static final int MAX_WAITING = 1_024;

    private final Supplier<ConnectedClients> connections;
    private final EventLoop loop;
    private final Clock clock;
    private final FairWorkers matching;

    /** The least recently used first. */
    private final Map<Key, Instance> instances = new LinkedHashMap<>(16, 0.75f, true);
    /** The instance that each open connection created last. It ends with the connection, as in Kafka. */
    private final Map<Long, Key> byConnection = new ConcurrentHashMap<>();

    /** Instance ids are no secret, so each user has its own. */
    private record Key(String user, UUID instanceId) {
        static Key of(ClientIdentity client) {
            return new Key(client.names().user(), client.instanceId());
        }
    }

    Instances(Supplier<ConnectedClients> connections, EventLoop loop, Clock clock, Executor worker) {
        this.connections = connections;
        this.loop = loop;
        this.clock = clock;
        this.matching = new FairWorkers(worker, 1, MAX_WAITING);
    }

    /** Applies an action, on the loop, to the sender's instance under these subscriptions. Call it on the request's loop. */
    <T> CompletableFuture<T> with(
            RequestContext context, UUID instanceId, Subscriptions subscriptions, Function<Instance, T> action) {
        ClientIdentity sender = identify(context, instanceId);
        return CompletableFuture.completedFuture(sender)
                .thenComposeAsync(client -> onLoop(context.connectionId(), client, subscriptions, action), loop);
    }

    /** A client's last push may run after its connection has closed. */
    private ClientIdentity identify(RequestContext context, UUID instanceId) {
        ConnectedClient open = connections.get().find(context.connectionId());
        if (open != null) {
            return new ClientIdentity(instanceId, open.names(), open.port());
        }
        ClientNames names =
                ClientNames.of(context.principal().name(), context.clientId(), context.clientAddress(), "", "");
        return new ClientIdentity(instanceId, names, 0);
    }

    private <T> CompletableFuture<T> onLoop(
            long connectionId, ClientIdentity sender, Subscriptions subscriptions, Function<Instance, T> action) {
        Instance known = find(Key.of(sender));
        if (known != null && known.basis().equals(subscriptions)) {
            return CompletableFuture.completedFuture(action.apply(known));
        }
        ClientIdentity client = known == null ? sender : known.client();
        Function<Selection, T> proceed = selection ->
                action.apply(add(connectionId, new Instance(client, subscriptions, selection, clock.nanoTime())));
        if (!subscriptions.hasConditions()) {
            return CompletableFuture.completedFuture(proceed.apply(subscriptions.select(client)));
        }
        return WorkerTasks.take(matching, client.owner(), () -> subscriptions.select(client))
                .thenApplyAsync(proceed, loop);
    }

    private @Nullable Instance find(Key key) {
        Instance instance = instances.get(key);
        return instance == null || instance.isExpired(clock.nanoTime()) ? null : instance;
    }

    private Instance add(long connectionId, Instance instance) {
        long now = clock.nanoTime();
        Iterator<Instance> oldest = instances.values().iterator();
        while (oldest.hasNext() && (oldest.next().isExpired(now) || instances.size() >= MAX_INSTANCES)) {
            oldest.remove();
        }
        Key key = Key.of(instance.client());
        instances.put(key, instance);
        byConnection.put(connectionId, key);
        if (connections.get().find(connectionId) == null) {
            disconnected(connectionId); // The first call may have come before the line above.
        }
        return instance;
    }

    /** Costs a connection without telemetry one look-up. */
    void disconnected(long connectionId) {
        Key key = byConnection.remove(connectionId);
        if (key != null) {
            loop.execute(() -> instances.remove(key));
        }
    }
}
