package io.flotilla.itests.harness;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeFeaturesOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Kafka's Java clients for one cluster, with the few settings that tests want; keys and values are strings. */
public final class Clients {
    private static final Duration POLL = Duration.ofMillis(200);

    private final String bootstrap;
    private final Map<String, Object> common;

    public Clients(String bootstrap) {
        this(bootstrap, Map.of());
    }

    /** Clients that all have these settings, such as those of security. */
    public Clients(String bootstrap, Map<String, Object> common) {
        this.bootstrap = bootstrap;
        this.common = common;
    }

    public String bootstrap() {
        return bootstrap;
    }

    /** These clients with one more setting. */
    public Clients plus(String name, Object value) {
        return new Clients(bootstrap, with(Map.of(name, value)));
    }

    public Admin admin() {
        return Admin.create(with(Map.of()));
    }

    /** A producer with Kafka's defaults (idempotent, acks=all) and the given settings over them. */
    public KafkaProducer<String, String> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(with(settings), new StringSerializer(), new StringSerializer());
    }

    /** A consumer that starts at the beginning, with the given settings over Kafka's defaults. */
    public KafkaConsumer<String, String> consumer(Map<String, Object> settings) {
        Map<String, Object> all = with(settings);
        all.putIfAbsent("auto.offset.reset", "earliest");
        return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    }

    private Map<String, Object> with(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(common);
        all.putAll(settings);
        all.put("bootstrap.servers", bootstrap);
        return all;
    }

    /** Creates a topic with three replicas of each partition. */
    public void createTopic(String topic, int partitions) throws Exception {
        createTopic(topic, partitions, Map.of());
    }

    /** Creates a topic with three replicas of each partition and the given configuration. */
    public void createTopic(String topic, int partitions, Map<String, String> configs) throws Exception {
        try (Admin admin = admin()) {
            get(admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 3).configs(configs)))
                    .all());
        }
    }

    /** Sends values without keys to one partition and waits until all are acknowledged. */
    public List<RecordMetadata> produce(TopicPartition partition, String... values) throws Exception {
        try (KafkaProducer<String, String> producer = producer(Map.of())) {
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (String value : values) {
                sent.add(producer.send(new ProducerRecord<>(partition.topic(), partition.partition(), null, value)));
            }
            List<RecordMetadata> acknowledged = new ArrayList<>();
            for (Future<RecordMetadata> future : sent) {
                acknowledged.add(future.get(60, TimeUnit.SECONDS));
            }
            return acknowledged;
        }
    }

    /** Reads this many records of a topic from the beginning, without a group. */
    public List<ConsumerRecord<String, String>> consume(String topic, int count) {
        try (KafkaConsumer<String, String> consumer = consumer(Map.of())) {
            Collection<TopicPartition> partitions = consumer.partitionsFor(topic).stream()
                    .map(info -> new TopicPartition(topic, info.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            List<ConsumerRecord<String, String>> records = poll(consumer, count);
            // A plain close waits for the fetch in flight.
            consumer.close(CloseOptions.timeout(Duration.ZERO));
            return records;
        }
    }

    /** Reads all that a topic holds now, without a group. */
    public List<ConsumerRecord<String, String>> consumeAll(String topic) {
        try (KafkaConsumer<String, String> consumer = consumer(Map.of())) {
            List<TopicPartition> partitions = consumer.partitionsFor(topic).stream()
                    .map(info -> new TopicPartition(topic, info.partition()))
                    .toList();
            consumer.assign(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            List<ConsumerRecord<String, String>> records = new ArrayList<>();
            long deadline = System.nanoTime() + Await.SOON.toNanos();
            while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                if (System.nanoTime() - deadline > 0) {
                    throw new AssertionError(topic + " was not read up to " + ends);
                }
                consumer.poll(POLL).forEach(records::add);
            }
            consumer.close(CloseOptions.timeout(Duration.ZERO));
            return records;
        }
    }

    /** The finalized {@code flotilla.version} that a broker reports. */
    public int formatVersion(int broker) throws Exception {
        try (Admin admin = admin()) {
            return get(admin.describeFeatures(new DescribeFeaturesOptions().nodeId(broker))
                            .featureMetadata())
                    .finalizedFeatures()
                    .get("flotilla.version")
                    .maxVersionLevel();
        }
    }

    /** Polls until this many records have come, and fails when more or fewer do. What a poll throws comes through. */
    public static <K, V> List<ConsumerRecord<K, V>> poll(Consumer<K, V> consumer, int count) {
        List<ConsumerRecord<K, V>> records = new ArrayList<>();
        long deadline = System.nanoTime() + Await.SOON.toNanos();
        while (records.size() < count && System.nanoTime() - deadline < 0) {
            consumer.poll(POLL).forEach(records::add);
        }
        if (records.size() != count) {
            throw new AssertionError(records.size() + " records came instead of " + count);
        }
        return records;
    }

    /** Whether a leader has sent the consumer to this broker for any partition. */
    public static boolean readsFromFollower(Consumer<?, ?> consumer, int broker) {
        return consumer.metrics().values().stream()
                .anyMatch(metric -> metric.metricName().name().equals("preferred-read-replica")
                        && metric.metricValue().equals(broker));
    }

    public static List<String> values(List<ConsumerRecord<String, String>> records) {
        return records.stream().map(ConsumerRecord::value).toList();
    }

    /** {@code prefix0}, {@code prefix1} and so on. */
    public static String[] numbered(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toArray(String[]::new);
    }

    /** The result of a request, or the exception that the broker answered with. */
    public static <T> T get(KafkaFuture<T> future) throws Exception {
        try {
            return future.get(60, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        } catch (TimeoutException e) {
            throw new AssertionError("no answer within a minute", e);
        }
    }
}
