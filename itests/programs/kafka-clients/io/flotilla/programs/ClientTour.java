package io.flotilla.programs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Uses the admin client, an idempotent producer, a group and transactions, and prints what it sees. Compiles with kafka-clients 2.8 to 4.4. */
public final class ClientTour {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Properties connection;
    private final String events;
    private final String payments;

    private ClientTour(Properties connection, String prefix) {
        this.connection = connection;
        this.events = prefix + "-events";
        this.payments = prefix + "-payments";
    }

    /** Arguments: a file of client properties, the prefix of all names, and the group protocol of the second consumer. */
    public static void main(String[] arguments) throws Exception {
        Properties connection = new Properties();
        try (var in = Files.newInputStream(Path.of(arguments[0]))) {
            connection.load(in);
        }
        printVersion();
        ClientTour tour = new ClientTour(connection, arguments[1]);
        try (Admin admin = Admin.create(connection)) {
            tour.createTopics(admin);
            tour.produceAndConsume("classic", "a", "b", "c");
            tour.produceAndConsume(arguments[2], "d", "e");
            tour.printOffset(admin, tour.events);
            tour.commitAbortAndFence();
            tour.printOffset(admin, tour.payments);
        }
    }

    private static void printVersion() throws IOException {
        Properties build = new Properties();
        try (var in = Admin.class.getResourceAsStream("/kafka/kafka-version.properties")) {
            build.load(in);
        }
        System.out.println("version " + build.getProperty("version"));
    }

    private void createTopics(Admin admin) throws Exception {
        admin.createTopics(List.of(new NewTopic(events, 1, (short) 3), new NewTopic(payments, 1, (short) 3)))
                .all()
                .get();
        var retention = new AlterConfigOp(new ConfigEntry("retention.ms", "86400000"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, events), List.of(retention)))
                .all()
                .get();
        System.out.println("brokers " + admin.describeCluster().nodes().get().size());
    }

    /** Each call has a new consumer, which must start where the previous one committed. */
    private void produceAndConsume(String groupProtocol, String... values) {
        try (var producer = producer(Map.of("enable.idempotence", true, "compression.type", "zstd"))) {
            for (String value : values) {
                producer.send(new ProducerRecord<>(events, value));
            }
        }
        try (var consumer = consumer(events, groupProtocol)) {
            printUntil(consumer, read -> read.size() >= values.length);
            consumer.commitSync();
        }
    }

    private void commitAbortAndFence() {
        TopicPartition partition = new TopicPartition(payments, 0);
        try (var first = producer(Map.of("transactional.id", payments));
                var second = producer(Map.of("transactional.id", payments));
                var consumer = consumer(payments, "classic")) {
            first.initTransactions();
            begin(first, "committed");
            first.commitTransaction();
            printUntil(consumer, read -> read.contains("committed"));

            begin(first, "with offsets");
            first.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(1)), consumer.groupMetadata());
            first.commitTransaction();
            begin(first, "aborted");
            first.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(2)), consumer.groupMetadata());
            first.abortTransaction();

            begin(first, "fenced");
            second.initTransactions();
            try {
                first.commitTransaction();
            } catch (ProducerFencedException e) {
                System.out.println("the first producer is fenced");
            }
            begin(second, "last");
            second.commitTransaction();
            printUntil(consumer, read -> read.contains("last"));
            // Unlike the admin client, this waits for offsets that a transaction has yet to settle.
            consumer.committed(Set.of(partition));
        }
    }

    private void begin(KafkaProducer<String, String> producer, String value) {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(payments, value));
        producer.flush();
    }

    /** Prints the offset of the group that has the topic's name. */
    private void printOffset(Admin admin, String topic) throws Exception {
        var offsets = admin.listConsumerGroupOffsets(topic).partitionsToOffsetAndMetadata();
        System.out.println("offset " + offsets.get().get(new TopicPartition(topic, 0)).offset());
    }

    private static void printUntil(KafkaConsumer<String, String> consumer, Predicate<List<String>> done) {
        List<String> read = new ArrayList<>();
        long start = System.nanoTime();
        while (!done.test(read) && System.nanoTime() - start < PATIENCE.toNanos()) {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.value()));
        }
        System.out.println("read " + read);
    }

    private KafkaProducer<String, String> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(with(settings), new StringSerializer(), new StringSerializer());
    }

    /** Returns a member of the group that has the topic's name. */
    private KafkaConsumer<String, String> consumer(String topic, String groupProtocol) {
        Properties settings = with(Map.of(
                "group.id", topic,
                "group.protocol", groupProtocol,
                "isolation.level", "read_committed",
                "enable.auto.commit", false,
                "auto.offset.reset", "earliest"));
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    private Properties with(Map<String, Object> settings) {
        Properties all = new Properties();
        all.putAll(connection);
        all.putAll(settings);
        return all;
    }
}
