package io.flotilla.itests.mirror;

import static io.flotilla.itests.harness.Clients.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.KeyedLoad;
import io.flotilla.itests.harness.Load;
import io.flotilla.itests.harness.TransactionLoad;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** Topics on a Kafka cluster whose logs have every shape that a mirror must copy. */
final class KafkaShop {
    /** Empty, for a {@link Load}. */
    static final String ORDERS = "shop.orders";

    /** Empty, for a {@link TransactionLoad}. */
    static final String LEDGER = "shop.ledger";

    /** Compacted and empty, for a {@link KeyedLoad}. */
    static final String PROFILES = "shop.profiles";

    /** Kafka has cleaned away its replaced and aborted records, and if it can, a tombstone. */
    static final String ARCHIVE = "shop.archive";

    /** Partition 0 starts within a compressed batch, and partition 1 at its end. */
    static final String TRIMMED = "shop.trimmed";

    /** Has the broker's timestamps, and a partition that never had a record. */
    static final String IDLE = "shop.idle";

    static final int PARTITIONS = 2;
    private static final int KEYS = 5;

    private final Clients kafka;
    private final short replicas;
    private final boolean dropsTombstones;
    private int fillers;

    /** @param dropsTombstones false for Kafka 2.8, which dates a tombstone by its segment, and keeps merging that with newer ones */
    KafkaShop(Clients kafka, int replicas, boolean dropsTombstones) {
        this.dropsTombstones = dropsTombstones;
        this.kafka = kafka;
        this.replicas = (short) replicas;
    }

    void create() throws Exception {
        Map<String, String> compacted =
                Map.of("cleanup.policy", "compact", "segment.ms", "2000", "min.cleanable.dirty.ratio", "0.01");
        try (Admin admin = kafka.admin()) {
            get(admin.createTopics(List.of(
                            new NewTopic(ORDERS, PARTITIONS, replicas),
                            new NewTopic(LEDGER, PARTITIONS, replicas),
                            new NewTopic(PROFILES, 1, replicas).configs(compacted),
                            // Each replica cleans on its own, so a second one could serve other records.
                            new NewTopic(ARCHIVE, 1, (short) 1).configs(compacted),
                            new NewTopic(TRIMMED, PARTITIONS, replicas),
                            new NewTopic(IDLE, PARTITIONS, replicas)
                                    .configs(Map.of("message.timestamp.type", "LogAppendTime"))))
                    .all());
            kafka.produce(new TopicPartition(IDLE, 0), Clients.numbered("idle", 10));
            for (int partition = 0; partition < PARTITIONS; partition++) {
                kafka.plus("compression.type", "zstd")
                        .plus("linger.ms", 200)
                        .produce(new TopicPartition(TRIMMED, partition), Clients.numbered("trimmed", 100));
            }
            trim(0, 37);
            trim(1, 100);
            keepTombstones(admin, Duration.ofMillis(100));
            writeArchive();
            keepTombstones(admin, Duration.ofDays(1));
        }
    }

    void trim(int partition, long start) throws Exception {
        try (Admin admin = kafka.admin()) {
            get(admin.deleteRecords(Map.of(new TopicPartition(TRIMMED, partition), RecordsToDelete.beforeOffset(start)))
                    .all());
        }
    }

    private static void keepTombstones(Admin admin, Duration time) throws Exception {
        ConfigEntry entry = new ConfigEntry("delete.retention.ms", String.valueOf(time.toMillis()));
        get(admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, ARCHIVE),
                        List.of(new AlterConfigOp(entry, AlterConfigOp.OpType.SET))))
                .all());
    }

    private void writeArchive() throws Exception {
        try (KafkaProducer<String, String> producer = kafka.producer(Map.of("transactional.id", "archivist"))) {
            producer.initTransactions();
            for (String value : List.of("replaced", "aborted", "kept", "aborted")) {
                producer.beginTransaction();
                // The last transaction that commits leaves out a key, so that the cleaner thins a batch.
                for (int key = value.equals("kept") ? 1 : 0; key < KEYS; key++) {
                    var record = new ProducerRecord<>(ARCHIVE, "key" + key, value);
                    record.headers().add("version", value.getBytes(UTF_8));
                    var _ = producer.send(record);
                }
                producer.flush();
                if (value.equals("aborted")) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
        try (KafkaProducer<String, String> producer = kafka.producer(Map.of())) {
            producer.send(new ProducerRecord<>(ARCHIVE, "key2", null)).get();
            Await.untilAsserted(() -> {
                // Only new records close a segment and bring the cleaner back.
                producer.send(new ProducerRecord<>(ARCHIVE, "filler" + fillers++, "filler"))
                        .get();
                assertThat(Clients.values(kafka.consumeAll(ARCHIVE)))
                        .filteredOn(value -> value == null ? dropsTombstones : !value.equals("filler"))
                        .containsExactly("replaced", "kept", "kept", "kept");
            });
        }
    }
}
