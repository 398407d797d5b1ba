package io.flotilla.raft.core;

import org.jspecify.annotations.NullMarked;

/** Measures, in ticks, how long a follower takes to acknowledge the leader's last entry: queues, the round trip and its sync. */
@NullMarked
final class ResponseTime {
    /** The entry being timed, or 0. */
    private long timedIndex;

    private int elapsedTicks;

    /** Rises at once and falls slowly, because a time-out must cover the slow responses. */
    private int recentTicks;

    /** Starts to time this entry, unless an earlier one is being timed. */
    void offered(long index) {
        if (timedIndex == 0) {
            timedIndex = index;
        }
    }

    void acknowledged(long index) {
        if (timedIndex != 0 && index >= timedIndex) {
            recentTicks = Math.max(elapsedTicks, recentTicks / 2);
            cancel();
        }
    }

    /** Ends the current measurement without a result. */
    void cancel() {
        timedIndex = 0;
        elapsedTicks = 0;
    }

    void tick() {
        if (timedIndex != 0) {
            elapsedTicks++;
        }
    }

    /** Counts finished measurements only: a follower whose disk hangs earns no more time by that. */
    int ticks() {
        return recentTicks;
    }
}
