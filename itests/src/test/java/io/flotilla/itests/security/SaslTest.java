package io.flotilla.itests.security;

import static io.flotilla.itests.harness.SaslBroker.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.InstalledClients;
import io.flotilla.itests.harness.KafkaTools;
import io.flotilla.itests.harness.SaslBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real clients log in with passwords over SASL_SSL. */
@Tag("ci")
final class SaslTest {
    private static SaslBroker broker;

    @BeforeAll
    static void start() throws Exception {
        broker = new SaslBroker(
                "sasl",
                Map.of(
                        "sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
                        "group.initial.rebalance.delay.ms", "0",
                        "offsets.topic.num.partitions", "1"));
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"})
    void javaAndKcatProduceAndConsume(String mechanism) throws Exception {
        InstalledClients.assumeKcat();
        String topic = broker.createTopic("java-" + mechanism);
        Clients clients = broker.clients(mechanism, "admin", PASSWORD);
        Command kcat =
                broker.kcat(mechanism).and("-X", "sasl.username=admin", "-X", "sasl.password=" + PASSWORD, "-t", topic);

        clients.produce(new TopicPartition(topic, 0), "java");
        kcat.and("-P").reading(List.of("kcat")).run().orFail();

        assertThat(Clients.values(clients.consume(topic, 2))).containsExactly("java", "kcat");
        assertThat(kcat.and("-C", "-c", "2", "-q").run().orFail().lines()).containsExactly("java", "kcat");
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"})
    void kafkaPythonAndKafkaJsProduceAndConsume(String mechanism) throws Exception {
        InstalledClients.assumeKafkaPython();
        InstalledClients.assumeKafkaJs();
        Command python = broker.python(broker.createTopic("python-" + mechanism), mechanism, PASSWORD);
        Command node = broker.node(broker.createTopic("node-" + mechanism), mechanism, PASSWORD);

        assertThat(python.run().orFail().lines()).containsExactly("from python");
        assertThat(node.run().orFail().lines()).containsExactly("from kafkajs");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-512"})
    void aWrongPasswordAndAnUnknownUserGetTheSameErrorAndAreAudited(String mechanism) {
        assertRefused(broker.clients(mechanism, "admin", "guess-s3cret"));
        assertRefused(broker.clients(mechanism, "nobody", PASSWORD));

        Await.untilAsserted(() -> assertThat(broker.data.resolve("audit.jsonl"))
                .content()
                .containsPattern(mechanism + ".*admin.*wrong password")
                .containsPattern(mechanism + ".*nobody.*unknown user")
                .doesNotContain("s3cret"));
    }

    @Test
    void aClientReauthenticatesWhileItProduces() throws Exception {
        try (SaslBroker brief = new SaslBroker("sasl-reauth", Map.of("connections.max.reauth.ms", "500"));
                KafkaProducer<String, String> producer =
                        brief.clients("SCRAM-SHA-256", "admin", PASSWORD).producer(Map.of())) {
            String topic = brief.createTopic("reauth");
            Await.until("two re-authentications", () -> {
                producer.send(new ProducerRecord<>(topic, "value")).get();
                return producer.metrics().entrySet().stream()
                        .anyMatch(metric -> metric.getKey().name().equals("successful-reauthentication-total")
                                && (double) metric.getValue().metricValue() >= 2);
            });
        }
    }

    @Tag("full")
    @Test
    void kafkaConfigsManagesUsersWhichSurviveARestartAndStayOutOfDumps() throws Exception {
        Path file = broker.data.resolveSibling("sasl-admin.properties");
        Files.write(
                file,
                SaslBroker.login("SCRAM-SHA-512", "admin", PASSWORD).entrySet().stream()
                        .map(entry -> entry.getKey() + "="
                                + entry.getValue().toString().replace("\n", "\\n"))
                        .toList());
        Command bob = KafkaTools.tool("org.apache.kafka.tools.ConfigCommand")
                .and("--bootstrap-server", broker.bootstrap, "--command-config", file.toString())
                .and("--entity-type", "users", "--entity-name", "bob");

        bob.and("--alter", "--add-config", "SCRAM-SHA-256=[iterations=8192,password=b0b],SCRAM-SHA-512=[password=b0b]")
                .run()
                .orFail();
        bob.and("--alter", "--delete-config", "SCRAM-SHA-512").run().orFail();
        broker.close();
        broker.start();

        assertThat(bob.and("--describe").run().orFail().output())
                .contains("SCRAM-SHA-256=iterations=8192")
                .doesNotContain("SCRAM-SHA-512");
        assertRefused(broker.clients("SCRAM-SHA-512", "bob", "b0b"));
        try (Admin admin = broker.clients("SCRAM-SHA-256", "bob", "b0b").admin()) {
            assertThatThrownBy(() ->
                            Clients.get(admin.describeUserScramCredentials().all()))
                    .hasStackTraceContaining("ClusterAuthorizationException");
        }
        assertThat(KafkaTools.tool("io.flotilla.broker.cli.Flotilla")
                        .and(
                                "log",
                                "dump",
                                "--records",
                                broker.data.resolve("__cluster_metadata-0").toString())
                        .run()
                        .orFail()
                        .lines())
                .filteredOn(line -> line.matches(".*keyBase64: AC[MU]=.*"))
                .hasSize(5)
                .allMatch(line -> line.endsWith("value: [hidden]"));
    }

    private static void assertRefused(Clients clients) {
        assertThatThrownBy(() -> clients.consume("any", 1))
                .isInstanceOf(SaslAuthenticationException.class)
                .hasMessage("Authentication failed: Invalid username or password");
    }
}
