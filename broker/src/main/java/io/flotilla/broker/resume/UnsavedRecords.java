package io.flotilla.broker.resume;

import io.flotilla.broker.model.PartitionId;
import java.util.HashMap;
import java.util.Map;

/**
 * What a backup or standby lacks of the records that the whole cluster had committed at some moment. Immutable.
 *
 * @param ranges none is empty
 */
public record UnsavedRecords(Map<PartitionId, Range> ranges) {
    public static final UnsavedRecords NONE = new UnsavedRecords(Map.of());

    /** The offsets from where a restore or failover would end, up to the high watermark. */
    public record Range(long from, long to) {
        /** Of a partition whose leader did not answer. A later answer bounds it. */
        public static final Range UNKNOWN = new Range(0, Long.MAX_VALUE);

        public Range span(Range other) {
            return new Range(Math.min(from, other.from), Math.max(to, other.to));
        }
    }

    public UnsavedRecords {
        ranges = new HashMap<>(ranges);
        ranges.values().removeIf(range -> range.from() >= range.to());
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    /** Returns those of these records that were still unsaved at a later moment. */
    UnsavedRecords remainingIn(UnsavedRecords later) {
        Map<PartitionId, Range> remaining = new HashMap<>();
        ranges.forEach((partition, range) -> {
            Range now = later.ranges.get(partition);
            if (now != null) {
                remaining.put(partition, new Range(now.from(), Math.min(range.to(), now.to())));
            }
        });
        return new UnsavedRecords(remaining);
    }
}
