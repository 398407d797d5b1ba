package io.flotilla.itests.mirror;

import static io.flotilla.itests.harness.Clients.get;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** One side of a {@link Trial}, through Kafka's Java clients. */
record TrialCluster(Clients clients, Admin admin) implements AutoCloseable {
    TrialCluster(Clients clients) {
        this(clients, clients.admin());
    }

    List<String> topics(String prefix) throws Exception {
        return get(admin.listTopics().names()).stream()
                .filter(name -> name.startsWith(prefix))
                .sorted()
                .toList();
    }

    boolean has(String topic) throws Exception {
        return topics(topic).contains(topic);
    }

    void create(String topic, int partitions) throws Exception {
        get(admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1)))
                .all());
        Await.until(topic + " has leaders", () -> ends(List.of(topic)).size() == partitions);
    }

    void delete(Collection<String> topics) throws Exception {
        get(admin.deleteTopics(topics).all());
    }

    /** Each value is also its record's key. */
    void send(String topic, List<String> values) throws Exception {
        try (var producer = clients.producer(Map.of())) {
            var sent = values.stream()
                    .map(value -> producer.send(new ProducerRecord<>(topic, value, value)))
                    .toList();
            for (var each : sent) {
                each.get();
            }
        }
    }

    /** Returns the committed values; none if the topic is missing. */
    List<String> read(String topic) throws Exception {
        return has(topic)
                ? Clients.values(Mirrored.read(clients.plus("fetch.max.wait.ms", 20), topic, "read_committed"))
                : List.of();
    }

    /** Returns the high watermarks. */
    Map<TopicPartition, Long> ends(Collection<String> topics) throws Exception {
        Map<TopicPartition, OffsetSpec> asked = new HashMap<>();
        get(admin.describeTopics(topics).allTopicNames())
                .forEach((topic, description) -> description
                        .partitions()
                        .forEach(each -> asked.put(new TopicPartition(topic, each.partition()), OffsetSpec.latest())));
        Map<TopicPartition, Long> ends = new HashMap<>();
        get(admin.listOffsets(asked).all()).forEach((partition, end) -> ends.put(partition, end.offset()));
        return ends;
    }

    void trim(TopicPartition partition, long start) throws Exception {
        get(admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(start)))
                .all());
    }

    Map<TopicPartition, Long> offsets(String group) throws Exception {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        get(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
                .forEach((partition, offset) -> offsets.put(partition, offset.offset()));
        return offsets;
    }

    void commit(String group, TopicPartition partition, long offset) throws Exception {
        get(admin.alterConsumerGroupOffsets(group, Map.of(partition, new OffsetAndMetadata(offset)))
                .all());
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
