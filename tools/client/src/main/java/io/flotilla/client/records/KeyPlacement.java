package io.flotilla.client.records;

import io.flotilla.client.ClientException;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sends a producer's records where the topic has their keys. A record follows the partitioner of the topic's newest keys. In a compacted
 * topic, a tombstone also goes to every other partition that holds its key, because it deletes the key only in its own partition.
 *
 * <p>It reads through the producer's client, so it flushes the producer first. Failures are {@link ClientException}s. For one thread.
 */
@NullMarked
public final class KeyPlacement {
    private final KafkaClient client;
    private final Producer producer;
    private final String topic;
    private final @Nullable Partitioning chosen;
    private final IntConsumer progress;
    private @Nullable KeySample sample;
    private @Nullable Partitioning partitioning;
    private @Nullable StrayKeys strays;

    /**
     * @param chosen the partitioner that the user named, or null
     * @param progress takes the percentage of the topic that the first tombstone has searched, after each fetch; it may throw to give up
     */
    public KeyPlacement(
            KafkaClient client, Producer producer, String topic, @Nullable Partitioning chosen, IntConsumer progress) {
        this.client = client;
        this.producer = producer;
        this.topic = topic;
        this.chosen = chosen;
        this.progress = progress;
    }

    /** Returns what to add to the producer: the record, and then a tombstone's copies for other partitions. */
    public List<NewRecord> place(NewRecord record) {
        byte[] key = record.key();
        if (key == null || !isHashed(record)) {
            return List.of(record);
        }
        Partitioning usual = partitioning();
        if (record.value() != null) {
            return List.of(record);
        }
        if (strays == null) {
            strays = search(usual);
        }
        Stream<NewRecord> copies = strays.partitionsOf(key)
                .mapToObj(partition -> new NewRecord(key, null, record.headers(), partition, record.timestamp()));
        return Stream.concat(Stream.of(record), copies).toList();
    }

    /**
     * Returns a warning if the record gets another partitioner than the topic's newest keys follow.
     *
     * @param choose what the user types or does before the name of a partitioner
     */
    public Optional<String> warning(NewRecord record, String choose) {
        return isHashed(record) ? sample().warning(partitioning(), choose) : Optional.empty();
    }

    private Partitioning partitioning() {
        if (partitioning == null) {
            partitioning = chosen == null ? sample().partitioning(() -> KeySample.oldest(client, topic)) : chosen;
            producer.partitionBy(partitioning);
        }
        return partitioning;
    }

    /** The topic's newest keys, as the first call found them. */
    public KeySample sample() {
        if (sample == null) {
            producer.flush();
            sample = KeySample.of(client, topic);
        }
        return sample;
    }

    private boolean isHashed(NewRecord record) {
        return record.key() != null && record.partition() == null && producer.partitions() > 1;
    }

    private StrayKeys search(Partitioning usual) {
        producer.flush();
        try {
            return mayBeCompacted()
                    ? StrayKeys.search(client, topic, producer.partitions(), usual, progress)
                    : StrayKeys.NONE;
        } catch (ClientException e) {
            if (e.isDenial() && chosen != null) {
                // A user who may only write has said where the keys are.
                return StrayKeys.NONE;
            }
            throw ClientException.fatal(
                    "a tombstone must go to each partition that holds its key, but the search failed,"
                            + " so remove the cause or name the partition"
                            + (e.isDenial() ? " or the partitioner: " : ": ")
                            + e.needing(Operation.READ).getMessage());
        }
    }

    private boolean mayBeCompacted() {
        try {
            return new Configs(client)
                    .values(Configs.Resource.TOPIC, topic)
                    .getOrDefault("cleanup.policy", "compact")
                    .contains("compact");
        } catch (ClientException e) {
            if (e.isDenial()) {
                return true;
            }
            throw e;
        }
    }
}
