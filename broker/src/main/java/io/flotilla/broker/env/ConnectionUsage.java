package io.flotilla.broker.env;

import org.jspecify.annotations.NullMarked;

/**
 * How close a broker is to its connection limits.
 *
 * @param served the connections that count toward {@code max}
 * @param maxPerHost the limit of {@code busiestHost}
 * @param busiestHost the IP address with the most open connections; empty if none is open. Below {@code max}, a host at its limit comes first
 * @param fromBusiestHost its connections, including those that wait
 */
@NullMarked
public record ConnectionUsage(int served, int max, int maxPerHost, String busiestHost, int fromBusiestHost) {
    public static final ConnectionUsage UNLIMITED = new ConnectionUsage(0, Integer.MAX_VALUE, Integer.MAX_VALUE, "", 0);
}
