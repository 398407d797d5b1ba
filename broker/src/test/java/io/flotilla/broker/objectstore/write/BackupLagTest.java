package io.flotilla.broker.objectstore.write;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BackupLagTest {
    private final BackupLag lag = new BackupLag();

    @Test
    void countsFromTheOldestUnsavedRecord() {
        assertThat(lag.measure(0, -1, 0)).isPositive();
        assertThat(lag.measure(0, 0, 9_000)).isZero();
        assertThat(lag.measure(5, 0, 10_000)).isPositive();
        assertThat(lag.measure(8, 0, 12_000)).isEqualTo(2_000);
        assertThat(lag.measure(9, 5, 13_000)).isEqualTo(1_000);
        assertThat(lag.measure(9, 9, 14_000)).isZero();
    }

    @Test
    void aLongOutageNeverLooksShorter() {
        for (int second = 1; second <= 1_000; second++) {
            lag.measure(second, 0, second * 1_000L);
        }
        assertThat(lag.measure(1_000, 0, 1_001_000)).isEqualTo(1_000_000);
        assertThat(lag.measure(1_000, 499, 1_001_000)).isGreaterThanOrEqualTo(501_000);
    }
}
