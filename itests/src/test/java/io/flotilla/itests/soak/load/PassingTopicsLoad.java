package io.flotilla.itests.soak.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Creates a topic, writes it, reads it back, commits an offset and deletes it, again and again: plain, compacted and tiered in turn. */
public final class PassingTopicsLoad implements Load {
    private static final int RECORDS = 10;
    private static final List<Map<String, String>> KINDS = List.of(
            Map.of(), Map.of("cleanup.policy", "compact"), Map.of("remote.storage.enable", "true", "segment.ms", "1"));

    private final Login app;
    private final Admin admin;
    private final AtomicLong steps = new AtomicLong();
    private final Repeater repeater;
    private int topics;

    public PassingTopicsLoad(Journal journal, Login app) {
        this.app = app;
        admin = app.clients().admin();
        repeater = new Repeater(journal, "passing topics", Duration.ofSeconds(8), this::next);
    }

    /** A topic lives until the next one exists, so that some of its records reach the store. */
    private void next() throws Exception {
        int number = topics++;
        TopicPartition partition = new TopicPartition(name(number), 0);
        NewTopic topic = new NewTopic(partition.topic(), 2, (short) 3).configs(KINDS.get(number % KINDS.size()));
        await(admin.createTopics(List.of(topic)).all(), TopicExistsException.class);
        if (number > 0) {
            await(admin.deleteTopics(List.of(name(number - 1))).all(), UnknownTopicOrPartitionException.class);
        }
        steps.incrementAndGet();
        List<String> values = IntStream.range(0, RECORDS)
                .mapToObj(index -> number + "." + index)
                .toList();
        write(partition, values);
        assertThat(read(partition)).isEqualTo(values);
        steps.incrementAndGet();
    }

    private static String name(int number) {
        return "app-passing-" + number;
    }

    /** @param afterRetry the answer if the first attempt took effect, and its response was lost */
    private static void await(Future<Void> change, Class<? extends Exception> afterRetry) throws Exception {
        try {
            change.get();
        } catch (ExecutionException e) {
            if (!afterRetry.isInstance(e.getCause())) {
                throw e;
            }
        }
    }

    private void write(TopicPartition partition, List<String> values) throws Exception {
        try (KafkaProducer<String, String> producer = app.clients().producer(Map.of())) {
            for (String value : values) {
                producer.send(new ProducerRecord<>(partition.topic(), partition.partition(), value, value))
                        .get();
            }
        }
    }

    private List<String> read(TopicPartition partition) {
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = app.clients().consumer(Map.of("group.id", "app-passing"))) {
            consumer.assign(List.of(partition));
            Await.until(PATIENCE, () -> partition + " has only " + values, () -> {
                consumer.poll(Login.POLL).forEach(record -> values.add(record.value()));
                return values.size() >= RECORDS;
            });
        }
        return values;
    }

    @Override
    public long progress() {
        return steps.get();
    }

    @Override
    public String finish() throws InterruptedException {
        repeater.stop();
        admin.close();
        return topics + " topics";
    }
}
