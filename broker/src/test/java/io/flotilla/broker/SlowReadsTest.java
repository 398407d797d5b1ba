package io.flotilla.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.features.OptionalComponents;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.net.RealEnvironment;
import io.flotilla.broker.replica.Rules;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** Clients can keep the threads that read from disks busy; commits do not need those. */
class SlowReadsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @Test
    void recordsAreAcknowledgedWhileEveryReadingThreadIsBusy() throws IOException, StartException {
        String address = FreePorts.address();
        BrokerConfig config = BrokerConfig.of(Map.of(
                "node.id", "1", "listeners", "PLAINTEXT://" + address, "log.dirs", "/data", "num.io.threads", "1"));
        Metrics metrics = new Metrics();
        RealEnvironment real = RealEnvironment.open(config, new MemoryFileSystem(), metrics);
        Broker broker =
                Broker.start(config, real.environment(), metrics, Rules.ALL, OptionalComponents.NONE, real::close);
        CompletableFuture<Void> readBegins = new CompletableFuture<>();
        CompletableFuture<Void> readEnds = new CompletableFuture<>();
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", address), new StringSerializer(), new StringSerializer())) {
            assertThat(broker.ready()).succeedsWithin(PATIENCE);
            assertThat(producer.send(new ProducerRecord<>("topic", "before"))).succeedsWithin(PATIENCE);
            real.environment().scheduler().blocking().execute(() -> {
                readBegins.complete(null);
                readEnds.join();
            });
            Await.until("the read has begun", readBegins::isDone);
            assertThat(producer.send(new ProducerRecord<>("topic", "during"))).succeedsWithin(PATIENCE);
        } finally {
            readEnds.complete(null);
            broker.shutdown();
        }
    }
}
