package io.flotilla.itests.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Release;
import io.flotilla.itests.harness.TestDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No pool counts the offsets that backups and cuts hold, so they must take little heap. */
@Tag("full")
class SavedOffsetsHeapTest {
    private static final int GROUPS = 5_000;
    private static final int PARTITIONS = 100;
    private static final int GROUPS_AT_ONCE = 50;

    @Test
    void backupsAndCutsOfHalfAMillionOffsetsTakeUnder20Megabytes() throws Exception {
        Path store = TestDirectory.empty("saved-offsets-store");
        try (ProcessCluster cluster = ProcessCluster.stopped(1, TestDirectory.empty("saved-offsets"))) {
            cluster.setJvmOptions("-Xmx256m", "-Dio.netty.leakDetection.level=disabled");
            cluster.startBroker(
                    1,
                    Release.PRESENT,
                    Map.of(
                            "remote.log.storage.system.enable", "true",
                            "remote.storage.url", "file://" + store,
                            "remote.storage.upload.interval.ms", "2000",
                            "remote.storage.backup.interval.ms", "2000",
                            "offsets.topic.num.partitions", "6",
                            "transaction.state.log.num.partitions", "1"));
            cluster.awaitReady();
            Clients clients = new Clients(cluster.bootstrap());
            Cli cli = new Cli(clients);
            cli.out("topic create events --partitions " + PARTITIONS);
            commitOffsets(clients);
            commitTransaction(clients);
            double withoutBackups = cluster.heapBytes(1);

            cli.out("cluster config set log.backup.enable=true");
            Await.until(
                    Duration.ofMinutes(3),
                    () -> "the backup has a cut",
                    () -> cli.json("backup status").get("caughtUp").asBoolean());

            double addedBytes = cluster.heapBytes(1) - withoutBackups;
            System.out.printf("Backups and cuts add %.1f MB of heap%n", addedBytes / 1e6);
            assertThat(addedBytes).isLessThan(20e6);
        }
    }

    private static void commitOffsets(Clients clients) throws Exception {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        IntStream.range(0, PARTITIONS)
                .forEach(partition ->
                        offsets.put(new TopicPartition("events", partition), new OffsetAndMetadata(100_000_000)));
        try (Admin admin = clients.admin()) {
            for (int first = 0; first < GROUPS; first += GROUPS_AT_ONCE) {
                List<KafkaFuture<Void>> commits = IntStream.range(first, first + GROUPS_AT_ONCE)
                        .mapToObj(group -> admin.alterConsumerGroupOffsets("job-" + group, offsets)
                                .all())
                        .toList();
                for (KafkaFuture<Void> commit : commits) {
                    Clients.get(commit);
                }
            }
        }
    }

    private static void commitTransaction(Clients clients) {
        try (KafkaProducer<String, String> producer = clients.producer(Map.of("transactional.id", "payer"))) {
            producer.initTransactions();
            producer.beginTransaction();
            var _ = producer.send(new ProducerRecord<>("events", "payment"));
            producer.commitTransaction();
        }
    }
}
