package io.flotilla.itests.ecosystem;

import static io.flotilla.itests.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.SharedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.Measurable;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The metrics of real clients arrive in {@code /metrics}. Each subscription matches only its own test's client. */
@Tag("full")
@ExtendWith(SharedCluster.class)
final class ClientMetricsTest {
    private static final String PYTHON = System.getenv().getOrDefault("FLOTILLA_CONFLUENT_PYTHON", "python3");

    private static final String PRODUCE = """
            import sys, time
            from confluent_kafka import Producer
            producer = Producer({"bootstrap.servers": sys.argv[1], "client.id": "metered-python"})
            for _ in range(30):
                producer.produce("metered-python", "value")
                assert producer.flush(60) == 0
                time.sleep(0.1)
            """;

    @Test
    void aJavaProducerCountsItsRecordsUntilTheSubscriptionEnds(ProcessCluster cluster, Clients clients)
            throws Exception {
        Cli cli = new Cli(clients);
        clients.createTopic("metered-java", 1);
        subscribe(cluster, "java --metrics org.apache.kafka.producer. --match client_id=metered-java");
        assertThat(cli.out("client subscription list"))
                .containsPattern("java +org.apache.kafka.producer. +200 +client_id=metered-java");
        assertThat(cli.failure("client subscription create java --metrics *")).contains("already exists");

        try (KafkaProducer<String, String> producer = clients.producer(Map.of("client.id", "metered-java"))) {
            for (int sent = 1; sent <= 3; sent++) {
                producer.send(new ProducerRecord<>("metered-java", "value")).get();
                double expected = sent;
                Await.untilAsserted(() -> assertThat(
                                series(cluster, "kafka_client_producer_record_send_total{client_id=\"metered-java\"")
                                        .stream()
                                        .mapToDouble(line -> Double.parseDouble(line.replaceFirst(".* ", "")))
                                        .sum())
                        .isEqualTo(expected));
            }
            assertThat(series(cluster, "kafka_client_producer_topic_record_send_total{"))
                    .anyMatch(line -> line.contains("topic=\"metered-java\"")
                            && line.contains(producer.clientInstanceId(Duration.ofSeconds(30))
                                    .toString()));
            var listed = cli.json("client list --search metered-java");
            assertThat(listed.findValuesAsText("software")).containsExactly("apache-kafka-java");
            assertThat(listed.at("/0/pushesMetrics").asBoolean()).isTrue();
            assertThat(listed.at("/0/sentBytes").asLong()).isPositive();
            assertThat(listed.at("/0/receivedBytes").asLong()).isPositive();

            cli.out("client subscription delete java");
            Await.untilAsserted(() ->
                    assertThat(series(cluster, "kafka_client_")).noneMatch(line -> line.contains("metered-java")));
        }
        Await.untilAsserted(
                () -> assertThat(cli.json("client list --search metered-java")).isEmpty());
        assertThat(cli.failure("client subscription delete java")).contains("does not exist");
    }

    @Test
    void librdkafkaPushesToo(ProcessCluster cluster, Clients clients) throws Exception {
        assumeTrue(
                Command.of(PYTHON, "-c", "import confluent_kafka as k; assert k.libversion()[1] >= 0x02050000")
                        .works(),
                "confluent-kafka 2.5 or newer is not installed; set FLOTILLA_CONFLUENT_PYTHON to a Python that has it");
        clients.createTopic("metered-python", 1);
        subscribe(cluster, "python --metrics * --match client_id=metered-python");

        Await.untilAsserted(() -> {
            Command.of(PYTHON, "-c", PRODUCE, clients.bootstrap()).run().orFail();
            assertThat(series(cluster, "kafka_client_producer_connection_creation_total{client_id=\"metered-python\""))
                    .isNotEmpty();
            assertThat(series(cluster, "kafka_client_producer_node_request_latency_avg{client_id=\"metered-python\""))
                    .anyMatch(line -> line.contains("node_id="));
        });
        new Cli(clients).out("client subscription delete python");
    }

    @Test
    void promtoolParsesWhateverAClientCallsItsMetrics(ProcessCluster cluster, Clients clients) throws Exception {
        assumeTrue(Command.of("promtool", "--version").works(), "promtool is not installed");
        subscribe(cluster, "odd --metrics * --match client_id=odd(?s:.*)");
        List<String> texts = List.of(
                "x",
                "x-total",
                "x-count",
                "X",
                "1 2",
                "\"} 1\n# TYPE up gauge",
                "\\",
                "\0\r",
                "\uD83D\uDEA2",
                "__name__",
                "le");

        try (KafkaProducer<String, String> producer = clients.producer(Map.of("client.id", "odd\"\n\\"))) {
            for (String text : texts) {
                MetricName name = new MetricName(text, "odd", "", Map.of(text, text));
                Measurable value = (config, now) -> text.length() == 1 ? Double.NaN : Double.NEGATIVE_INFINITY;
                producer.registerMetricForSubscription(
                        new KafkaMetric(this, name, value, new MetricConfig(), Time.SYSTEM));
            }
            Await.untilAsserted(
                    () -> assertThat(series(cluster, "kafka_client_odd_")).hasSizeGreaterThan(8));
        }

        for (int id = 1; id <= cluster.brokers(); id++) {
            Command.Result result = Command.of("promtool", "check", "metrics")
                    .reading(cluster.scrape(id).lines().toList())
                    .run();
            // 3 stands for advice on names, such as units; 1 for text that does not parse.
            assertThat(result.exit()).as(result.errors()).isIn(0, 3);
        }
        new Cli(clients).out("client subscription delete odd");
    }

    @Test
    void kafkasAdminClientManagesSubscriptions(Clients clients) throws Exception {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "by-admin");
        try (Admin admin = clients.admin()) {
            alter(admin, resource, "match", "client_id=a, client_source_port=1", AlterConfigOp.OpType.SET);
            assertThatThrownBy(() -> alter(admin, resource, "interval.ms", "99", AlterConfigOp.OpType.SET))
                    .isInstanceOf(InvalidRequestException.class);

            Await.untilAsserted(() -> {
                assertThat(get(admin.listConfigResources(Set.of(resource.type()), new ListConfigResourcesOptions())
                                .all()))
                        .contains(resource);
                assertThat(get(admin.describeConfigs(List.of(resource)).all())
                                .get(resource)
                                .entries())
                        .extracting(entry -> entry.name() + "=" + entry.value() + " " + entry.source())
                        .containsExactlyInAnyOrder(
                                "interval.ms=300000 DEFAULT_CONFIG",
                                "metrics= DEFAULT_CONFIG",
                                "match=client_id=a,client_source_port=1 DYNAMIC_CLIENT_METRICS_CONFIG");
            });
            alter(admin, resource, "match", "", AlterConfigOp.OpType.DELETE);
        }
    }

    private static void alter(
            Admin admin, ConfigResource resource, String name, String value, AlterConfigOp.OpType type)
            throws Exception {
        get(admin.incrementalAlterConfigs(
                        Map.of(resource, List.of(new AlterConfigOp(new ConfigEntry(name, value), type))))
                .all());
    }

    /** Waits for every broker: one that does not know the subscription would silence a client for five minutes. */
    private static void subscribe(ProcessCluster cluster, String arguments) {
        new Cli(cluster.bootstrap(), "").out("client subscription create " + arguments + " --interval-ms 200");
        String name = arguments.substring(0, arguments.indexOf(' '));
        for (int id = 1; id <= cluster.brokers(); id++) {
            Cli broker = new Cli("127.0.0.1:" + cluster.port(id), "");
            Await.untilAsserted(
                    () -> assertThat(broker.json("client subscription list").findValuesAsText("name"))
                            .contains(name));
        }
    }

    private static List<String> series(ProcessCluster cluster, String prefix) {
        return IntStream.rangeClosed(1, cluster.brokers())
                .mapToObj(cluster::scrape)
                .flatMap(String::lines)
                .filter(line -> line.startsWith(prefix))
                .toList();
    }
}
