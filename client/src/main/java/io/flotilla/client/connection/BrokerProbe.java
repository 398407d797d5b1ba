package io.flotilla.client.connection;

import io.flotilla.client.ClientException;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.ApiMessage;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Sends requests to one broker that may be down, and waits only briefly. It borrows its client's connection. For one thread at a time. */
@NullMarked
public final class BrokerProbe {
    /** A broker that takes longer than this to describe itself is as good as down. */
    private static final int MAX_WAIT_MS = 5_000;

    private final KafkaClient client;
    private final int id;
    private final HostPort address;
    private final int waitMs;
    private final int openMs;
    private @Nullable BrokerConnection connection;

    /** @param suspect the broker is probably down, so connecting may use only a quarter of the client's time */
    BrokerProbe(KafkaClient client, int id, HostPort address, boolean suspect) {
        this.client = client;
        this.id = id;
        this.address = address;
        this.waitMs = waitMs(client);
        this.openMs = suspect ? Math.min(waitMs, client.timeoutMs() / 4 + 1) : waitMs;
        this.connection = client.lend(id);
    }

    static int waitMs(KafkaClient client) {
        return Math.min(client.timeoutMs(), MAX_WAIT_MS);
    }

    public int id() {
        return id;
    }

    public HostPort address() {
        return address;
    }

    /** Returns the response, or throws {@link ClientException}. The request must be safe to repeat. */
    public <R extends ApiMessage> R ask(ApiMessage request, Class<R> responseType) {
        // A closed connection may only mean that the broker has restarted since it was opened.
        Optional<R> response = isOpen() ? askIfSupported(request, responseType) : Optional.empty();
        return response.orElseGet(() -> connection().call(request, responseType, waitMs));
    }

    /** Like {@link #ask}, but empty if the broker closes the connection, as a release does that lacks the request. */
    public <R extends ApiMessage> Optional<R> askIfSupported(ApiMessage request, Class<R> responseType) {
        BrokerConnection open = connection();
        try {
            return Optional.of(open.call(request, responseType, waitMs));
        } catch (ClientException e) {
            if (!e.retriable() || e.isTimeout()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Whether the broker's release knows this format version, whatever the cluster's level. */
    public boolean supportsFormat(int version) {
        return connection().supportsFormat(version);
    }

    private boolean isOpen() {
        return connection != null && connection.isOpen();
    }

    private BrokerConnection connection() {
        if (connection == null || !connection.isOpen()) {
            connection = client.open(address, openMs);
        }
        return connection;
    }

    /** Returns the connection to the client. Call it on the client's thread. */
    void release() {
        if (connection != null) {
            client.takeBack(id, address, connection);
        }
    }

    void close() {
        if (connection != null) {
            connection.close();
        }
    }
}
