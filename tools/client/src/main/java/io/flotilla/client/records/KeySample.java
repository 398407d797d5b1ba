package io.flotilla.client.records;

import io.flotilla.client.Amounts;
import io.flotilla.client.ClientException;
import io.flotilla.client.Isolation;
import io.flotilla.client.Position;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.message.MetadataResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** The newest keys of a topic, which show how its producers serialize and partition them. Immutable. */
@NullMarked
public final class KeySample {
    public static final KeySample EMPTY = new KeySample("", 1, Map.of());

    private static final int READ = 1 << 3;
    private static final int MAX_RECORDS = 200;
    private static final int MAX_KEY_BYTES = 1 << 10;
    private static final int MAX_BYTES = 1 << 20;
    private static final int MAX_MILLIS = 500;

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
                    ? new KeySample(topic, partitions, read(client, topic, partitions))
                    : EMPTY;
        } catch (ClientException e) {
            return EMPTY;
        }
    }

    private static Map<Integer, List<byte[]>> read(KafkaClient client, String topic, int partitions) {
        RecordQuery query = new RecordQuery(
                RecordQuery.Direction.BACKWARD,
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
                .read(all, new Position.End(), Map.of())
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

    /**
     * Returns a warning if a tenth or more of the keys are not where a partitioner puts them.
     *
     * @param tombstone whether the record must reach the older records of its key. For any other record, only a cause that the choice
     *     of the partitioner removes is worth a warning
     * @param choose what the user types or does before the name of a partitioner
     */
    public Optional<String> warning(Partitioning used, boolean tombstone, String choose) {
        List<Key> misplaced =
                keys.stream().filter(key -> !key.fits(used, partitions)).toList();
        if (misplaced.isEmpty() || misplaced.size() * 10 < keys.size()) {
            return Optional.empty();
        }
        String fact = "the %s partitioner does not match %d of %s in topic %s, so %s"
                .formatted(
                        used,
                        misplaced.size(),
                        Amounts.count(keys.size(), "sampled key"),
                        topic,
                        tombstone
                                ? "tombstones may miss their keys"
                                : "a key's records may go to different partitions");
        Partitioning other = used.other();
        String advice = fact + "; the " + other + " partitioner matches them: " + choose + " " + other;
        if (explains(misplaced, other, partitions)) {
            return Optional.of(advice);
        }
        boolean grew = IntStream.range(1, partitions).anyMatch(earlier -> explains(misplaced, used, earlier));
        if (!grew && IntStream.range(2, partitions).anyMatch(earlier -> explains(misplaced, other, earlier))) {
            return Optional.of(advice + ". The topic also had fewer partitions, and older keys stay where they were");
        }
        String cause = grew
                ? "the topic seems to have had fewer partitions"
                : "their producer chose partitions in its own way";
        return tombstone ? Optional.of(fact + "; " + cause + ", so name each key's partition") : Optional.empty();
    }

    /** Whether nine in ten keys fit a partitioner, with the present or an earlier number of partitions. */
    private boolean explains(List<Key> misplaced, Partitioning partitioning, int earlier) {
        long fitting = misplaced.stream()
                .filter(key -> key.fits(partitioning, partitions) || key.fits(partitioning, earlier))
                .count();
        return fitting * 10 >= misplaced.size() * 9L;
    }
}
