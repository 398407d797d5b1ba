package io.flotilla.itests.soak.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A share consumer reads the {@link Orders}. It must get each, and none again once the broker has confirmed its acceptance. */
public final class ShareLoad implements Load {
    private static final String GROUP = "app-share";

    private final Orders orders;
    private final KafkaShareConsumer<String, String> consumer;
    private final BitSet delivered = new BitSet();
    private final BitSet accepted = new BitSet();
    private final AtomicLong records = new AtomicLong();
    private final Repeater member;
    private long repeated;

    public ShareLoad(Journal journal, Login admin, Login app, Orders orders) {
        this.orders = orders;
        admin.retry("group alter " + GROUP + " -c share.auto.offset.reset=earliest");
        consumer = new KafkaShareConsumer<>(
                app.settings(Map.of("group.id", GROUP)), new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(Orders.TOPIC));
        member = new Repeater(journal, "share group", Login.POLL, this::poll);
    }

    private void poll() {
        ConsumerRecords<String, String> polled = consumer.poll(Login.POLL);
        for (ConsumerRecord<String, String> record : polled) {
            int number = Math.toIntExact(Orders.number(record));
            assertThat(accepted.get(number))
                    .as("delivered after its acceptance: %s", record)
                    .isFalse();
            if (delivered.get(number)) {
                repeated++;
            } else {
                delivered.set(number);
                records.incrementAndGet();
            }
        }
        consumer.commitSync().forEach((partition, failure) -> {
            if (failure.isEmpty()) {
                polled.records(partition.topicPartition())
                        .forEach(record -> accepted.set(Math.toIntExact(Orders.number(record))));
            }
        });
    }

    @Override
    public long progress() {
        return records.get();
    }

    @Override
    public String finish() throws InterruptedException {
        orders.awaitRead(records::get);
        member.stop();
        consumer.close();
        return records + " records, " + repeated + " delivered again";
    }
}
