package io.flotilla.itests.soak.load;

import io.flotilla.itests.harness.Await;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * A worker releases each job of a queue up to twice, and then accepts it. Every job must finish. After a confirmed release, none may return
 * before its backoff has ended.
 */
public final class BackoffLoad implements Load {
    private static final String TOPIC = "app-jobs";
    private static final String GROUP = "app-workers";
    private static final int PER_SECOND = 2;
    private static final int MAX_RELEASES = 2;

    /** Longer than the worker's pause and poll, so that a job that does not wait is early. */
    private static final Duration FIRST_BACKOFF = Duration.ofSeconds(2);

    private final Journal journal;
    private final Feed feed;
    private final KafkaShareConsumer<String, String> consumer;
    private final Set<Long> finished = ConcurrentHashMap.newKeySet();
    private final AtomicLong returned = new AtomicLong();
    private final Repeater worker;

    /** When each job with a confirmed release may return, in the journal's time. */
    private final Map<Long, Duration> due = new HashMap<>();

    public BackoffLoad(Journal journal, Login admin, Login app) {
        this.journal = journal;
        // The settings come first, so every broker that knows the topic has them. Faults use up deliveries too.
        admin.retry("group alter " + GROUP + " -c share.auto.offset.reset=earliest -c share.delivery.count.limit=10"
                + " -c share.redelivery.backoff.ms=" + FIRST_BACKOFF.toMillis());
        app.retry("topic create " + TOPIC + " -p 1 -c segment.ms=60000");
        feed = new Feed(journal, app, "jobs", PER_SECOND, job -> new ProducerRecord<>(TOPIC, Long.toString(job)));
        consumer = new KafkaShareConsumer<>(
                app.settings(Map.of("group.id", GROUP, "share.acknowledgement.mode", "explicit")),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.subscribe(List.of(TOPIC));
        worker = new Repeater(journal, "backoff", Login.POLL, this::work);
    }

    private void work() {
        Map<Long, Duration> released = new HashMap<>();
        for (ConsumerRecord<String, String> record : consumer.poll(Login.POLL)) {
            long job = Long.parseLong(record.value());
            int delivery = record.deliveryCount().orElseThrow();
            checkReturn(job, delivery);
            if (delivery <= job % (MAX_RELEASES + 1)) {
                // The broker starts its wait later than this.
                released.put(job, journal.elapsed().plus(FIRST_BACKOFF.multipliedBy(1L << (delivery - 1))));
                consumer.acknowledge(record, AcknowledgeType.RELEASE);
            } else {
                consumer.acknowledge(record, AcknowledgeType.ACCEPT);
                finished.add(job);
            }
        }
        // The topic has one partition, so there is at most one result.
        consumer.commitSync().forEach((partition, failure) -> {
            if (failure.isEmpty()) {
                due.putAll(released);
            }
        });
    }

    /** Does not throw, because the consumer must acknowledge all records of a poll. */
    private void checkReturn(long job, int delivery) {
        Duration earliest = due.remove(job);
        if (earliest != null) {
            returned.incrementAndGet();
            long earlyMs = earliest.minus(journal.elapsed()).toMillis();
            if (earlyMs > 0) {
                journal.violation("backoff: delivery %d of job %d is %d ms early".formatted(delivery, job, earlyMs));
            }
        }
    }

    @Override
    public long progress() {
        return returned.get();
    }

    @Override
    public String finish() throws InterruptedException {
        long jobs = feed.stop();
        Await.until(PATIENCE, () -> "finished " + finished.size() + " of " + jobs, () -> finished.size() == jobs);
        worker.stop();
        consumer.close();
        return jobs + " jobs, " + returned + " deliveries after a backoff";
    }
}
