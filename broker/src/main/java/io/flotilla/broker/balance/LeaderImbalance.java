package io.flotilla.broker.balance;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Decides when the balancer evens out the preferred leaders by itself. A change of leader fails the requests of clients that do not
 * retry, so a large imbalance must last first. A new metadata leader starts counting again. One thread.
 */
@NullMarked
final class LeaderImbalance {
    private static final long DELAY_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** What a round found. */
    enum State {
        /** The leaders are even enough, or the round did not balance. */
        TOLERABLE,
        /** They are too uneven, and the round left them alone. */
        UNEVEN,
        /** They must even out, and no round has finished that yet. */
        EVENING
    }

    private boolean evening;

    /** Present while every round since then has found the leaders uneven. */
    private OptionalLong unevenSinceNanos = OptionalLong.empty();

    void update(State found, long nowNanos) {
        evening = found == State.EVENING;
        unevenSinceNanos =
                found == State.UNEVEN ? OptionalLong.of(unevenSinceNanos.orElse(nowNanos)) : OptionalLong.empty();
    }

    /** Whether the next round evens out the leaders. */
    boolean isDue(long nowNanos) {
        return evening || nowNanos - unevenSinceNanos.orElse(nowNanos) >= DELAY_NANOS;
    }
}
