package io.flotilla.broker.dispatch;

import io.flotilla.broker.memory.MemoryPlan;

/**
 * How much a broker takes on before it stops reading records from its clients. The request that reaches a limit may exceed it.
 *
 * @param maxRequests most requests of one connection that are not answered yet
 * @param maxConnectionBytes most bytes of one connection's requests that are not answered yet
 * @param guaranteedBytes bytes of unanswered produces that each connection may have, whatever the others hold
 * @param memory has the limits for all connections together
 */
public record RequestLimits(int maxRequests, long maxConnectionBytes, int guaranteedBytes, MemoryPlan memory) {
    private static final int DEFAULT_REQUESTS = 128;
    private static final long DEFAULT_CONNECTION_BYTES = 16L << 20;
    /** The size of one read from a socket, which a connection can hold in any case. */
    private static final int DEFAULT_GUARANTEED_BYTES = 64 << 10;

    /** The defaults for one connection. */
    public static RequestLimits of(MemoryPlan memory) {
        return new RequestLimits(DEFAULT_REQUESTS, DEFAULT_CONNECTION_BYTES, DEFAULT_GUARANTEED_BYTES, memory);
    }

    /**
     * For connections from other brokers: they share their connection with replication, which must never wait for a
     * client's request, and limit themselves.
     */
    RequestLimits unlimited() {
        return new RequestLimits(Integer.MAX_VALUE, Long.MAX_VALUE, Integer.MAX_VALUE, memory);
    }
}
