package io.flotilla.testkit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Kafka's Java clients on partition 0 of {@link #TOPIC}. */
record Clients(Map<String, Object> properties) {
    static final String TOPIC = "orders";

    static Clients of(FlotillaCluster cluster) {
        return new Clients(cluster.clientProperties());
    }

    /** Returns clients that connect first to one broker only. */
    static Clients through(FlotillaCluster cluster, int broker) {
        return of(cluster).with("bootstrap.servers", cluster.bootstrapServers().split(",", -1)[broker - 1]);
    }

    static ProducerRecord<String, String> record(String value) {
        return new ProducerRecord<>(TOPIC, 0, null, value);
    }

    Clients with(String name, Object value) {
        Map<String, Object> changed = new HashMap<>(properties);
        changed.put(name, value);
        return new Clients(changed);
    }

    KafkaProducer<String, String> producer() {
        return new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer());
    }

    Admin admin() {
        return Admin.create(properties);
    }

    void send(String value) throws Exception {
        try (KafkaProducer<String, String> producer = producer()) {
            producer.send(record(value)).get();
        }
    }

    /** Reads the whole partition as the member of a new group. */
    List<String> readAll() {
        Clients member = with("group.id", UUID.randomUUID().toString())
                .with("auto.offset.reset", "earliest")
                .with("fetch.max.wait.ms", 20);
        TopicPartition partition = new TopicPartition(TOPIC, 0);
        List<String> values = new ArrayList<>();
        try (var consumer =
                new KafkaConsumer<>(member.properties, new StringDeserializer(), new StringDeserializer())) {
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            consumer.subscribe(List.of(TOPIC));
            while (consumer.assignment().isEmpty() || consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(20)).forEach(record -> values.add(record.value()));
            }
        }
        return values;
    }

    List<TopicPartitionInfo> describe() throws Exception {
        try (Admin admin = admin()) {
            return admin.describeTopics(List.of(TOPIC))
                    .allTopicNames()
                    .get()
                    .get(TOPIC)
                    .partitions();
        }
    }
}
