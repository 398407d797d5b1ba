package io.flotilla.itests.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.SeaweedFs;
import io.flotilla.itests.harness.Site;
import io.flotilla.itests.harness.TestDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Merges objects on a real S3 server while a consumer reads the same offsets again and again. */
@Tag("full")
final class S3MergeTest {
    private static final TopicPartition PARTITION = new TopicPartition("quiet", 0);
    private static final int MAX_RECORDS = 2_000;

    @Test
    void aConsumerReadsEveryRecordWhileItsObjectsAreMergedAndDeleted() throws Exception {
        Path directory = TestDirectory.empty("s3-merge");
        try (SeaweedFs store = SeaweedFs.start(Files.createDirectory(directory.resolve("store")))) {
            mergeWhileReading(SeaweedFs.sites(1), directory, store.brokerProperties("merged"));
        }
    }

    static void mergeWhileReading(List<Site> site, Path directory, Map<String, String> store) throws Exception {
        Map<String, String> properties = TieredTopic.brokerProperties(store);
        properties.put("remote.storage.upload.interval.ms", "20");
        properties.put("remote.storage.sweep.interval.ms", "1000");
        properties.put("remote.storage.merge.objects", "4");
        try (ProcessCluster cluster = ProcessCluster.start(site, directory.resolve("brokers"), properties)) {
            Cli cli = TieredTopic.cli(cluster);
            cli.out("topic create quiet -p 1 -c remote.storage.enable=true -c segment.ms=1 -c local.retention.bytes=1");
            writeAndRead(cluster);
            assertThat(cli.out("topic verify-remote quiet")).contains("are intact");
        }
    }

    private static void writeAndRead(ProcessCluster cluster) throws Exception {
        Clients clients = new Clients(cluster.bootstrap());
        List<String> written = new ArrayList<>();
        try (KafkaProducer<String, String> producer = clients.producer(Map.of("linger.ms", 0));
                KafkaConsumer<String, String> consumer = clients.consumer(Map.of("fetch.max.wait.ms", 20))) {
            consumer.assign(List.of(PARTITION));
            while (metric(cluster, "deleted_objects") < 20 || metric(cluster, "merged_objects") < 40) {
                assertThat(written).hasSizeLessThan(MAX_RECORDS);
                written.add("record " + written.size());
                producer.send(new ProducerRecord<>(PARTITION.topic(), written.get(written.size() - 1)))
                        .get();
                consumer.seek(PARTITION, 0);
                assertThat(Clients.values(Clients.poll(consumer, written.size())))
                        .isEqualTo(written);
            }
        }
        assertThat(metric(cluster, "read_served_bytes")).isPositive();
    }

    private static double metric(ProcessCluster cluster, String name) throws Exception {
        return cluster.metric(1, "flotilla_remote_" + name + "_total");
    }
}
