package io.flotilla.client.queues;

import io.flotilla.client.ClientException;
import io.flotilla.client.Isolation;
import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.CommittedOffsets;
import io.flotilla.client.records.Fetcher;
import io.flotilla.client.topics.Offsets;
import io.flotilla.wire.acl.Right;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Reads the letters of one group that no redrive has sent. It stops at the ends that the topics had when it was opened, so it does not
 * meet a redriven job that fails again. Failures are {@link ClientException}s. For one thread.
 */
public final class DeadLetterReader {
    private static final int MAX_BYTES = 2 << 20;
    /** A new leader repeats only letters that held a lock, and this is the default limit on locks. */
    private static final int LOOK_BACK_OFFSETS = 2_000;

    private static final Duration LOOK_BACK_TIME = Duration.ofSeconds(5);

    private final String group;
    private final Fetcher fetcher;
    private final SortedMap<TopicPartition, Long> ends;
    private final long startSum;
    private final long endSum;

    /** @param stable whether to wait for the outcome of a redrive's open transaction */
    DeadLetterReader(KafkaClient client, DeadLetterQueue queue, boolean stable) {
        this.group = queue.group();
        try {
            this.fetcher = new Fetcher(client, queue.topics(), Isolation.READ_UNCOMMITTED);
            List<TopicPartition> partitions = fetcher.directory().partitions();
            Map<TopicPartition, Long> sent = partitions.isEmpty() ? Map.of() : sent(client, queue, stable);
            SortedMap<TopicPartition, Long> starts = new Offsets(client).at(partitions, new Position.Start());
            this.ends = new Offsets(client).at(partitions, new Position.End());
            for (TopicPartition partition : partitions) {
                long offset = sent.getOrDefault(partition, 0L);
                if (offset > ends.getOrDefault(partition, 0L)) {
                    throw ClientException.fatal(
                            "%s ends before offset %d, which an earlier redrive reached; move group %s with `flotilla group seek`"
                                    .formatted(partition, offset, queue.redriveId()));
                }
                starts.merge(partition, offset, Math::max);
            }
            fetcher.assign(starts);
            fetcher.stopAt(ends);
            this.startSum = sum(starts);
            this.endSum = sum(ends);
        } catch (ClientException e) {
            throw e.needing(Right.Operation.READ);
        }
    }

    private Map<TopicPartition, Long> sent(KafkaClient client, DeadLetterQueue queue, boolean stable) {
        try {
            return client.brokers()
                    .askCoordinator(
                            queue.redriveId(),
                            coordinator -> new CommittedOffsets(client, coordinator, stable)
                                    .read(queue.redriveId(), fetcher.directory().partitions(), fetcher.directory()));
        } catch (ClientException e) {
            // A redrive deletes what it has sent from built-in topics, so counting their letters needs no further
            // right.
            if (e.isDenial() && !stable && queue.topics().stream().allMatch(BuiltInDeadLetterTopic::includes)) {
                return Map.of();
            }
            throw e;
        }
    }

    /** Hands over letters for about as long as {@code limit}, and returns whether those were all. */
    public static boolean scan(
            KafkaClient client, DeadLetterQueue queue, Duration limit, Consumer<DeadLetter> letters) {
        return new DeadLetterReader(client, queue, false).readFor(limit, letters);
    }

    private boolean readFor(Duration limit, Consumer<DeadLetter> letters) {
        long start = System.nanoTime();
        while (!isDone() && System.nanoTime() - start < limit.toNanos()) {
            next(Integer.MAX_VALUE, warning -> {}).forEach(letters);
        }
        return isDone();
    }

    /** Hands over the last letters before the position, in the partitions that have more to read. */
    void lookBack(Consumer<DeadLetter> letters) {
        SortedMap<TopicPartition, Long> positions = fetcher.positions();
        SortedMap<TopicPartition, Long> earlier = new TreeMap<>(positions);
        earlier.replaceAll((partition, position) ->
                position.equals(ends.get(partition)) ? position : Math.max(0, position - LOOK_BACK_OFFSETS));
        fetcher.assign(earlier);
        fetcher.stopAt(positions);
        readFor(LOOK_BACK_TIME, letters);
        fetcher.assign(positions);
        fetcher.stopAt(ends);
    }

    /** Fetches once. The list is empty if that brought only the letters of other groups. */
    List<DeadLetter> next(int maxLetters, Consumer<String> warnings) {
        List<DeadLetter> letters = new ArrayList<>();
        long[] bytes = {0};
        fetcher.pollNearest(
                (partition, record) -> {
                    DeadLetter.of(group, partition, record).ifPresent(letter -> {
                        letters.add(letter);
                        bytes[0] += Originals.size(record) + Originals.headerOverhead(letter.copy());
                    });
                    return letters.size() < maxLetters && bytes[0] < MAX_BYTES;
                },
                warnings);
        return letters;
    }

    boolean isDone() {
        return fetcher.isDone();
    }

    /** The next offset to read in each partition. */
    Map<TopicPartition, Long> positions() {
        return fetcher.positions();
    }

    /** How much it has read, from 0 to 1. */
    double fraction() {
        return isDone() ? 1 : Math.min(1, (double) (sum(positions()) - startSum) / (endSum - startSum));
    }

    private static long sum(Map<TopicPartition, Long> offsets) {
        return offsets.values().stream().mapToLong(Long::longValue).sum();
    }
}
