package io.flotilla.broker.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.BrokerSettings;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.broker.replica.TestTiering;
import io.flotilla.broker.replica.TestTransactions;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.record.TransactionMarker;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class TablesTest {
    private static final UUID ID = TestCluster.topicId(TestCluster.TOPIC);
    private static final BrokerConfig CONFIG = BrokerConfig.of(Map.of(
            "node.id",
            "1",
            "log.dirs",
            "/data",
            "iceberg.catalog.uri",
            "http://127.0.0.1:1",
            "iceberg.catalog.credential",
            "app:s3/cret",
            "iceberg.catalog.warehouse",
            "lake"));

    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    final TestCluster cluster = new TestCluster(1, Map.of("iceberg.mode", "raw"));

    private Tables on(int broker) {
        return new Tables(
                CONFIG,
                cluster.loop,
                cluster.loop,
                cluster::image,
                cluster.broker(broker).replicas());
    }

    private CommittedRecords read(int broker, long offset) {
        CompletableFuture<CommittedRecords> read = on(broker).read(new PartitionId(ID, 0), offset, 1);
        cluster.await(read::isDone);
        return read.join();
    }

    private List<Long> offsetsFrom(long offset) {
        List<Long> offsets = new ArrayList<>();
        CommittedRecords records = read(cluster.awaitLeader(), offset);
        records.forEach(record -> offsets.add(record.offset()));
        if (records.nextOffset() < records.lastStableOffset()) {
            assertThat(records.nextOffset()).isGreaterThan(offset);
            offsets.addAll(offsetsFrom(records.nextOffset()));
        }
        return offsets;
    }

    @Test
    void readsTieredAndLocalRecordsWithoutAbortedAndOpenTransactions() throws IOException {
        TestTiering tiering = new TestTiering(cluster);
        TestTransactions transactions = new TestTransactions(cluster);
        cluster.produce(cluster.awaitLeader(), Batches.of("0", "1"));
        transactions.write(7, 0, 0, "2");
        transactions.write(7, 0, 1, "3");
        transactions.end(new TransactionMarker(7, (short) 0, false, 3), 1);
        transactions.write(7, 0, 2, "5");
        transactions.end(new TransactionMarker(7, (short) 0, true, 3), 1);
        tiering.tier();
        transactions.write(7, 0, 3, "8");
        transactions.end(new TransactionMarker(7, (short) 0, false, 3), 1);
        transactions.write(7, 0, 4, "10");
        cluster.produce(cluster.awaitLeader(), Batches.of("11"));

        assertThat(offsetsFrom(-1)).containsExactly(0L, 1L, 5L, 7L);
        cluster.deleteRecords(cluster.awaitLeader(), 1);
        assertThat(offsetsFrom(0)).containsExactly(1L, 5L, 7L);
        assertThatThrownBy(() -> read(cluster.awaitLeader() % 3 + 1, 1)).hasMessageContaining("leader");
    }

    @Test
    void readsPastCompactedRecordsUpToAnOpenTransaction() {
        cluster.changeSettings(Map.of("cleanup.policy", "compact", "segment.bytes", "16384"));
        int leader = cluster.awaitLeader();
        for (String key : List.of("a", "b", "b", "b", "c")) {
            cluster.produce(leader, Batches.keyed(key, "x".repeat(10_000)));
        }
        new TestTransactions(cluster).write(7, 0, 0, "open");
        cluster.await(cluster.broker(leader).compact(cluster.replica(leader))::isDone);

        assertThat(offsetsFrom(0)).containsExactly(0L, 3L, 4L);
    }

    @Test
    void trimsAndCompactionAreGapsUnlessTheyPrecedeTheTable() {
        Map<String, String> settings = new HashMap<>(Map.of(
                "iceberg.mode",
                "raw",
                "iceberg.hold.ms",
                "0",
                "cleanup.policy",
                "compact,delete",
                "segment.bytes",
                "16384"));
        cluster.changeSettings(settings);
        int leader = cluster.awaitLeader();
        for (String key : List.of("a", "b", "b", "b", "c")) {
            cluster.produce(leader, Batches.keyed(key, "x".repeat(10_000)));
        }
        cluster.await(cluster.broker(leader).compact(cluster.replica(leader))::isDone);
        assertThat(skippedFrom(-1)).isEqualTo(2);
        assertThat(skippedFrom(2)).isEqualTo(1);
        cluster.deleteRecords(leader, 1);
        assertThat(skippedFrom(-1)).isEqualTo(3);

        settings.put("iceberg.table", "newer");
        cluster.changeSettings(settings);
        assertThat(skippedFrom(-1)).isZero();
        cluster.replica(leader).retention().tableHold().exported(-1);
        cluster.replica(leader).retention().tableHold().exported(2);
        assertThat(skippedFrom(2)).as("in the new table's second round").isZero();

        for (String mode : List.of("off", "raw")) {
            settings.put("iceberg.mode", mode);
            cluster.changeSettings(settings);
        }
        cluster.replica(leader).retention().tableHold().exported(2);
        assertThat(skippedFrom(2)).as("in a table that continues").isEqualTo(1);
    }

    private long skippedFrom(long offset) {
        CommittedRecords records = read(cluster.awaitLeader(), offset);
        long next = records.nextOffset();
        return records.skippedBelow(next) + (next < records.lastStableOffset() ? skippedFrom(next) : 0);
    }

    @Test
    void aTableWithoutAWriterOrWithoutProgressIsDelayed() throws IOException {
        Tables tables = on(cluster.awaitLeader());
        assertThat(on(cluster.awaitLeader() % 3 + 1).describe("")).isEmpty();
        assertThat(tables.describe("").get(0).problem()).contains("has no catalog");

        long now = cluster.loop.millis();
        tables.report(ID, new TableStatus("flotilla.topic", 5, now, 3, now, 7, now, null, "Access denied"));
        assertThat(tables.describe("topic").get(0).problem()).isEmpty();
        cluster.loop.shiftClock(900_000);
        assertThat(tables.describe("topic").get(0).problem()).contains("for 15 minutes");

        Metrics metrics = new Metrics();
        metrics.series(List.of(new TableSeries(tables)), 10);
        ByteArrayOutputStream scrape = new ByteArrayOutputStream();
        metrics.write(scrape);
        assertThat(scrape.toString(StandardCharsets.UTF_8))
                .contains(
                        "flotilla_iceberg_delayed{topic=\"topic\"} 1",
                        "flotilla_iceberg_upkeep_delayed{topic=\"topic\"} 1",
                        "flotilla_iceberg_error_rows{topic=\"topic\"} 7",
                        "flotilla_iceberg_gap_age_seconds{topic=\"topic\"} 900");
    }

    @Test
    void noTextShowsTheCatalogsSecrets() {
        Exception failure = new CompletionException(
                new IOException("lake refused s3/cret", new IOException("got s3%2Fcret\nBearer issued-token")));
        assertThat(on(1).explain(failure)).isEqualTo("lake refused [hidden]: got [hidden] Bearer [hidden]");
        assertThat(BrokerSettings.printable(CONFIG))
                .containsEntry("iceberg.catalog.credential", "[hidden]")
                .containsEntry("iceberg.catalog.warehouse", "lake");
        assertThat(BrokerSettings.isAlterable(BrokerSettings.find("iceberg.catalog.io-impl")))
                .isFalse();
        for (String uri : List.of("http://me:s3cret@127.0.0.1", "\"http://127.0.0.1/?token=s3cret\"")) {
            assertThatThrownBy(() -> BrokerConfig.of(Map.of("node.id", "1", "iceberg.catalog.uri", uri)))
                    .hasMessageContaining("iceberg.catalog.uri")
                    .hasMessageNotContaining("s3cret");
        }
    }
}
