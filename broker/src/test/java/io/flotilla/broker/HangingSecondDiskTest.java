package io.flotilla.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.features.OptionalComponents;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.net.RealEnvironment;
import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.replica.Rules;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.WrappedFileHandle;
import io.flotilla.log.fs.WrappedFileSystem;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.testing.Await;
import io.flotilla.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** A disk that hangs takes none of the threads that the broker's other disk needs, even if there is only one of each kind. */
class HangingSecondDiskTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final Disks disks = new Disks();

    @Test
    void theOtherDiskStillCommitsAndIsMonitored() throws IOException, StartException {
        String address = FreePorts.address();
        BrokerConfig config = BrokerConfig.of(Map.of(
                "node.id", "1", "listeners", "PLAINTEXT://" + address, "log.dirs", "/one,/two", "num.io.threads", "1"));
        Metrics metrics = new Metrics();
        RealEnvironment real = RealEnvironment.open(config, disks, metrics);
        Broker broker =
                Broker.start(config, real.environment(), metrics, Rules.ALL, OptionalComponents.NONE, real::close);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address));
                KafkaProducer<String, String> stuck = producer(address);
                KafkaProducer<String, String> bystander = producer(address)) {
            assertThat(admin.createTopics(List.of(new NewTopic("t", 4, (short) 1)))
                            .all())
                    .succeedsWithin(PATIENCE);
            for (int partition = 0; partition < 4; partition++) {
                assertThat(send(stuck, partition)).succeedsWithin(PATIENCE);
            }
            Future<RecordMetadata> waiting;
            try {
                disks.hanging = true;
                waiting = send(stuck, partitionIn(broker, "/two"));
                Await.until("a sync hangs", () -> disks.hangingSyncs.get() > 0);
                assertThat(send(bystander, partitionIn(broker, "/one"))).succeedsWithin(PATIENCE);

                Await.until("a check of the free space hangs", () -> disks.hangingChecks.get() > 0);
                int checks = disks.completedChecks.get();
                Await.until("the other disk is checked again", () -> disks.completedChecks.get() > checks);
                assertThat(CompletableFuture.runAsync(
                                () -> {}, real.environment().scheduler().blocking()))
                        .as("the threads of logins, compaction and TLS")
                        .succeedsWithin(PATIENCE);
                assertThat(waiting).isNotDone();
            } finally {
                disks.resumed.complete(null);
            }
            assertThat(waiting).succeedsWithin(PATIENCE);
        } finally {
            broker.shutdown();
        }
    }

    private static KafkaProducer<String, String> producer(String address) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", address, "enable.idempotence", false),
                new StringSerializer(),
                new StringSerializer());
    }

    private static Future<RecordMetadata> send(KafkaProducer<String, String> producer, int partition) {
        return producer.send(new ProducerRecord<>("t", partition, null, "value"));
    }

    private static int partitionIn(Broker broker, String directory) {
        return broker.replicas().all().stream()
                .filter(replica -> replica.name().startsWith("t-")
                        && replica.directory().path().startsWith(directory))
                .map(Replica::id)
                .findFirst()
                .orElseThrow()
                .partition();
    }

    private static final class Disks extends WrappedFileSystem {
        final CompletableFuture<Void> resumed = new CompletableFuture<>();
        final AtomicInteger hangingSyncs = new AtomicInteger();
        final AtomicInteger hangingChecks = new AtomicInteger();
        final AtomicInteger completedChecks = new AtomicInteger();
        volatile boolean hanging;

        Disks() {
            super(new MemoryFileSystem());
        }

        @Override
        public FileHandle open(Path file, Access access) throws IOException {
            return new WrappedFileHandle(files.open(file, access)) {
                @Override
                public void sync() throws IOException {
                    mayHang(file, hangingSyncs);
                    handle.sync();
                }
            };
        }

        @Override
        public long freeSpace(Path path) throws IOException {
            mayHang(path, hangingChecks);
            completedChecks.incrementAndGet();
            return files.freeSpace(path);
        }

        private void mayHang(Path path, AtomicInteger count) {
            if (hanging && path.startsWith("/two")) {
                count.incrementAndGet();
                resumed.join();
            }
        }
    }
}
