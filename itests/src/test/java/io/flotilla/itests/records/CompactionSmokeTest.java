package io.flotilla.itests.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.FeatureBroker;
import io.flotilla.itests.harness.SharedCluster;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Compaction, as a consumer sees it. */
@ExtendWith(SharedCluster.class)
final class CompactionSmokeTest {
    @Test
    void theNewestRecordOfEachKeyStaysAtItsOffset(FeatureBroker broker) throws Exception {
        broker.cli()
                .out(
                        "topic create latest -p 1 -c cleanup.policy=compact -c segment.bytes=16384 -c min.cleanable.dirty.ratio=0.01");
        try (var producer = broker.clients().producer(Map.of())) {
            for (String key : List.of("a", "b", "a", "a", "c", "d")) {
                producer.send(new ProducerRecord<>("latest", key, "x".repeat(10_000)))
                        .get();
            }
        }

        Await.untilAsserted(() -> assertThat(broker.clients().consumeAll("latest"))
                .map(record -> record.key() + "@" + record.offset())
                .containsExactly("b@1", "a@3", "c@4", "d@5"));
    }
}
