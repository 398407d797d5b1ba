package io.flotilla.broker.env;

import org.jspecify.annotations.NullMarked;

/**
 * How close a broker is to its connection limits.
 *
 * @param served the connections that count toward {@code max}
 * @param busiestHost the IP address with the most open connections; empty if none is open
 * @param fromBusiestHost its connections, including those that wait
 */
@NullMarked
public record ConnectionUsage(int served, int max, int maxPerHost, String busiestHost, int fromBusiestHost) {
    public static final ConnectionUsage UNLIMITED = new ConnectionUsage(0, Integer.MAX_VALUE, Integer.MAX_VALUE, "", 0);
}
