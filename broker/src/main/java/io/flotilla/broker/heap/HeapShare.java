package io.flotilla.broker.heap;

/**
 * The default limit of each {@link HeapBudget}. Clients can fill all budgets at once, so the shares and their reserves must add up to
 * less than half of the heap. Idempotent producers take up to a quarter, and partitions and requests need the rest.
 */
public enum HeapShare {
    GROUPS(8),
    TRANSACTIONAL_IDS(16),
    SHARE_SESSIONS(16),
    FETCH_SESSIONS(32),
    WAITING_FETCHES(16);

    private final int divisor;

    HeapShare(int divisor) {
        this.divisor = divisor;
    }

    /** Returns this share of the JVM's heap, in bytes. */
    public long bytes() {
        return Runtime.getRuntime().maxMemory() / divisor;
    }
}
