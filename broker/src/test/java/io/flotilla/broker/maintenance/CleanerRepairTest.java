package io.flotilla.broker.maintenance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.LoggedLines;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The cleaner of a follower is the first to read a flipped bit. */
final class CleanerRepairTest {
    private static final Path SEGMENT = Path.of("/data", TestCluster.TOPIC + "-0", "00000000000000000000.log");
    private static final int SEGMENT_BYTES = 16_384;
    private static final int RECORDS = 20;
    private static final long BACKOFF_MS = 1_000;
    private static final long PATIENCE_MS = 20 * BACKOFF_MS;

    @RegisterExtension
    final TestCluster cluster =
            new TestCluster(1, Map.of("cleanup.policy", "compact", "segment.bytes", String.valueOf(SEGMENT_BYTES)));

    private final Metrics metrics = new Metrics();
    private int leader;
    private int victim;
    private int other;

    @BeforeEach
    void overwriteOneKeyAndFlipABit() throws IOException {
        leader = cluster.awaitLeader();
        victim = leader % 3 + 1;
        other = victim % 3 + 1;
        for (int i = 0; i < RECORDS; i++) {
            try (RecordBatchBuilder builder = new RecordBatchBuilder(PooledByteBufAllocator.DEFAULT)) {
                builder.append(Batches.TIMESTAMP, "key", "x".repeat(SEGMENT_BYTES / 5));
                cluster.produce(leader, builder.build());
            }
        }
        cluster.awaitEqualReplicas();
        cluster.loop.advance(5_000);
        cluster.broker(victim).files.flip(SEGMENT, SEGMENT_BYTES / 2, 1);
    }

    @Test
    void compactionWaitsForTheRepairAndThenResumes() throws IOException {
        try (LoggedLines logged = new LoggedLines(Cleaner.class.getPackage())) {
            cluster.stop(leader);
            cluster.stop(other);
            cluster.broker(victim).cleaner(BACKOFF_MS, metrics).start();
            cluster.loop.advance(PATIENCE_MS);

            assertThat(logged.lines()).singleElement().asString().contains("compaction is postponed", "CRC mismatch");
            assertThat(scrape()).contains("\nflotilla_cleaner_uncleanable_partitions 1.0\n");

            cluster.start(leader);
            cluster.start(other);
            cluster.loop.advance(PATIENCE_MS);

            assertThat(cluster.records(victim)).hasSizeLessThan(RECORDS);
            assertThat(scrape()).contains("\nflotilla_cleaner_uncleanable_partitions 0.0\n");
        }
    }

    @Test
    void aLogThatTheBrokerSetsAsideIsNotReportedAsMissing() {
        for (int broker : new int[] {leader, other}) {
            CompletableFuture<?> compacted = cluster.broker(broker).compact(cluster.replica(broker));
            cluster.await(compacted::isDone);
        }
        try (LoggedLines logged = new LoggedLines(LogDirectory.class.getPackage())) {
            cluster.broker(victim).cleaner(BACKOFF_MS, metrics).start();
            cluster.loop.advance(PATIENCE_MS);

            assertThat(logged.lines()).singleElement().asString().contains("so it is re-replicated");
            assertThat(cluster.records(victim)).isNotEmpty().isSubsetOf(cluster.records(leader));
        }
    }

    private String scrape() throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        metrics.write(text);
        return text.toString(UTF_8);
    }
}
