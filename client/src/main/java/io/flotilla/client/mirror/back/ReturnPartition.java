package io.flotilla.client.mirror.back;

import io.flotilla.client.TopicPartition;
import org.jspecify.annotations.Nullable;

/** One partition on its way back to Kafka. For one thread. */
final class ReturnPartition {
    final TopicPartition id;
    final ReturnTopic topic;

    /** 0 if the partition was created after the promotion. */
    final long promotedAt;

    /** Where Kafka's partition ends. Once {@link #isChecked}, Kafka agrees with this cluster below it. */
    long position;

    /** The last stable offset here, when last seen. */
    long end;

    /** Compaction below this offset is known to have removed no tombstone that Kafka needs. */
    long tombstonesCheckedTo;

    boolean isChecked;
    boolean isSkipped;

    /** Why the partition cannot return, and what to do. */
    @Nullable
    String problem;

    ReturnPartition(ReturnTopic topic, int number, long promotedAt) {
        this.id = new TopicPartition(topic.name(), number);
        this.topic = topic;
        this.promotedAt = promotedAt;
    }

    boolean isOpen() {
        return problem == null && !isSkipped;
    }

    long remaining() {
        return isOpen() ? Math.max(0, end - position) : 0;
    }

    /** Keeps the first reason. */
    void block(String reason) {
        problem = problem == null ? reason : problem;
    }

    void blockForStrayProducer(String evidence) {
        block("another producer has written to Kafka (" + evidence + "); stop it. Offsets that it took cannot return");
    }

    static String expired(long kafkaEnd, long start) {
        return "Kafka ends at offset %d, but this cluster has deleted the records below %d; --follow copies records before they expire"
                .formatted(kafkaEnd, start);
    }
}
