package io.flotilla.broker.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.wire.message.RangeChecksumRequest;
import io.flotilla.wire.message.RangeChecksumResponse;
import io.flotilla.wire.record.RecordBatchBuilder;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class RangeChecksumsTest {
    /** A checksum reads one such record at a time. */
    private static final int RECORD_BYTES = 700_000;

    @RegisterExtension
    final TestCluster cluster = new TestCluster(
            1, Map.of("cleanup.policy", "compact", "segment.bytes", String.valueOf(4 * RECORD_BYTES + 10_000)));

    /** The scrubber and {@code partition verify} compare a range only if it starts above each replica's altered index. */
    @Test
    void aRangeThatCompactionSwapsBetweenTwoReadsIsReportedAsAltered() {
        int leader = cluster.awaitLeader();
        for (String key : List.of("a", "b", "b", "b", "c", "d")) {
            try (RecordBatchBuilder builder = new RecordBatchBuilder(PooledByteBufAllocator.DEFAULT)) {
                builder.append(Batches.TIMESTAMP, key, "-".repeat(RECORD_BYTES));
                cluster.produce(leader, builder.build());
            }
        }
        cluster.awaitEqualReplicas();
        cluster.loop.advance(5_000);

        Queue<Runnable> sums = new ArrayDeque<>();
        CompletableFuture<RangeChecksumResponse> here = checksum(leader, sums::add);
        cluster.await(() -> !sums.isEmpty());
        CompletableFuture<Compaction.Outcome> compacted = cluster.broker(leader).compact(cluster.replica(leader));
        cluster.await(compacted::isDone);
        assertThat(compacted.join()).isEqualTo(Compaction.Outcome.COMPACTED);
        CompletableFuture<RangeChecksumResponse> there = checksum(leader % 3 + 1, cluster.loop);
        cluster.await(() -> {
            if (!sums.isEmpty()) {
                cluster.loop.execute(sums.remove());
            }
            return here.isDone() && there.isDone();
        });

        assertThat(here.join().lastIndex()).isEqualTo(there.join().lastIndex());
        assertThat(here.join().checksum()).isNotEqualTo(there.join().checksum());
        assertThat(here.join().alteredIndex())
                .isGreaterThanOrEqualTo(here.join().firstIndex());
    }

    private CompletableFuture<RangeChecksumResponse> checksum(int broker, Executor summing) {
        Replica replica = cluster.replica(broker);
        RangeChecksumRequest all = RangeChecksumRequest.builder()
                .topicId(replica.id().topicId())
                .lastIndex(-1)
                .maxBytes(Integer.MAX_VALUE)
                .build();
        return CompletableFuture.completedFuture(all)
                .thenComposeAsync(range -> RangeChecksums.of(replica, range, summing), cluster.loop);
    }
}
