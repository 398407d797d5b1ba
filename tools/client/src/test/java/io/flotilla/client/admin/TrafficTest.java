package io.flotilla.client.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.flotilla.wire.message.DescribeTrafficResponse;
import java.util.List;
import java.util.Map;
import java.util.UUID;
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

    private static DescribeTrafficResponse reading(long seconds, UUID topic, long bytes) {
        return DescribeTrafficResponse.builder()
                .nanos(seconds * 1_000_000_000)
                .topics(List.of(new DescribeTrafficResponse.Topic(topic, bytes, 2 * bytes)))
                .build();
    }

    @Test
    void aTopicHasARateOnlyIfEveryBrokerCountedIt() {
        UUID topic = new UUID(1, 1);
        Traffic before = new Traffic(Map.of(1, reading(10, topic, 100), 2, reading(0, topic, 50)));
        DescribeTrafficResponse first = reading(12, topic, 300);

        assertThat(new Traffic(Map.of(1, first, 2, reading(1, topic, 60))).topicsSince(before))
                .isEqualTo(Map.of(topic, new Traffic.TopicRates(110, 220)));
        assertThat(new Traffic(Map.of(1, first, 2, reading(1, topic, 0))).topicsSince(before))
                .as("after a restart")
                .isEmpty();
        assertThat(new Traffic(Map.of(1, first, 2, reading(1, 0, 0, 0))).topicsSince(before))
                .as("with an older broker")
                .isEmpty();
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
