package io.flotilla.itests.groups;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import io.flotilla.itests.harness.Clients;
import io.flotilla.itests.harness.ShareConsumers;
import io.flotilla.itests.harness.SharedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Kafka's share consumer on a queue with a dead-letter topic. */
@ExtendWith(SharedCluster.class)
final class ShareGroupsTest {
    @Test
    void recordsAreAcceptedRetriedAndMovedToTheDeadLetterTopic(Clients clients) throws Exception {
        clients.createTopic("retried", 1);
        clients.createTopic("dlq.retried", 1, Map.of("errors.deadletterqueue.group.enable", "true"));
        ShareConsumers group = new ShareConsumers(clients, "retriers", "retried")
                .configure(Map.of(
                        "share.delivery.count.limit", "2",
                        "errors.deadletterqueue.topic.name", "dlq.retried",
                        "errors.deadletterqueue.copy.record.enable", "true"));
        clients.produce(new TopicPartition("retried", 0), "ACCEPT", "REJECT", "RELEASE");

        List<String> deliveries = new ArrayList<>();
        try (KafkaShareConsumer<String, String> consumer = group.join()) {
            Await.until("every delivery is acknowledged", () -> {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(200))) {
                    deliveries.add(record.value() + " " + record.deliveryCount().orElseThrow());
                    consumer.acknowledge(record, AcknowledgeType.valueOf(record.value()));
                }
                assertThat(consumer.commitSync().values()).allMatch(failure -> failure.isEmpty());
                return deliveries.size() >= 4;
            });
        }
        assertThat(deliveries).containsExactly("ACCEPT 1", "REJECT 1", "RELEASE 1", "RELEASE 2");

        List<ConsumerRecord<String, String>> letters = clients.consume("dlq.retried", 2);
        assertThat(Clients.values(letters)).containsExactly("REJECT", "RELEASE");
        assertThat(Arrays.stream(letters.get(1).headers().toArray())
                        .map(header -> header.key() + "=" + new String(header.value(), UTF_8)))
                .startsWith(
                        "__dlq.errors.topic=retried",
                        "__dlq.errors.partition=0",
                        "__dlq.errors.offset=2",
                        "__dlq.errors.group=retriers",
                        "__dlq.errors.delivery.count=2",
                        "__dlq.errors.message=Offset delivery count exceeded the threshold.");
    }
}
