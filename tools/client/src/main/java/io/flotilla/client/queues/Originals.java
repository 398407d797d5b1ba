package io.flotilla.client.queues;

import io.flotilla.client.ClientException;
import io.flotilla.client.Isolation;
import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.queues.DeadLetter.Origin;
import io.flotilla.client.records.Fetcher;
import io.flotilla.client.topics.Offsets;
import io.flotilla.client.topics.Topics;
import io.flotilla.wire.acl.Right;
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
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The records that some dead letters stand for. For one thread. */
final class Originals {
    private static final long MAX_BYTES = 4 << 20;

    private final Map<Origin, Record> found = new HashMap<>();
    private final Map<TopicPartition, String> topicIds = new HashMap<>();
    private long bytes;

    private Originals() {}

    /** Fetches those that still exist. Returns nothing if they are too large to hold together, which a single one never is. */
    static Optional<Originals> fetch(KafkaClient client, List<DeadLetter> letters, Consumer<String> warnings) {
        Map<TopicPartition, NavigableSet<Long>> wanted = new TreeMap<>();
        for (DeadLetter letter : letters) {
            wanted.computeIfAbsent(letter.origin().partition(), partition -> new TreeSet<>())
                    .add(letter.origin().offset());
        }
        Originals originals = new Originals();
        try {
            wanted.forEach((partition, offsets) -> originals.read(client, partition, offsets, warnings));
        } catch (ClientException e) {
            throw e.needing(Right.Operation.READ);
        }
        return originals.isOverfull() ? Optional.empty() : Optional.of(originals);
    }

    private void read(
            KafkaClient client, TopicPartition partition, NavigableSet<Long> offsets, Consumer<String> warnings) {
        if (isOverfull() || !new Topics(client).exists(partition.topic())) {
            return;
        }
        Fetcher fetcher = new Fetcher(client, List.of(partition.topic()), Isolation.READ_UNCOMMITTED);
        if (!fetcher.directory().partitions().contains(partition)) {
            return;
        }
        long end = offsetAt(client, partition, new Position.End());
        Long next = offsets.ceiling(offsetAt(client, partition, new Position.Start()));
        while (next != null && next < end && !isOverfull()) {
            fetcher.assign(new TreeMap<>(Map.of(partition, next)));
            fetcher.pollNearest(
                    (same, record) -> {
                        if (offsets.contains(record.offset())) {
                            found.put(new Origin(partition, record.offset()), record.detached());
                            bytes += size(record) + headerOverhead(record);
                        }
                        return record.offset() < offsets.last() && !isOverfull();
                    },
                    warnings);
            long position = Objects.requireNonNull(fetcher.positions().get(partition));
            // The position goes back only if the topic was re-created meanwhile.
            next = position < next ? null : offsets.ceiling(position);
        }
        topicIds.put(partition, Uuids.text(fetcher.directory().id(partition.topic())));
    }

    private static long offsetAt(KafkaClient client, TopicPartition partition, Position position) {
        return Objects.requireNonNull(
                new Offsets(client).at(List.of(partition), position).get(partition));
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
                || (letter.topicId().equals(topicIds.get(letter.origin().partition()))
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
