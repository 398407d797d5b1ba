package io.flotilla.console.overview;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.admin.Traffic;
import io.flotilla.wire.message.DescribeTrafficResponse;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TrafficHistoryTest {
    private final TrafficHistory history = new TrafficHistory();

    private void read(long seconds) {
        var broker = DescribeTrafficResponse.builder()
                .nanos(seconds * 1_000_000_000)
                .producedRecords(10 * seconds)
                .build();
        history.add(seconds * 1_000, new Traffic(Map.of(1, broker)));
    }

    @Test
    void minutesInWhichNobodyLookedAreAGap() {
        read(1_000);
        read(1_002);
        read(1_120);
        read(1_122);

        assertThat(history.json())
                .isEqualTo(
                        "[[1002.0,0,0,10.0,null,null],[1120.0,null,null,null,null,null],[1122.0,0,0,10.0,null,null]]");
    }
}
