package io.flotilla.itests.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.SeaweedFs;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.store.S3Provider;
import io.flotilla.log.remote.store.StartProbe;
import io.flotilla.log.remote.store.StoreUrl;
import io.flotilla.s3.S3Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator undoes a deletion, a trim and a wrong retention, with three brokers, a real S3 server and the default delay. */
@Tag("full")
final class S3UndoTest {
    private Cli cli;
    private Clients clients;

    @Test
    void mistakesAreUndoneAndTheStoreShrinksAfterTheDelay() throws Exception {
        Path directory = TestDirectory.empty("s3-undo");
        try (SeaweedFs server = SeaweedFs.start(Files.createDirectory(directory.resolve("store")))) {
            Map<String, String> properties = TieredTopic.brokerProperties(server.brokerProperties("undo"));
            properties.put("remote.storage.sweep.interval.ms", "3000");
            try (ProcessCluster cluster =
                            ProcessCluster.start(SeaweedFs.sites(3), directory.resolve("brokers"), properties);
                    ObjectStore store = open(server)) {
                clients = new Clients(cluster.bootstrap());
                cli = new Cli(clients);
                List<String> copied = undoMistakes("copied", false);
                List<String> tiered = undoMistakes("tiered", true);

                cli.out("cluster config set remote.storage.delete.delay.ms=1000");
                Await.untilAsserted(() ->
                        assertThat(cli.json("backup status").get("undoable")).isEmpty());
                cli.out("topic delete copied-untrimmed");
                cli.out("topic delete tiered-untrimmed");
                assertThat(records("copied-rescued")).isEqualTo(copied);
                assertThat(records("tiered-rescued")).isEqualTo(tiered);
                cli.out("topic delete copied-rescued");
                cli.out("topic delete tiered-rescued");
                Await.untilAsserted(() -> assertThat(store.list("", "").objects())
                        .isNotEmpty()
                        .noneMatch(object -> object.key().endsWith(".records")));
            }
        }
    }

    private static ObjectStore open(SeaweedFs server) throws IOException {
        System.setProperty("aws.disableEc2Metadata", "true");
        System.setProperty("aws.accessKeyId", SeaweedFs.ACCESS_KEY);
        System.setProperty("aws.secretAccessKey", SeaweedFs.SECRET_KEY);
        return new S3Stores()
                .open(
                        new S3Provider.Settings(
                                new StoreUrl.Bucket(SeaweedFs.BUCKET, "undo/"),
                                server.endpoint(),
                                null,
                                true,
                                true,
                                S3Provider.Encryption.BUCKET_DEFAULT,
                                null),
                        StartProbe.NEW_STORE);
    }

    private List<String> undoMistakes(String topic, boolean tiered) throws Exception {
        clients.createTopic(topic, 1, Map.of("backup.enable", "true", "remote.storage.enable", String.valueOf(tiered)));
        for (int round = 0; round < 3; round++) {
            clients.produce(new TopicPartition(topic, 0), Clients.numbered(round + "-", 100));
            Backup.await(cli);
        }
        List<String> written = records(topic);
        assertThat(written).hasSize(300);

        cli.out("topic delete " + topic);
        awaitUndoable(topic + " +topic deleted");
        cli.out("topic restore " + topic);
        assertThat(records(topic)).isEqualTo(written);
        Backup.await(cli);

        cli.out("topic trim " + topic + " --partition 0 --before-offset 150");
        awaitUndoable(topic + " +trim or retention");
        cli.out("topic restore " + topic + " --with-deleted --as " + topic + "-untrimmed");
        assertThat(records(topic + "-untrimmed")).isEqualTo(written);

        cli.out("topic alter " + topic + " --config retention.ms=7");
        Await.untilAsserted(() -> assertThat(cli.failure("topic restore " + topic + " --as plain --dry-run"))
                .contains("holds no records"));
        cli.out("topic restore " + topic + " --with-deleted --as " + topic + "-rescued");
        assertThat(records(topic + "-rescued")).isEqualTo(written);
        return written;
    }

    private void awaitUndoable(String row) {
        Await.untilAsserted(() -> assertThat(cli.out("backup status")).containsPattern(row));
    }

    private List<String> records(String topic) {
        return clients.consumeAll(topic).stream()
                .map(record -> record.offset() + " " + record.timestamp() + " " + record.value())
                .toList();
    }
}
