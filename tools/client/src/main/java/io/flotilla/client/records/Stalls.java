package io.flotilla.client.records;

import io.flotilla.client.TopicPartition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Notices partitions that have records and deliver none, once for each stall. For one thread. */
@NullMarked
final class Stalls {
    /** Longer than a first download from a working object store takes. */
    static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Map<TopicPartition, Long> sinceNanos = new HashMap<>();
    private final Set<TopicPartition> reported = new HashSet<>();

    /** Notes the outcome of a fetch, and returns whether to report a stall now. */
    boolean isDue(TopicPartition partition, boolean stalled, long nowNanos) {
        if (!stalled) {
            sinceNanos.remove(partition);
            reported.remove(partition);
            return false;
        }
        return nowNanos - sinceNanos.computeIfAbsent(partition, first -> nowNanos) >= PATIENCE_NANOS
                && reported.add(partition);
    }
}
