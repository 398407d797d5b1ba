package io.flotilla.client.queues;

import io.flotilla.client.TopicPartition;
import io.flotilla.wire.record.DeadLetterHeaders;
import io.flotilla.wire.record.Record;
import io.flotilla.wire.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A record of a dead-letter topic, with what its headers say (KIP-1191). It owns its bytes.
 *
 * @param partition of the dead-letter topic
 * @param deliveries how often the group got the original; empty if the letter does not say
 * @param cause in the broker's words
 * @param topicId of the original's topic; empty in letters of Kafka, and of brokers up to 0.4.0
 * @param checksum of the original; also empty if the broker could not read that
 * @param copy of the original, or null
 * @param copiesHeaders whether the copy is whole, and not just the key and value
 */
public record DeadLetter(
        TopicPartition partition,
        long offset,
        long timestamp,
        Origin origin,
        String deliveries,
        String cause,
        String topicId,
        String checksum,
        @Nullable Record copy,
        boolean copiesHeaders) {
    /** Where the original record is, or was. */
    public record Origin(TopicPartition partition, long offset) {}

    /** Returns nothing for a record that is no letter of this group, or whose job has another letter in a built-in topic. */
    public static Optional<DeadLetter> of(String group, TopicPartition partition, Record record) {
        if (!header(record, DeadLetterHeaders.GROUP).equals(group)
                || !header(record, DeadLetterHeaders.KEPT_IN).isEmpty()) {
            return Optional.empty();
        }
        return origin(record)
                .map(origin -> new DeadLetter(
                        partition,
                        record.offset(),
                        record.timestamp(),
                        origin,
                        header(record, DeadLetterHeaders.DELIVERY_COUNT),
                        header(record, DeadLetterHeaders.MESSAGE),
                        header(record, DeadLetterHeaders.TOPIC_ID),
                        header(record, DeadLetterHeaders.CHECKSUM),
                        copy(group, origin, record),
                        copiesHeaders(record)));
    }

    /** Returns the id of a letter's group; empty for another record. */
    static String groupOf(Record letter) {
        return header(letter, DeadLetterHeaders.GROUP);
    }

    private static Optional<Origin> origin(Record record) {
        try {
            String topic = header(record, DeadLetterHeaders.TOPIC);
            int partition = Integer.parseInt(header(record, DeadLetterHeaders.PARTITION));
            long offset = Long.parseLong(header(record, DeadLetterHeaders.OFFSET));
            return topic.isEmpty() || partition < 0 || offset < 0
                    ? Optional.empty()
                    : Optional.of(new Origin(new TopicPartition(topic, partition), offset));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** In a compacted topic, the broker makes up a key and an empty value for a letter that lacks them. */
    private static @Nullable Record copy(String group, Origin origin, Record letter) {
        TopicPartition source = origin.partition();
        boolean madeUp = (group + ":" + source.topic() + ":" + source.partition() + ":" + origin.offset())
                .equals(letter.keyText());
        ByteBuf key = madeUp ? null : letter.key();
        ByteBuf value = madeUp && letter.value() != null && !letter.value().isReadable() ? null : letter.value();
        List<RecordHeader> headers = letter.headers().stream()
                .filter(header -> header.key().startsWith(DeadLetterHeaders.COPY_PREFIX))
                .map(header -> new RecordHeader(
                        header.key().substring(DeadLetterHeaders.COPY_PREFIX.length()), header.value()))
                .toList();
        return key == null && value == null && !copiesHeaders(letter)
                ? null
                : new Record(origin.offset(), letter.timestamp(), key, value, headers).detached();
    }

    private static boolean copiesHeaders(Record record) {
        return !header(record, DeadLetterHeaders.HEADER_COUNT).isEmpty();
    }

    private static String header(Record record, String key) {
        for (RecordHeader header : record.headers()) {
            if (header.key().equals(key) && header.value() != null) {
                return header.value().toString(StandardCharsets.UTF_8);
            }
        }
        return "";
    }
}
