package io.flotilla.wire.message;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The parts of error messages by which Flotilla's tools tell apart refusals that have one Kafka error code. Released brokers send these
 * words and released tools look for them, so they never change.
 */
@NullMarked
public final class RefusalPhrases {
    /** Starts a TOPIC_AUTHORIZATION_FAILED that is about the topic's Iceberg table. */
    public static final String TABLE_NEEDS_READ = "iceberg.mode and iceberg.table export the records";

    /** In a POLICY_VIOLATION that a topic rule caused. */
    public static final String BREAKS_RULE = "breaks the topic rule";

    /** In such a violation, before the rule's limit on partitions. */
    public static final String TOTAL_PARTITIONS = "total-partitions is";

    /** In such a violation, before the rule's limit on bytes. */
    public static final String TOTAL_SIZE = "total-size is";

    /** In a NOT_ENOUGH_REPLICAS from a closed topic or a mirror, which lasts until an operator opens the topic. */
    public static final String REFUSES_WRITES = "and refuses writes";

    private RefusalPhrases() {}

    /** Whether the error message of a produce says that its topic is closed or a mirror. */
    public static boolean refusesWrites(@Nullable String message) {
        return message != null && message.contains(REFUSES_WRITES);
    }
}
