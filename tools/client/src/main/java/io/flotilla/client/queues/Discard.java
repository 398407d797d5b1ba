package io.flotilla.client.queues;

import io.flotilla.client.ClientException;
import io.flotilla.client.Position;
import io.flotilla.client.TopicPartition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.deletion.Trim;
import io.flotilla.client.groups.CommittedOffsets;
import io.flotilla.client.preview.Preview;
import io.flotilla.client.topics.TopicDirectory;
import io.flotilla.wire.message.BuiltInDeadLetterTopic;
import io.flotilla.wire.text.Amounts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Gives up a group's unsent letters in one of its dead-letter topics: planned, but not yet done. A built-in topic loses them. A named topic
 * may have other readers, so only the position of redrives moves. Failures are {@link ClientException}s. For one thread.
 */
public final class Discard {
    private static final Duration COUNT_TIME = Duration.ofSeconds(2);

    private final KafkaClient client;
    private final DeadLetterQueue queue;
    private final String topic;
    private final DeadLetterReader reader;

    /** Plans to discard the letters that the topic has now. Fails unless it is one of the queue's. */
    public Discard(KafkaClient client, DeadLetterQueue queue, String topic) {
        if (!queue.topics().contains(topic)) {
            throw ClientException.fatal("topic " + topic + " is no dead-letter topic of group " + queue.group());
        }
        this.client = client;
        this.queue = queue;
        this.topic = topic;
        this.reader = new DeadLetterReader(
                client, new DeadLetterQueue(queue.group(), List.of(topic), queue.readsCommitted()), false);
    }

    /** The offsets before which it discards. */
    public Map<TopicPartition, Long> ends() {
        return reader.ends();
    }

    /** Counts the letters, for a few seconds at most. Call it once. */
    public Preview preview() {
        long[] count = {0};
        boolean complete = reader.readFor(COUNT_TIME, letter -> count[0]++);
        if (complete && count[0] == 0) {
            return Preview.HARMLESS;
        }
        return Preview.of("Group %s gives up %s%s in %s. No redrive will send their jobs."
                        .formatted(
                                queue.group(),
                                complete ? "" : "at least ",
                                Amounts.count(count[0], "dead letter"),
                                topic))
                .withNote(
                        BuiltInDeadLetterTopic.includes(topic)
                                ? "The letters are deleted for good."
                                : "The letters stay in the topic for its other readers.");
    }

    /** Discards the letters before the {@link #ends} of the preview that the user saw. */
    public void apply(Map<TopicPartition, Long> previewed) {
        Map<TopicPartition, Long> offsets = new TreeMap<>();
        reader.initialPositions().forEach((partition, position) -> {
            long end = Math.min(previewed.getOrDefault(partition, 0L), ends().getOrDefault(partition, 0L));
            if (end > position.offset()) {
                offsets.put(partition, end);
            }
        });
        if (BuiltInDeadLetterTopic.includes(topic)) {
            offsets.forEach((partition, offset) -> Trim.plan(client, List.of(partition), new Position.Offset(offset))
                    .deleteRecords());
        } else if (!offsets.isEmpty()) {
            client.retry(() -> new CommittedOffsets(client, client.coordinator(queue.redriveId()))
                    .commit(queue.redriveId(), -1, "", offsets, any -> "", TopicDirectory.of(client, List.of(topic))));
        }
    }
}
