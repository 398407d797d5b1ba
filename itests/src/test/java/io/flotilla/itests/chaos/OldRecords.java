package io.flotilla.itests.chaos;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Fills a topic, and then reads it over and over on a thread of its own, so that slow reads compete with the workload's writes. */
final class OldRecords implements AutoCloseable {
    private static final String TOPIC = "old";
    private static final int PARTITIONS = 3;
    private static final int RECORDS = 300;
    private static final int RECORD_BYTES = 100_000;

    private final AtomicInteger passes = new AtomicInteger();
    private final Thread thread;
    private volatile boolean stopped;

    OldRecords(String bootstrap) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap);
        try (Admin admin = Admin.create(settings);
                var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            NewTopic topic = new NewTopic(TOPIC, PARTITIONS, (short) 3).configs(Map.of("segment.bytes", "4000000"));
            admin.createTopics(List.of(topic)).all().get();
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>(TOPIC, i % PARTITIONS, null, new byte[RECORD_BYTES]))
                        .get();
            }
        }
        thread = new Thread(() -> read(bootstrap), "reader of old records");
        thread.start();
    }

    private void read(String bootstrap) {
        try (var consumer = Reader.consumer(bootstrap, Map.of())) {
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(i -> new TopicPartition(TOPIC, i))
                    .toList());
            while (!stopped) {
                consumer.assignment().forEach(partition -> consumer.seek(partition, 0));
                int read = 0;
                while (read < RECORDS && !stopped) {
                    read += consumer.poll(Duration.ofMillis(100)).count();
                }
                passes.incrementAndGet();
            }
        }
    }

    /** Returns how often it has read the whole topic. */
    int passes() {
        return passes.get();
    }

    @Override
    public void close() {
        stopped = true;
        Threads.join(thread);
    }
}
