package io.flotilla.itests.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Background;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.CommittedReader;
import io.flotilla.itests.harness.ExactCounter;
import io.flotilla.itests.harness.KafkaTools;
import io.flotilla.itests.harness.ProcessCluster;
import io.flotilla.itests.harness.Program;
import io.flotilla.itests.harness.TestDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Kafka Streams, Flink and Kafka's TransactionalMessageCopier share a cluster whose brokers are killed in turn and all at once. Then
 * Flink and the copier are killed too, and restarted. A {@code read_committed} consumer follows their output throughout and must
 * see each result exactly once.
 */
@Tag("full")
final class ExactlyOnceTest {
    private static final String INPUT = "input";
    private static final String BACKLOG = "backlog";
    private static final String STREAMS = "streams";
    private static final String FLINK = "flink";
    private static final String COPIER = "copier";

    /** The copier stops at the end that its input had when it started, so that input must outlast the faults. */
    private static final int BACKLOG_RECORDS = 50_000;

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final Path directory = TestDirectory.empty("exactly-once");
    private final Path checkpoints = directory.resolve("checkpoints");

    @Test
    void outputIsExactAlthoughBrokersAndClientsAreKilled() throws Exception {
        Command flinkJob = Program.of("flink", "io.flotilla.programs.FlinkCopy");
        try (ProcessCluster cluster =
                ProcessCluster.start(3, directory, Map.of("transaction.state.log.num.partitions", "5"))) {
            Clients clients = new Clients(cluster.bootstrap());
            for (String topic : List.of(INPUT, BACKLOG, STREAMS, FLINK, COPIER)) {
                clients.createTopic(topic, 3);
            }
            clients.produce(new TopicPartition(BACKLOG, 0), Clients.numbered("", BACKLOG_RECORDS));
            Command flinkCommand = flinkJob.and(clients.bootstrap(), INPUT, FLINK, checkpoints.toString());
            try (Background flink = new Background(flinkCommand, directory.resolve("flink.log"));
                    Background copier = new Background(copier(clients, 3), directory.resolve("copier.log"));
                    ExactCounter streams = new ExactCounter(clients, INPUT, STREAMS);
                    KafkaProducer<String, String> producer = clients.producer(Map.of());
                    CommittedReader reader = new CommittedReader(clients, STREAMS, FLINK, COPIER)) {
                Workloads workloads = new Workloads(flink, copier, streams, producer, reader);
                workloads.awaitProgress("after the start");
                killBrokers(cluster, workloads);

                flink.kill();
                copier.kill();
                // The copier asks for its offsets before initTransactions, so it would wait for the open transaction to
                // time out.
                try (Admin admin = clients.admin()) {
                    Clients.get(admin.fenceProducers(List.of(COPIER)).all());
                }
                flink.start(flinkCommand.and(latestCheckpoint().toString()));
                copier.start(copier(clients, 2000));
                workloads.awaitProgress("after Flink and the copier were restarted");
                workloads.assertExactOutput();
            }
            cluster.assertNoLeaksAndNoErrors();
        }
    }

    private static void killBrokers(ProcessCluster cluster, Workloads workloads) throws Exception {
        for (int id = 1; id <= 3; id++) {
            cluster.kill(id);
            workloads.awaitProgress("without broker " + id);
            cluster.startBroker(id);
            cluster.awaitReady();
            workloads.awaitProgress("after broker " + id + " returned");
        }
        for (int id = 1; id <= 3; id++) {
            cluster.kill(id);
        }
        for (int id = 1; id <= 3; id++) {
            cluster.startBroker(id);
        }
        cluster.awaitReady();
        workloads.awaitProgress("after all brokers were killed");
    }

    /** It aborts one transaction in three and copies those records again. */
    private static Command copier(Clients clients, int transactionSize) {
        return KafkaTools.tool("org.apache.kafka.tools.TransactionalMessageCopier")
                .and("--broker-list", clients.bootstrap(), "--transactional-id", COPIER, "--consumer-group", COPIER)
                .and("--input-topic", BACKLOG, "--input-partition", "0", "--output-topic", COPIER)
                .and("--transaction-size", String.valueOf(transactionSize), "--enable-random-aborts");
    }

    /** A checkpoint is complete once {@code JOB/chk-N/_metadata} exists. */
    private Path latestCheckpoint() throws IOException {
        try (Stream<Path> files = Files.walk(checkpoints)) {
            return files.filter(file -> file.endsWith("_metadata"))
                    .map(Path::getParent)
                    .max(Comparator.comparingLong(checkpoint ->
                            Long.parseLong(checkpoint.getFileName().toString().substring("chk-".length()))))
                    .orElseThrow();
        }
    }

    /** The three applications, the producer that feeds Streams and Flink, and the reader of their output. */
    private static final class Workloads {
        private static final int RECORDS_PER_POLL = 5;

        private final Background flink;
        private final Background copier;
        private final ExactCounter streams;
        private final KafkaProducer<String, String> producer;
        private final CommittedReader reader;
        private final List<Future<RecordMetadata>> sent = new ArrayList<>();

        Workloads(
                Background flink,
                Background copier,
                ExactCounter streams,
                KafkaProducer<String, String> producer,
                CommittedReader reader) {
            this.flink = flink;
            this.copier = copier;
            this.streams = streams;
            this.producer = producer;
            this.reader = reader;
        }

        /** Keeps sending until each application has committed new work. The next fault therefore meets open transactions. */
        void awaitProgress(String when) {
            int before = sent.size();
            int copied = Math.min(count(COPIER) + 20, BACKLOG_RECORDS);
            await(when, () -> {
                for (int i = 0; i < RECORDS_PER_POLL; i++) {
                    int number = sent.size();
                    sent.add(producer.send(new ProducerRecord<>(INPUT, number % 3, null, String.valueOf(number))));
                }
                return count(STREAMS) > before && count(FLINK) > before && count(COPIER) >= copied;
            });
        }

        void assertExactOutput() throws Exception {
            for (Future<RecordMetadata> record : sent) {
                record.get();
            }
            await(
                    "up to the input's end",
                    () -> count(STREAMS) >= sent.size()
                            && count(FLINK) >= sent.size()
                            && count(COPIER) >= BACKLOG_RECORDS);
            reader.readToEnd();
            ExactCounter.assertExact(reader.records(STREAMS), sent.size());
            assertEachOnce(FLINK, sent.size());
            assertEachOnce(COPIER, BACKLOG_RECORDS);
        }

        private void assertEachOnce(String topic, int count) {
            Set<String> missing = new HashSet<>(List.of(Clients.numbered("", count)));
            List<String> surplus = Clients.values(reader.records(topic)).stream()
                    .filter(value -> !missing.remove(value))
                    .toList();
            assertThat(surplus).as("duplicates in " + topic).isEmpty();
            assertThat(missing).as("missing in " + topic).isEmpty();
        }

        private void await(String when, BooleanSupplier condition) {
            Await.until(
                    PATIENCE,
                    () -> "output %s; of %d records, Streams has %d and Flink %d; the copier has %d"
                            .formatted(when, sent.size(), count(STREAMS), count(FLINK), count(COPIER)),
                    () -> {
                        flink.assertNotFailed();
                        copier.assertNotFailed();
                        streams.assertNotFailed();
                        reader.poll();
                        return condition.getAsBoolean();
                    });
        }

        private int count(String topic) {
            return reader.records(topic).size();
        }
    }
}
