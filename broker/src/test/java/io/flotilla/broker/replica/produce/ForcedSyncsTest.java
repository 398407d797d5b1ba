package io.flotilla.broker.replica.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Batches;
import io.flotilla.broker.replica.TestCluster;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.testing.NoLeaks;
import io.flotilla.wire.frame.ErrorCode;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code flush.messages} and {@code flush.ms} under {@code write.caching}. */
class ForcedSyncsTest {
    @Order(1)
    @RegisterExtension
    final NoLeaks noLeaks = new NoLeaks();

    @Order(2)
    @RegisterExtension
    final TestCluster cluster = new TestCluster(1, Map.of("write.caching", "true"));

    /** Syncs of segment files, by broker id. */
    private final int[] syncs = new int[TestCluster.BROKERS + 1];

    private void configure(String name, String value) {
        cluster.configureTopic(Map.of(
                "write.caching",
                "true",
                name,
                value,
                "flush.ms".equals(name) ? "retention.ms" : "flush.ms",
                "1000000"));
        cluster.loop.advance(1_000);
        for (int broker : cluster.brokersRunning(true)) {
            cluster.broker(broker).files.setFaults((operation, path) -> {
                if (operation == MemoryFileSystem.Operation.SYNC
                        && path.toString().endsWith(".log")) {
                    syncs[broker]++;
                }
            });
        }
    }

    private void produce(String... values) {
        assertThat(cluster.produce(1, Batches.of(values)).error()).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void everyReplicaSyncsAfterFlushMessagesRecords() {
        configure("flush.messages", "4");
        produce("a", "b");
        produce("c");
        cluster.loop.advance(1_000);
        assertThat(syncs).containsExactly(0, 0, 0, 0);
        produce("d");
        cluster.loop.advance(100);
        assertThat(syncs).containsExactly(0, 1, 1, 1);
        produce("e");
        cluster.loop.advance(100);
        assertThat(syncs).containsExactly(0, 1, 1, 1);
    }

    @Test
    void everyReplicaSyncsFlushMsAfterAWriteAndNotWhileIdle() {
        configure("flush.ms", "300");
        produce("a");
        cluster.loop.advance(200);
        produce("b");
        assertThat(syncs).containsExactly(0, 0, 0, 0);
        cluster.loop.advance(200);
        assertThat(syncs).containsExactly(0, 1, 1, 1);
        cluster.loop.advance(10_000);
        assertThat(syncs).containsExactly(0, 1, 1, 1);
    }

    @ParameterizedTest
    @CsvSource({"flush.messages, 1", "flush.ms, 0"})
    void acknowledgedRecordsOutliveAPowerLossEverywhere(String name, String value) {
        configure(name, value);
        for (int i = 0; i < 20; i++) {
            produce("record " + i);
        }
        assertThat(syncs[1]).isEqualTo(20);
        cluster.losePower();
        cluster.startAll();
        assertThat(cluster.records(cluster.awaitLeader())).hasSize(20);
    }
}
