package io.flotilla.broker.clients;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The open client connections, by connection id. One joins with its first request after the login. Thread-safe. */
public final class ConnectedClients {
    private final Map<Long, ConnectedClient> open = new ConcurrentHashMap<>();

    public void add(long connectionId, ConnectedClient client) {
        open.put(connectionId, client);
    }

    public void remove(long connectionId) {
        open.remove(connectionId);
    }

    /** Returns null for a connection that has closed, and for another broker's. */
    public @Nullable ConnectedClient find(long connectionId) {
        return open.get(connectionId);
    }

    public void forEach(BiConsumer<Long, ConnectedClient> visitor) {
        open.forEach(visitor);
    }
}
