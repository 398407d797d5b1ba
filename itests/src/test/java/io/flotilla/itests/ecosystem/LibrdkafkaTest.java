package io.flotilla.itests.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.harness.Account;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.SecuredCluster;
import io.flotilla.itests.harness.SharedCluster;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A current librdkafka, through confluent-kafka for Python. kcat's is too old for the consumer group protocol. */
@Tag("full")
@ExtendWith({SharedCluster.class, SecuredCluster.Shared.class})
final class LibrdkafkaTest {
    private static final String PYTHON = System.getenv().getOrDefault("FLOTILLA_CONFLUENT_PYTHON", "python3");
    private static final String IS_CURRENT = "import confluent_kafka as k; assert k.libversion()[1] >= 0x020c0000";
    private static final String CONSUME = """
            import sys
            from confluent_kafka import Consumer

            bootstrap, subscription, count = sys.argv[1:]
            consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "librdkafka", "group.protocol": "consumer",
                                 "auto.offset.reset": "earliest", "enable.auto.commit": False})
            consumer.subscribe([subscription])
            for _ in range(int(count)):
                record = consumer.poll(60)
                assert record and not record.error(), record and record.error()
                print(record.value().decode())
                consumer.commit(record, asynchronous=False)
            consumer.close()
            """;

    @BeforeAll
    static void isInstalled() {
        assumeTrue(
                Command.of(PYTHON, "-c", IS_CURRENT).works(),
                "confluent-kafka 2.12 or newer is not installed; set FLOTILLA_CONFLUENT_PYTHON to a Python that has it");
    }

    @Test
    void copiesATopicInTransactions(SecuredCluster cluster) throws Exception {
        Account user = cluster.createUser("python");
        TransactionalCopy.verify(
                user,
                Command.of(PYTHON, "src/test/resources/clients/confluent_kafka_copy.py")
                        .and(user.arguments()));
    }

    @Test
    void consumesWithTheConsumerProtocolAndGoesOnWhereItStopped(Clients clients) throws Exception {
        clients.createTopic("librdkafka-orders", 2);
        clients.produce(new TopicPartition("librdkafka-orders", 1), "a", "b", "c");

        assertThat(consume(clients, "librdkafka-orders", 2)).containsExactly("a", "b");
        assertThat(consume(clients, "^librdkafka-.*", 1)).containsExactly("c");
        assertThat(new Cli(clients).out("group list --type consumer")).containsPattern("librdkafka +Empty");
    }

    private static List<String> consume(Clients clients, String subscription, int count) {
        return Command.of(PYTHON, "-c", CONSUME, clients.bootstrap(), subscription, Integer.toString(count))
                .run()
                .orFail()
                .lines();
    }
}
