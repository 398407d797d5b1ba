package io.flotilla.itests.soak.load;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** An idempotent producer that sends records number 0, 1, 2 and so on. A record that fails is a violation. */
final class Feed {
    private final KafkaProducer<String, String> producer;
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong acknowledged = new AtomicLong();
    private final Repeater repeater;

    @SuppressWarnings("FutureReturnValueIgnored") // the callback gets the result
    Feed(
            Journal journal,
            Login login,
            String name,
            int perSecond,
            LongFunction<ProducerRecord<String, String>> records) {
        producer = login.clients().producer(Map.of("client.id", name, "linger.ms", 200, "compression.type", "lz4"));
        Callback callback = (metadata, failure) -> {
            if (failure == null) {
                acknowledged.incrementAndGet();
            } else {
                journal.violation(name + ": a record failed with " + failure);
            }
        };
        repeater = new Repeater(
                journal,
                name,
                Duration.ofSeconds(1).dividedBy(perSecond),
                () -> producer.send(records.apply(sent.getAndIncrement()), callback));
    }

    long acknowledged() {
        return acknowledged.get();
    }

    /** Returns the number of records, once all are answered. */
    long stop() throws InterruptedException {
        repeater.stop();
        producer.close(Load.PATIENCE);
        return sent.get();
    }
}
