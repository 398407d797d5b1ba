package io.flotilla.broker.request;

import io.flotilla.broker.env.EventLoop;

/**
 * Who asks, and how.
 *
 * @param loop the connection's event loop, on which the handler is called
 * @param apiVersion version of the request, and of the response
 * @param clientId as the client calls itself; may be null
 * @param clientAddress the client's address without port, e.g. {@code 127.0.0.1}
 * @param connectionId unique among this broker's connections since it started
 * @param waitedMs how long the request has waited for its turn
 * @param forwarded true when another broker passed the request on
 * @param listener the name of the listener that the client connected to; empty if another broker sent the request
 */
public record RequestContext(
        EventLoop loop,
        short apiVersion,
        String clientId,
        String clientAddress,
        long connectionId,
        int waitedMs,
        boolean forwarded,
        String listener) {

    /** The context of a request that came through no listener for clients. */
    public RequestContext(
            EventLoop loop,
            short apiVersion,
            String clientId,
            String clientAddress,
            long connectionId,
            int waitedMs,
            boolean forwarded) {
        this(loop, apiVersion, clientId, clientAddress, connectionId, waitedMs, forwarded, "");
    }
}
