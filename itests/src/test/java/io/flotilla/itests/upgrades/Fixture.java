package io.flotilla.itests.upgrades;

import static io.flotilla.itests.harness.Clients.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * What the checked-in data directories hold: how a client writes it, and how it reads all of it back. Old fixtures
 * stay as they are, so change nothing here that they would contradict.
 */
final class Fixture {
    /** Broker properties under which nothing in a fixture expires, however old it is. */
    static final Map<String, String> PROPERTIES =
            Map.of("offsets.retention.minutes", "2147483647", "offsets.topic.num.partitions", "2");

    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
    private static final String COMPACTED = "compacted";
    private static final String TRIMMED = "trimmed";
    private static final String GROUP = "readers";
    static final int RECORDS = 400;
    private static final int RECORDS_PER_BATCH = 20;
    private static final int KEYS = 7;
    private static final int TRIMMED_START = 130;
    private static final long FIRST_TIMESTAMP = 1_700_000_000_000L;

    private static final Map<TopicPartition, OffsetAndMetadata> OFFSETS = Map.of(
            new TopicPartition("codec-gzip", 0), new OffsetAndMetadata(123, "with metadata"),
            new TopicPartition("codec-zstd", 0), new OffsetAndMetadata(RECORDS));
    private static final ConfigResource BROKER = new ConfigResource(ConfigResource.Type.BROKER, "1");
    private static final ConfigResource ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");
    private static final Map<String, String> BROKER_SETTINGS = Map.of("log.segment.bytes", "2097152");
    private static final Map<String, String> CLUSTER_SETTINGS = Map.of("message.max.bytes", "500000");

    private final Clients clients;
    private final short replicas;

    Fixture(Clients clients) {
        this(clients, 1);
    }

    Fixture(Clients clients, int replicas) {
        this.clients = clients;
        this.replicas = (short) replicas;
    }

    private static Map<String, Map<String, String>> topics() {
        Map<String, String> kept = Map.of("retention.ms", "-1", "segment.bytes", "16384");
        Map<String, Map<String, String>> topics = new TreeMap<>();
        CODECS.forEach(codec -> topics.put("codec-" + codec, kept));
        topics.put(TRIMMED, kept);
        topics.put(
                COMPACTED,
                Map.of(
                        "cleanup.policy", "compact",
                        "segment.bytes", "16384",
                        "min.cleanable.dirty.ratio", "0.01",
                        "delete.retention.ms", "3153600000000"));
        return topics;
    }

    /** Returns the record at an offset of any topic. The last one is a tombstone. */
    private static ProducerRecord<String, String> record(String topic, int offset) {
        String value = offset == RECORDS - 1 ? null : (topic + " " + offset + " ").repeat(8);
        ProducerRecord<String, String> record =
                new ProducerRecord<>(topic, 0, FIRST_TIMESTAMP + offset, "key-" + offset % KEYS, value);
        record.headers().add("offset", Integer.toString(offset).getBytes(UTF_8));
        return record;
    }

    /** Writes the topics, the settings, and the first half of the records. */
    void writeFirstHalf() throws Exception {
        try (Admin admin = clients.admin()) {
            List<NewTopic> topics = new ArrayList<>(List.of(new NewTopic("deleted", 1, replicas)));
            topics().forEach((name, settings) -> topics.add(new NewTopic(name, 1, replicas).configs(settings)));
            get(admin.createTopics(topics).all());
            get(admin.deleteTopics(List.of("deleted")).all());
            get(admin.createPartitions(Map.of(TRIMMED, NewPartitions.increaseTo(2)))
                    .all());
            get(admin.incrementalAlterConfigs(Map.of(BROKER, set(BROKER_SETTINGS), ALL_BROKERS, set(CLUSTER_SETTINGS)))
                    .all());
        }
        produce(0, RECORDS / 2);
    }

    /** Writes the other records and the group's offsets, deletes the start of one topic, and waits for compaction. */
    void writeSecondHalf() throws Exception {
        produce(RECORDS / 2, RECORDS);
        try (KafkaConsumer<String, String> member =
                clients.consumer(Map.of("group.id", GROUP, "enable.auto.commit", false))) {
            member.subscribe(List.of("codec-gzip", "codec-zstd"));
            Clients.poll(member, 2 * RECORDS);
            member.commitSync(OFFSETS);
        }
        try (Admin admin = clients.admin()) {
            get(admin.deleteRecords(Map.of(new TopicPartition(TRIMMED, 0), RecordsToDelete.beforeOffset(TRIMMED_START)))
                    .all());
        }
        awaitCompaction();
    }

    private void awaitCompaction() {
        Await.until("the broker has compacted", () -> read(COMPACTED).size() < RECORDS / 2);
    }

    private static List<AlterConfigOp> set(Map<String, String> settings) {
        return settings.entrySet().stream()
                .map(setting -> new AlterConfigOp(
                        new ConfigEntry(setting.getKey(), setting.getValue()), AlterConfigOp.OpType.SET))
                .toList();
    }

    private void produce(int from, int to) throws Exception {
        for (String topic : topics().keySet()) {
            String codec = topic.startsWith("codec-") ? topic.substring("codec-".length()) : "none";
            try (KafkaProducer<String, String> producer =
                    clients.producer(Map.of("compression.type", codec, "linger.ms", 10_000))) {
                for (int offset = from; offset < to; offset++) {
                    Future<RecordMetadata> sent = producer.send(record(topic, offset));
                    if ((offset + 1) % RECORDS_PER_BATCH == 0) {
                        producer.flush();
                        assertThat(sent.get().offset()).isEqualTo(offset);
                    }
                }
            }
        }
    }

    /** Fails unless the broker serves every topic, record, setting and committed offset that was written. */
    void assertWhole() throws Exception {
        try (Admin admin = clients.admin()) {
            assertThat(get(admin.listTopics().names()))
                    .filteredOn(name -> !name.contains(FeatureFixture.TOPIC_PREFIX) && !name.equals("_schemas"))
                    .containsExactlyInAnyOrderElementsOf(topics().keySet());
            assertThat(get(admin.describeTopics(List.of(TRIMMED)).allTopicNames())
                            .get(TRIMMED)
                            .partitions())
                    .hasSize(2);
            for (Map.Entry<String, Map<String, String>> topic : topics().entrySet()) {
                ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic.getKey());
                assertThat(settings(admin, resource, ConfigSource.DYNAMIC_TOPIC_CONFIG))
                        .isEqualTo(topic.getValue());
            }
            assertThat(settings(admin, BROKER, ConfigSource.DYNAMIC_BROKER_CONFIG))
                    .isEqualTo(BROKER_SETTINGS);
            assertThat(settings(admin, BROKER, ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG)
                            .entrySet())
                    .filteredOn(setting -> !SettingsFixture.CLUSTER_SETTINGS.containsKey(setting.getKey()))
                    .filteredOn(setting -> !setting.getKey().equals(SettingsFixture.DISK_CEILING))
                    .hasSameElementsAs(CLUSTER_SETTINGS.entrySet());
            assertThat(get(admin.listConsumerGroupOffsets(GROUP).partitionsToOffsetAndMetadata()))
                    .isEqualTo(OFFSETS);
        }
        CODECS.forEach(codec -> assertThat(read("codec-" + codec)).isEqualTo(offsetsFrom(0)));
        assertThat(read(TRIMMED)).isEqualTo(offsetsFrom(TRIMMED_START));
        assertThat(read(COMPACTED)).containsAll(offsetsFrom(RECORDS - KEYS));
        // Each replica compacts by itself, and one that lagged may lead before it has.
        awaitCompaction();
    }

    private static List<Integer> offsetsFrom(int first) {
        return IntStream.range(first, RECORDS).boxed().toList();
    }

    private static Map<String, String> settings(Admin admin, ConfigResource resource, ConfigSource source)
            throws Exception {
        return get(admin.describeConfigs(List.of(resource)).all()).get(resource).entries().stream()
                .filter(entry -> entry.source() == source)
                .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
    }

    /** Reads a topic whole, compares each record with what was written at its offset, and returns the offsets. */
    private List<Integer> read(String topic) {
        List<Integer> offsets = new ArrayList<>();
        for (ConsumerRecord<String, String> found : clients.consumeAll(topic)) {
            ProducerRecord<String, String> written = record(topic, (int) found.offset());
            assertThat(found.key()).isEqualTo(written.key());
            assertThat(found.value()).isEqualTo(written.value());
            assertThat(found.timestamp()).isEqualTo(written.timestamp());
            assertThat(found.headers()).containsExactlyElementsOf(written.headers());
            offsets.add((int) found.offset());
        }
        return offsets;
    }
}
