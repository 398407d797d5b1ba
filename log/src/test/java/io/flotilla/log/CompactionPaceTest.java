package io.flotilla.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.log.flush.BackgroundPace;
import io.flotilla.log.flush.DiskLoad;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What compaction does to light appends on a volume that throttles once its credit is used up. Runs in virtual time. */
class CompactionPaceTest {
    private static final long MB = 1_000_000;
    private static final Volume VOLUME = new Volume(125 * MB, 3_000, 1, 100);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lightAppendsWaitOnlyBehindACompactionWithoutASteadyLimit(boolean afterSaturation) throws IOException {
        assertThat(p99Ms(BackgroundPace::recordSteady, afterSaturation)).isLessThan(3);
        assertThat(p99Ms(BackgroundPace::record, afterSaturation)).isGreaterThan(20);
    }

    private static double p99Ms(VolumeLoad.Pacing pacing, boolean afterSaturation) throws IOException {
        try (VolumeLoad load = new VolumeLoad(4)) {
            load.compact(pacing);
            if (afterSaturation) {
                load.run(VOLUME, 1_000_000, 32 * MB, 1_000 * MB);
                // Until the limit for a saturated disk has ended.
                load.offer(VOLUME, 4_000, 4 * MB, 28 * MB);
            }
            return load.offer(VOLUME, 4_000, 4 * MB, 48 * MB).p99Ms();
        }
    }

    @Test
    void theSteadyLimitGrowsOnlyWithASpeedThatLastingSaturationHasShown() {
        long[] nanos = {0};
        BackgroundPace pace = new BackgroundPace(() -> nanos[0]);
        report(pace, 1, 1);
        report(pace, 10, 0);
        assertThat(pace.recordSteady(64 << 20)).isEqualTo(1_000);

        nanos[0] += 1_000_000_000;
        report(pace, 10, 1);
        report(pace, 10, 0);
        assertThat(pace.recordSteady(1_000 * MB)).isEqualTo(1_000);
    }

    private static void report(BackgroundPace pace, int seconds, double saturatedShare) {
        for (int second = 0; second < seconds; second++) {
            pace.update(new DiskLoad(2_000 * MB, 2_000 * MB, 100_000, 1, saturatedShare));
        }
    }
}
