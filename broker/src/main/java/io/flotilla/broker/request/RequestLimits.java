package io.flotilla.broker.request;

import io.flotilla.broker.env.ClientMemory;

/**
 * How much a broker takes on before it stops reading records from its clients. The request that reaches a limit may exceed it.
 *
 * @param maxRequests most requests of one connection that are not answered yet
 * @param maxConnectionBytes most bytes of one connection's requests that are not answered yet
 * @param maxBytes most bytes of all connections' requests that are kept in memory until they are answered
 * @param guaranteedBytes bytes of unanswered produces that each connection may have, whatever the others hold
 * @param maxUnreadBytes memory of all responses that clients have not read, past which the broker throttles fetches
 * @param maxLargeBytes bytes of unanswered requests with long lists, past which the broker refuses those over 1 MiB
 * @param memory lowers the last two limits while clients hold much memory in other ways
 */
public record RequestLimits(
        int maxRequests,
        long maxConnectionBytes,
        long maxBytes,
        int guaranteedBytes,
        long maxUnreadBytes,
        long maxLargeBytes,
        ClientMemory memory) {
    private static final int DEFAULT_REQUESTS = 128;
    private static final long DEFAULT_CONNECTION_BYTES = 16L << 20;

    /** The size of one read from a socket, which a connection can hold in any case. */
    private static final int DEFAULT_GUARANTEED_BYTES = 64 << 10;

    /** The defaults for one connection, under a limit for all of them. */
    public static RequestLimits of(long maxBytes, ClientMemory memory) {
        // By default the JVM allows as much direct memory as heap.
        long quarter = Runtime.getRuntime().maxMemory() / 4;
        return new RequestLimits(
                DEFAULT_REQUESTS,
                DEFAULT_CONNECTION_BYTES,
                maxBytes,
                DEFAULT_GUARANTEED_BYTES,
                quarter,
                quarter,
                memory);
    }

    /**
     * For connections from other brokers: they share their connection with replication, which must never wait for a
     * client's request, and limit themselves.
     */
    static RequestLimits unlimited() {
        return new RequestLimits(
                Integer.MAX_VALUE,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                Integer.MAX_VALUE,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                ClientMemory.uncapped());
    }
}
