package io.flotilla.client.records;

import io.flotilla.client.ClientException;
import io.flotilla.client.Isolation;
import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.topics.Offsets;
import io.flotilla.client.topics.StoreOutage;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.wire.acl.Right.Operation;
import io.flotilla.wire.fetched.AbortedBatches;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.FetchRequest;
import io.flotilla.wire.message.FetchResponse;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatch;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Reads the records of partitions from given positions on, which it moves along. Brokers are asked in turn, one fetch each, so
 * one that has nothing delays the others by its share of the wait. For one thread.
 */
public final class Fetcher {
    private static final int WAIT_MS = 500;
    private static final int BACKOFF_MS = 100;
    private static final int MAX_BYTES = 8 << 20;
    private static final int PARTITION_BYTES = 1 << 20;

    private final KafkaClient client;
    private final Stalls stalls = new Stalls();
    private final List<String> topics;
    private final Isolation isolation;
    private final SortedMap<TopicPartition, Long> positions = new TreeMap<>();

    /** The partitions whose last fetch for an {@link OutcomeHandler} read at or above the last stable offset. */
    private final Set<TopicPartition> unstable = new HashSet<>();

    private Map<TopicPartition, Long> ends = Map.of();
    private TopicDirectory directory;
    private ReadReplicas replicas = new ReadReplicas("");
    private int lastBroker = -1;
    private boolean abortedOnly;

    /** Null unless its creator gave one. */
    private FetchCache cache;

    /** Takes one record at a time; its buffers are good during the call only. Says whether to go on. */
    @FunctionalInterface
    public interface RecordHandler {
        boolean handle(TopicPartition partition, Record record);

        /** Announces the batch of the next records. It is good during the call only. */
        default void begin(TopicPartition partition, RecordBatch batch) {}
    }

    /** A handler that also learns what became of each record's transaction. */
    @FunctionalInterface
    public interface OutcomeHandler extends RecordHandler {
        boolean handle(TopicPartition partition, Record record, Outcome outcome);

        @Override
        default boolean handle(TopicPartition partition, Record record) {
            return handle(partition, record, Outcome.COMMITTED);
        }
    }

    public Fetcher(KafkaClient client, List<String> topics, Isolation isolation) {
        this.client = client;
        this.topics = topics;
        this.isolation = isolation;
        this.directory = TopicDirectory.of(client, topics);
    }

    /**
     * Creates a fetcher of uncommitted records that fetches nothing twice if its handler stops early, and about no more than it needs to
     * reach the offsets given to {@link #stopAt}.
     */
    public Fetcher(KafkaClient client, List<String> topics, FetchCache cache) {
        this(client, topics, Isolation.READ_UNCOMMITTED);
        this.cache = cache;
    }

    /** Returns a fetcher that hands over only the records of aborted transactions. */
    public static Fetcher ofAborted(KafkaClient client, String topic) {
        Fetcher fetcher = new Fetcher(client, List.of(topic), Isolation.READ_COMMITTED);
        fetcher.abortedOnly = true;
        return fetcher;
    }

    /** Reads from the replicas in this rack where the leaders offer that, as a consumer with {@code client.rack} does. */
    public void preferRack(String rack) {
        replicas = new ReadReplicas(rack);
    }

    /** Reads these partitions from these offsets, and no others. */
    public void assign(SortedMap<TopicPartition, Long> offsets) {
        positions.clear();
        positions.putAll(offsets);
        if (!Set.copyOf(directory.partitions()).containsAll(offsets.keySet())) {
            directory = TopicDirectory.of(client, topics);
        }
    }

    /** Reads no record at or after these offsets. */
    public void stopAt(Map<TopicPartition, Long> offsets) {
        ends = Map.copyOf(offsets);
    }

    /** Whether each assigned partition has reached the offset given to {@link #stopAt}. */
    public boolean isDone() {
        return unfinished().isEmpty();
    }

    /** The next offset to read of each assigned partition. */
    public SortedMap<TopicPartition, Long> positions() {
        return new TreeMap<>(positions);
    }

    public TopicDirectory directory() {
        return directory;
    }

    /**
     * Asks the next broker, and hands over what came until the handler has enough. It may take its time: nothing is open then.
     * Warns once if records wait for the object store.
     */
    public void poll(RecordHandler handler, Consumer<String> warnings) {
        if (isDone()) {
            KafkaClient.pause(WAIT_MS);
            return;
        }
        Map<TopicPartition, FetchResponse.Partition> fetched = cached();
        if (fetched.isEmpty()) {
            fetched = fetchWithRetries(handler, warnings);
        }
        for (var partition : fetched.entrySet()) {
            if (!deliver(partition.getKey(), partition.getValue(), handler)) {
                return;
            }
        }
    }

    private Map<TopicPartition, FetchResponse.Partition> cached() {
        Map<TopicPartition, FetchResponse.Partition> found = new LinkedHashMap<>();
        if (cache != null) {
            unfinished().forEach(each -> found.computeIfAbsent(each, same -> cache.get(each, positions.get(each))));
        }
        return found;
    }

    private Map<TopicPartition, FetchResponse.Partition> fetchWithRetries(
            RecordHandler handler, Consumer<String> warnings) {
        return client.retrying(() -> {
            try {
                return fetch(handler instanceof OutcomeHandler && isolation == Isolation.READ_UNCOMMITTED, warnings);
            } catch (ClientException e) {
                boolean followerFailed = replicas.abandon(lastBroker, e.error(), System.nanoTime());
                if (e.retriable()) {
                    directory = TopicDirectory.of(client, topics);
                }
                if (followerFailed) {
                    KafkaClient.pause(BACKOFF_MS);
                    return Map.of();
                }
                throw e;
            }
        });
    }

    /**
     * Like {@link #poll}, but where the next offset is gone, as a rule by retention, it goes on at the nearest there is. Kafka's consumer
     * starts as if it had never read; by default that skips also what is still there.
     *
     * @param warnings is told, in words for a user, when records are skipped
     */
    public void pollNearest(RecordHandler handler, Consumer<String> warnings) {
        try {
            poll(handler, warnings);
        } catch (ClientException e) {
            if (e.error() != ErrorCode.OFFSET_OUT_OF_RANGE) {
                throw e;
            }
            goToNearest(warnings);
        }
    }

    private void goToNearest(Consumer<String> warnings) {
        SortedMap<TopicPartition, Long> first = new Offsets(client).at(positions.keySet(), new Position.Start());
        SortedMap<TopicPartition, Long> last = new Offsets(client).at(positions.keySet(), new Position.End());
        positions.replaceAll((partition, position) -> {
            long nearest = Math.min(Math.max(position, first.get(partition)), last.get(partition));
            if (nearest != position) {
                warnings.accept(partition + " has no offset " + position + " any more, which was next: skipping to "
                        + nearest + ", the nearest there is");
            }
            return nearest;
        });
    }

    private List<TopicPartition> unfinished() {
        return positions.keySet().stream()
                .filter(partition -> positions.get(partition) < end(partition))
                .toList();
    }

    private long end(TopicPartition partition) {
        return ends.getOrDefault(partition, Long.MAX_VALUE);
    }

    private Map<TopicPartition, FetchResponse.Partition> fetch(boolean withOutcomes, Consumer<String> warnings) {
        SortedMap<Integer, List<TopicPartition>> byBroker = byBroker();
        if (byBroker.isEmpty()) {
            throw ClientException.fatal(doing() + ": it was re-created without the partitions " + unfinished());
        }
        SortedMap<Integer, List<TopicPartition>> next = byBroker.tailMap(lastBroker + 1);
        lastBroker = next.isEmpty() ? byBroker.firstKey() : next.firstKey();
        int waitMs = WAIT_MS / byBroker.size();
        List<TopicPartition> partitions = byBroker.get(lastBroker);
        return withOutcomes
                ? fetchWithOutcomes(partitions, waitMs, warnings)
                : fetch(partitions, isolation, waitMs, warnings);
    }

    private SortedMap<Integer, List<TopicPartition>> byBroker() {
        long now = System.nanoTime();
        return unfinished().stream()
                .filter(partition -> directory.leader(partition) >= 0)
                .collect(Collectors.groupingBy(
                        partition -> replicas.broker(partition, directory.leader(partition), now),
                        TreeMap::new,
                        Collectors.toList()));
    }

    /** Brokers name aborted transactions only to read_committed readers, so this reads uncommitted only what those cannot see. */
    private Map<TopicPartition, FetchResponse.Partition> fetchWithOutcomes(
            List<TopicPartition> partitions, int waitMs, Consumer<String> warnings) {
        boolean mayHaveMore = unstable.removeAll(Set.copyOf(partitions));
        Map<TopicPartition, FetchResponse.Partition> fetched =
                fetch(partitions, Isolation.READ_COMMITTED, mayHaveMore ? 0 : waitMs, warnings);
        List<TopicPartition> hidden = partitions.stream()
                .filter(partition ->
                        fetched.containsKey(partition) && isHidden(positions.get(partition), fetched.get(partition)))
                .toList();
        if (!hidden.isEmpty()) {
            fetched.putAll(fetch(hidden, Isolation.READ_UNCOMMITTED, waitMs, warnings));
            unstable.addAll(hidden);
        }
        return fetched;
    }

    private static boolean isHidden(long position, FetchResponse.Partition fetched) {
        return 0 <= fetched.lastStableOffset()
                && fetched.lastStableOffset() <= position
                && position < fetched.highWatermark();
    }

    private String doing() {
        return "reading " + String.join(", ", topics);
    }

    private Map<TopicPartition, FetchResponse.Partition> fetch(
            List<TopicPartition> partitions, Isolation level, int waitMs, Consumer<String> warnings) {
        FetchRequest request = new FetchLimits(level, waitMs, MAX_BYTES, PARTITION_BYTES)
                .request(partitions, positions::get, this::bytesOf, directory::id, replicas.rack(System.nanoTime()));
        FetchResponse response = client.call(lastBroker, request, waitMs + client.timeoutMs());
        ClientException.check(response.errorCode(), doing(), null);
        Map<TopicPartition, FetchResponse.Partition> fetched = new LinkedHashMap<>();
        for (FetchResponse.Topic topic : response.responses()) {
            String name = directory.name(topic.topic(), topic.topicId());
            topic.partitions()
                    .forEach(partition -> fetched.put(new TopicPartition(name, partition.partitionIndex()), partition));
        }
        warnOfStalls(fetched, warnings);
        fetched.forEach(this::check);
        fetched.forEach(
                (partition, answer) -> replicas.redirect(partition, answer.preferredReadReplica(), System.nanoTime()));
        if (cache != null) {
            fetched.forEach((partition, answer) -> cache.put(partition, positions.get(partition), answer.records()));
        }
        return fetched;
    }

    private int bytesOf(TopicPartition partition) {
        return cache == null
                ? PARTITION_BYTES
                : cache.bytesOf(end(partition) - positions.get(partition), PARTITION_BYTES);
    }

    /** A store that hangs causes no error for a long time, and the answers of other leaders keep a retry from ever giving up. */
    private void warnOfStalls(Map<TopicPartition, FetchResponse.Partition> fetched, Consumer<String> warnings) {
        boolean allEmpty = fetched.values().stream()
                .allMatch(
                        answer -> answer.records() == null || !answer.records().isReadable());
        fetched.forEach((partition, answer) -> {
            long position = positions.getOrDefault(partition, Long.MAX_VALUE);
            boolean stalled = answer.errorCode() == ErrorCode.KAFKA_STORAGE_ERROR.code()
                    || (allEmpty && position < answer.lastStableOffset());
            if (stalls.isDue(partition, stalled, System.nanoTime())) {
                StoreOutage.explain(client, directory, partition, position).ifPresent(warnings);
            }
        });
    }

    private void check(TopicPartition partition, FetchResponse.Partition fetched) {
        if (fetched.errorCode() == ErrorCode.OFFSET_OUT_OF_RANGE.code()) {
            throw ClientException.of(
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    "reading " + partition,
                    "there is no offset " + positions.get(partition)
                            + "; --from-beginning starts with the first there is");
        }
        if (fetched.errorCode() == ErrorCode.CORRUPT_MESSAGE.code()) {
            // The protocol has clients try again, but a broker that hopes for another replica says so in another way.
            throw ClientException.fatal(
                    "reading %s: records from offset %d on are corrupt, and no other replica has them;"
                                    .formatted(partition, positions.get(partition))
                            + " --partition %d --offset N goes on after them".formatted(partition.partition()));
        }
        String outage = fetched.errorCode() == ErrorCode.KAFKA_STORAGE_ERROR.code()
                ? StoreOutage.explain(client, directory, partition, positions.get(partition))
                        .orElse(null)
                : null;
        client.check(fetched.errorCode(), "reading " + partition, outage, Operation.READ.onTopic(partition.topic()));
    }

    private boolean deliver(TopicPartition partition, FetchResponse.Partition fetched, RecordHandler handler) {
        // Brokers name aborted transactions only to read_committed readers.
        AbortedBatches aborted = new AbortedBatches(fetched);
        UnstableOutcomes outcomes = unstable.contains(partition)
                ? new UnstableOutcomes(new PartitionReader(client, directory, partition), fetched)
                : null;
        return FetchedBatches.forEach(partition, fetched.records(), batch -> {
            boolean isAborted = aborted.hides(batch);
            boolean goOn = true;
            boolean inRange = batch.nextOffset() > positions.get(partition) && batch.baseOffset() < end(partition);
            if (inRange
                    && !batch.isControl()
                    && (isAborted == abortedOnly || isolation == Isolation.READ_UNCOMMITTED)) {
                handler.begin(partition, batch);
                Outcome outcome = isAborted ? Outcome.ABORTED : outcomeOf(batch, outcomes);
                goOn = FetchedBatches.forEachRecord(
                        partition,
                        batch,
                        positions.get(partition),
                        client.maxResponseBytes(),
                        record -> deliver(partition, record, outcome, handler));
            }
            if (goOn) {
                positions.merge(partition, Math.min(batch.nextOffset(), end(partition)), Math::max);
            }
            return goOn;
        });
    }

    /** @param outcomes null below the last stable offset */
    private static Outcome outcomeOf(RecordBatch batch, UnstableOutcomes outcomes) {
        return outcomes == null || !batch.isTransactional()
                ? Outcome.COMMITTED
                : outcomes.of(batch.producerId(), batch.baseOffset());
    }

    /** Passes on what lies at or after the position; a batch may begin before it. */
    private boolean deliver(TopicPartition partition, Record record, Outcome outcome, RecordHandler handler) {
        if (record.offset() < positions.get(partition) || record.offset() >= end(partition)) {
            return true;
        }
        boolean goOn = handler instanceof OutcomeHandler full
                ? full.handle(partition, record, outcome)
                : handler.handle(partition, record);
        positions.put(partition, record.offset() + 1);
        return goOn;
    }
}
