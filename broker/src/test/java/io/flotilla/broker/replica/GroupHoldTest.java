package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.TopicConfig;
import io.flotilla.broker.config.read.ConfigLayers;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupHoldTest {
    @RegisterExtension
    final TestCluster cluster = new TestCluster(1, Map.of());

    private final ScriptedReaders readers = cluster.readers;
    private final Map<String, String> settings = new TreeMap<>(Map.of(
            "segment.bytes",
            "16384",
            "retention.ms",
            "1",
            "retention.hold.groups",
            "a, b",
            "retention.hold.ms",
            "60000"));

    private void set(String name, String value) {
        settings.put(name, value);
        cluster.changeSettings(settings);
    }

    /** Seven records with timestamps from long ago, each in its own segment. */
    private void fill() {
        cluster.changeSettings(settings);
        for (int i = 0; i < 7; i++) {
            cluster.produce(cluster.awaitLeader(), Batches.keyed("key", "x".repeat(10_000)));
        }
        cluster.awaitEqualReplicas();
    }

    private long startAfter(long ms) {
        cluster.loop.advance(ms);
        cluster.enforceRetention();
        cluster.loop.advance(1_000);
        return cluster.replica(cluster.awaitLeader()).logStartOffset();
    }

    @Test
    void theSlowestHolderDecidesAlsoAfterItSeeksBack() {
        fill();
        readers.positions.putAll(Map.of("a", 6L, "other", 1L));
        assertThat(startAfter(5_000)).isZero();
        readers.positions.put("b", 2L);
        assertThat(startAfter(0)).isEqualTo(2);
        readers.positions.putAll(Map.of("a", 3L, "b", 7L));
        assertThat(startAfter(0)).isEqualTo(3);
        assertThat(readers.expired).containsExactly("other 1..2", "other 2..3");
    }

    @Test
    void aNewLeaderOfATieredTopicContinuesTheWait() throws IOException {
        TestTiering tiering = new TestTiering(cluster);
        settings.putAll(Map.of("remote.storage.enable", "true", "retention.ms", "-1"));
        fill();
        tiering.tier();
        assertThat(cluster.replica(cluster.awaitLeader()).log().localStartOffset())
                .isEqualTo(7);
        assertThat(readers.questions).as("questions while nothing is due").isZero();
        set("retention.ms", "1");
        readers.positions.putAll(Map.of("a", 3L, "b", 8L));
        assertThat(startAfter(40_000)).isEqualTo(3);
        cluster.stop(cluster.awaitLeader());
        assertThat(startAfter(5_000)).isEqualTo(3);
        assertThat(startAfter(30_000)).isEqualTo(8);
        assertThat(readers.expired).containsExactly("a 3..8");
    }

    @Test
    void theHeldBytesAreBoundedAndATableHasItsOwnBounds() {
        settings.putAll(Map.of("retention.hold.bytes", "25000", "iceberg.mode", "raw"));
        fill();
        assertThat(startAfter(5_000)).isZero();
        set("iceberg.mode", "off");
        assertThat(startAfter(0)).isEqualTo(4);
    }

    @Test
    void aHoldThatIsSetAgainStartsANewWait() {
        fill();
        cluster.loop.advance(10_000);
        set("retention.hold.groups", "");
        cluster.loop.advance(70_000);

        set("retention.hold.groups", "a");

        assertThat(startAfter(0)).isZero();
    }

    @Test
    void aHigherBoundSavesOverdueRecordsAndALongerRetentionEndsTheirWait() {
        fill();
        cluster.loop.advance(70_000);
        set("retention.hold.ms", "90000");
        assertThat(startAfter(0)).isZero();
        set("retention.ms", "-1");
        cluster.loop.advance(30_000);
        set("retention.ms", "1");
        assertThat(startAfter(10_000)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"retention.hold.groups, a", "retention.ms, -1"})
    void aSettingThatChangesDuringTheQuestionCounts(String name, String value) {
        settings.remove("retention.hold.groups");
        fill();
        readers.available = new CompletableFuture<>();
        assertThat(startAfter(0)).isZero();
        set(name, value);
        cluster.loop.advance(100);
        readers.available.complete(null);
        assertThat(startAfter(100)).isZero();
    }

    /** Under the other leader, a group may have gone back. */
    @Test
    void positionsThatWereAskedForInAnEarlierTermDeleteNothing() {
        fill();
        readers.positions.putAll(Map.of("a", 6L, "b", 6L));
        readers.available = new CompletableFuture<>();
        assertThat(startAfter(5_000)).isZero();
        cluster.transfer(1, 2);
        cluster.transfer(2, 1);

        readers.available.complete(null);
        cluster.loop.advance(1_000);
        assertThat(cluster.replica(1).logStartOffset()).isZero();
        assertThat(startAfter(0)).isEqualTo(6);
    }

    @Test
    void retentionDeletesNothingWhileCleanupIsPaused() {
        settings.remove("retention.hold.groups");
        fill();
        ConfigLayers paused =
                new ConfigLayers(new TreeMap<>(), new TreeMap<>(Map.of("log.cleanup.paused", "true")), new TreeMap<>());
        cluster.replica(1).configure(TopicConfig.of(settings, paused));
        assertThat(startAfter(5_000)).isZero();

        set("retention.ms", "2");
        assertThat(startAfter(0)).isPositive();
    }
}
