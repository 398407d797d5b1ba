package io.flotilla.itests.upgrades;

import static io.flotilla.itests.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.mirror.Mirrored;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * What the checked-in clusters of three brokers hold: the {@link Fixture} and, as the format allows, the {@link FeatureFixture} and an
 * open transaction. Broker {@value #KILLED} was killed halfway, so it lacks records, offsets and a topic. Change nothing here that an
 * old fixture would contradict.
 */
final class ClusterFixture {
    static final List<Integer> BROKERS = List.of(1, 2, 3);
    static final int KILLED = 3;

    /** Created after the kill. Each broker is the preferred leader of one partition. */
    private static final String LATE = FeatureFixture.TOPIC_PREFIX + "late";

    private static final Map<Integer, List<Integer>> LATE_REPLICAS =
            Map.of(0, List.of(1, 2, 3), 1, List.of(2, 3, 1), 2, List.of(3, 1, 2));
    private static final TopicPartition PAYMENTS = new TopicPartition(FeatureFixture.TOPIC_PREFIX + "payments", 0);
    private static final Map<String, String> KEPT = Map.of("retention.ms", "-1");
    private static final String CASHIER = "cashier";
    private static final Map<String, Object> TRANSACTIONAL =
            Map.of("transactional.id", CASHIER, "transaction.timeout.ms", 900_000);

    private final boolean hasFeatures;
    private final Clients clients;
    private final Fixture basics;
    private final FeatureFixture features;

    ClusterFixture(int formatVersion, ProcessCluster cluster) {
        this.hasFeatures = formatVersion >= FeatureFixture.SINCE_FORMAT;
        this.clients = new Clients(cluster.bootstrap());
        this.basics = new Fixture(clients, BROKERS.size());
        this.features = new FeatureFixture(clients, BROKERS.size());
    }

    /** The broker properties for a cluster in this folder. */
    Map<String, String> properties(Path folder) throws IOException {
        return hasFeatures ? FeatureFixture.properties(folder) : new HashMap<>(Fixture.PROPERTIES);
    }

    void writeBeforeKill() throws Exception {
        basics.writeFirstHalf();
        if (hasFeatures) {
            features.write();
            clients.createTopic(PAYMENTS.topic(), 1, KEPT);
        }
    }

    void writeAfterKill() throws Exception {
        basics.writeSecondHalf();
        try (Admin admin = clients.admin()) {
            get(admin.createTopics(List.of(new NewTopic(LATE, LATE_REPLICAS).configs(KEPT)))
                    .all());
        }
        appendToLate("old");
        if (hasFeatures) {
            leaveTransactionOpen();
        }
    }

    /** Writes one record to each partition of {@link #LATE}. */
    void appendToLate(String value) throws Exception {
        for (int partition : LATE_REPLICAS.keySet()) {
            clients.produce(new TopicPartition(LATE, partition), value);
        }
    }

    @SuppressWarnings("removal") // The offsets need no member.
    private void leaveTransactionOpen() throws Exception {
        KafkaProducer<String, String> producer = clients.producer(TRANSACTIONAL);
        try (Admin admin = clients.admin()) {
            producer.initTransactions();
            for (int offset = 1; offset <= 2; offset++) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(PAYMENTS.topic(), offset == 1 ? "committed" : "open"))
                        .get();
                producer.sendOffsetsToTransaction(
                        Map.of(PAYMENTS, new OffsetAndMetadata(offset)), new ConsumerGroupMetadata(CASHIER));
                if (offset == 1) {
                    producer.commitTransaction();
                }
            }
            assertThat(get(admin.describeTransactions(List.of(CASHIER)).description(CASHIER))
                            .state())
                    .isEqualTo(TransactionState.ONGOING);
        } finally {
            // A plain close would abort the transaction.
            producer.close(Duration.ZERO);
        }
    }

    /** Fences the producer of the open transaction, unless its timeout has done so, and commits one more record. */
    void resumeTransactions() throws Exception {
        if (!hasFeatures) {
            return;
        }
        try (KafkaProducer<String, String> producer = clients.producer(TRANSACTIONAL)) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(PAYMENTS.topic(), "resumed")).get();
            producer.commitTransaction();
        }
    }

    /** Fails unless the cluster serves all that was written. Call it after {@link #resumeTransactions}. */
    void assertWhole(String... lateValues) throws Exception {
        basics.assertWhole();
        var late = clients.consumeAll(LATE);
        for (int partition : LATE_REPLICAS.keySet()) {
            assertThat(late)
                    .filteredOn(record -> record.partition() == partition)
                    .extracting(record -> record.value())
                    .containsExactly(lateValues);
        }
        if (hasFeatures) {
            features.assertWhole();
            assertOpenTransactionAborted();
        }
    }

    private void assertOpenTransactionAborted() throws Exception {
        assertThat(Clients.values(clients.consumeAll(PAYMENTS.topic())))
                .containsExactly("committed", "open", "resumed");
        // A commit returns before its marker is in the log.
        Await.untilAsserted(() -> assertThat(Clients.values(Mirrored.read(clients, PAYMENTS.topic(), "read_committed")))
                .containsExactly("committed", "resumed"));
        try (var consumer = clients.consumer(Map.of("group.id", CASHIER))) {
            assertThat(consumer.committed(Set.of(PAYMENTS)).get(PAYMENTS).offset())
                    .isOne();
        }
    }
}
