package io.flotilla.itests.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Background;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.Command;
import io.flotilla.itests.harness.InstalledClients;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.testkit.FlotillaCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Java's consumer, with both group protocols, and librdkafka read from a follower that fails and recovers. */
@Tag("ci")
final class FollowerReadsTest {
    private static final String TOPIC = "orders";
    private static final int FOLLOWER = 3;
    private static final String RACK = "rack" + FOLLOWER;

    /** Far below the five minutes after which clients leave a follower by themselves. */
    private static final Duration LIMIT = Duration.ofSeconds(40);

    private final List<String> written = new ArrayList<>();
    private final List<Reader> readers = new ArrayList<>();

    private interface Reader extends AutoCloseable {
        /** All values so far. */
        List<String> poll() throws IOException;

        boolean isOnFollower() throws IOException;

        @Override
        void close();
    }

    @Test
    void consumersLeaveAFollowerThatStopsOrIsFullAndReturnToIt() throws Exception {
        InstalledClients.assumeKcat();
        FlotillaCluster.Builder builder = FlotillaCluster.builder().brokers(3);
        List.of(1, 2, 3).forEach(broker -> builder.property(broker, "broker.rack", "rack" + broker));
        try (FlotillaCluster cluster = builder.start()) {
            Clients clients = new Clients(cluster.bootstrapServers());
            try (Admin admin = clients.admin();
                    KafkaProducer<String, String> producer = clients.producer(Map.of())) {
                Clients.get(admin.createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(1, 2, FOLLOWER)))))
                        .all());
                readers.add(new JavaReader(clients, "classic"));
                readers.add(new JavaReader(clients, "consumer"));
                readers.add(new Kcat(clients));
                writeUntilAllRead(producer, true);

                cluster.stop(FOLLOWER);
                writeUntilAllRead(producer, false);
                cluster.restart(FOLLOWER);
                writeUntilAllRead(producer, true);

                cluster.fillDisk(FOLLOWER);
                writeUntilAllRead(producer, false);
            } finally {
                readers.forEach(Reader::close);
            }
        }
    }

    /** Writes until all consumers are on the follower, or all have left it. Then each must get every record once. */
    private void writeUntilAllRead(KafkaProducer<String, String> producer, boolean onFollower) {
        for (Reader reader : readers) {
            Await.until(LIMIT, () -> reader + (onFollower ? " reads from the follower" : " leaves it"), () -> {
                write(producer);
                for (Reader each : readers) {
                    each.poll();
                }
                return reader.isOnFollower() == onFollower;
            });
        }
        write(producer);
        for (Reader reader : readers) {
            Await.untilAsserted(() -> assertThat(reader.poll()).as("%s", reader).isEqualTo(written));
        }
    }

    private void write(KafkaProducer<String, String> producer) {
        String value = "order-" + written.size();
        written.add(value);
        var _ = producer.send(new ProducerRecord<>(TOPIC, value));
    }

    private static final class JavaReader implements Reader {
        private final String protocol;
        private final KafkaConsumer<String, String> consumer;
        private final List<String> values = new ArrayList<>();

        JavaReader(Clients clients, String protocol) {
            this.protocol = protocol;
            consumer = clients.consumer(Map.of(
                    "group.id",
                    protocol,
                    "group.protocol",
                    protocol,
                    "client.rack",
                    RACK,
                    "enable.auto.commit",
                    false));
            consumer.subscribe(List.of(TOPIC));
        }

        @Override
        public List<String> poll() {
            consumer.poll(Duration.ofMillis(20)).forEach(record -> values.add(record.value()));
            return values;
        }

        @Override
        public boolean isOnFollower() {
            return Clients.readsFromFollower(consumer, FOLLOWER);
        }

        @Override
        public void close() {
            consumer.close();
        }

        @Override
        public String toString() {
            return "Java's consumer with the " + protocol + " protocol";
        }
    }

    private static final class Kcat implements Reader {
        private static final Pattern VALUE = Pattern.compile("<(order-\\d+)>");
        private static final Pattern BROKER = Pattern.compile("orders \\[0]: delegating to broker \\S+/(\\d+)");

        private final Path log = TestDirectory.empty("follower-reads").resolve("kcat.log");
        private final Background process;

        Kcat(Clients clients) throws IOException {
            Files.createDirectories(log.getParent());
            Command command = Command.of("kcat", "-C", "-u", "-b", clients.bootstrap(), "-t", TOPIC, "-f", "<%s>\\n")
                    .and("-o", "beginning", "-X", "client.rack=" + RACK, "-d", "topic");
            process = new Background(command, log);
        }

        @Override
        public List<String> poll() throws IOException {
            process.assertNotFailed();
            return find(VALUE);
        }

        @Override
        public boolean isOnFollower() throws IOException {
            List<String> brokers = find(BROKER);
            return !brokers.isEmpty() && brokers.get(brokers.size() - 1).equals(String.valueOf(FOLLOWER));
        }

        private List<String> find(Pattern pattern) throws IOException {
            return pattern.matcher(Files.readString(log))
                    .results()
                    .map(match -> match.group(1))
                    .toList();
        }

        @Override
        public void close() {
            process.close();
        }

        @Override
        public String toString() {
            return "kcat";
        }
    }
}
