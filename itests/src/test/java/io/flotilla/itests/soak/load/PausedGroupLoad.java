package io.flotilla.itests.soak.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.itests.harness.Await;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Pauses a group again and again, for longer than its topic's retention. The member must give up its partition, and the group's hold
 * must keep every record until it has read it.
 */
public final class PausedGroupLoad implements Load {
    private static final String TOPIC = "app-held";
    private static final String GROUP = "app-paused";
    private static final int PER_SECOND = 2;

    /** Takes longer than a segment, the retention and a retention check together. */
    private static final int RECORDS_PER_PAUSE = 15 * PER_SECOND;

    private final Login app;
    private final Feed feed;
    private final KafkaConsumer<String, String> consumer;
    private final AtomicLong next = new AtomicLong();
    private final Repeater member;
    private final Repeater operator;
    private volatile boolean assigned;
    private int pauses;

    public PausedGroupLoad(Journal journal, Login app) {
        this.app = app;
        app.retry("topic create " + TOPIC + " -p 1 -c segment.ms=5000 -c retention.ms=1000 -c retention.hold.groups="
                + GROUP);
        feed = new Feed(journal, app, "held", PER_SECOND, number -> new ProducerRecord<>(TOPIC, Long.toString(number)));
        consumer = app.clients().consumer(Map.of("group.id", GROUP));
        consumer.subscribe(List.of(TOPIC));
        member = new Repeater(journal, "paused group", Login.POLL, this::read);
        operator = new Repeater(journal, "pauses", Duration.ofSeconds(45), this::pauseAndResume);
    }

    private void read() {
        for (ConsumerRecord<String, String> record : consumer.poll(Login.POLL)) {
            long expected = next.getAndAccumulate(record.offset() + 1, Math::max);
            assertThat(record.offset()).as("the next offset").isLessThanOrEqualTo(expected);
            assertThat(record.value()).isEqualTo(Long.toString(record.offset()));
        }
        assigned = !consumer.assignment().isEmpty();
    }

    private void pauseAndResume() {
        Await.until(PATIENCE, () -> "the member has its partition", () -> assigned);
        try {
            app.retry("group pause " + GROUP);
            long enough = feed.acknowledged() + RECORDS_PER_PAUSE;
            Await.until(
                    PATIENCE,
                    () -> "records pile up while the member has no partition",
                    () -> feed.acknowledged() >= enough && !assigned);
            pauses++;
        } finally {
            app.retry("group resume " + GROUP);
        }
    }

    @Override
    public long progress() {
        return next.get();
    }

    @Override
    public String finish() throws InterruptedException {
        operator.stop();
        long sent = feed.stop();
        Await.until(PATIENCE, () -> "read " + next + " of " + sent, () -> next.get() == sent);
        member.stop();
        consumer.close();
        assertThat((long) app.clients().consumeAll(TOPIC).size())
                .as("records after retention")
                .isLessThan(sent / 2);
        return sent + " records, " + pauses + " pauses";
    }
}
