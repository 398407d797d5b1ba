package io.flotilla.client.mirror.back;

import io.flotilla.client.ClientException;
import io.flotilla.client.TopicPartition;
import org.jspecify.annotations.Nullable;

/** One partition on its way back to Kafka. Offsets are this cluster's, unless their name says Kafka. For one thread. */
final class ReturnPartition {
    final TopicPartition id;
    final ReturnTopic topic;

    /** 0 if the partition was created after the promotion. */
    final long promotedAt;

    /** The offset that corresponds to Kafka's end. Once {@link #isChecked}, Kafka agrees with this cluster below it. */
    long position;

    /** The log start here, when the partition was located. */
    long start;

    /** The last stable offset here, when last seen. */
    long end;

    /** Where the last run of purged offsets ends that Kafka never got; at most {@link #position}. */
    long purgedTo;

    /** From {@link #purgedTo} on, a record's offset on Kafka is lower by this much. It is 0 unless Streams purges the topic. */
    long shift;

    /** Kafka has all records below this offset, even if the partition is not {@link #isChecked}. */
    long confirmed;

    /** Compaction below this offset is known to have removed no tombstone that Kafka needs. */
    long tombstonesCheckedTo;

    boolean isLocated;
    boolean isChecked;
    boolean isSkipped;

    /** Why the partition cannot return, and what to do. */
    @Nullable
    String problem;

    /** A failure that may pass. A write may still be under way, so the catalog later replaces this object, as a restart would. */
    @Nullable
    String stall;

    private long stalledNanos;

    ReturnPartition(ReturnTopic topic, int number, long promotedAt) {
        this.id = new TopicPartition(topic.name(), number);
        this.topic = topic;
        this.promotedAt = promotedAt;
    }

    /** Whether the copy can go on now. */
    boolean isOpen() {
        return problem == null && stall == null && !isSkipped;
    }

    long kafkaEnd() {
        return position - shift;
    }

    /** Returns the offset below which Kafka lacks nothing. */
    long copiedTo() {
        return isChecked ? position : confirmed;
    }

    long remaining() {
        return problem == null && !isSkipped ? Math.max(0, end - copiedTo()) : 0;
    }

    /** Continues at a log start without writing the purged offsets. All earlier writes must have arrived. */
    void skipPurged(long logStart) {
        if (logStart > position) {
            shift += logStart - position;
            position = logStart;
            purgedTo = logStart;
        }
    }

    /** Returns where a consumer that continues at this offset here continues on Kafka. Beyond Kafka's end, it would be reset. */
    long kafkaOffset(long offset) {
        return isSkipped ? kafkaEnd() : Math.min(Math.max(offset, purgedTo), position) - shift;
    }

    /** Keeps the first reason. */
    void block(String reason) {
        problem = problem == null ? reason : problem;
    }

    /** Stalls the partition if the failure may pass, and otherwise blocks it. */
    void fail(ClientException failure) {
        if (!failure.retriable()) {
            block(String.valueOf(failure.getMessage()));
        } else if (isOpen()) {
            stall = String.valueOf(failure.getMessage());
            stalledNanos = System.nanoTime();
        }
    }

    /** Whether it is stalled, and the requests that were under way have had the time to arrive. */
    boolean isDueForRetry() {
        return stall != null && System.nanoTime() - stalledNanos > WriteLease.LENGTH.toNanos();
    }

    void blockForStrayProducer(String evidence) {
        block("another producer has written to Kafka (" + evidence + "); stop it. Offsets that it took cannot return");
    }

    static String expired(long kafkaEnd, long start) {
        return "Kafka ends at offset %d, but this cluster has deleted the records below %d; --follow copies records before they expire"
                .formatted(kafkaEnd, start);
    }
}
