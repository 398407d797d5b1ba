package io.flotilla.itests.soak.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.ExactCounter;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/** Kafka Streams counts the {@link Orders} exactly once in a streams group. Each key's counts must be 1, 2, 3 and so on. */
public final class StreamsLoad implements Load {
    private static final String OUTPUT = "app-counts";

    private final Orders orders;
    private final ExactCounter application;
    private final KafkaConsumer<String, String> consumer;
    private final Map<String, Long> counts = new HashMap<>();
    private final AtomicLong records = new AtomicLong();
    private final Repeater reader;

    public StreamsLoad(Journal journal, Login app, Orders orders, Path directory) {
        this.orders = orders;
        app.retry("topic create " + OUTPUT);
        Map<String, String> settings = new HashMap<>(app.settings());
        settings.put("group.protocol", "streams");
        settings.put("commit.interval.ms", "2000");
        settings.put("request.timeout.ms", "8000");
        settings.put("topic.segment.bytes", "131072");
        application = new ExactCounter(app.bootstrap(), Orders.TOPIC, OUTPUT, directory.resolve("streams"), settings);
        consumer = app.clients().consumer(Map.of("isolation.level", "read_committed"));
        consumer.assign(List.of(new TopicPartition(OUTPUT, 0)));
        reader = new Repeater(journal, "streams", Login.POLL, this::poll);
    }

    private void poll() {
        application.assertNotFailed();
        for (ConsumerRecord<String, String> record : consumer.poll(Login.POLL)) {
            long expected = counts.getOrDefault(record.key(), 0L) + 1;
            counts.put(record.key(), Long.valueOf(record.value()));
            records.incrementAndGet();
            assertThat(record.value()).as("%s", record).isEqualTo(Long.toString(expected));
        }
    }

    @Override
    public long progress() {
        return records.get();
    }

    @Override
    public String finish() throws InterruptedException {
        orders.awaitRead(records::get);
        reader.stop();
        application.close();
        consumer.close();
        return records + " counts";
    }
}
