package io.flotilla.cli.records;

import io.flotilla.cli.output.Escapes;
import io.flotilla.client.admin.TimeRetention;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.KeySample;
import io.flotilla.client.records.NewRecord;
import io.flotilla.client.records.Partitioning;
import io.flotilla.client.records.Producer;
import io.flotilla.client.records.RecordType;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Warns once each of a key unlike the topic's, of records that will miss their keys' partitions, and of expired ones. For one thread. */
@NullMarked
final class TopicCheck {
    private static final long TIMEOUT_MS = 2_000;

    private final KafkaClient client;
    private final Producer producer;
    private final String topic;
    private final Partitioning partitioning;
    private final RecordType keyType;
    private final Consumer<String> warnings;
    private @Nullable KeySample sample;
    private @Nullable TimeRetention retention;
    private boolean warnedOfType;
    private boolean checkedKeys;
    private boolean warnedOfKeys;
    private boolean checkedTombstones;
    private boolean warnedOfAge;

    TopicCheck(
            KafkaClient client,
            Producer producer,
            String topic,
            Partitioning partitioning,
            RecordType keyType,
            Consumer<String> warnings) {
        this.client = client;
        this.producer = producer;
        this.topic = topic;
        this.partitioning = partitioning;
        this.keyType = keyType;
        this.warnings = warnings;
    }

    /** Takes a record before the producer does. */
    void check(NewRecord record, long line) {
        byte[] key = record.key();
        if (key != null && !warnedOfType) {
            Optional<String> warning = sample().typeWarning(key, keyType, record.value() == null, "use --key-type");
            warning.map(Escapes::line).ifPresent(warnings);
            warnedOfType = warning.isPresent();
        }
        if (key != null && record.partition() == null && producer.partitions() > 1) {
            checkKeys(record.value() == null);
        }
        Long timestamp = record.timestamp();
        if (timestamp != null && !warnedOfAge) {
            checkAge(timestamp, line);
        }
    }

    private void checkKeys(boolean tombstone) {
        if (warnedOfKeys || checkedTombstones || (checkedKeys && !tombstone)) {
            return;
        }
        checkedKeys = true;
        Optional<String> warning = sample().warning(partitioning, tombstone, "use --partitioner");
        warning.ifPresent(warnings);
        warnedOfKeys = warning.isPresent();
        checkedTombstones = tombstone;
    }

    private KeySample sample() {
        if (sample == null) {
            sample = ask(() -> KeySample.of(client, topic));
        }
        return sample;
    }

    private void checkAge(long timestamp, long line) {
        if (retention == null) {
            retention = ask(() -> TimeRetention.of(client, topic));
        }
        if (retention.hasExpired(timestamp, System.currentTimeMillis())) {
            warnedOfAge = true;
            warnings.accept(
                    "the timestamp of line %d, %s, is %s. Raise the topic's retention.ms, or load the records without timestamps"
                            .formatted(line, Instant.ofEpochMilli(timestamp), retention.consequence()));
        }
    }

    private <T> T ask(Supplier<T> question) {
        // The question shares the producer's connections.
        producer.flush();
        int usual = client.timeoutMs();
        client.setTimeoutMs(TIMEOUT_MS);
        try {
            return question.get();
        } finally {
            client.setTimeoutMs(usual);
        }
    }
}
