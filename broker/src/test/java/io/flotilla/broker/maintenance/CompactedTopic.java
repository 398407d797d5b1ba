package io.flotilla.broker.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.log.model.ReadResult;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.record.BatchCursor;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.flotilla.wire.record.Records;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A compacted partition on three of four brokers, which compact only when a test says so. */
abstract class CompactedTopic {
    static final int SEGMENT_BYTES = 16_384;
    private static final String LARGE = "x".repeat(SEGMENT_BYTES / 3);
    static final Path DATA = Path.of("/data");
    static final String DELETED = "deleted";

    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    final TestCluster cluster = new TestCluster(1, configs("compact"), 4);

    private int filled;

    static Map<String, String> configs(String cleanupPolicy) {
        return Map.of(
                "cleanup.policy",
                cleanupPolicy,
                "segment.bytes",
                String.valueOf(SEGMENT_BYTES),
                "delete.retention.ms",
                "0");
    }

    void put(String key, String value) {
        try (RecordBatchBuilder builder = new RecordBatchBuilder(PooledByteBufAllocator.DEFAULT)) {
            builder.append(Batches.TIMESTAMP, key, value);
            cluster.produce(cluster.awaitLeader(), builder.build());
        }
    }

    /** Fills segments with records of keys of their own, and lets the brokers drop them from memory. */
    void fill(int segments) {
        for (int i = 0; i < segments * 3; i++) {
            put("filler " + filled++, LARGE);
        }
        cluster.awaitEqualReplicas();
        cluster.loop.advance(5_000);
    }

    void compact(int broker) {
        CompletableFuture<Compaction.Outcome> ended = cluster.broker(broker).compact(cluster.replica(broker));
        cluster.await(ended::isDone);
        assertThat(ended.join()).isEqualTo(Compaction.Outcome.COMPACTED);
    }

    /** The newest value of each key in a replica, or null for a tombstone. */
    Map<String, String> newest(int broker) {
        Replica replica = cluster.replica(broker);
        Map<String, String> values = new TreeMap<>();
        long next = 0;
        while (next < replica.highWatermark()) {
            long offset = next;
            CompletableFuture<ReadResult> read = CompletableFuture.completedFuture(replica)
                    .thenComposeAsync(own -> own.reads().read(offset, 1 << 20, true), cluster.loop);
            cluster.await(read::isDone);
            ByteBuf bytes = ((ReadResult.Batches) read.join()).bytes();
            BatchCursor cursor = new BatchCursor().wrap(bytes);
            while (cursor.next() == BatchCursor.Step.BATCH) {
                if (!cursor.batch().isControl()) {
                    Records.forEach(
                            cursor.batch(),
                            1 << 20,
                            record -> values.put(String.valueOf(record.keyText()), record.valueText()));
                }
                next = cursor.batch().nextOffset();
            }
            bytes.release();
        }
        return values;
    }

    boolean isReReplicated(int broker) throws IOException {
        return cluster.broker(broker).files.list(DATA).stream().anyMatch(name -> name.endsWith("-stray"));
    }
}
