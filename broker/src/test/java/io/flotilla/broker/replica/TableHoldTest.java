package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.upkeep.BoundedHold;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class TableHoldTest {
    private static final Map<String, String> DELETE = Map.of("retention.ms", "1");

    @RegisterExtension
    final TestCluster cluster = new TestCluster(1, Map.of());

    private final Map<String, String> settings =
            new TreeMap<>(Map.of("segment.bytes", "16384", "iceberg.mode", "raw", "iceberg.hold.ms", "60000"));

    private void set(Map<String, String> more) {
        settings.putAll(more);
        cluster.changeSettings(settings);
    }

    /** Seven records of one key, with timestamps from long ago, each in its own segment. */
    private void fill(Map<String, String> more) {
        set(more);
        for (int i = 0; i < 7; i++) {
            cluster.produce(cluster.awaitLeader(), Batches.keyed("key", "x".repeat(10_000)));
        }
        cluster.awaitEqualReplicas();
    }

    private void exported(long offset) {
        cluster.brokersRunning(true)
                .forEach(broker ->
                        cluster.replica(broker).retention().tableHold().exported(offset));
    }

    private long startAfter(long ms) {
        cluster.loop.advance(ms);
        cluster.enforceRetention();
        cluster.loop.advance(1_000);
        return cluster.replica(cluster.awaitLeader()).logStartOffset();
    }

    private int recordsAfterCompaction(int broker) {
        CompletableFuture<?> done = cluster.broker(broker).compact(cluster.replica(broker));
        cluster.await(done::isDone);
        return cluster.records(broker).size();
    }

    @Test
    void retentionFollowsTheTableAndHoldsEverythingAfterARestart() {
        fill(DELETE);
        assertThat(startAfter(10_000)).isZero();
        exported(3);
        assertThat(startAfter(10_000)).isEqualTo(3);
        cluster.stopAll();
        cluster.startAll();
        assertThat(startAfter(10_000)).isEqualTo(3);
        set(Map.of("iceberg.mode", "off"));
        assertThat(startAfter(0)).isEqualTo(7);
    }

    @Test
    void aNewLeaderContinuesTheWaitAndLaterRecordsGetTheirOwn() {
        fill(DELETE);
        assertThat(startAfter(40_000)).isZero();
        cluster.stop(cluster.awaitLeader());
        assertThat(startAfter(5_000)).isZero();
        cluster.produce(cluster.awaitLeader(), Batches.keyed("key", "later"));
        assertThat(startAfter(30_000)).isEqualTo(7);
        assertThat(startAfter(45_000)).isEqualTo(8);
    }

    @Test
    void tieredRecordsWaitForTheTableUntilTheBound() throws IOException {
        TestTiering tiering = new TestTiering(cluster);
        fill(Map.of("remote.storage.enable", "true", "retention.ms", "-1"));
        tiering.tier();
        assertThat(cluster.replica(cluster.awaitLeader()).log().localStartOffset())
                .isEqualTo(7);

        set(DELETE);
        assertThat(startAfter(10_000)).isZero();
        exported(3);
        assertThat(startAfter(10_000)).isEqualTo(3);
        assertThat(startAfter(70_000)).isEqualTo(8);
    }

    @Test
    void theHeldBytesAreBounded() {
        set(Map.of("iceberg.hold.bytes", "25000"));
        fill(DELETE);
        assertThat(startAfter(10_000)).isEqualTo(4);
    }

    @Test
    void onlyExpiredRecordsCountAsHeldBytes() {
        set(Map.of("iceberg.hold.bytes", "25000"));
        fill(Map.of("retention.ms", "-1", "retention.bytes", "50000"));
        assertThat(startAfter(10_000)).isZero();

        exported(7);
        assertThat(startAfter(0)).isEqualTo(2);
    }

    @Test
    void recordsThatARolledBackTableNeedsAgainStartANewWait() {
        fill(DELETE);
        cluster.loop.advance(10_000);
        exported(7);
        cluster.loop.advance(70_000);

        exported(3);

        assertThat(startAfter(0)).isEqualTo(3);
    }

    /** Otherwise nobody learns that the table lacks them. */
    @Test
    void recordsThatATableWithoutProgressMissedStayAGapUntilAnotherTableBegins() {
        fill(DELETE);
        assertThat(startAfter(80_000)).isEqualTo(7);

        exported(BoundedHold.UNKNOWN);
        set(Map.of("retention.ms", "2"));
        assertThat(cluster.replica(1).retention().tableHold().initialLogStart()).isZero();

        set(Map.of("iceberg.table", "other"));
        assertThat(cluster.replica(1).retention().tableHold().initialLogStart()).isEqualTo(7);
    }

    @Test
    void compactionWhileTheModeWasOffIsAGapOnlyForATableThatExisted() {
        fill(Map.of("cleanup.policy", "compact", "iceberg.mode", "off"));
        assertThat(recordsAfterCompaction(1)).isEqualTo(2);

        set(Map.of("iceberg.mode", "raw"));
        exported(3);
        assertThat(cluster.replica(1).retention().tableHold().initialCleanedOffset())
                .isZero();

        set(Map.of("iceberg.table", "new"));
        exported(BoundedHold.UNKNOWN);
        exported(3);
        assertThat(cluster.replica(1).retention().tableHold().initialCleanedOffset())
                .isEqualTo(6);
    }

    @Test
    void anotherTableStartsWithoutProgress() {
        fill(Map.of("retention.ms", "-1"));
        exported(7);
        set(Map.of("iceberg.table", "other", "retention.ms", "1"));
        assertThat(startAfter(10_000)).isZero();
    }

    @Test
    void aFollowerCompactsOnlyWhatTheTableHasUntilTheBound() {
        fill(Map.of("cleanup.policy", "compact"));
        int follower = cluster.awaitLeader() % 3 + 1;
        assertThat(recordsAfterCompaction(follower)).isEqualTo(7);
        exported(3);
        assertThat(recordsAfterCompaction(follower)).isEqualTo(5);
        cluster.loop.advance(61_000);
        assertThat(recordsAfterCompaction(follower)).isEqualTo(2);
    }

    @Test
    void compactionCatchesUpWithAllRecordsThatAreOverdue() {
        fill(Map.of("cleanup.policy", "compact"));
        int leader = cluster.awaitLeader();
        assertThat(recordsAfterCompaction(leader)).isEqualTo(7);
        cluster.loop.advance(10_000);
        fill(Map.of());
        assertThat(recordsAfterCompaction(leader)).isEqualTo(14);

        cluster.loop.advance(61_000);
        assertThat(recordsAfterCompaction(leader)).isEqualTo(2);
    }

    @Test
    void aDroppedTableHoldsEverythingAgainAndItsSuccessorMissesNothing() {
        fill(DELETE);
        exported(3);
        assertThat(startAfter(10_000)).isEqualTo(3);

        exported(5);
        exported(BoundedHold.UNKNOWN);
        assertThat(startAfter(10_000)).isEqualTo(3);
        assertThat(cluster.replica(1).retention().tableHold().initialLogStart()).isEqualTo(3);
    }
}
