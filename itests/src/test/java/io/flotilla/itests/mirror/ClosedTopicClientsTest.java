package io.flotilla.itests.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Background;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Program;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.ErrorHandlerContext;
import org.apache.kafka.streams.errors.ProductionExceptionHandler;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real clients keep their records while a topic is closed, and write each once and in order when it opens. */
@NullMarked
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ClosedTopicClientsTest {
    private static final List<String> VALUES = List.of(Clients.numbered("order", 100));
    private static final int RETRIES = 3;

    private final Path directory = TestDirectory.empty("closed-topic");
    private final ProcessCluster cluster =
            ProcessCluster.start(1, directory, Map.of("transaction.state.log.num.partitions", "1"));
    private final Clients clients = new Clients(cluster.bootstrap());
    private final Cli cli = new Cli(clients);

    @AfterAll
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "idempotent", "transactional"})
    void aJavaProducerKeepsItsRecords(String kind) throws Exception {
        createClosed(kind);
        Map<String, Object> settings = switch (kind) {
            case "plain" -> Map.of("enable.idempotence", false, "max.in.flight.requests.per.connection", 1);
            case "transactional" -> Map.of("transactional.id", kind);
            default -> Map.of();
        };
        try (KafkaProducer<String, String> producer =
                clients.plus("batch.size", 200).producer(settings)) {
            boolean transactional = settings.containsKey("transactional.id");
            if (transactional) {
                producer.initTransactions();
                producer.beginTransaction();
            }
            var sent = VALUES.stream()
                    .map(value -> producer.send(new ProducerRecord<>(kind, value)))
                    .toList();
            Await.until("the producer retries", () -> retries(producer.metrics()) >= RETRIES);
            reopen(kind);
            if (transactional) {
                producer.commitTransaction();
            }
            for (Future<?> future : sent) {
                future.get();
            }
        }
        assertArrived(kind);
    }

    @Test
    void aProducerThatGivesUpGetsARetriableErrorAndTheBrokerLogsWhy() throws IOException {
        createClosed("impatient");
        try (KafkaProducer<String, String> producer =
                clients.producer(Map.of("request.timeout.ms", 1_000, "delivery.timeout.ms", 2_000))) {
            Future<?> sent = producer.send(new ProducerRecord<>("impatient", "late"));
            assertThatThrownBy(sent::get).hasCauseInstanceOf(RetriableException.class);
        }
        assertThat(clients.consumeAll("impatient")).isEmpty();
        assertThat(cluster.log(1)).containsPattern("Refused a batch from .*127.0.0.1.*a standby has taken it over");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void librdkafkaKeepsItsRecords(boolean idempotent) throws IOException {
        assumeTrue(Command.of("kcat", "-V").works(), "kcat is not installed; on Debian: apt-get install kcat");
        String topic = "kcat-" + idempotent;
        createClosed(topic);
        Path log = directory.resolve(topic + ".log");
        Command kcat = Command.of("kcat", "-P", "-b", cluster.bootstrap(), "-t", topic, "-d", "msg")
                .and("-X", "enable.idempotence=" + idempotent, "-X", "max.in.flight=1")
                .and("-l", Files.write(directory.resolve(topic), VALUES).toString());
        try (Background _ = new Background(kcat, log)) {
            awaitRetries(log, "Not enough in-sync replicas");
            reopen(topic);
            assertArrived(topic);
        }
    }

    @Test
    void aConnectorThatSkipsBadRecordsKeepsItsInputAndLogsWhy() throws IOException {
        createClosed("connect");
        Path worker = Files.writeString(directory.resolve("worker.properties"), """
                bootstrap.servers=%s
                listeners=http://127.0.0.1:%d
                offset.storage.file.filename=%s
                plugin.discovery=service_load
                key.converter=org.apache.kafka.connect.storage.StringConverter
                value.converter=org.apache.kafka.connect.storage.StringConverter
                """.formatted(
                        cluster.bootstrap(), FreePorts.find(1)[0], directory.resolve("offsets")));
        Path source = Files.writeString(
                directory.resolve("source.properties"), """
                name=source
                connector.class=FileStreamSource
                file=%s
                topic=connect
                errors.tolerance=all
                """.formatted(Files.write(directory.resolve("input"), VALUES)));
        Command connect = Program.of("connect", "org.apache.kafka.connect.cli.ConnectStandalone")
                .and(worker.toString(), source.toString());
        Path log = directory.resolve("connect.log");
        try (Background _ = new Background(connect, log)) {
            awaitRetries(log, "a standby has taken it over");
            reopen("connect");
            assertArrived("connect");
        }
    }

    /** The retries outlast its delivery time-out, after which the task starts again at its committed offset. */
    @Test
    void aStreamsApplicationThatSkipsBadRecordsKeepsItsInput() {
        createClosed("output");
        cli.out("topic create input -p 1");
        cli.reading(String.join("\n", VALUES) + "\n").out("produce input");
        StreamsBuilder topology = new StreamsBuilder();
        topology.stream("input").to("output");
        StreamsConfig config = new StreamsConfig(Map.of(
                "application.id",
                "copy",
                "bootstrap.servers",
                cluster.bootstrap(),
                "state.dir",
                directory.resolve("state").toString(),
                "default.key.serde",
                Serdes.StringSerde.class,
                "default.value.serde",
                Serdes.StringSerde.class,
                "production.exception.handler",
                SkipBadRecords.class,
                "commit.interval.ms",
                100,
                "producer.request.timeout.ms",
                1_000,
                "producer.delivery.timeout.ms",
                2_000));
        try (KafkaStreams streams = new KafkaStreams(topology.build(), config)) {
            streams.start();
            Await.until("a record fails", SkipBadRecords.FAILED::isDone);
            reopen("output");
            Await.untilAsserted(() ->
                    assertThat(Clients.values(clients.consumeAll("output"))).containsAll(VALUES));
        }
    }

    /** Retries what Streams retries by default, and skips the rest. */
    public static final class SkipBadRecords implements ProductionExceptionHandler {
        static final CompletableFuture<Exception> FAILED = new CompletableFuture<>();

        @Override
        public Response handleError(ErrorHandlerContext context, ProducerRecord<byte[], byte[]> record, Exception e) {
            FAILED.complete(e);
            return e instanceof RetriableException ? Response.retry() : Response.resume();
        }

        @Override
        public void configure(Map<String, ?> configs) {}
    }

    private void createClosed(String topic) {
        cli.out("topic create " + topic + " -p 1 -c failover.closed=true");
    }

    private void reopen(String topic) {
        assertThat(clients.consumeAll(topic)).isEmpty();
        cli.out("mirror reopen --yes --topics " + topic);
    }

    private void assertArrived(String topic) {
        Clients committed = clients.plus("isolation.level", "read_committed");
        Await.untilAsserted(
                () -> assertThat(Clients.values(committed.consumeAll(topic))).isEqualTo(VALUES));
    }

    private static void awaitRetries(Path log, String cause) {
        Await.until(
                log + " shows retries after: " + cause,
                () -> Files.readAllLines(log).stream()
                                .filter(line -> line.contains(cause))
                                .count()
                        >= RETRIES);
    }

    private static double retries(Map<MetricName, ? extends Metric> metrics) {
        return metrics.values().stream()
                .filter(metric -> metric.metricName().name().equals("record-retry-total"))
                .mapToDouble(metric -> (double) metric.metricValue())
                .max()
                .orElse(0);
    }
}
