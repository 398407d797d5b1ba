package io.flotilla.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.schemas.model.SchemaId;
import io.flotilla.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Kafka's producer writes to validated topics on broker 0, and registers its schemas at broker 1. */
class ValidationTest {
    private static Cluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = new Cluster(2);
        for (int broker = 0; broker < 2; broker++) {
            cluster.start(
                    broker,
                    true,
                    Map.of(
                            "transaction.state.log.num.partitions",
                            "1",
                            "transaction.state.log.replication.factor",
                            "1"));
        }
        cluster.awaitReady();
        Await.until(
                "the registry",
                () -> cluster.send(1, "PUT /config", Cluster.json("{'compatibility':'NONE'}"))
                                .status()
                        == 200);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static void createTopic(String name, String mode) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.address(0)))) {
            Map<String, String> configs =
                    Map.of("confluent.value.schema.validation", "true", "schema.validation.mode", mode);
            admin.createTopics(List.of(new NewTopic(name, Map.of(0, List.of(0))).configs(configs)))
                    .all()
                    .get();
        }
    }

    private static KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", cluster.address(0));
        return new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** Registers a record type without fields, and returns a record of it. */
    private static ProducerRecord<byte[], byte[]> recordOfNewType(String topic, String type) {
        int id = cluster.send(1, "POST /subjects/" + topic + "-value/versions", Cluster.schema(Cluster.record(type)))
                .id();
        return new ProducerRecord<>(topic, new SchemaId.Id(id).frame(new byte[0]));
    }

    @ParameterizedTest
    @CsvSource({"id, false", "payload, true"})
    void schemasOfAMomentAgoPassAndRecordsKeepTheirOrder(String mode, boolean idempotent) throws Exception {
        createTopic(mode, mode);
        ProducerRecord<byte[], byte[]> known = recordOfNewType(mode, "Known");
        try (var producer =
                producer(Map.of("enable.idempotence", idempotent, "batch.size", 0, "compression.type", "gzip"))) {
            List<Future<RecordMetadata>> sent = new ArrayList<>(List.of(producer.send(known)));
            sent.get(0).get();
            for (int round = 0; round < 5; round++) {
                sent.add(producer.send(recordOfNewType(mode, "New" + round)));
                for (int i = 0; i < 4; i++) {
                    sent.add(producer.send(known));
                }
            }
            for (int i = 0; i < sent.size(); i++) {
                assertThat(sent.get(i).get().offset()).isEqualTo(i);
            }
        }
    }

    @Test
    void aRefusedRecordFailsItsBatchAndItsTransaction() throws Exception {
        createTopic("atomic", "id");
        ProducerRecord<byte[], byte[]> good = recordOfNewType("atomic", "Good");
        try (var producer = producer(Map.of("transactional.id", "atomic", "linger.ms", 10_000))) {
            producer.initTransactions();
            producer.beginTransaction();
            Future<RecordMetadata> innocent = producer.send(good);
            Future<RecordMetadata> bad = producer.send(new ProducerRecord<>("atomic", new byte[] {'x'}));
            assertThatThrownBy(producer::commitTransaction).isInstanceOf(KafkaException.class);
            assertThatThrownBy(bad::get)
                    .hasCauseInstanceOf(InvalidRecordException.class)
                    .hasMessageContaining("the value has no schema id");
            assertThatThrownBy(innocent::get).hasMessageContaining("part of a batch");
            producer.abortTransaction();

            producer.beginTransaction();
            Future<RecordMetadata> again = producer.send(recordOfNewType("atomic", "Better"));
            producer.commitTransaction();
            assertThat(again).succeedsWithin(Duration.ZERO);
        }
    }

    @Test
    void aHardDeletedVersionStopsPassing() throws Exception {
        createTopic("deleted", "id");
        ProducerRecord<byte[], byte[]> record = recordOfNewType("deleted", "Deleted");
        try (var producer = producer(Map.of("linger.ms", 50))) {
            producer.send(record).get();
            cluster.send(1, "DELETE /subjects/deleted-value", "");
            cluster.send(1, "DELETE /subjects/deleted-value?permanent=true", "");
            Await.until("a refusal", () -> isRefused(producer.send(record)));
        }
    }

    private static boolean isRefused(Future<RecordMetadata> sent) {
        try {
            sent.get();
            return false;
        } catch (ExecutionException | InterruptedException e) {
            assertThat(e).hasMessageContaining("not registered under subject 'deleted-value'");
            return true;
        }
    }
}
