package io.flotilla.client.records;

import io.flotilla.client.ClientException;
import io.flotilla.client.Isolation;
import io.flotilla.client.Position;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.text.Amounts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** The newest keys of a topic, which show how its producers serialize and partition them. Immutable. */
@NullMarked
public final class KeySample {
    public static final KeySample EMPTY = new KeySample("", 1, Map.of());

    private static final int READ = 1 << 3;
    private static final int MAX_RECORDS = 200;
    /** Fewer keys may be a test or a heartbeat, or fit a partitioner by chance. */
    private static final int MIN_TELLING_KEYS = 10;

    private static final int MAX_KEY_BYTES = 1 << 10;
    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_MILLIS = 2_000;

    private final String topic;
    private final int partitions;
    private final List<Key> keys;
    private final Optional<KeyShape> shape;

    private record Key(int partition, long javaHash, long librdkafkaHash) {
        boolean fits(Partitioning partitioning, int partitions) {
            return (partitioning == Partitioning.JAVA ? javaHash : librdkafkaHash) % partitions == partition;
        }
    }

    /** @param keys by partition */
    KeySample(String topic, int partitions, Map<Integer, List<byte[]>> keys) {
        this.topic = topic;
        this.partitions = partitions;
        this.keys = keys.entrySet().stream()
                .flatMap(in -> in.getValue().stream()
                        .map(key ->
                                new Key(in.getKey(), Partitioning.JAVA.hash(key), Partitioning.LIBRDKAFKA.hash(key))))
                .distinct()
                .toList();
        this.shape = KeyShape.of(keys.values().stream().flatMap(List::stream).toList());
    }

    /** Reads a sample, which is empty if the user may not read the topic or that fails. The client must have no request in flight. */
    public static KeySample of(KafkaClient client, String topic) {
        return of(client, topic, RecordQuery.Direction.BACKWARD, new Position.End());
    }

    /** Likewise reads the oldest keys. */
    private static KeySample oldest(KafkaClient client, String topic) {
        return of(client, topic, RecordQuery.Direction.FORWARD, new Position.Start());
    }

    private static KeySample of(KafkaClient client, String topic, RecordQuery.Direction direction, Position from) {
        try {
            MetadataRequest request = MetadataRequest.builder()
                    .topics(List.of(MetadataRequest.Topic.builder().name(topic).build()))
                    .allowAutoTopicCreation(false)
                    .includeTopicAuthorizedOperations(true)
                    .build();
            MetadataResponse.Topic found = client.call(request).topics().get(0);
            int partitions = found.partitions().size();
            // A fetch without the right would put a denial into the audit log.
            boolean readable = (found.topicAuthorizedOperations() & READ) != 0;
            return partitions > 0 && readable
                    ? new KeySample(topic, partitions, read(client, topic, partitions, direction, from))
                    : EMPTY;
        } catch (ClientException e) {
            return EMPTY;
        }
    }

    private static Map<Integer, List<byte[]>> read(
            KafkaClient client, String topic, int partitions, RecordQuery.Direction direction, Position from) {
        RecordQuery query = new RecordQuery(
                direction,

                // Tombstones that missed their keys must not hide those keys.
                record -> !record.valueForms().isEmpty(),
                Isolation.READ_UNCOMMITTED,
                MAX_RECORDS,
                4 * MAX_KEY_BYTES,
                MAX_BYTES,
                MAX_MILLIS,
                Decoder.NONE);
        List<Integer> all = IntStream.range(0, partitions).boxed().toList();
        Map<Integer, List<byte[]>> keys = new HashMap<>();
        for (Found found : new RecordBrowser(client, topic, query)
                .read(all, from, Map.of())
                .found()) {
            Excerpt key = found instanceof Found.Preview record ? record.key() : null;
            if (key != null && key.isWhole() && key.size() > 0) {
                keys.computeIfAbsent(found.partition(), first -> new ArrayList<>())
                        .add(key.head());
            }
        }
        return keys;
    }

    /**
     * Returns a warning if a key is unlike nine in ten of the sampled ones, as text is among numbers.
     *
     * @param type what the user gave the key as
     * @param choose what the user types or does before the name of a type
     */
    public Optional<String> typeWarning(byte[] key, RecordType type, boolean tombstone, String choose) {
        return shape.filter(usual -> !usual.fits().test(key, type))
                .map(usual -> "%s, but the newest keys of topic %s are %s, so %s; %s"
                        .formatted(
                                KeyShape.describe(key, type),
                                topic,
                                usual.description(),
                                tombstone ? "its tombstone deletes none of them" : "consumers may fail to read it",
                                usual.types().isEmpty()
                                        ? "encode it with their schema, or " + choose + " hex"
                                        : choose + " " + usual.types()));
    }

    /** Returns the partitioner that new records of the topic should follow. May read the topic's oldest keys. */
    public Partitioning partitioning(KafkaClient client) {
        return partitioning(() -> oldest(client, topic));
    }

    /**
     * Returns the partitioner that evidently placed the keys, also before partitions were added. In doubt, that is Java's.
     *
     * @param oldest supplies the topic's oldest keys, which must not contradict these
     */
    Partitioning partitioning(Supplier<KeySample> oldest) {
        boolean isEvident = keys.size() >= MIN_TELLING_KEYS
                && prevails(Partitioning.LIBRDKAFKA)
                && !oldest.get().prevails(Partitioning.JAVA);
        return isEvident ? Partitioning.LIBRDKAFKA : Partitioning.JAVA;
    }

    /**
     * Returns a warning if the keys evidently follow another partitioner.
     *
     * @param choose what the user types or does before the name of a partitioner
     */
    public Optional<String> warning(Partitioning used, String choose) {
        Partitioning other = used.other();
        if (!prevails(other)) {
            return Optional.empty();
        }
        return Optional.of(
                "the %s partitioner does not match %d of %s in topic %s, so a key's records may go to different partitions; %s %s"
                        .formatted(
                                used,
                                misplaced(used),
                                Amounts.count(keys.size(), "sampled key"),
                                topic,
                                choose,
                                other));
    }

    private boolean prevails(Partitioning one) {
        long explained = explained(one);
        boolean explainsMore = explained > explained(one.other()) && 2 * explained > keys.size();
        // Among a few keys, some earlier number of partitions explains anything.
        boolean aloneFitsNow = misplaced(one) == 0 && misplaced(one.other()) > 0;
        return explainsMore || aloneFitsNow;
    }

    private long misplaced(Partitioning partitioning) {
        return keys.stream().filter(key -> !key.fits(partitioning, partitions)).count();
    }

    /** Counts the keys that fit a partitioner with the present number of partitions, or with the earlier one that suits it best. */
    private long explained(Partitioning partitioning) {
        return IntStream.rangeClosed(1, partitions)
                .mapToLong(earlier -> keys.stream()
                        .filter(key -> key.fits(partitioning, partitions) || key.fits(partitioning, earlier))
                        .count())
                .max()
                .orElse(0);
    }
}
