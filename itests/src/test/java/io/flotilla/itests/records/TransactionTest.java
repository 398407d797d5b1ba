package io.flotilla.itests.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.CommittedReader;
import io.flotilla.itests.harness.SharedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Transactions with Kafka's Java client. Each test uses one name for its topic, transactional id and group. */
@ExtendWith(SharedCluster.class)
public final class TransactionTest {
    @Test
    void readersSeeAllOfACommittedTransactionAndNothingOfAnAbortedOne(Clients clients) throws Exception {
        String name = "txn-outcomes";
        clients.createTopic(name, 3);
        try (KafkaProducer<String, String> producer = producer(clients, name)) {
            for (String value : List.of("first", "aborted", "last")) {
                producer.beginTransaction();
                for (int partition = 0; partition < 3; partition++) {
                    producer.send(new ProducerRecord<>(name, partition, null, value + partition))
                            .get();
                }
                if (value.equals("aborted")) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
        assertThat(CommittedReader.values(clients, name))
                .containsExactlyInAnyOrder("first0", "first1", "first2", "last0", "last1", "last2");
        assertThat(clients.consumeAll(name)).as("with read_uncommitted").hasSize(9);
    }

    @Test
    void anOpenTransactionHoldsBackLaterRecords(Clients clients) throws Exception {
        String name = "txn-open";
        TopicPartition partition = new TopicPartition(name, 0);
        clients.createTopic(name, 1);
        clients.produce(partition, "before");
        try (KafkaProducer<String, String> producer = producer(clients, name);
                KafkaConsumer<String, String> consumer =
                        clients.consumer(Map.of("isolation.level", "read_committed", "fetch.max.wait.ms", 50))) {
            begin(producer, name, "open");
            clients.produce(partition, "after");
            consumer.assign(List.of(partition));
            assertThat(Clients.values(Clients.poll(consumer, 1))).containsExactly("before");
            assertThat(consumer.endOffsets(List.of(partition))).containsEntry(partition, 1L);
            producer.commitTransaction();
            assertThat(Clients.values(Clients.poll(consumer, 2))).containsExactly("open", "after");
        }
    }

    @Test
    void aNewProducerFencesTheOldOneAndAbortsItsTransaction(Clients clients) throws Exception {
        String name = "txn-fenced";
        clients.createTopic(name, 1);
        try (KafkaProducer<String, String> old = producer(clients, name)) {
            begin(old, name, "old");
            try (KafkaProducer<String, String> successor = producer(clients, name)) {
                assertFenced(old);
                begin(successor, name, "new");
                successor.commitTransaction();
            }
        }
        assertThat(CommittedReader.values(clients, name)).containsExactly("new");
    }

    @Test
    void offsetsCommitAndAbortWithTheirTransaction(Clients clients) throws Exception {
        String name = "txn-offsets";
        TopicPartition partition = new TopicPartition(name, 0);
        clients.createTopic(name, 1);
        clients.produce(partition, "a", "b");
        try (KafkaProducer<String, String> producer = producer(clients, name);
                KafkaConsumer<String, String> consumer = clients.consumer(
                        Map.of("group.id", name, "enable.auto.commit", false, "fetch.max.wait.ms", 50))) {
            consumer.subscribe(List.of(name));
            Clients.poll(consumer, 2);
            ConsumerGroupMetadata member = consumer.groupMetadata();

            producer.beginTransaction();
            producer.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(1)), member);
            assertThatThrownBy(() -> consumer.committed(Set.of(partition), Duration.ofMillis(300)))
                    .as("a pending offset makes the consumer wait")
                    .isInstanceOf(TimeoutException.class);
            producer.commitTransaction();
            assertThat(consumer.committed(Set.of(partition)).get(partition).offset())
                    .isEqualTo(1);

            producer.beginTransaction();
            producer.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(2)), member);
            producer.abortTransaction();
            assertThat(consumer.committed(Set.of(partition)).get(partition).offset())
                    .isEqualTo(1);
        }
    }

    @Test
    void aTimeoutAboveTheLimitIsRefused(Clients clients) {
        try (KafkaProducer<String, String> producer =
                clients.producer(Map.of("transactional.id", "txn-long", "transaction.timeout.ms", 3_600_000))) {
            assertThatThrownBy(producer::initTransactions).hasMessageContaining("transaction.max.timeout.ms");
        }
    }

    /** Returns a producer that has initialized its transactional id. */
    public static KafkaProducer<String, String> producer(Clients clients, String id) {
        KafkaProducer<String, String> producer = clients.producer(Map.of("transactional.id", id));
        producer.initTransactions();
        return producer;
    }

    /** Begins a transaction and writes one record to partition 0. */
    public static void begin(KafkaProducer<String, String> producer, String topic, String value) throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(topic, 0, null, value)).get();
    }

    /** Commits the value "committed", aborts "aborted" and commits "last" in partition 0. */
    public static void commitAbortCommit(Clients clients, String topic) throws Exception {
        try (KafkaProducer<String, String> producer = producer(clients, topic + "-java")) {
            begin(producer, topic, "committed");
            producer.commitTransaction();
            begin(producer, topic, "aborted");
            producer.abortTransaction();
            begin(producer, topic, "last");
            producer.commitTransaction();
        }
    }

    public static void assertFenced(KafkaProducer<String, String> producer) {
        assertThatThrownBy(producer::commitTransaction)
                .isInstanceOfAny(ProducerFencedException.class, InvalidProducerEpochException.class);
    }
}
