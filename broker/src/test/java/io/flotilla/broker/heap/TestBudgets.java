package io.flotilla.broker.heap;

import io.flotilla.broker.env.Clock;

/** Budgets that a test fills, as the other partitions of a broker would. */
public final class TestBudgets {
    public static final long LIMIT = 1L << 30;

    private TestBudgets() {}

    public static HeapBudget create(Clock clock) {
        return new HeapBudget(LIMIT, "Tests", "Free some.", clock);
    }

    /** Leaves only the reserve of existing holders, and returns the bytes that it took. */
    public static long fill(HeapBudget budget) {
        return take(budget, LIMIT - budget.usedBytes());
    }

    /** Leaves nothing, and returns the bytes that it took. */
    public static long exhaust(HeapBudget budget) {
        return take(budget, LIMIT + LIMIT / 4 - budget.usedBytes());
    }

    private static long take(HeapBudget budget, long bytes) {
        budget.add(bytes);
        return bytes;
    }
}
