package io.flotilla.itests.soak.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Feeds a tiered topic that most loads read. Its partitions take numbered records in turn, so a record's place tells its value: whatever is
 * lost, doubled or reordered shows in the next record that anyone reads.
 */
public final class Orders implements Load {
    static final String TOPIC = "app-orders";
    static final int PARTITIONS = 4;

    private static final int PER_SECOND = 30;

    private final Feed feed;

    public Orders(Journal journal, Login app) {
        app.retry("topic create %s -p %d -c remote.storage.enable=true -c local.retention.ms=30000 -c segment.ms=30000"
                .formatted(TOPIC, PARTITIONS));
        feed = new Feed(
                journal,
                app,
                "orders",
                PER_SECOND,
                number -> new ProducerRecord<>(TOPIC, (int) (number % PARTITIONS), null, Long.toString(number)));
    }

    /** Returns the number of a record, and fails if it is in the wrong place. */
    static long number(int partition, long offset, String value) {
        long number = offset * PARTITIONS + partition;
        assertThat(value).as("offset %d of partition %d", offset, partition).isEqualTo(Long.toString(number));
        return number;
    }

    static long number(ConsumerRecord<String, String> record) {
        return number(record.partition(), record.offset(), record.value());
    }

    /** Waits until a reader has counted all records. Call after {@link #finish}. */
    long awaitRead(LongSupplier read) {
        Await.until(
                PATIENCE, () -> "read " + read.getAsLong() + " of " + progress(), () -> read.getAsLong() == progress());
        return progress();
    }

    @Override
    public long progress() {
        return feed.acknowledged();
    }

    @Override
    public String finish() throws InterruptedException {
        return feed.stop() + " records";
    }
}
