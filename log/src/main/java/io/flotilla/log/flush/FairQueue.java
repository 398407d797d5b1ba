package io.flotilla.log.flush;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The targets that wait for a round, and the division of a round's budget among them: first by {@link Priority}, then by fair
 * queueing. Each priority has a virtual clock that counts bytes, and the target that would finish its slice first on that clock goes
 * first. So a quiet log overtakes busy ones, and busy ones take turns. Used by the thread that begins a round.
 */
@NullMarked
final class FairQueue {
    /** Each lower priority with work keeps one part in so many of a round. */
    static final int RESERVED_PARTS = 5;

    /** Busy logs take turns with slices of this size rather than all write less: cloud volumes count up to 256 KiB as one operation. */
    private static final long SLICE_BYTES = 256 << 10;

    private static final long MIN_SLICE_BYTES = 16 << 10;

    private static final Comparator<FlushTarget> ORDER = Comparator.<FlushTarget, Priority>comparing(
                    target -> target.place.priority)
            .thenComparingLong(target -> target.place.start + Math.min(target.place.bytes, SLICE_BYTES));

    /** A target's place in the queue, with a copy of its demand that stays still while a round is planned. */
    static final class Place {
        private Priority priority = Priority.RECORDS;
        private long bytes;
        private long overhead;

        /** When its next slice starts, on the clock of its priority. */
        private long start;
    }

    private final long[] clocks = new long[Priority.values().length];
    private List<FlushTarget> waiting = new ArrayList<>();
    private long plannedBytes;
    private boolean leftWork;

    /** Adds a target that does not wait yet. Idle time earns it no credit, and what it took of an idle disk is forgiven. */
    void add(FlushTarget target) {
        Place place = target.place;
        long now = clockOf(place);
        place.start = Math.max(now, Math.min(place.start, now + 2 * SLICE_BYTES));
        waiting.add(target);
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Removes the targets of the next round, at least one of each priority that waits, and sets their allowances. */
    List<FlushTarget> take(long budget) {
        List<FlushTarget> all = waiting;
        waiting = new ArrayList<>();
        plannedBytes = 0;
        boolean ordered = true;
        for (int i = 0; i < all.size(); i++) {
            plannedBytes += readDemand(all.get(i));
            ordered &= i == 0 || all.get(i - 1).place.priority.compareTo(all.get(i).place.priority) <= 0;
        }
        leftWork = plannedBytes > budget;
        if (leftWork || !ordered) {
            all.sort(ORDER);
        }
        if (leftWork) {
            return divide(all, budget);
        }
        for (int i = 0; i < all.size(); i++) {
            // The rest of the budget is for what arrives before the target's turn.
            all.get(i).allowance = all.get(i).place.bytes + (budget - plannedBytes) / all.size();
        }
        return all;
    }

    /** Keeps a target of the last {@link #take} for the next round after all. */
    void putBack(FlushTarget target) {
        plannedBytes -= Math.min(target.place.bytes, target.allowance) + target.place.overhead;
        leftWork = true;
        if (target.dirty.compareAndSet(false, true)) {
            add(target);
        }
    }

    /** The cost of what the last {@link #take} returned, in bytes. */
    long plannedBytes() {
        return plannedBytes;
    }

    /** Whether the last {@link #take} found more work than its budget. */
    boolean leftWork() {
        return leftWork;
    }

    private long readDemand(FlushTarget target) {
        Place place = target.place;
        Priority priority = target.priority();
        if (priority != place.priority) {
            place.priority = priority;
            place.start = clockOf(place);
        }
        place.bytes = target.queuedBytes();
        place.overhead = target.overheadBytes();
        return place.bytes + place.overhead;
    }

    private List<FlushTarget> divide(List<FlushTarget> sorted, long budget) {
        List<List<FlushTarget>> priorities = new ArrayList<>();
        for (int from = 0, to = 1; from < sorted.size(); to++) {
            if (to == sorted.size() || sorted.get(to).place.priority != sorted.get(from).place.priority) {
                priorities.add(sorted.subList(from, to));
                from = to;
            }
        }
        List<FlushTarget> round = new ArrayList<>();
        plannedBytes = 0;
        long reserve = budget / RESERVED_PARTS;
        for (int i = 0; i < priorities.size(); i++) {
            int lower = priorities.size() - 1 - i;
            serve(priorities.get(i), Math.max(reserve, budget - plannedBytes - lower * reserve), round);
        }
        return round;
    }

    @SuppressWarnings("EnumOrdinal")
    private void serve(List<FlushTarget> targets, long budget, List<FlushTarget> round) {
        long left = budget;
        int served = 0;
        do {
            FlushTarget target = targets.get(served);
            Place place = target.place;
            long slice = Math.max(SLICE_BYTES, left / (targets.size() - served));
            target.allowance = Math.max(MIN_SLICE_BYTES, Math.min(place.bytes, Math.min(slice, left - place.overhead)));
            long cost = Math.min(place.bytes, target.allowance) + place.overhead;
            clocks[place.priority.ordinal()] = Math.max(clockOf(place), place.start);
            place.start += cost;
            plannedBytes += cost;
            left -= cost;
            round.add(target);
        } while (++served < targets.size() && left > 0);
        waiting.addAll(targets.subList(served, targets.size()));
    }

    @SuppressWarnings("EnumOrdinal")
    private long clockOf(Place place) {
        return clocks[place.priority.ordinal()];
    }
}
