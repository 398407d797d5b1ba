package io.flotilla.itests.objectstore;

import static io.flotilla.itests.objectstore.TieredTopic.LOCAL_BYTES;
import static io.flotilla.itests.objectstore.TieredTopic.NAME;
import static io.flotilla.itests.objectstore.TieredTopic.cli;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Azurite;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tiered storage and backups from end to end on Azurite, with a SAS. */
@Tag("full")
final class AzureRestoreTest {
    private static final String SCHEMA = """
            {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}]}""";
    private static final TopicPartition PARTITION = new TopicPartition(NAME, 0);

    private final TieredTopic topic = new TieredTopic();

    @Test
    void aClusterSurvivesAnOutageAndIsRestoredWithItsOffsetsAndSchemas() throws Exception {
        Path directory = TestDirectory.empty("azure-restore");
        try (Azurite store = Azurite.start(directory.resolve("store"))) {
            String sas = store.sas("rwdl");
            Map<String, String> properties = TieredTopic.brokerProperties(store.brokerProperties("cluster"));
            properties.put("remote.storage.backup.interval.ms", "1000");
            try (ProcessCluster cluster = ProcessCluster.stopped(
                    Azurite.sites(3, "AZURE_STORAGE_SAS_TOKEN=" + sas), 3, directory.resolve("brokers"))) {
                start(cluster, properties);
                writeThroughAnOutage(cluster, store);
                restoreAfterTheLossOfAllDisks(cluster);

                cluster.assertLogsClean();
                for (int id : cluster.running()) {
                    assertThat(cluster.log(id)).doesNotContain(sas.replaceFirst(".*sig=([^&]*).*", "$1"));
                }
            }
        }
    }

    private static void start(ProcessCluster cluster, Map<String, String> properties) throws Exception {
        int[] ports = FreePorts.find(cluster.brokers());
        for (int id = 1; id <= cluster.brokers(); id++) {
            Map<String, String> own = new HashMap<>(properties);
            own.put("schema.registry.listener", "127.0.0.1:" + ports[id - 1]);
            cluster.startBroker(id, Release.PRESENT, own);
        }
        cluster.awaitReady();
    }

    private void writeThroughAnOutage(ProcessCluster cluster, Azurite store) throws Exception {
        topic.create(cluster);
        topic.write(cluster, 0, 4 * LOCAL_BYTES);
        topic.awaitMostlyRemote(cluster);

        store.stop();
        topic.write(cluster, 0, 2 * LOCAL_BYTES);
        Await.untilAsserted(() -> assertThat(cli(cluster).run("cluster health").output())
                .contains("cannot use the object store", "cannot connect to " + store.endpoint())
                .doesNotContain("sig="));
        cluster.kill(1);
        cluster.startBroker(1);
        cluster.awaitReady();
        topic.write(cluster, 1, LOCAL_BYTES);

        store.restart();
        topic.awaitMostlyRemote(cluster);
        topic.assertReadByJava(cluster);
    }

    private void restoreAfterTheLossOfAllDisks(ProcessCluster cluster) throws Exception {
        Cli cli = cli(cluster);
        Clients clients = new Clients(cluster.bootstrap());
        cli.out("cluster config set log.backup.enable=true");
        cli.reading(SCHEMA).out("schema register orders-value - --type avro");
        String schema = cli.out("schema get orders-value --json");
        try (Admin admin = clients.admin()) {
            Clients.get(admin.alterConsumerGroupOffsets("billing", Map.of(PARTITION, new OffsetAndMetadata(123)))
                    .all());
        }
        Backup.await(cli);
        cli.out("backup verify");
        String lost = Backup.clusterId(clients);

        S3RestoreTest.wipeAndRestart(cluster);
        assertThat(cli.out("topic list")).doesNotContain(NAME);
        cli.out("cluster restore --yes --from " + lost);

        topic.assertReadByJava(cluster);
        assertThat(cli.out("topic verify-remote " + NAME)).contains("are intact");
        assertThat(cli.out("schema get orders-value --json")).isEqualTo(schema).contains("Order");
        try (Admin admin = clients.admin()) {
            assertThat(Clients.get(admin.listConsumerGroupOffsets("billing").partitionsToOffsetAndMetadata())
                            .get(PARTITION)
                            .offset())
                    .isEqualTo(123);
        }
    }

    @Test
    void aConsumerReadsEveryRecordWhileItsObjectsAreMerged() throws Exception {
        Path directory = TestDirectory.empty("azure-merge");
        try (Azurite store = Azurite.start(directory.resolve("store"))) {
            S3MergeTest.mergeWhileReading(
                    Azurite.sites(1, "AZURE_STORAGE_KEY=" + Azurite.KEY), directory, store.brokerProperties("merged"));
        }
    }
}
