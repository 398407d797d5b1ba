package io.flotilla.broker.http;

/**
 * What the HTTP server allows its clients.
 *
 * @param maxConnections open connections; one more closes the connection that has gone longest without a response
 * @param timeoutMs time to send a request and to read its response, counted from the connect or from the previous response
 */
record HttpLimits(int maxConnections, long timeoutMs) {
    /** The timeout differs from the usual scrape intervals, so that a scrape does not race with the close of its connection. */
    static final HttpLimits DEFAULT = new HttpLimits(128, 20_000);
}
