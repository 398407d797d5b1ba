package io.flotilla.itests.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.CommittedReader;
import io.flotilla.itests.harness.InstalledClients;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.SharedCluster;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** kafkajs, an implementation of its own in JavaScript. Installed once into {@code target/clients}, as the build script does, too. */
@Tag("ci")
@ExtendWith(SharedCluster.class)
final class KafkaJsTest {
    @BeforeAll
    static void isInstalled() throws IOException {
        InstalledClients.assumeKafkaJs();
    }

    @Test
    void createsATopic(Clients clients) {
        assertThat(node(clients, "create", "kafkajs-created", "3").output().strip())
                .isEqualTo("true");
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip"})
    void producesAndConsumes(String compression, Clients clients) throws Exception {
        String topic = "kafkajs-" + compression;
        clients.createTopic(topic, 2);
        String[] values = Clients.numbered("value", 300);
        node(clients, "produce", topic, "300", compression);
        assertThat(Clients.values(clients.consume(topic, 300))).containsExactlyInAnyOrder(values);
        assertThat(node(clients, "group", topic, "300", topic).lines()).containsExactlyInAnyOrder(values);
    }

    @Test
    void aGroupGoesOnWhereItStopped(Clients clients) throws Exception {
        clients.createTopic("kafkajs-group", 1);
        clients.produce(new TopicPartition("kafkajs-group", 0), Clients.numbered("value", 10));
        List<String> first =
                node(clients, "group", "kafkajs-group", "6", "kafkajs-group").lines();
        List<String> second =
                node(clients, "group", "kafkajs-group", "4", "kafkajs-group").lines();
        assertThat(first).containsExactly(Clients.numbered("value", 6));
        assertThat(second).containsExactly("value6", "value7", "value8", "value9");
        assertThat(node(clients, "offsets", "kafkajs-group").output().strip()).isEqualTo("0 0 10");
    }

    /** On a new cluster, which has no offsets topic when the first offsets arrive. */
    @Test
    void commitsAndAbortsTransactionsWithOffsets() throws Exception {
        Map<String, String> small = Map.of("transaction.state.log.num.partitions", "1");
        try (ProcessCluster cluster = ProcessCluster.start(1, TestDirectory.empty("kafkajs-transactions"), small)) {
            Clients clients = new Clients(cluster.bootstrap());
            String name = "kafkajs-transactions";
            node(clients, "transactions", name);
            assertThat(CommittedReader.values(clients, name)).containsExactly("first", "second", "last");
            assertThat(node(clients, "group", name, "2", name).lines())
                    .as("from the committed offset on, without the aborted record")
                    .containsExactly("second", "last");
        }
    }

    static Command.Result node(Clients clients, String... words) {
        return Command.of("node", "kafkajs_client.js", clients.bootstrap())
                .and(words)
                .in(InstalledClients.KAFKAJS_HOME)
                .run()
                .orFail();
    }
}
