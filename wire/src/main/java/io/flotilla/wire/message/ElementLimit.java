package io.flotilla.wire.message;

import io.netty.buffer.ByteBuf;

/**
 * Counts the elements of all lists in a request, and the characters of its text, while it is read. An element may take as little as two
 * bytes on the wire and a hundred in memory, so the limit on a request's size says little about the memory it takes. Not thread-safe.
 */
public final class ElementLimit {
    /** More than a request about all partitions of a large cluster has, and little enough for a small heap. */
    public static final int MOST = 1_000_000;

    /** For what brokers answer and store, and for requests too short to reach the limit. */
    static final ElementLimit NONE = new ElementLimit();

    private int max = MOST;
    private long maxChars = Long.MAX_VALUE;
    private long elements;
    private long chars;

    /** The limit for a request that is about to be read. */
    static ElementLimit forRequest(ByteBuf in) {
        return in.readableBytes() <= MOST ? NONE : new ElementLimit();
    }

    /** Starts over for another request, and returns this. */
    public ElementLimit reset(int maxElements, long maxChars) {
        this.max = Math.min(maxElements, MOST);
        this.maxChars = maxChars;
        this.elements = 0;
        this.chars = 0;
        return this;
    }

    /** Lowers each limit that is higher. */
    public void lower(long maxElements, long maxChars) {
        this.max = (int) Math.min(max, maxElements);
        this.maxChars = Math.min(this.maxChars, maxChars);
    }

    /** The elements so far, including those of a list that exceeded the limit. */
    public long elements() {
        return elements;
    }

    public long chars() {
        return chars;
    }

    public long maxChars() {
        return maxChars;
    }

    /** Whether this limit made the read fail. */
    boolean isExceeded() {
        return elements > max || chars > maxChars;
    }

    /** To be called before room is made for the elements of a list. */
    void take(int count, String field) {
        if (this == NONE) {
            return;
        }
        elements += count;
        if (isExceeded()) {
            throw new MalformedMessageException(
                    field + " has " + count + " elements, with which the request has more than " + max);
        }
    }

    /** Counts and returns a string that was just read, or null. */
    String text(String value) {
        if (this != NONE && value != null) {
            chars += value.length();
            if (isExceeded()) {
                throw new MalformedMessageException("the request has more than " + maxChars + " characters");
            }
        }
        return value;
    }
}
