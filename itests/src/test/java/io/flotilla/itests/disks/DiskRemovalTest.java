package io.flotilla.itests.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows "Remove a disk" of the operations page on broker 1, while a producer writes. Disk {@code a} has the cluster metadata. */
@Tag("full")
final class DiskRemovalTest {
    private static final String METADATA = "__cluster_metadata-0";
    private static final List<String> TOPICS = List.of("replicated", "single");

    private final Path directory = TestDirectory.empty("disk-removal");
    private final List<String> acknowledged = new CopyOnWriteArrayList<>();
    private final AtomicBoolean writing = new AtomicBoolean(true);

    @ParameterizedTest
    @CsvSource({"3, b, a", "1, a, b"})
    void noRecordIsLostOrRefused(int brokers, String removed, String kept) throws Exception {
        String each = directory.resolve("broker-" + ProcessCluster.ID).toString();
        Path old = directory.resolve("broker-1").resolve(removed);
        Path staying = old.resolveSibling(kept);
        try (ProcessCluster cluster =
                ProcessCluster.start(brokers, directory, Map.of("log.dirs", each + "/a," + each + "/b"))) {
            Clients clients = new Clients(cluster.bootstrap());
            Cli cli = new Cli(clients);
            cli.out("topic create replicated -p 6 --replication-factor " + brokers);
            cli.out("topic create single -p 12 --replication-factor 1");
            CompletableFuture<Void> load = CompletableFuture.runAsync(() -> write(clients), Thread::startVirtualThread);
            try {
                awaitWrites();
                assertThat(replicas(old)).anyMatch(name -> name.startsWith("single-"));
                assertThat(cli.failure("broker empty-dir 1 " + old)).contains("is not cordoned");

                assertThat(cli.failure("cluster config set --broker 1 cordoned.log.dirs=" + old + "-typo"))
                        .contains("none of the log directories");
                cli.out("cluster config set --broker 1 cordoned.log.dirs=" + old);
                Await.untilAsserted(() -> assertThat(cli.out("cluster health")).contains("is cordoned"));
                Await.untilAsserted(() -> cli.out("broker empty-dir 1 " + old));
                cli.out("topic create later -p 6 --replication-factor " + brokers);
                awaitWrites();
                assertThat(cluster.stop(1)).isZero();
                assertThat(replicas(old)).isEmpty();
                restartWithout(cluster, old, staying);
                cli.out("cluster config unset --broker 1 cordoned.log.dirs");
                Await.untilAsserted(() -> assertThat(cli.out("cluster health")).contains("The cluster is healthy"));
                awaitWrites();
            } finally {
                writing.set(false);
            }
            load.get();

            List<String> read = new ArrayList<>();
            TOPICS.forEach(topic -> read.addAll(Clients.values(clients.consumeAll(topic))));
            assertThat(read.stream().sorted().toList())
                    .isEqualTo(acknowledged.stream().sorted().toList());
        }
    }

    private void restartWithout(ProcessCluster cluster, Path old, Path staying) throws IOException {
        String directories = staying.toString();
        if (Files.exists(old.resolve(METADATA))) {
            Path copy = old.resolveSibling("metadata");
            try (Stream<Path> files = Files.walk(old)) {
                for (Path file : files.toList()) {
                    Files.copy(file, copy.resolve(old.relativize(file)));
                }
            }
            directories = copy + "," + staying;
        }
        Files.move(old, old.resolveSibling("unplugged"));
        cluster.startBroker(1, Release.PRESENT, Map.of("log.dirs", directories));
        cluster.awaitReady();
    }

    /** Fails if a single record fails. */
    private void write(Clients clients) {
        try (var producer = clients.producer(Map.of())) {
            for (int i = 0; writing.get(); i++) {
                String value = "record " + i;
                producer.send(new ProducerRecord<>(TOPICS.get(i % 2), value, value))
                        .get();
                acknowledged.add(value);
            }
        } catch (InterruptedException | ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    private void awaitWrites() throws Exception {
        int before = acknowledged.size();
        Await.until("more records", () -> acknowledged.size() > before + 100);
    }

    private static List<String> replicas(Path logDirectory) throws IOException {
        try (Stream<Path> files = Files.list(logDirectory)) {
            return files.filter(Files::isDirectory)
                    .map(file -> file.getFileName().toString())
                    .filter(name -> name.matches(".*-\\d+") && !name.equals(METADATA))
                    .toList();
        }
    }
}
