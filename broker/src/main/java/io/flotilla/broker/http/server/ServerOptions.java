package io.flotilla.broker.http.server;

import java.util.function.BiFunction;

/**
 * What differs between the users of {@link HttpServer}.
 *
 * @param name one word for threads and messages, such as {@code console}
 * @param maxWaitingRequests those that wait for a worker; more get status 503
 * @param refusals builds the response for a status and a message, where the server answers by itself
 */
public record ServerOptions(
        String name,
        int maxConnections,
        int maxBodyBytes,
        int maxWaitingRequests,
        BiFunction<Integer, String, Response> refusals) {
    Response refusal(int status, String message) {
        return refusals.apply(status, message);
    }
}
