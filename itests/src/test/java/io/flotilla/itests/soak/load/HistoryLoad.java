package io.flotilla.itests.soak.load;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/** Reads the {@link Orders} from their start again and again, and so mostly from the object store. */
public final class HistoryLoad implements Load {
    private final Login admin;
    private final KafkaConsumer<String, String> consumer;
    private final AtomicLong records = new AtomicLong();
    private final Repeater reader;
    private int partition;

    public HistoryLoad(Journal journal, Login admin, Login app) {
        this.admin = admin;
        consumer = app.clients().consumer(Map.of("max.poll.records", 10_000));
        reader = new Repeater(journal, "history", Duration.ofSeconds(3), this::readNextPartition);
    }

    private void readNextPartition() {
        List<TopicPartition> assigned = List.of(new TopicPartition(Orders.TOPIC, partition++ % Orders.PARTITIONS));
        consumer.assign(assigned);
        consumer.seekToBeginning(assigned);
        ConsumerRecords<String, String> polled = consumer.poll(Duration.ofSeconds(10));
        polled.forEach(Orders::number);
        records.addAndGet(polled.count());
    }

    @Override
    public long progress() {
        return records.get();
    }

    @Override
    public String finish() throws InterruptedException {
        reader.stop();
        consumer.close();
        return records + " records. "
                + admin.cli().out("topic verify-remote " + Orders.TOPIC).strip();
    }
}
