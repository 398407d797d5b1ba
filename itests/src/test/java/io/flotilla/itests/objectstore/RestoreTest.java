package io.flotilla.itests.objectstore;

import static io.flotilla.itests.objectstore.TieredTopic.LOCAL_BYTES;
import static io.flotilla.itests.objectstore.TieredTopic.NAME;
import static io.flotilla.itests.objectstore.TieredTopic.cli;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Restores between clusters of one broker that share a directory as their object store. */
@Tag("ci")
final class RestoreTest {
    private static final TopicPartition FIRST = new TopicPartition(NAME, 0);

    private final TieredTopic topic = new TieredTopic();
    private Path directory;
    private Path store;

    @BeforeEach
    void createStore(TestInfo test) throws IOException {
        directory = TestDirectory.empty(
                "restore-" + test.getTestMethod().orElseThrow().getName());
        store = Files.createDirectory(directory.resolve("store"));
    }

    @Test
    void aNewClusterGetsTheRecordsOffsetsAndSettingsOfALostOne() throws Exception {
        try (ProcessCluster lost = start("lost", Map.of("log.retention.ms", "-1"));
                ProcessCluster fresh = start("fresh", Map.of())) {
            topic.create(lost);
            commit(lost, "billing", new OffsetAndMetadata(7, "a note"));
            commit(lost, "ahead", new OffsetAndMetadata(1_000_000, "the next records are finished"));
            topic.write(lost, 0, 4 * LOCAL_BYTES);
            topic.trim(lost, 5);
            topic.awaitMostlyRemote(lost);
            topic.awaitSaved(lost, fresh, "");
            long end = topic.describe(lost).get(0).get("end").asLong();
            lost.kill(1);

            assertThat(cli(fresh).failure("topic restore histroy")).contains("has no topic histroy", NAME);
            assertThat(cli(fresh).out("topic list")).doesNotContain(NAME);
            assertThat(cli(fresh).out("topic restore " + NAME)).contains("Restored topic history", "2 groups");
            assertThat(cli(fresh).out("topic describe " + NAME))
                    .contains("local.retention.bytes=" + LOCAL_BYTES, "retention.ms=-1");
            assertThat(topic.write(fresh, 0, 1)).isEqualTo(end);
            assertThat(topic.write(fresh, 1, 1)).isZero();
            topic.assertReadByJava(fresh);
            assertThat(committed(fresh, "billing")).isEqualTo(new OffsetAndMetadata(7, "a note"));
            assertThat(committed(fresh, "ahead")).isEqualTo(new OffsetAndMetadata(end));

            commit(fresh, "billing", new OffsetAndMetadata(9));
            cli(fresh).out("group delete ahead");
            assertThat(cli(fresh).out("topic restore --all")).contains("Already restored");
            assertThat(committed(fresh, "billing").offset()).isEqualTo(9);
            assertThat(committed(fresh, "ahead").offset()).isEqualTo(end);

            assertVerificationFindsCorruption(fresh);
            fresh.assertLogsClean();
        }
    }

    private void assertVerificationFindsCorruption(ProcessCluster cluster) throws IOException {
        assertThat(cli(cluster).out("topic verify-remote " + NAME)).contains("are intact");
        Path largest;
        try (Stream<Path> files = Files.walk(store)) {
            largest = files.filter(file -> file.toString().endsWith(".records"))
                    .max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
        }
        byte[] bytes = Files.readAllBytes(largest);
        bytes[bytes.length / 2] ^= 1;
        Files.write(largest, bytes);
        assertThat(cli(cluster).failure("topic verify-remote " + NAME)).contains("history-0, offsets", "fails its CRC");
        Files.delete(largest);
        assertThat(cli(cluster).failure("topic verify-remote " + NAME)).contains(largest.getFileName() + " is missing");
    }

    @Test
    @Tag("full")
    void aRestoredClusterCanBeRestoredAndDeletesNothingOfItsSource() throws Exception {
        try (ProcessCluster first = start("first", Map.of());
                ProcessCluster second = start("second", Map.of());
                ProcessCluster third = start("third", Map.of("remote.storage.delete.delay.ms", "0"))) {
            topic.create(first);
            topic.write(first, 0, 100_000);
            topic.awaitSaved(first, second, "");
            cli(second).out("topic create " + NAME);
            assertThat(cli(second).failure("topic restore " + NAME)).contains("already exists");
            cli(second).out("topic delete " + NAME);
            cli(second).out("topic restore " + NAME);
            topic.write(second, 0, 100_000);

            String from = " --from " + clusterId(second);
            topic.awaitSaved(second, third, from);
            assertThat(cli(third).failure("topic restore --all"))
                    .contains("--from", clusterId(first), clusterId(second));
            cli(third).out("topic restore --all" + from);
            third.kill(1);
            third.startBroker(1);
            third.awaitReady();
            topic.assertReadByJava(third);

            cli(third).out("topic delete " + NAME);
            String deleted = " --from " + clusterId(third);
            Await.untilAsserted(() -> assertThat(cli(first).failure("topic restore --all --dry-run" + deleted))
                    .contains("has no topics of cluster"));
            assertThat(cli(second).out("topic verify-remote " + NAME)).contains("are intact");
        }
    }

    private ProcessCluster start(String name, Map<String, String> more) {
        Map<String, String> properties = TieredTopic.brokerProperties(
                Map.of("remote.log.storage.system.enable", "true", "remote.storage.url", "file://" + store));
        properties.putAll(more);
        return ProcessCluster.start(1, directory.resolve(name), properties);
    }

    private static String clusterId(ProcessCluster cluster) throws Exception {
        return Backup.clusterId(new Clients(cluster.bootstrap()));
    }

    private static void commit(ProcessCluster cluster, String group, OffsetAndMetadata offset) throws Exception {
        try (Admin admin = new Clients(cluster.bootstrap()).admin()) {
            Clients.get(admin.alterConsumerGroupOffsets(group, Map.of(FIRST, offset))
                    .all());
        }
    }

    private static OffsetAndMetadata committed(ProcessCluster cluster, String group) throws Exception {
        try (Admin admin = new Clients(cluster.bootstrap()).admin()) {
            return Clients.get(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
                    .get(FIRST);
        }
    }
}
