package io.flotilla.broker.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CopyLagTest {
    private final CopyLag lag = new CopyLag();

    /** The source gets one record per millisecond. */
    @Test
    void aSteadyLagCountsAsLittleMoreThanItIs() {
        long lagMs = 60_000;
        for (long now = lagMs; now < 10 * lagMs; now += 100) {
            lag.fetched(now, now - lagMs, now, now);
            if (now >= 2 * lagMs) {
                assertThat(now - lag.completeMs()).isBetween(lagMs, lagMs * 5 / 4);
            }
        }
    }

    @Test
    void anOffsetIsNoOlderThanTheLastTimeThatTheSourceEndedBeforeIt() {
        lag.fetched(100, 10, 1_000, 1_000);
        lag.fetched(100, 20, 2_000, 2_000);
        lag.fetched(200, 30, 3_000, 3_000);
        lag.reached(99);
        assertThat(lag.completeMs()).isEqualTo(-1);
        lag.reached(100);
        assertThat(lag.completeMs()).isEqualTo(2_000);
    }

    @Test
    void aRaisedRetentionCountsOnceTheCopyHasAllThatWasOlder() {
        assertThat(lag.retentionSince(0, 100, 0)).isEqualTo(100);
        assertThat(lag.retentionSince(0, 9_000, 50)).isEqualTo(100);
        assertThat(lag.retentionSince(49, 9_000, 60)).isEqualTo(100);
        assertThat(lag.retentionSince(50, 9_000, 70)).isEqualTo(9_000);
        assertThat(lag.retentionSince(50, 10, 80)).isEqualTo(10);
    }
}
