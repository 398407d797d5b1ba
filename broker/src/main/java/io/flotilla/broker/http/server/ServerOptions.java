package io.flotilla.broker.http.server;

import java.util.function.BiFunction;

/**
 * What differs between the users of {@link HttpServer}.
 *
 * @param name one word for threads and messages, such as {@code console}
 * @param maxWaitingRequests those that wait for a worker; more get status 503
 * @param maxPipelinedRequests the unanswered requests of one connection; one more closes it
 * @param maxBufferedBytes the unfinished requests and unread responses of all connections; more closes the slowest
 * @param timeoutMs how long a client may take to read a response and send its next request, and a worker to answer it
 * @param refusals builds the response for a status and a message, where the server answers by itself
 */
public record ServerOptions(
        String name,
        int maxConnections,
        int maxBodyBytes,
        int maxWaitingRequests,
        int maxPipelinedRequests,
        long maxBufferedBytes,
        int workers,
        long timeoutMs,
        BiFunction<Integer, String, Response> refusals) {
    private static final long MIN_BUFFERED_BYTES = 16 << 20;
    private static final long BUFFERED_BODIES = 16;
    private static final int WORKERS = 4;
    private static final long TIMEOUT_MS = 60_000;

    /** For browsers and REST clients, which do not pipeline. */
    public ServerOptions(
            String name,
            int maxConnections,
            int maxBodyBytes,
            int maxWaitingRequests,
            BiFunction<Integer, String, Response> refusals) {
        this(
                name,
                maxConnections,
                maxBodyBytes,
                maxWaitingRequests,
                1,
                Math.max(MIN_BUFFERED_BYTES, BUFFERED_BODIES * maxBodyBytes),
                WORKERS,
                TIMEOUT_MS,
                refusals);
    }

    Response refusal(int status, String message) {
        return refusals.apply(status, message);
    }
}
