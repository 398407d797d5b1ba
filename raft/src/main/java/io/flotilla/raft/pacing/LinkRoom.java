package io.flotilla.raft.pacing;

/**
 * How much may wait on one link: about what it takes in a moment, found out by trying. Heartbeats, votes and acknowledgements
 * wait behind it, and on a slow link a queue that a fast one does away with in no time would keep them for longer than a broker
 * may be silent. Used on one loop only.
 */
public final class LinkRoom {
    public static final long LEAST_BYTES = 256 << 10;
    public static final long FIRST_BYTES = 1 << 20;
    static final long MOST_BYTES = 16 << 20;

    /** A link that takes longer to get from one half of it to a quarter is given less, which keeps it as busy. */
    public static final long LONG_NANOS = 250_000_000;

    /** One that takes no longer than this is given more. */
    static final long SHORT_NANOS = LONG_NANOS / 4;

    private long bytes = FIRST_BYTES;
    /** It was more than half full, and has not come down to a quarter since. */
    private boolean isFull;

    private long fullSinceNanos;

    /** Bytes that may wait now. */
    long bytes() {
        return bytes;
    }

    /**
     * Takes a look at the link. To be called whenever something is to be sent, and again while that waits.
     *
     * @param pendingBytes what waits on it
     * @param nowNanos of a monotonic clock
     */
    void look(long pendingBytes, long nowNanos) {
        long fullNanos = nowNanos - fullSinceNanos;
        if (!isFull) {
            isFull = pendingBytes > bytes / 2;
            fullSinceNanos = nowNanos;
        } else if (pendingBytes <= bytes / 4) {
            isFull = false;
            if (fullNanos <= SHORT_NANOS) {
                bytes = Math.min(MOST_BYTES, 2 * bytes);
            }
        } else if (fullNanos > LONG_NANOS) {
            bytes = Math.max(LEAST_BYTES, bytes / 2);
            fullSinceNanos = nowNanos;
        }
    }
}
