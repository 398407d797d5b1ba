package io.flotilla.broker.balance.plan;

import static io.flotilla.broker.balance.plan.Layout.NONE;

import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntToLongFunction;

/** Evens out one kind of load: shifts it from the heaviest available brokers to the lightest until all are within a tolerance. */
final class Leveler {
    /** A swap closes at most this share of a gap, so the lighter broker does not become the heavier one by much. */
    private static final double MAX_SWAP_SHARE = 0.6;

    /** A swap must shift at least the tolerance divided by this; less is not worth the moves. */
    private static final int MIN_SWAP_DIVISOR = 100;

    private final Layout layout;
    private final IntToLongFunction load;
    private final long mean;
    private final long tolerance;

    /** Shifts load from one broker to another; returns false if it cannot. */
    interface Step {
        boolean shift(int heavy, int light);
    }

    /** Whether a partition's load may pass from one broker to another. */
    interface Rule {
        boolean allows(int partition, int from, int to);
    }

    /** Passes a partition's load from one broker to another. */
    interface Change {
        void apply(int partition, int from, int to);
    }

    /** Two brokers are even if their loads differ by at most {@code percent} of the mean, or by {@code minTolerance}. */
    Leveler(Layout layout, IntToLongFunction load, int percent, long minTolerance) {
        this.layout = layout;
        this.load = load;
        this.mean = Arrays.stream(layout.available()).mapToLong(load).sum() / Math.max(1, layout.available().length);
        this.tolerance = Math.max(minTolerance, mean * percent / 100);
    }

    /** Takes steps until no pair of brokers is uneven, or none of those pairs has a step. */
    void level(Step step) {
        if (isEven()) {
            return;
        }
        int[] order = layout.available().clone();
        BitSet stuck = new BitSet();
        boolean shifted = true;
        while (shifted && layout.isOpen()) {
            sortByLoad(order);
            shifted = shiftOnce(order, stuck, step);
        }
    }

    /**
     * Evens out by exchanging a heavy partition for a light one, which keeps the brokers' counts.
     *
     * @param weight a partition's part of the load
     */
    void levelBySwaps(IntToLongFunction weight, Rule rule, Change change) {
        level((heavy, light) -> {
            int small = lightest(light, heavy, weight, rule);
            if (small == NONE) {
                return false;
            }
            long smallWeight = weight.applyAsLong(small);
            long limit = smallWeight + (long) (gap(heavy, light) * MAX_SWAP_SHARE);
            int large = heaviest(heavy, light, weight, rule, limit);
            if (large == NONE
                    || weight.applyAsLong(large) - smallWeight < Math.max(smallWeight, tolerance / MIN_SWAP_DIVISOR)) {
                return false;
            }
            change.apply(large, heavy, light);
            change.apply(small, light, heavy);
            return true;
        });
    }

    /** Whether shifting this much load, which may be negative, narrows the brokers' gap or leaves both near the mean. */
    boolean tolerates(int from, int to, long amount) {
        return Math.abs(gap(from, to) - 2 * amount) <= Math.abs(gap(from, to))
                || (Math.abs(load.applyAsLong(from) - amount - mean) <= tolerance / 2
                        && Math.abs(load.applyAsLong(to) + amount - mean) <= tolerance / 2);
    }

    private long gap(int heavy, int light) {
        return load.applyAsLong(heavy) - load.applyAsLong(light);
    }

    private boolean isEven() {
        long min = Long.MAX_VALUE;
        long max = 0;
        for (int broker : layout.available()) {
            min = Math.min(min, load.applyAsLong(broker));
            max = Math.max(max, load.applyAsLong(broker));
        }
        return max - min <= tolerance;
    }

    private boolean shiftOnce(int[] order, BitSet stuck, Step step) {
        for (int high = order.length - 1; high > 0; high--) {
            for (int low = 0; low < high && gap(order[high], order[low]) > tolerance; low++) {
                int pair = order[high] * layout.brokers() + order[low];
                if (!stuck.get(pair) && step.shift(order[high], order[low])) {
                    return true;
                }
                stuck.set(pair);
            }
        }
        return false;
    }

    /** An insertion sort, because a step changes only two loads. */
    private void sortByLoad(int[] order) {
        for (int i = 1; i < order.length; i++) {
            int broker = order[i];
            int j = i;
            for (; j > 0 && gap(order[j - 1], broker) > 0; j--) {
                order[j] = order[j - 1];
            }
            order[j] = broker;
        }
    }

    private int lightest(int from, int to, IntToLongFunction weight, Rule rule) {
        return heaviest(from, to, partition -> -weight.applyAsLong(partition), rule, 0);
    }

    private int heaviest(int from, int to, IntToLongFunction weight, Rule rule, long limit) {
        int best = NONE;
        long bestWeight = Long.MIN_VALUE;
        for (int i = 0; i < layout.count(from); i++) {
            int partition = layout.hosted(from, i);
            long candidate = weight.applyAsLong(partition);
            if (candidate > bestWeight && candidate <= limit && rule.allows(partition, from, to)) {
                best = partition;
                bestWeight = candidate;
            }
        }
        return best;
    }
}
