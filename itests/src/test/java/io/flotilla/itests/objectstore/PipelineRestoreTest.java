package io.flotilla.itests.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Cli;
import io.flotilla.itests.harness.Clients;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three brokers are destroyed while two applications copy their input, one in a consumer group and one in a share group. */
@Tag("ci")
@SuppressWarnings("FutureReturnValueIgnored") // A failed send shows as a missing output.
final class PipelineRestoreTest {
    private static final List<String> OUTPUTS = List.of("by-consumer", "by-worker");

    private SavedClusters clusters;

    @BeforeEach
    void prepare(@TempDir Path store) {
        clusters = new SavedClusters(store);
    }

    @AfterEach
    void stop() {
        clusters.close();
    }

    @Test
    void everyRestoredInputGetsItsOutput() throws Exception {
        Cli lost = clusters.start(3, Map.of());
        lost.out("topic create input -p 2");
        lost.out("topic create by-consumer -p 1");
        lost.out("topic create by-worker -p 1 -c remote.storage.enable=true");
        lost.out("group seek workers --create share --topic input --to-offset 0");
        Cli fresh = clusters.start(1, Map.of());
        destroyUnderLoad(lost, fresh);

        assertThat(fresh.run("cluster restore -r 1 --newest-offsets").orFail().errors())
                .doesNotContain("repeats");
        fresh.out("cluster restore -r 1 --yes");
        Clients clients = new Clients(fresh.bootstrap());
        List<String> inputs = Clients.values(clients.consumeAll("input"));
        OUTPUTS.forEach(output -> assertThat(clients.consumeAll(output)).hasSizeLessThan(inputs.size()));
        try (Pipeline pipeline = new Pipeline(clients)) {
            Await.untilAsserted(() -> {
                pipeline.process();
                OUTPUTS.forEach(output -> assertThat(Clients.values(clients.consumeAll(output)))
                        .containsAll(inputs)
                        .containsOnlyOnce("0"));
            });
        }
    }

    /** An open transaction holds the outputs' backups back, while the input and the offsets still reach the store. */
    private void destroyUnderLoad(Cli lost, Cli observer) throws Exception {
        Clients clients = new Clients(lost.bootstrap());
        try (Pipeline pipeline = new Pipeline(clients);
                var slow = clients.producer(Map.of("transactional.id", "slow"))) {
            pipeline.feed();
            Await.until("both groups have worked", () -> pipeline.process() == 2 * pipeline.inputs);
            Backup.await(lost);
            slow.initTransactions();
            slow.beginTransaction();
            OUTPUTS.forEach(output -> slow.send(new ProducerRecord<>(output, "open")));
            slow.flush();
            Await.untilAsserted(() -> {
                pipeline.feed();
                pipeline.process();
                assertThat(observer.run("cluster restore -r 1").errors())
                        .contains("group copiers repeats", "group workers repeats");
            });
            pipeline.feed();
            clusters.destroy(lost);
            slow.close(Duration.ZERO);
        }
    }

    private static final class Pipeline implements AutoCloseable {
        private static final Duration POLL = Duration.ofMillis(100);

        private final KafkaProducer<String, String> producer;
        private final KafkaConsumer<String, String> consumer;
        private final KafkaShareConsumer<String, String> worker;
        private int inputs;
        private int outputs;

        Pipeline(Clients clients) {
            producer = clients.producer(Map.of());
            consumer = clients.consumer(
                    Map.of("group.id", "copiers", "enable.auto.commit", false, "auto.offset.reset", "earliest"));
            consumer.subscribe(List.of("input"));
            worker = new KafkaShareConsumer<>(
                    Map.of("bootstrap.servers", clients.bootstrap(), "group.id", "workers"),
                    new StringDeserializer(),
                    new StringDeserializer());
            worker.subscribe(List.of("input"));
        }

        void feed() {
            for (int i = 0; i < 50; i++) {
                producer.send(new ProducerRecord<>("input", i % 2, null, String.valueOf(inputs++)));
            }
        }

        /** Returns the number of outputs so far. */
        int process() {
            write("by-consumer", consumer.poll(POLL));
            consumer.commitSync();
            write("by-worker", worker.poll(POLL));
            worker.commitSync();
            return outputs;
        }

        private void write(String output, ConsumerRecords<String, String> records) {
            records.forEach(record -> producer.send(new ProducerRecord<>(output, record.value())));
            producer.flush();
            outputs += records.count();
        }

        @Override
        public void close() {
            producer.close(Duration.ZERO);
            consumer.close(CloseOptions.timeout(Duration.ZERO));
            worker.close(Duration.ZERO);
        }
    }
}
