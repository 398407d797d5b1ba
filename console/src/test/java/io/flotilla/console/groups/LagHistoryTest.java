package io.flotilla.console.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.console.groups.Trend.Sample;
import org.junit.jupiter.api.Test;

class LagHistoryTest {
    private final LagHistory history = new LagHistory();

    @Test
    void aTrendSpansTheLastThreeMinutes() {
        assertThat(history.add("g", new Sample(0, 0)).isKnown()).isFalse();
        assertThat(history.add("g", new Sample(100_000, 200_000)).points()).isEqualTo("0.0,100.0 100.0,0.0");

        Trend later = history.add("g", new Sample(200_000, 199_950));
        assertThat(later.spanMillis()).isEqualTo(100_000);
        assertThat(later.points()).isEqualTo("0.0,0.0 100.0,0.0");
    }

    @Test
    void quickReloadsAndManyGroupsDoNotGrowTheHistory() {
        history.add("g", new Sample(0, 1));
        assertThat(history.add("g", new Sample(500, 2)).samples()).hasSize(1);

        for (int i = 0; i < 1_000; i++) {
            history.add("other" + i, new Sample(1_000, 1));
        }
        assertThat(history.add("g", new Sample(5_000, 3)).samples()).hasSize(1);
    }
}
