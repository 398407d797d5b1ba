package io.flotilla.itests.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.FeatureBroker;
import io.flotilla.itests.harness.SharedCluster;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tiered storage and backup, with a directory as the object store. */
@ExtendWith(SharedCluster.class)
final class TieringSmokeTest {
    @Test
    void aConsumerReadsRecordsThatOnlyTheStoreHas(FeatureBroker broker) throws Exception {
        broker.cli()
                .out(
                        "topic create tiered -p 1 -c remote.storage.enable=true -c segment.bytes=16384 -c local.retention.bytes=1");
        TopicPartition partition = new TopicPartition("tiered", 0);
        String[] values = Clients.numbered("x".repeat(10_000), 5);
        broker.clients().produce(partition, values);

        try (Admin admin = broker.clients().admin()) {
            Await.until("local retention has deleted a segment", () -> {
                var local = admin.listOffsets(Map.of(partition, OffsetSpec.earliestLocal()));
                return Clients.get(local.partitionResult(partition)).offset() > 0;
            });
        }

        assertThat(Clients.values(broker.clients().consumeAll("tiered"))).containsExactly(values);
    }

    @Test
    void aDeletedTopicReturnsFromItsBackup(FeatureBroker broker) throws Exception {
        Cli cli = broker.cli();
        cli.out("topic create saved -p 1 -c backup.enable=true");
        broker.clients().produce(new TopicPartition("saved", 0), "first", "second");
        Backup.await(cli);

        cli.out("topic delete saved");
        Await.untilAsserted(() -> cli.out("topic restore saved"));

        assertThat(Clients.values(broker.clients().consumeAll("saved"))).containsExactly("first", "second");
    }
}
