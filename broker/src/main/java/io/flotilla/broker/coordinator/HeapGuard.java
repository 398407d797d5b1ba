package io.flotilla.broker.coordinator;

import io.flotilla.broker.env.ClientLoop;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when one coordinator drops its state for lack of heap, and when it loads it again. It polls only while the coordinator waits
 * or its pool is above the limit. Runs on the partition's loop, except for {@link #waiting}.
 */
@NullMarked
final class HeapGuard {
    private static final Logger LOG = LoggerFactory.getLogger(HeapGuard.class);
    private static final long POLL_MS = 1_000;

    /** Compaction can shrink what a load needs, so a coordinator also retries after this many polls. */
    private static final int MAX_POLLS = 60;

    private static final int NAMED_HOLDERS = 3;

    private final String name;

    /** Stays set during retries, so that the health check does not flicker. */
    private volatile @Nullable HeapWait waiting;

    /** A poll that was scheduled in an earlier generation does nothing. */
    private long generation;

    HeapGuard(String name) {
        this.name = name;
    }

    @Nullable
    HeapWait waiting() {
        return waiting;
    }

    /** Starts to wait. Call it before the account closes. Runs {@code retry} once the state may fit. */
    void await(ClientLoop loop, HeapAccount account, Runnable retry) {
        HeapWait before = waiting;
        if (before == null) {
            LOG.warn("{}: the coordinator's state does not fit the heap, so its clients wait", name);
        }
        HeapWait wait = before != null && before.neededBytes() > account.bytes()
                ? before
                : new HeapWait(account.bytes(), account.largest(NAMED_HOLDERS));
        waiting = wait;
        StateMemory memory = account.memory();
        poll(loop, () -> memory.loadableBytes() > wait.neededBytes(), MAX_POLLS, retry);
    }

    /** Ends the wait. */
    void loaded() {
        if (waiting != null) {
            LOG.info("{}: the coordinator's state fits the heap again", name);
        }
        reset();
    }

    /** Forgets the wait and stops polling. */
    void reset() {
        waiting = null;
        cancel();
    }

    /** Stops polling. */
    void cancel() {
        generation++;
    }

    /** Runs {@code evict} if the heap fills while the state is overdrawn. Replaces any earlier poll. */
    void watch(ClientLoop loop, StateMemory memory, Runnable evict) {
        cancel();
        if (memory.mustEvict()) {
            evict.run();
        } else if (memory.isOverdrawn()) {
            schedule(loop, () -> watch(loop, memory, evict));
        }
    }

    private void poll(ClientLoop loop, BooleanSupplier mayFit, int pollsLeft, Runnable retry) {
        schedule(loop, () -> {
            if (pollsLeft == 1 || mayFit.getAsBoolean()) {
                retry.run();
            } else {
                poll(loop, mayFit, pollsLeft - 1, retry);
            }
        });
    }

    private void schedule(ClientLoop loop, Runnable poll) {
        long scheduledIn = generation;
        loop.schedule(
                () -> {
                    if (scheduledIn == generation) {
                        poll.run();
                    }
                },
                POLL_MS);
    }
}
