package io.flotilla.console.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.console.groups.Trend.Sample;
import org.junit.jupiter.api.Test;

class TrendTest {
    private final Trend first = Trend.NONE.plus(new Sample(0, 0));

    @Test
    void aTrendSpansTheLastThreeMinutes() {
        assertThat(first.isKnown()).isFalse();
        Trend second = first.plus(new Sample(100_000, 200_000));
        assertThat(second.points()).isEqualTo("0.0,100.0 100.0,0.0");

        Trend later = second.plus(new Sample(200_000, 199_950));
        assertThat(later.spanMillis()).isEqualTo(100_000);
        assertThat(later.points()).isEqualTo("0.0,0.0 100.0,0.0");
    }

    @Test
    void quickReloadsDoNotGrowIt() {
        assertThat(first.plus(new Sample(500, 2)).samples()).hasSize(1);
    }
}
