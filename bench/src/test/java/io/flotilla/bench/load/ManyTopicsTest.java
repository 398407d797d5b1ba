package io.flotilla.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ManyTopicsTest {
    @Test
    void aColdStartDoesNotHideGrowth() {
        List<Double> seconds = List.of(0.0, 9.0, 10.0, 11.0, 12.0, 13.0, 15.0, 17.0, 19.0, 22.0, 25.0);

        assertThat(ManyTopics.growth(seconds))
                .isEqualTo(Map.of("start_ms_per_topic", 1_000.0, "end_ms_per_topic", 3_000.0, "growth", 3.0));
    }
}
