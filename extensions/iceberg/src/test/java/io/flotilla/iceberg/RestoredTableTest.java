package io.flotilla.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.admin.ClusterInspector;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.iceberg.catalog.StoredProgress;
import io.flotilla.wire.message.DescribeSavedTopicRequest;
import io.flotilla.wire.message.DescribeSavedTopicResponse;
import io.flotilla.wire.message.RestoreTopicRequest;
import io.flotilla.wire.message.RestoreTopicResponse;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class RestoredTableTest {
    private static final Map<String, String> BACKUPS = Map.of(
            "remote.log.storage.system.enable",
            "true",
            "remote.storage.delete.delay.ms",
            "3600000",
            "remote.storage.url",
            "file://" + TableCluster.STORE,
            "remote.storage.upload.interval.ms",
            "1000",
            "remote.storage.backup.interval.ms",
            "1000");

    @Test
    void recordsFromBeforeAndAfterARestoreGetOneRowEach() throws Exception {
        try (TableCluster cluster = new TableCluster(1, BACKUPS);
                KafkaClient client = KafkaClient.connect(cluster.address(0), 30_000)) {
            cluster.createTopic("t", Map.of("iceberg.mode", "raw", "backup.enable", "true"));
            produce(cluster);
            cluster.awaitRows("flotilla.t", 0, List.of(0L));
            String clusterId = ClusterInspector.inspect(client).clusterId();
            UUID source =
                    StoredProgress.read(cluster.catalog.table("flotilla.t")).topicId();
            var saved = new DescribeSavedTopicRequest(clusterId, source, false, false, 0);
            TableCluster.await(() -> assertThat(client.call(0, saved, DescribeSavedTopicResponse.class)
                            .saved())
                    .isOne());

            cluster.admin.deleteTopics(List.of("t")).all().get();
            var restore = RestoreTopicRequest.builder()
                    .name("t")
                    .clusterId(clusterId)
                    .topicId(source)
                    .build();
            TableCluster.await(() -> assertThat(
                            client.call(0, restore, RestoreTopicResponse.class).errorMessage())
                    .isNull());
            produce(cluster);

            cluster.set("t", "iceberg.continue", TableCluster.continueCode(cluster.awaitProblem("not ahead")));
            cluster.awaitRows("flotilla.t", 0, List.of(0L, 1L));
        }
    }

    private static void produce(TableCluster cluster) throws Exception {
        try (var producer = cluster.producer(Map.of())) {
            producer.send(new ProducerRecord<>("t", "value")).get();
        }
    }
}
