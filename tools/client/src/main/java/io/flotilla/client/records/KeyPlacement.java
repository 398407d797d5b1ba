package io.flotilla.client.records;

import io.flotilla.client.ClientException;
import io.flotilla.client.admin.Configs;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.acl.Right.Operation;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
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
    private @Nullable StrayKeys olderKeys;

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
     * Returns a tombstone's copies for the same key in older schemas, wherever a compacted topic holds that. It makes no others, because
     * readers may fail on a schema that the topic never had.
     */
    public List<NewRecord> placeOlder(NewRecord tombstone, List<byte[]> older) {
        return older.stream()
                .flatMap(key -> olderKeys(Objects.requireNonNull(tombstone.key()))
                        .partitionsOf(key)
                        .filter(partition -> tombstone.partition() == null || tombstone.partition() == partition)
                        .mapToObj(partition ->
                                new NewRecord(key, null, tombstone.headers(), partition, tombstone.timestamp())))
                .toList();
    }

    private StrayKeys olderKeys(byte[] newest) {
        if (olderKeys == null) {
            producer.flush();
            int prefix = KeyShape.SCHEMA_PREFIX_BYTES;
            BiPredicate<byte[], Integer> hasOtherId =
                    (key, partition) -> key.length >= prefix && !Arrays.equals(key, 0, prefix, newest, 0, prefix);
            try {
                olderKeys = mayBeCompacted()
                        ? StrayKeys.search(client, topic, producer.partitions(), hasOtherId, progress)
                        : StrayKeys.NONE;
            } catch (ClientException e) {
                throw ClientException.fatal("a tombstone must also delete its key in older versions of the schema,"
                        + " but the search failed, so remove the cause or give the key's bytes with --key-type hex: "
                        + e.needing(Operation.READ).getMessage());
            }
        }
        return olderKeys;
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
            partitioning = chosen == null ? sample().partitioning(client) : chosen;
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
        int partitions = producer.partitions();
        try {
            return mayBeCompacted()
                    ? StrayKeys.search(
                            client,
                            topic,
                            partitions,
                            (key, partition) -> usual.hash(key) % partitions != partition,
                            progress)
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
