package io.flotilla.bench.load.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ReplayLoadTest {
    @Test
    void onlyAPartitionAtItsEndRewinds() {
        TopicPartition done = new TopicPartition("topic", 0);
        TopicPartition halfway = new TopicPartition("topic", 1);
        try (var consumer = new MockConsumer<String, String>("earliest")) {
            consumer.assign(List.of(done, halfway));
            consumer.updateBeginningOffsets(Map.of(done, 0L, halfway, 0L));
            consumer.addRecord(new ConsumerRecord<>("topic", 0, 0, "", ""));
            consumer.addRecord(new ConsumerRecord<>("topic", 0, 1, "", ""));
            consumer.addRecord(new ConsumerRecord<>("topic", 1, 0, "", ""));

            assertThat(ReplayLoad.pollAndRewind(consumer, 2)).isEqualTo(3);
            assertThat(consumer.position(done)).isZero();
            assertThat(consumer.position(halfway)).isOne();
        }
    }
}
