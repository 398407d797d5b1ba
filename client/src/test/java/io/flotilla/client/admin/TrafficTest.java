package io.flotilla.client.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.flotilla.wire.message.DescribeTrafficResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TrafficTest {
    private static DescribeTrafficResponse reading(long seconds, long bytes, long quickCommits, long slowCommits) {
        return DescribeTrafficResponse.builder()
                .nanos(seconds * 1_000_000_000)
                .producedBytes(bytes)
                .commits(List.of(
                        new DescribeTrafficResponse.Bucket(0.01, quickCommits),
                        new DescribeTrafficResponse.Bucket(0.1, slowCommits),
                        new DescribeTrafficResponse.Bucket(Double.POSITIVE_INFINITY, 0)))
                .build();
    }

    @Test
    void ratesAddUpOverBrokersByTheirOwnClocks() {
        Traffic before = new Traffic(Map.of(1, reading(10, 100, 5, 5), 2, reading(500, 0, 0, 0)));
        Traffic after =
                new Traffic(Map.of(1, reading(12, 300, 55, 5), 2, reading(504, 40, 0, 50), 3, reading(1, 999, 9, 9)));

        Traffic.Rates rates = after.since(before).orElseThrow();

        assertThat(rates.producedBytesPerSecond()).isEqualTo(110);
        assertThat(rates.commitSeconds(0.5).orElseThrow()).isCloseTo(0.01, within(1e-9));
        assertThat(rates.commitSeconds(0.75).orElseThrow()).isCloseTo(0.055, within(1e-9));
    }

    @Test
    void anIdleClusterHasNoLatencyAndARestartNoRates() {
        Traffic before = new Traffic(Map.of(1, reading(10, 100, 5, 5)));

        assertThat(new Traffic(Map.of(1, reading(11, 100, 5, 5)))
                        .since(before)
                        .orElseThrow()
                        .commitSeconds(0.5))
                .isEmpty();
        assertThat(new Traffic(Map.of(1, reading(11, 7, 1, 0))).since(before)).isEmpty();
    }
}
