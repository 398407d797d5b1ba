package io.flotilla.itests.soak.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Overwrites and deletes keys of a compacted topic. At the end it must have each key's last value, and far fewer records than were sent. */
public final class CompactedLoad implements Load {
    static final String TOPIC = "app-profiles";

    private static final int KEYS = 500;
    private static final int DELETE_EVERY = 17;
    private static final int PER_SECOND = 20;

    private final Login app;
    private final Map<String, String> expected = new TreeMap<>();
    private final Feed feed;

    public CompactedLoad(Journal journal, Login app) {
        this.app = app;
        app.retry("topic create " + TOPIC
                + " -p 2 -c cleanup.policy=compact -c segment.ms=30000 -c min.cleanable.dirty.ratio=0.1");
        feed = new Feed(journal, app, "profiles", PER_SECOND, number -> {
            // Some keys are written only at the start, so that their records live through many compactions.
            String key = number < KEYS ? "old" + number % (KEYS / 2) : "key" + number % KEYS;
            String value = number % DELETE_EVERY == 0 ? null : Long.toString(number);
            apply(expected, key, value);
            return new ProducerRecord<>(TOPIC, key, value);
        });
    }

    private static void apply(Map<String, String> table, String key, String value) {
        table.compute(key, (same, before) -> value);
    }

    @Override
    public long progress() {
        return feed.acknowledged();
    }

    @Override
    public String finish() throws InterruptedException {
        long sent = feed.stop();
        List<ConsumerRecord<String, String>> records = app.clients().consumeAll(TOPIC);
        Map<String, String> found = new TreeMap<>();
        records.forEach(record -> apply(found, record.key(), record.value()));
        assertThat(found).isEqualTo(expected);
        assertThat((long) records.size()).as("records after compaction").isLessThan(sent / 2);
        return found.size() + " keys in " + records.size() + " of " + sent + " records";
    }
}
