package io.flotilla.itests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SoakTrendTest {
    private static final double STEP = 4;

    @Test
    void aLeakGrowsEvenUnderSwings() {
        assertThat(grows(minute -> 0.5 * minute)).isTrue();
        assertThat(grows(minute -> 2 * minute + swing(minute))).isTrue();
    }

    @Test
    void swingsWarmingUpAndOneStepDoNotGrow() {
        assertThat(grows(SoakTrendTest::swing)).isFalse();
        assertThat(grows(minute -> 10 * Math.min(minute, 20))).isFalse();
        assertThat(grows(minute -> minute < 32 ? 0 : STEP)).isFalse();
    }

    /** As segments roll and expire. Its median is higher in the last third than in the middle one. */
    private static double swing(int minute) {
        return 3 * (minute % 12);
    }

    private static boolean grows(IntToDoubleFunction level) {
        return Trend.of(IntStream.range(0, 48).mapToDouble(level).boxed().toList())
                .grows(STEP);
    }
}
