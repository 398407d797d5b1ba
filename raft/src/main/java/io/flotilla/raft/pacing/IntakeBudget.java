package io.flotilla.raft.pacing;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * The memory for entries that the followers on one disk have received and not yet made durable. So that a batch of any size gets
 * through, it may exceed its limit by one bulk append and one other.
 *
 * <p>An acknowledgement invites the leader to send more. So as the memory fills, followers first wait here for a turn to acknowledge,
 * and only later drop entries ({@code FollowerPace}). Thread-safe; takes no lock while nobody waits.
 */
@NullMarked
public final class IntakeBudget {
    /** Who is served first. Each has two marks, in sixteenths of the limit: from one it waits for turns, from the other it drops. */
    public enum Priority {
        /** New entries of the metadata and the coordinators. */
        INTERNAL(16, 16),
        /** New entries of a group that takes little, which bulk writers must not delay. */
        LIGHT(15, 15),
        /** Other entries that a commit may wait for. */
        COMMIT(10, 13),
        /** Entries that the group has committed without this replica. */
        CATCH_UP(4, 8);

        private final int waitMark;
        private final int dropMark;

        Priority(int waitMark, int dropMark) {
            this.waitMark = waitMark;
            this.dropMark = dropMark;
        }

        private boolean isBulk() {
            return this == COMMIT || this == CATCH_UP;
        }
    }

    /** A follower that waits for its turn. */
    public interface Waiter {
        /** Called on any thread, under the budget's lock. The waiter must {@link IntakeBudget#unreserve} the bytes later. */
        void granted(long reservedBytes);
    }

    /** A priority that the others keep above its mark still gets one byte for every so many that the disk writes. */
    private static final int MIN_SHARE_DIVISOR = 8;

    private final LongSupplier limitBytes;
    private final LongConsumer onUse;
    private final LongConsumer onWait;
    private final AtomicLong usedBytes = new AtomicLong();

    /**
     * The part of {@link #usedBytes} that one large bulk append took beyond the highest bulk mark. The memory above that mark belongs to
     * the other priorities, so this part does not count against them.
     */
    private final AtomicLong overdraftBytes = new AtomicLong();

    /** One for each priority, in their order. */
    private final List<Line> lines =
            Arrays.stream(Priority.values()).map(Line::new).toList();

    /** What followers have invited in their turns and not yet received. Written under the lock. */
    private volatile long reservedBytes;

    /**
     * @param limitBytes read at every use, so it may change
     * @param onUse gets every change of the bytes in use, on any thread
     * @param onWait gets the nanoseconds of every finished wait for a turn, on any thread
     */
    public IntakeBudget(LongSupplier limitBytes, LongConsumer onUse, LongConsumer onWait) {
        this.onUse = onUse;
        this.onWait = onWait;
        this.limitBytes = limitBytes;
    }

    /** Takes memory for an append, or returns false. */
    public boolean tryAcquire(Priority priority, int bytes) {
        long below = Math.max(bytesAt(priority.waitMark), bytesAt(priority.dropMark) - bytes);
        for (long used = usedBytes.get(); used - ignoredBytes(priority) < below; used = usedBytes.get()) {
            if (usedBytes.compareAndSet(used, used + bytes)) {
                if (priority.isBulk()) {
                    overdraftBytes.accumulateAndGet(aboveBulkMark(used + bytes), Math::max);
                }
                onUse.accept(bytes);
                return true;
            }
        }
        return false;
    }

    public void release(long bytes) {
        usedBytes.addAndGet(-bytes);
        if (overdraftBytes.get() > 0) {
            overdraftBytes.updateAndGet(overdraft -> Math.min(overdraft, aboveBulkMark(usedBytes.get())));
        }
        onUse.accept(-bytes);
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).occupied) {
                grant(bytes);
                return;
            }
        }
    }

    /** Whether a follower needs a turn before it invites more entries. */
    public boolean mustWait(Priority priority) {
        return lineOf(priority).occupied || !isBelowWaitMark(priority);
    }

    /** Queues a follower that expects so many bytes in its turn. One that already waits with this priority keeps its place. */
    public synchronized void await(Waiter waiter, Priority priority, long bytes) {
        for (Line line : lines) {
            if (line.priority == priority) {
                line.waiters.put(waiter, bytes);
                line.occupied = true;
            } else {
                line.remove(waiter);
            }
        }
        grant(0);
    }

    /** Takes a follower out of the queue. Its turn may already be on the way to it. */
    public synchronized void endWait(Waiter waiter, long waitedNanos) {
        onWait.accept(waitedNanos);
        lines.forEach(line -> line.remove(waiter));
    }

    /** The bytes of a turn have arrived, or are no longer expected. */
    public synchronized void unreserve(long bytes) {
        reservedBytes -= bytes;
        grant(0);
    }

    private synchronized void grant(long writtenBytes) {
        for (Line line : lines) {
            line.passedBytes = line.occupied ? line.passedBytes + writtenBytes : 0;
            while (line.occupied) {
                Map.Entry<Waiter, Long> first =
                        line.waiters.entrySet().iterator().next();
                Waiter waiter = first.getKey();
                long bytes = first.getValue();
                if (!isBelowWaitMark(line.priority) && line.passedBytes <= bytes * MIN_SHARE_DIVISOR) {
                    break;
                }
                line.passedBytes = Math.max(0, line.passedBytes - bytes * MIN_SHARE_DIVISOR);
                line.remove(waiter);
                reservedBytes += bytes;
                waiter.granted(bytes);
            }
        }
    }

    private boolean isBelowWaitMark(Priority priority) {
        // The large turns of bulk writers must not hold up those who take little.
        long invited = priority.isBulk() ? reservedBytes : 0;
        return usedBytes.get() + invited - ignoredBytes(priority) < bytesAt(priority.waitMark);
    }

    private long ignoredBytes(Priority priority) {
        return priority.isBulk() ? 0 : overdraftBytes.get();
    }

    private long aboveBulkMark(long bytes) {
        return Math.max(0, bytes - bytesAt(Priority.COMMIT.dropMark));
    }

    private long bytesAt(int mark) {
        return Math.max(1, limitBytes.getAsLong() / 16 * mark);
    }

    @SuppressWarnings("EnumOrdinal") // The list is made from Priority.values().
    private Line lineOf(Priority priority) {
        return lines.get(priority.ordinal());
    }

    /** The followers that wait with one priority. Written under the budget's lock. */
    private static final class Line {
        final Priority priority;

        /** The bytes that each expects, longest waiting first. */
        final Map<Waiter, Long> waiters = new LinkedHashMap<>();

        /** Whether there are {@link #waiters}. */
        volatile boolean occupied;

        /** What the disk wrote while this line waited, less what its turns have made up for. */
        long passedBytes;

        Line(Priority priority) {
            this.priority = priority;
        }

        void remove(Waiter waiter) {
            waiters.remove(waiter);
            occupied = !waiters.isEmpty();
        }
    }
}
