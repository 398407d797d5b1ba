package io.flotilla.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.maintenance.RangeChecksums;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.message.RangeChecksumRequest;
import io.flotilla.wire.message.RangeChecksumResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Three replicas with small segments, and what they have when it is over. */
public abstract class RecoveryFixture {
    public static final int SEGMENT_BYTES = 16_384;
    public static final Path LOG = Path.of("/data", TestCluster.TOPIC + "-0");

    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    public final TestCluster cluster = new TestCluster(1, Map.of("segment.bytes", String.valueOf(SEGMENT_BYTES)));

    /** Fills as many segments with three large records each; returns the records as {@link #records} does. */
    public List<String> fillSegments(int count) {
        int leader = cluster.awaitLeader();
        List<String> records = new ArrayList<>();
        for (int i = 0; i < count * 3; i++) {
            String value = "large-" + i + "-";
            long offset = cluster.produce(leader, Batches.of(value + "x".repeat(SEGMENT_BYTES / 3)))
                    .baseOffset();
            records.add(offset + ":" + value);
        }
        return records;
    }

    /** The records of a replica, without what makes the large ones large. */
    public List<String> records(int broker) {
        return cluster.records(broker).stream()
                .map(record -> record.replaceAll("x{100,}", ""))
                .toList();
    }

    public void assertAllHave(List<String> records) {
        cluster.awaitLeader();
        cluster.awaitEqualReplicas();
        for (int broker = 1; broker <= 3; broker++) {
            assertThat(records(broker)).as("broker " + broker).isEqualTo(records);
        }
    }

    public RangeChecksumResponse checksum(int broker) {
        return checksum(broker, 0);
    }

    RangeChecksumResponse checksum(int broker, long firstIndex) {
        RangeChecksumRequest all = RangeChecksumRequest.builder()
                .topicId(cluster.replica(broker).id().topicId())
                .partition(0)
                .firstIndex(firstIndex)
                .lastIndex(-1)
                .maxBytes(1 << 20)
                .build();
        CompletableFuture<RangeChecksumResponse> computed = new CompletableFuture<>();
        cluster.loop.execute(() ->
                RangeChecksums.of(cluster.replica(broker), all, cluster.loop).thenAccept(computed::complete));
        cluster.await(computed::isDone);
        return computed.join();
    }
}
