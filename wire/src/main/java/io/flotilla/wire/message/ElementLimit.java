package io.flotilla.wire.message;

import io.netty.buffer.ByteBuf;

/**
 * Counts the elements of all lists in a request while it is read. An element may take as little as two bytes on the wire and a hundred
 * in memory, so the limit on a request's size says little about the memory it takes.
 */
public final class ElementLimit {
    /** More than a request about all partitions of a large cluster has, and little enough for a small heap. */
    static final int MOST = 1_000_000;

    /** For what brokers answer and store, and for requests too short to reach the limit. */
    static final ElementLimit NONE = new ElementLimit(MOST);

    private final int max;
    private int left;

    private ElementLimit(int max) {
        this.max = max;
        this.left = max;
    }

    /** The limit for a request that is about to be read. */
    static ElementLimit forRequest(ByteBuf in) {
        return of(in, MOST);
    }

    static ElementLimit of(ByteBuf in, int max) {
        int allowed = Math.min(max, MOST);
        return in.readableBytes() <= allowed ? NONE : new ElementLimit(allowed);
    }

    /** Whether this limit made the read fail. */
    boolean isExceeded() {
        return left < 0;
    }

    /** To be called before room is made for the elements of a list. */
    void take(int count, String field) {
        if (this == NONE) {
            return;
        }
        left -= count;
        if (isExceeded()) {
            throw new MalformedMessageException(
                    field + " has " + count + " elements, with which the request has more than " + max);
        }
    }
}
