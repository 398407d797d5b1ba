package io.flotilla.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.NullMarked;

/** A worker of a share group, for tests that need the letters of a real broker. */
@NullMarked
final class Worker {
    private Worker() {}

    /** Answers so many deliveries, and returns their jobs. */
    static List<String> answer(
            Map<String, Object> connection,
            String group,
            String topic,
            int deliveries,
            Function<ConsumerRecord<String, String>, AcknowledgeType> outcome) {
        Map<String, Object> config = new HashMap<>(connection);
        config.putAll(Map.of("group.id", group, "share.acknowledgement.mode", "explicit", "fetch.max.wait.ms", 50));
        List<String> jobs = new ArrayList<>();
        try (var consumer = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            Await.until("the worker gets " + deliveries + " deliveries", () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(job -> {
                    jobs.add(job.value());
                    consumer.acknowledge(job, outcome.apply(job));
                });
                consumer.commitSync();
                return jobs.size() >= deliveries;
            });
        }
        assertThat(jobs).hasSize(deliveries);
        return jobs;
    }
}
