package io.flotilla.broker.mirror.copy;

/** What the mirrors of one loop have appended and not committed. */
final class UncommittedBytes {
    private static final long LIMIT = 64L << 20;

    private long bytes;

    void add(long change) {
        bytes += change;
    }

    boolean isShort() {
        return bytes >= LIMIT;
    }
}
