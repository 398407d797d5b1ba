package io.flotilla.broker.maintenance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.TopicConfig;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.broker.replica.TestTransactions;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens to other logs while the cleaner's only worker spends minutes on a large one. Runs in virtual time. */
@Tag("ci")
final class CleanerSchedulingTest {
    private static final Map<String, String> COMPACTED = Map.of("cleanup.policy", "compact", "segment.bytes", "16384");
    private static final String LARGE = "large";
    private static final int BROKER = 1;
    private static final long BACKOFF_MS = 1_000;
    private static final long WATCH_MS = 60_000;
    private static final int BYTES_PER_SECOND = 4_000;

    @RegisterExtension
    final TestCluster cluster = new TestCluster(1, COMPACTED);

    private final Metrics metrics = new Metrics();
    private Cleaner cleaner;

    @BeforeEach
    void occupyTheWorker() {
        cluster.awaitLeader();
        cluster.createTopic(LARGE, 1, COMPACTED);
        fill(LARGE, 100);
        cleaner = cluster.broker(BROKER).cleaner(BACKOFF_MS, BYTES_PER_SECOND, metrics);
        cleaner.start();
        cluster.loop.advance(2 * BACKOFF_MS);
    }

    @AfterEach
    void theLargeLogWasBusyThroughout() {
        cleaner.stop();
        assertThat(cleanBytes(LARGE)).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {TopicNames.CONSUMER_OFFSETS, TopicNames.TRANSACTION_STATE, TopicNames.SHARE_GROUP_STATE})
    void aCoordinatorsLogDoesNotWait(String topic) throws IOException {
        cluster.createTopic(topic, 1, COMPACTED);
        fill(topic, 6);
        assertThat(lagSecondsLater()).isZero();
        assertThat(cleanBytes(topic)).isPositive();
    }

    @Test
    void anotherLogWaitsAndShowsAsLag() throws IOException {
        fill(TestCluster.TOPIC, 6);
        assertThat(lagSecondsLater()).isBetween(50.0, 60.0);
        assertThat(cleanBytes(TestCluster.TOPIC)).isZero();
    }

    @Test
    void youngRecordsAreNoLag() throws IOException {
        cluster.createTopic(
                "young",
                1,
                Map.of("cleanup.policy", "compact", "segment.bytes", "16384", "min.compaction.lag.ms", "3600000"));
        fill("young", 6);
        assertThat(lagSecondsLater()).isZero();
    }

    @Test
    void recordsBehindAnOpenTransactionAreNoLag() throws IOException {
        cluster.changeSettings(Map.of("cleanup.policy", "delete", "segment.bytes", "16384"));
        new TestTransactions(cluster).write(7, 0, 0, "open");
        cluster.changeSettings(COMPACTED);
        fill(TestCluster.TOPIC, 6);
        assertThat(cluster.replica(BROKER).log().compaction().hasClosedSegments())
                .isTrue();
        assertThat(lagSecondsLater()).isZero();
    }

    @Test
    void pausingCleanupEndsTheLag() throws IOException {
        fill(TestCluster.TOPIC, 6);
        assertThat(lagSecondsLater()).isPositive();
        ConfigLayers paused =
                new ConfigLayers(new TreeMap<>(), new TreeMap<>(Map.of("log.cleanup.paused", "true")), new TreeMap<>());
        cluster.loop.execute(() -> cluster.replica(BROKER).configure(TopicConfig.of(new TreeMap<>(COMPACTED), paused)));
        assertThat(lagSecondsLater()).isZero();
    }

    private void fill(String topic, int records) {
        int leader = cluster.brokersRunning(true).stream()
                .filter(broker -> cluster.replica(topic, broker).isLeading())
                .findFirst()
                .orElseThrow();
        for (int i = 0; i < records; i++) {
            try (RecordBatchBuilder builder = new RecordBatchBuilder(PooledByteBufAllocator.DEFAULT)) {
                builder.append(cluster.loop.millis(), "key", "x".repeat(4_000));
                cluster.produce(topic, leader, builder.build());
            }
        }
    }

    private long cleanBytes(String topic) {
        return cluster.replica(topic, BROKER).log().compaction().backlog(0, 0).cleanBytes();
    }

    private double lagSecondsLater() throws IOException {
        cluster.loop.advance(WATCH_MS);
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        metrics.write(text);
        return text.toString(UTF_8)
                .lines()
                .filter(line -> line.startsWith("flotilla_cleaner_lag_seconds "))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
                .findFirst()
                .orElseThrow();
    }
}
