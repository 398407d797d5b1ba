package io.flotilla.broker.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A log that was compacted is damaged, and others have not compacted theirs. */
class CompactedDamageTest {
    private static final Path LOG = Path.of("/data", TestCluster.TOPIC + "-0");
    /** Less than two of them are sent at a time to whom repairs a log. */
    private static final int RECORD_BYTES = 700_000;

    @RegisterExtension
    final TestCluster cluster = new TestCluster(
            1, Map.of("cleanup.policy", "compact", "segment.bytes", String.valueOf(4 * RECORD_BYTES + 10_000)));

    private void put(String key, String value) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(PooledByteBufAllocator.DEFAULT)) {
            builder.append(Batches.TIMESTAMP, key, value + "-".repeat(RECORD_BYTES));
            cluster.produce(cluster.awaitLeader(), builder.build());
        }
    }

    /** Then only an older one tells of the log, which does not know of the compaction. What others have does not fit in. */
    @Test
    void aLogThatLosesTheSnapshotOfItsCompactionTooIsCopiedAnew() throws IOException {
        int victim = cluster.awaitLeader() % 3 + 1;
        for (String key : List.of("a", "b", "a", "c", "d", "e", "f", "g", "h")) {
            put(key, key);
        }
        cluster.awaitEqualReplicas();
        cluster.loop.advance(5_000);
        CompletableFuture<Compaction.Outcome> compacted = cluster.broker(victim).compact(cluster.replica(victim));
        cluster.await(compacted::isDone);
        assertThat(compacted.join()).isEqualTo(Compaction.Outcome.COMPACTED);
        cluster.stop(victim);
        MemoryFileSystem files = cluster.broker(victim).files;
        String newest = files.list(LOG).stream()
                .filter(name -> name.endsWith(".snapshot"))
                .reduce((before, next) -> next)
                .orElseThrow();
        files.flip(LOG.resolve(newest), 20, 1);
        files.flip(LOG.resolve("00000000000000000000.log"), 100, 1);
        cluster.start(victim);
        cluster.await(() -> cluster.replica(victim) != null);
        cluster.awaitEqualReplicas();
        assertThat(cluster.records(victim)).isEqualTo(cluster.records(cluster.awaitLeader()));
        cluster.await(() -> !cluster.replica(victim).group().core().isForgetful());
    }
}
