package io.flotilla.itests.commands;

import static io.flotilla.itests.records.TransactionTest.assertFenced;
import static io.flotilla.itests.records.TransactionTest.begin;
import static io.flotilla.itests.records.TransactionTest.producer;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.admin.Transactions;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.CommittedReader;
import io.flotilla.itests.harness.KafkaTools;
import io.flotilla.itests.harness.SharedCluster;
import io.flotilla.itests.records.TransactionTest;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** {@code kafka-transactions} and {@code flotilla transaction} on a transaction that a producer leaves open. */
@Tag("ci")
@ExtendWith(SharedCluster.class)
final class TransactionToolsTest {
    @Test
    @Tag("full")
    void kafkaTransactionsListsDescribesAndAborts(Clients clients) throws Exception {
        String name = "txn-kafka-tool";
        clients.createTopic(name, 1);
        try (KafkaProducer<String, String> producer = producer(clients, name)) {
            begin(producer, name, "open");
            assertThat(kafkaTransactions(clients, "list")).containsPattern(name + "\\s+[123]\\s+\\d+\\s+Ongoing");
            assertThat(kafkaTransactions(clients, "describe", "--transactional-id", name))
                    .containsPattern("Ongoing\\s+60000\\s+\\d+\\s+\\d+\\s+" + name + "-0");
            kafkaTransactions(clients, "abort", "--topic", name, "--partition", "0", "--start-offset", "0");
            assertReleasedAtOnce(clients, name);
        }
    }

    @Test
    @Tag("full")
    void kafkaTransactionsDescribesProducersAndTerminates(Clients clients) throws Exception {
        String name = "txn-terminated";
        clients.createTopic(name, 1);
        try (KafkaProducer<String, String> producer = producer(clients, name)) {
            begin(producer, name, "open");
            assertThat(kafkaTransactions(clients, "describe-producers", "--topic", name, "--partition", "0"))
                    .containsPattern("CurrentTransactionStartOffset\\s+(-?\\d+\\s+){5}0\\s");
            assertThat(kafkaTransactions(clients, "find-hanging", "--topic", name, "--max-transaction-timeout", "0"))
                    .as("its coordinator knows it")
                    .doesNotContain(name);
            kafkaTransactions(clients, "forceTerminateTransaction", "--transactionalId", name);
            assertFenced(producer);
        }
        assertThat(CommittedReader.values(clients, name)).isEmpty();
    }

    @Test
    void flotillaFindsAndAbortsTheTransactionThatBlocksAPartition(Clients clients) throws Exception {
        String name = "txn-flotilla-tool";
        clients.createTopic(name, 1);
        try (KafkaProducer<String, String> producer = producer(clients, name)) {
            begin(producer, name, "open");
            TransactionTest.commitAbortCommit(clients, name);
            assertThat(flotilla(clients, "transaction", "list", "--partition", name + "-0"))
                    .containsPattern("\n0 +\\d+ +\\d+ +" + name + " +Ongoing\n");
            flotilla(clients, "transaction", "abort", name);
            assertFenced(producer);
        }
        assertThat(flotilla(clients, "consume", name, "--from-beginning", "--isolation", "read_committed", "-n", "2"))
                .isEqualTo("committed\nlast\n");
    }

    /** The command writes this marker only for a hanging transaction, which a healthy cluster never has. */
    @Test
    void aPartitionAcceptsOurClientsAbortMarker(Clients clients) throws Exception {
        String name = "txn-marker";
        io.flotilla.client.TopicPartition partition = new io.flotilla.client.TopicPartition(name, 0);
        clients.createTopic(name, 1);
        try (KafkaProducer<String, String> producer = producer(clients, name);
                KafkaClient client = KafkaClient.connect(clients.bootstrap(), Await.SOON.toMillis())) {
            begin(producer, name, "open");
            Transactions transactions = new Transactions(client);
            transactions.writeAbortMarker(
                    partition, transactions.open(partition).get(0));
            assertReleasedAtOnce(clients, name);
        }
    }

    /** Does not wait, because the transaction's timeout would release the partition too. */
    private static void assertReleasedAtOnce(Clients clients, String topic) throws Exception {
        try (KafkaClient client = KafkaClient.connect(clients.bootstrap(), Await.SOON.toMillis())) {
            assertThat(new Transactions(client).open(new io.flotilla.client.TopicPartition(topic, 0)))
                    .isEmpty();
        }
        assertThat(CommittedReader.values(clients, topic)).isEmpty();
    }

    private static String kafkaTransactions(Clients clients, String... words) {
        return KafkaTools.tool("org.apache.kafka.tools.TransactionsCommand")
                .and("--bootstrap-server", clients.bootstrap())
                .and(words)
                .run()
                .orFail()
                .output();
    }

    private static String flotilla(Clients clients, String... words) {
        return new Cli(clients).out(String.join(" ", words));
    }
}
