package io.flotilla.broker.cut;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CutSpacingTest {
    private static final long MS = 1_000_000;
    private static final long HOUR = 3_600_000 * MS;

    /** The monotonic clock may be negative. */
    private long now = -HOUR;

    private final CutSpacing spacing = new CutSpacing(now);

    private void cut(long holdMs) {
        now += (spacing.waitMs(now) + holdMs) * MS;
        spacing.ended(now, holdMs * MS);
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 40, 500, 5_000})
    void holdsTakeAHundredthOfTheTimeAlsoAfterAQuietDay(long holdMs) {
        cut(holdMs);
        now += 24 * HOUR;
        assertThat(spacing.waitMs(now)).isZero();

        long start = now;
        long heldMs = 0;
        while (now - start < 10 * HOUR) {
            cut(holdMs);
            heldMs += holdMs;
        }
        assertThat((double) heldMs * MS / (now - start)).isBetween(0.0098, 0.0102);
    }

    @Test
    void oneSlowHoldAmongRareCutsDelaysNone() {
        for (long holdMs : new long[] {20, 20, 200, 20, 20}) {
            cut(holdMs);
            now += 5_000 * MS;
            assertThat(spacing.waitMs(now)).isZero();
        }
    }

    @Test
    void evenAnAttemptWithoutAHoldIsFollowedByAPause() {
        assertThat(spacing.waitMs(now)).isZero();
        cut(0);
        assertThat(spacing.waitMs(now)).isEqualTo(100);
    }
}
