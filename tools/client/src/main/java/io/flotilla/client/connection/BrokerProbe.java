package io.flotilla.client.connection;

import io.flotilla.client.ClientException;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ApiKey;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.ApiRequest;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Sends requests to one broker that may be down. It borrows its client's connection. For one thread at a time. */
@NullMarked
public final class BrokerProbe {
    /** A broker that takes longer than this to describe itself is as good as down. */
    private static final int MAX_WAIT_MS = 5_000;

    private static final int NEWEST_FORMAT =
            Arrays.stream(FormatGate.values()).mapToInt(FormatGate::since).max().orElseThrow();

    private final KafkaClient client;
    private final int id;
    private final HostPort address;
    private final int waitMs;
    private final int patientWaitMs;
    private final int openMs;
    private @Nullable BrokerConnection connection;

    /** @param suspect the broker is probably down, so connecting may use only a quarter of the client's time */
    BrokerProbe(KafkaClient client, int id, HostPort address, boolean suspect) {
        this.client = client;
        this.id = id;
        this.address = address;
        this.waitMs = waitMs(client);
        this.patientWaitMs = client.timeoutMs();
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

    /** Waits briefly for the response, or throws {@link ClientException}. The request must be safe to repeat. */
    public <R extends ApiMessage> R ask(ApiRequest<R> request) {
        return ask(request, waitMs);
    }

    /** Like {@link #ask}, but waits for the client's whole time-out, since the response may be large. */
    public <R extends ApiMessage> R askPatiently(ApiRequest<R> request) {
        return ask(request, patientWaitMs);
    }

    private <R extends ApiMessage> R ask(ApiRequest<R> request, int timeoutMs) {
        boolean reused = isOpen();
        BrokerConnection open = connection();
        try {
            return open.call(request, timeoutMs);
        } catch (ClientException e) {
            if (!closedByBroker(e)) {
                throw e;
            }
            if (reused) {
                // The broker may only have restarted since the connection was opened.
                open.close();
                return ask(request, timeoutMs);
            }
            // Brokers do not announce private APIs, and close the connection at one that they lack.
            boolean older =
                    ApiKey.of(request.apiKey()).orElseThrow().isPrivate() && !open.supportsFormat(NEWEST_FORMAT);
            throw older ? ClientException.olderRelease(e.getMessage()) : e;
        }
    }

    /** Like {@link #ask}, but empty if the broker closes the connection, as a release does that lacks the request. */
    public <R extends ApiMessage> Optional<R> askIfSupported(ApiRequest<R> request) {
        BrokerConnection open = connection();
        try {
            return Optional.of(open.call(request, waitMs));
        } catch (ClientException e) {
            if (!closedByBroker(e)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private static boolean closedByBroker(ClientException failure) {
        return failure.retriable() && !failure.isTimeout();
    }

    private boolean isOpen() {
        return connection != null && connection.isOpen();
    }

    BrokerConnection connection() {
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
