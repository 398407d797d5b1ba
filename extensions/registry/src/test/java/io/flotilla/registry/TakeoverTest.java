package io.flotilla.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.testing.Await;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What happens to a {@code _schemas} that an outside registry has written. */
@Tag("full")
class TakeoverTest {
    private static void produce(Cluster cluster, String key, String value) throws Exception {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.address(0)), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("_schemas", Cluster.json(key), value))
                    .get();
        }
    }

    private static void setPolicy(Admin admin, String policy) throws Exception {
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, "_schemas");
        admin.incrementalAlterConfigs(Map.of(
                        topic,
                        List.of(new AlterConfigOp(
                                new ConfigEntry("cleanup.policy", policy), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    @Test
    void theTopicIsServedAndProtectedOnlyWhileTheRegistryIsOn() throws Exception {
        String key = "{'subject':'old','version':1,'magic':1,'keytype':'SCHEMA'}";
        try (Cluster cluster = new Cluster(1)) {
            cluster.start(0, false, Map.of());
            cluster.awaitReady();
            produce(cluster, key, Cluster.schema("{'type': 'int'}", "'id':41"));
            cluster.start(0, true, Map.of());
            cluster.awaitReady();
            assertThat(cluster.send(0, "GET /subjects", "").text()).contains("cleanup.policy=compact");
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.address(0)))) {
                setPolicy(admin, "compact");
                Await.until(
                        "the new policy",
                        () -> cluster.send(0, "GET /subjects", "").status() == 200);
                assertThat(cluster.send(0, "POST /subjects/old/versions", Cluster.schema("'int'"))
                                .id())
                        .isEqualTo(41);
                assertThat(cluster.send(0, "POST /subjects/old/versions", Cluster.schema("'long'"))
                                .id())
                        .isGreaterThan(41);
                assertThatThrownBy(() -> produce(cluster, key, null)).hasMessageContaining("schema registry");
                assertThatThrownBy(() -> setPolicy(admin, "compact,delete")).hasMessageContaining("schema registry");
                assertThatThrownBy(() ->
                                admin.deleteTopics(List.of("_schemas")).all().get())
                        .hasMessageContaining("schema registry");
                assertThatThrownBy(() -> admin.createPartitions(Map.of("_schemas", NewPartitions.increaseTo(2)))
                                .all()
                                .get())
                        .hasMessageContaining("schema registry");
            }
            cluster.start(0, false, Map.of());
            cluster.awaitReady();
            produce(cluster, key, null);
        }
    }

    @Test
    void aBrokerWithoutTheRegistryLeadsAndProtectsTheTopic() throws Exception {
        try (Cluster cluster = new Cluster(2)) {
            cluster.start(0, true, Map.of());
            cluster.start(1, false, Map.of());
            cluster.awaitReady();
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.address(0)))) {
                NewTopic topic = new NewTopic("_schemas", Map.of(0, List.of(1)));
                admin.createTopics(List.of(topic.configs(Map.of("cleanup.policy", "compact"))))
                        .all()
                        .get();
                Await.until(
                        "the registry answers",
                        () -> cluster.send(0, "POST /subjects/s/versions", Cluster.schema("'int'"))
                                        .status()
                                == 200);

                assertThatThrownBy(() -> produce(cluster, "{}", "{}")).hasMessageContaining("schema registry");
                assertThatThrownBy(() -> admin.deleteRecords(
                                        Map.of(new TopicPartition("_schemas", 0), RecordsToDelete.beforeOffset(1)))
                                .all()
                                .get())
                        .hasCauseInstanceOf(InvalidTopicException.class);
            }
        }
    }
}
