package io.flotilla.itests.soak.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** A producer writes to a tiered topic as fast as its quota allows. */
public final class ThrottledLoad implements Load {
    private static final String TOPIC = "app-bulk";
    private static final int QUOTA_BYTES = 8 << 10;
    private static final int RECORD_BYTES = 4 << 10;

    private final Journal journal;
    private final Duration start;
    private final KafkaProducer<String, String> producer;
    private final AtomicLong records = new AtomicLong();
    private final Repeater writer;

    public ThrottledLoad(Journal journal, Login admin, Login app) {
        this.journal = journal;
        admin.retry("quota create --user app --client-id bulk producer_byte_rate=" + QUOTA_BYTES);
        app.retry("topic create " + TOPIC
                + " -c remote.storage.enable=true -c retention.bytes=2MiB -c local.retention.bytes=256KiB");
        start = journal.elapsed();
        producer = app.clients().producer(Map.of("client.id", "bulk"));
        writer = new Repeater(journal, "quota", Duration.ZERO, () -> {
            long offset = producer.send(new ProducerRecord<>(TOPIC, "x".repeat(RECORD_BYTES)))
                    .get()
                    .offset();
            assertThat(offset).isEqualTo(records.getAndIncrement());
        });
    }

    @Override
    public long progress() {
        return records.get();
    }

    @Override
    public String finish() throws InterruptedException {
        writer.stop();
        producer.close();
        long rate =
                records.get() * RECORD_BYTES / journal.elapsed().minus(start).toSeconds();
        // Each new leader allows a burst.
        assertThat(rate).as("bytes per second").isLessThan(2L * QUOTA_BYTES);
        return rate + " bytes per second, with a quota of " + QUOTA_BYTES;
    }
}
