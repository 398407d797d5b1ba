package io.flotilla.cli.records;

import io.flotilla.client.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The timestamps that {@code consume --until-time} prints. Producers choose timestamps, so a later record does not prove that no
 * earlier one follows; only a long run of later ones ends a partition. For one thread.
 */
@NullMarked
final class TimeRange {
    static final int MAX_LATER_RECORDS = 10_000;

    /** Records from just before the end may still be on their way. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private final @Nullable Instant from;
    private final Instant until;

    /** How many records in a row were at or after {@link #until}. */
    private final Map<TopicPartition, Long> later = new HashMap<>();

    /** Includes {@code from}, and excludes {@code until}. */
    TimeRange(@Nullable Instant from, Instant until) {
        this.from = from;
        this.until = until;
    }

    boolean hasPassed(Instant now) {
        return now.minus(GRACE).isAfter(until);
    }

    /** Takes each record's timestamp in milliseconds, in the order of its partition. */
    boolean includes(TopicPartition partition, long timestamp) {
        Instant time = Instant.ofEpochMilli(timestamp);
        if (!time.isBefore(until)) {
            later.merge(partition, 1L, Long::sum);
            return false;
        }
        later.remove(partition);
        return from == null || !time.isBefore(from);
    }

    /** Whether more records of the range are unlikely in this partition. */
    boolean isBehind(TopicPartition partition) {
        return later.getOrDefault(partition, 0L) >= MAX_LATER_RECORDS;
    }
}
