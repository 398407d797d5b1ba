package io.flotilla.client.mirror.back;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.ProducerIdentity;
import io.flotilla.client.records.TransactionRequests;
import io.flotilla.wire.frame.ErrorCode;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Lets one copy of the command write at a time. The holder renews the lease by raising the epoch of a transactional id, which fails once
 * another copy has raised it. For one thread.
 */
final class WriteLease {
    static final Duration LENGTH = Duration.ofSeconds(3);
    private static final Duration RENEWAL = Duration.ofSeconds(1);

    private final KafkaClient kafka;
    private final TransactionRequests coordinator;
    private final Map<TopicPartition, Integer> sequences = new HashMap<>();
    private ProducerIdentity producer = ProducerIdentity.NONE;
    private long renewedNanos;

    WriteLease(KafkaClient kafka, String transactionalId) {
        this.kafka = kafka;
        this.coordinator = new TransactionRequests(transactionalId);
    }

    /** Fences every other copy, and waits until its lease is over and earlier requests have arrived. */
    void acquire() {
        renew();
        KafkaClient.pause(LENGTH.toMillis());
    }

    void renewIfDue() {
        if (System.nanoTime() - renewedNanos > RENEWAL.toNanos()) {
            renew();
        }
    }

    private void renew() {
        try {
            kafka.retry(() -> {
                long askedNanos = System.nanoTime();
                producer = coordinator.nextEpoch(kafka, producer);
                renewedNanos = askedNanos;
                sequences.clear();
            });
        } catch (ClientException e) {
            boolean isFenced = e.error() == ErrorCode.PRODUCER_FENCED || e.error() == ErrorCode.INVALID_PRODUCER_EPOCH;
            throw isFenced ? ClientException.fatal("another `flotilla mirror return` has taken over this link") : e;
        }
    }

    /** Returns the identity for a request that leaves now. Fails, retriably, if the lease is over. */
    ProducerIdentity producer() {
        if (System.nanoTime() - renewedNanos > LENGTH.toNanos()) {
            throw ClientException.timeout("Kafka renewed the lease for writing too slowly");
        }
        return producer;
    }

    /** Returns the first sequence number for a batch of that many records. */
    int takeSequence(TopicPartition partition, int records) {
        return sequences.merge(partition, records, Integer::sum) - records;
    }
}
