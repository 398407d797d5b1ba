package io.flotilla.broker.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.monitor.DiskTrends.Usage;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DiskTrendsTest {
    private static long otherBytes(long usedBytes, Map<String, Long> topicBytes) {
        Usage before = new Usage(10_000, Map.of("a", 100L));
        return DiskTrends.trend("/data", 0, 60_000, before, new Usage(10_000 - usedBytes, topicBytes))
                .otherBytes();
    }

    @Test
    void topicsBeyondTheListedOnesExplainGrowthToo() {
        assertThat(otherBytes(500, Map.of("a", 200L, "b", 100L, "c", 100L, "d", 100L, "e", 100L)))
                .isZero();
    }

    @Test
    void theRestIsOtherFiles() {
        assertThat(otherBytes(500, Map.of("a", 110L))).isEqualTo(490);
        assertThat(otherBytes(500, Map.of())).isEqualTo(500);
        assertThat(otherBytes(-500, Map.of("a", 110L))).isZero();
    }
}
