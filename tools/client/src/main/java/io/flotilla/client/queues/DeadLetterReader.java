package io.flotilla.client.queues;

import io.flotilla.client.ClientException;
import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.records.FetchCache;
import io.flotilla.client.records.Fetcher;
import io.flotilla.client.topics.Offsets;
import io.flotilla.wire.acl.Right;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import io.flotilla.wire.record.DeadLetterHeaders;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordBatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * Reads the letters of one group that no redrive has sent. It stops at the ends that the topics had when it was opened, so it does not
 * meet a redriven job that fails again. Failures are {@link ClientException}s. For one thread.
 */
public final class DeadLetterReader {
    private static final int MAX_BYTES = 2 << 20;

    private final KafkaClient client;
    private final String group;
    private final Fetcher fetcher;
    private final SortedMap<TopicPartition, Long> logStarts;
    private final SortedMap<TopicPartition, Long> ends;
    private final SortedMap<TopicPartition, RedrivePosition> initial = new TreeMap<>();
    private final SortedMap<TopicPartition, Long> firstUnsent;
    private boolean remembering;

    /** A letter, and whether a broker is known to have written it. */
    record Letter(DeadLetter content, boolean byBroker) {}

    /** @param stable whether to wait for the outcome of a redrive's open transaction */
    DeadLetterReader(KafkaClient client, DeadLetterQueue queue, boolean stable) {
        this.client = client;
        this.group = queue.group();
        try {
            this.fetcher = new Fetcher(client, queue.topics(), new FetchCache());
            List<TopicPartition> partitions = fetcher.directory().partitions();
            Map<TopicPartition, RedrivePosition> stored = partitions.isEmpty() ? Map.of() : stored(queue, stable);
            this.logStarts = new Offsets(client).at(partitions, new Position.Start());
            this.ends = new Offsets(client).at(partitions, new Position.End());
            for (TopicPartition partition : partitions) {
                RedrivePosition position = stored.getOrDefault(partition, RedrivePosition.at(0));
                if (position.offset() > ends.getOrDefault(partition, 0L)) {
                    throw ClientException.fatal(
                            "%s ends before offset %d, which an earlier redrive reached; move group %s with `flotilla group seek`"
                                    .formatted(partition, position.offset(), queue.redriveId()));
                }
                initial.put(partition, position.notBelow(logStarts.getOrDefault(partition, 0L)));
            }
        } catch (ClientException e) {
            throw e.needing(Right.Operation.READ);
        }
        this.firstUnsent = initial(RedrivePosition::offset);
        fetcher.assign(firstUnsent);
        fetcher.stopAt(ends);
    }

    private Map<TopicPartition, RedrivePosition> stored(DeadLetterQueue queue, boolean stable) {
        try {
            return RedrivePosition.read(client, queue.redriveId(), fetcher.directory(), stable);
        } catch (ClientException e) {
            if (e.isDenial() && !stable && queue.topics().stream().allMatch(BuiltInDeadLetterTopic::includes)) {
                return reportedPositions();
            }
            throw e;
        }
    }

    /** The brokers count the unsent letters of built-in topics, also for a user without a right on the redrives' group. */
    private Map<TopicPartition, RedrivePosition> reportedPositions() {
        Map<TopicPartition, Long> earlierEnds =
                new Offsets(client).at(fetcher.directory().partitions(), new Position.End());
        Map<String, Long> unsent = new HashMap<>();
        QueueReport.read(client).kept(group).forEach(jobs -> unsent.put(jobs.letterTopic(), jobs.count()));
        Map<TopicPartition, RedrivePosition> positions = new HashMap<>();
        earlierEnds.forEach((partition, end) ->
                positions.put(partition, RedrivePosition.at(end - unsent.getOrDefault(partition.topic(), 0L))));
        return positions;
    }

    private SortedMap<TopicPartition, Long> initial(ToLongFunction<RedrivePosition> part) {
        SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
        initial.forEach((partition, position) -> offsets.put(partition, part.applyAsLong(position)));
        return offsets;
    }

    /** Hands over letters for about as long as {@code limit}, and returns whether those were all. */
    public static boolean scan(
            KafkaClient client, DeadLetterQueue queue, Duration limit, Consumer<DeadLetter> letters) {
        return new DeadLetterReader(client, queue, false).readFor(limit, letters);
    }

    boolean readFor(Duration limit, Consumer<DeadLetter> letters) {
        long start = System.nanoTime();
        while (!isDone() && System.nanoTime() - start < limit.toNanos()) {
            next(Integer.MAX_VALUE, warning -> {}).forEach(letter -> letters.accept(letter.content()));
        }
        return isDone();
    }

    /** Makes it hand over the sent letters that the positions remember, before the unsent ones. Call it before {@link #next}. */
    void startWithRemembered() {
        remembering = true;
        fetcher.assign(initial(RedrivePosition::rememberedFrom));
        fetcher.stopAt(firstUnsent);
        endRememberingIfDone();
    }

    private void endRememberingIfDone() {
        if (remembering && fetcher.isDone()) {
            remembering = false;
            fetcher.assign(firstUnsent);
            fetcher.stopAt(ends);
        }
    }

    /** Whether {@link #next} returns letters that are sent already. */
    boolean isRemembering() {
        return remembering;
    }

    /** Fetches at most once. The list is empty if that brought only the letters of other groups. */
    List<Letter> next(int maxLetters, Consumer<String> warnings) {
        Collector collector = new Collector(maxLetters);
        try {
            if (!fetcher.isDone()) {
                fetcher.poll(collector, warnings);
            }
        } catch (ClientException e) {
            if (e.error() != ErrorCode.OFFSET_OUT_OF_RANGE || !skipDeleted(warnings)) {
                throw e;
            }
        }
        endRememberingIfDone();
        return collector.letters;
    }

    /** Returns whether a log's start had passed its position. That is routine in a built-in topic, whose letters end with their jobs. */
    private boolean skipDeleted(Consumer<String> warnings) {
        SortedMap<TopicPartition, Long> before = fetcher.positions();
        SortedMap<TopicPartition, Long> after = new Offsets(client).at(before.keySet(), new Position.Start());
        before.forEach((partition, position) -> {
            long next = Objects.requireNonNull(after.merge(partition, position, Math::max));
            if (next > position && !remembering && !BuiltInDeadLetterTopic.includes(partition.topic())) {
                warnings.accept("the letters from offset %d to %d of %s were deleted before they were sent"
                        .formatted(position, next - 1, partition));
            }
        });
        fetcher.assign(after);
        return !after.equals(before);
    }

    /** Goes back to earlier {@link #positions}. */
    void rewind(SortedMap<TopicPartition, Long> positions) {
        fetcher.assign(positions);
    }

    boolean isDone() {
        return !remembering && fetcher.isDone();
    }

    /** The next unsent offset to read in each partition. */
    SortedMap<TopicPartition, Long> positions() {
        return remembering ? firstUnsent : fetcher.positions();
    }

    /** Where it began; it has every partition. */
    Map<TopicPartition, RedrivePosition> initialPositions() {
        return initial;
    }

    /** As they were when it was opened. */
    Map<TopicPartition, Long> logStarts() {
        return logStarts;
    }

    /** Where it stops. */
    Map<TopicPartition, Long> ends() {
        return ends;
    }

    /** How much it has read, from 0 to 1. */
    double fraction() {
        long first = sum(firstUnsent);
        return isDone() ? 1 : Math.min(1, (double) (sum(positions()) - first) / Math.max(1, sum(ends) - first));
    }

    private static long sum(Map<TopicPartition, Long> offsets) {
        return offsets.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Takes the group's letters until it has enough. */
    private final class Collector implements Fetcher.RecordHandler {
        private final List<Letter> letters = new ArrayList<>();
        private final int maxLetters;
        private long bytes;
        private boolean byBroker;

        Collector(int maxLetters) {
            this.maxLetters = maxLetters;
        }

        @Override
        public void begin(TopicPartition partition, RecordBatch batch) {
            byBroker = batch.producerEpoch() == DeadLetterHeaders.BROKER_EPOCH
                    || BuiltInDeadLetterTopic.includes(partition.topic());
        }

        @Override
        public boolean handle(TopicPartition partition, Record record) {
            DeadLetter.of(group, partition, record).ifPresent(letter -> {
                letters.add(new Letter(letter, byBroker));
                bytes += Originals.size(record) + Originals.headerOverhead(letter.copy());
            });
            return letters.size() < maxLetters && bytes < MAX_BYTES;
        }
    }
}
