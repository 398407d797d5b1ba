package io.flotilla.client.queues;

import io.flotilla.client.ClientException;
import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.deletion.Trim;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which sent letters the next redrive must remember, and deletes the others from built-in topics.
 *
 * <p>A new leader writes a job's letter again unless the job's end was stored. So a sent letter may be forgotten only once the group's stored
 * start offset has passed its job, and a redrive has read all letters that were written until then. For one thread.
 */
final class SentLetters {
    private final KafkaClient client;
    private final Map<TopicPartition, Long> groupStarts;
    private final Map<TopicPartition, RedrivePosition> initial;
    private final Map<TopicPartition, Long> logStarts;

    /** By partition of the dead-letter topic, the first letter whose job may get another. */
    private final Map<TopicPartition, Long> firstRepeatable = new HashMap<>();

    private @Nullable String deletionFailure;

    /** @param groupStarts the group's stored start offsets, which must be older than the reader's ends */
    SentLetters(KafkaClient client, Map<TopicPartition, Long> groupStarts, DeadLetterReader reader) {
        this.client = client;
        this.groupStarts = groupStarts;
        this.initial = reader.initialPositions();
        this.logStarts = new HashMap<>(reader.logStarts());
    }

    /** Takes every letter that the reader hands over, also the remembered ones. */
    void add(DeadLetter letter) {
        Long start = groupStarts.get(letter.origin().partition());
        if (start != null && letter.origin().offset() >= start) {
            firstRepeatable.merge(letter.partition(), letter.offset(), Math::min);
        }
    }

    /** @param last whether the reader has reached its ends */
    Map<TopicPartition, RedrivePosition> positions(Map<TopicPartition, Long> offsets, boolean last) {
        Map<TopicPartition, RedrivePosition> positions = new TreeMap<>();
        offsets.forEach((partition, offset) -> {
            long from = last
                    ? firstRepeatable.getOrDefault(partition, offset)
                    : Objects.requireNonNull(initial.get(partition)).rememberedFrom();
            positions.put(partition, new RedrivePosition(offset, from));
        });
        return positions;
    }

    /** Deletes the letters that committed positions do not remember. A failure costs only space, so the redrive goes on. */
    void deleteForgotten(Map<TopicPartition, RedrivePosition> committed) {
        committed.forEach((partition, position) -> {
            long offset = position.rememberedFrom();
            if (deletionFailure == null
                    && BuiltInDeadLetterTopic.includes(partition.topic())
                    && offset > logStarts.getOrDefault(partition, 0L)) {
                try {
                    Trim.plan(client, List.of(partition), new Position.Offset(offset))
                            .deleteRecords();
                    logStarts.put(partition, offset);
                } catch (ClientException e) {
                    deletionFailure =
                            "Letters that were sent stay in " + partition.topic() + ": " + e.getMessage() + ".";
                }
            }
        });
    }

    /** Says in a sentence why letters could not be deleted. */
    Optional<String> deletionFailure() {
        return Optional.ofNullable(deletionFailure);
    }
}
