package io.flotilla.client.queues;

import io.flotilla.client.ClientException;
import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.queues.DeadLetter.Origin;
import io.flotilla.client.records.FetchCache;
import io.flotilla.client.records.Fetcher;
import io.flotilla.client.topics.Offsets;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.acl.Right;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.record.DeadLetterHeaders;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordCopy;
import io.flotilla.wire.text.Uuids;
import io.netty.buffer.ByteBuf;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Fetches the records that dead letters stand for, and holds those of one step. Failures are {@link ClientException}s. For one thread. */
final class Originals {
    private static final long MAX_BYTES = 4 << 20;

    /** Fetching so many bytes between two jobs is cheaper than another request. */
    private static final int MAX_GAP_BYTES = 64 << 10;

    private final KafkaClient client;
    private final FetchCache cache = new FetchCache();

    /** By name; empty for a topic that does not exist. */
    private final Map<String, Optional<Source>> sources = new HashMap<>();

    private final Map<Origin, Record> found = new HashMap<>();
    private long bytes;

    /** A topic of jobs. The letters are older than its ends. */
    private record Source(
            Fetcher fetcher, String topicId, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {}

    Originals(KafkaClient client) {
        this.client = client;
    }

    /**
     * Replaces what it holds with those of these letters that still exist. Returns false if they are too large to hold together, which a
     * single one never is.
     */
    boolean load(List<DeadLetter> letters, Consumer<String> warnings) {
        found.clear();
        bytes = 0;
        Map<String, Map<TopicPartition, NavigableSet<Long>>> wanted = new TreeMap<>();
        for (DeadLetter letter : letters) {
            TopicPartition partition = letter.origin().partition();
            wanted.computeIfAbsent(partition.topic(), topic -> new TreeMap<>())
                    .computeIfAbsent(partition, same -> new TreeSet<>())
                    .add(letter.origin().offset());
        }
        try {
            wanted.forEach((topic, offsets) -> {
                while (!offsets.isEmpty() && !isOverfull()) {
                    sources.computeIfAbsent(topic, this::open)
                            .ifPresentOrElse(source -> read(topic, source, offsets, warnings), offsets::clear);
                }
            });
        } catch (ClientException e) {
            throw e.needing(Right.Operation.READ);
        }
        return !isOverfull();
    }

    /** Estimates from the last {@link #load} how many jobs it can hold together. */
    long capacity() {
        return bytes == 0 ? Long.MAX_VALUE : Math.max(1, found.size() * MAX_BYTES * 3 / 4 / bytes);
    }

    private Optional<Source> open(String topic) {
        if (!new Topics(client).exists(topic)) {
            return Optional.empty();
        }
        Fetcher fetcher = new Fetcher(client, List.of(topic), cache);
        List<TopicPartition> partitions = fetcher.directory().partitions();
        return Optional.of(new Source(
                fetcher,
                Uuids.text(fetcher.directory().id(topic)),
                new Offsets(client).at(partitions, new Position.Start()),
                new Offsets(client).at(partitions, new Position.End())));
    }

    /** Fetches at most once, for all partitions of a broker together, and removes the offsets that are settled. */
    private void read(
            String topic, Source source, Map<TopicPartition, NavigableSet<Long>> wanted, Consumer<String> warnings) {
        wanted.forEach((partition, offsets) -> {
            offsets.headSet(source.starts.getOrDefault(partition, 0L)).clear();
            offsets.tailSet(source.ends.getOrDefault(partition, 0L)).clear();
        });
        wanted.values().removeIf(NavigableSet::isEmpty);
        if (wanted.isEmpty()) {
            return;
        }
        SortedMap<TopicPartition, Long> from = new TreeMap<>();
        Map<TopicPartition, Long> to = new HashMap<>();
        wanted.forEach((partition, offsets) -> {
            from.put(partition, offsets.first());
            to.put(partition, endOfFirstRun(offsets));
        });
        source.fetcher.assign(from);
        source.fetcher.stopAt(to);
        try {
            source.fetcher.poll((partition, record) -> keep(wanted, partition, record), warnings);
        } catch (ClientException e) {
            if (e.error() != ErrorCode.OFFSET_OUT_OF_RANGE || !reopen(topic, source)) {
                throw e;
            }
        }
        Map<TopicPartition, Long> reached = source.fetcher.positions();
        wanted.forEach((partition, offsets) ->
                offsets.headSet(reached.getOrDefault(partition, 0L)).clear());
    }

    private long endOfFirstRun(NavigableSet<Long> offsets) {
        long maxGap = cache.offsetsIn(MAX_GAP_BYTES);
        long last = offsets.first();
        for (long offset : offsets) {
            if (offset - last > maxGap) {
                break;
            }
            last = offset;
        }
        return last + 1;
    }

    private boolean keep(Map<TopicPartition, NavigableSet<Long>> wanted, TopicPartition partition, Record record) {
        if (Objects.requireNonNull(wanted.get(partition)).contains(record.offset())) {
            found.put(new Origin(partition, record.offset()), record.detached());
            bytes += size(record) + headerOverhead(record);
        }
        return !isOverfull();
    }

    /** Returns whether the topic's offsets have changed, as after retention. */
    private boolean reopen(String topic, Source old) {
        Optional<Source> now = open(topic);
        sources.put(topic, now);
        return now.filter(source -> source.starts.equals(old.starts) && source.ends.equals(old.ends))
                .isEmpty();
    }

    private boolean isOverfull() {
        return bytes > MAX_BYTES && found.size() > 1;
    }

    /** Returns the record at the letter's offset, or null if there is none or the letter shows that it is another. */
    @Nullable
    Record of(DeadLetter letter) {
        Record record = found.get(letter.origin());
        if (record == null) {
            return null;
        }
        if (!letter.checksum().isEmpty()) {
            return letter.checksum().equals(DeadLetterHeaders.checksum(record)) ? record : null;
        }
        Record copy = letter.copy();
        return copy == null
                        || (Objects.equals(copy.key(), record.key()) && Objects.equals(copy.value(), record.value()))
                ? record
                : null;
    }

    /**
     * Whether the letter shows that the result of {@link #of} is its job. Producers choose timestamps, so those alone show nothing; within
     * one topic they reveal an offset that a forced recovery has reused.
     */
    boolean isVerified(DeadLetter letter, Record record) {
        return !letter.checksum().isEmpty()
                || letter.copy() != null
                || (sources.getOrDefault(letter.origin().partition().topic(), Optional.empty())
                                .filter(source -> source.topicId.equals(letter.topicId()))
                                .isPresent()
                        && record.timestamp() <= letter.timestamp());
    }

    /** The bytes of its key, value and headers. */
    static long size(Record record) {
        return size(record.key())
                + size(record.value())
                + record.headers().stream()
                        .mapToLong(header -> header.key().length() + size(header.value()))
                        .sum();
    }

    /** The heap that the objects of its headers take. */
    static long headerOverhead(@Nullable Record record) {
        return record == null ? 0 : (long) record.headers().size() * RecordCopy.HEADER_OVERHEAD_BYTES;
    }

    private static long size(@Nullable ByteBuf bytes) {
        return bytes == null ? 0 : bytes.readableBytes();
    }
}
