package io.flotilla.broker.clients;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A connection's counters, by topic id and direction. A lookup allocates nothing. One thread adds at a time, and any may look up. */
final class CounterTable {
    /** A hash table with linear probing, at most half full. Its length is a power of two, and no entry ever leaves an array. */
    private volatile @Nullable UsageCounters[] slots = new UsageCounters[2];

    private int size;

    @Nullable
    UsageCounters find(UUID topicId, boolean writes) {
        @Nullable UsageCounters[] table = slots;
        UsageCounters entry = table[slot(table, topicId, writes)];
        // Another thread may have just filled the free slot with another topic.
        return entry != null && entry.isOf(topicId, writes) ? entry : null;
    }

    /** Before the table grows it drops deleted topics, so that a connection that outlives many topics stays small. */
    void add(UsageCounters counters, Predicate<UUID> topicExists) {
        @Nullable UsageCounters[] table = slots;
        if (2 * (size + 1) > table.length) {
            List<UsageCounters> kept = all().stream()
                    .filter(each -> topicExists.test(each.topicId))
                    .toList();
            size = kept.size();
            table = new UsageCounters[4 * Integer.highestOneBit(size + 1)];
            for (UsageCounters each : kept) {
                table[slot(table, each.topicId, each.writes)] = each;
            }
        }
        table[slot(table, counters.topicId, counters.writes)] = counters;
        slots = table;
        size++;
    }

    /** Returns the slot of these counters, or the free one where they belong. */
    private static int slot(@Nullable UsageCounters[] table, UUID topicId, boolean writes) {
        int mask = table.length - 1;
        for (int slot = topicId.hashCode() & mask; ; slot = (slot + 1) & mask) {
            UsageCounters entry = table[slot];
            if (entry == null || entry.isOf(topicId, writes)) {
                return slot;
            }
        }
    }

    List<UsageCounters> all() {
        return Arrays.stream(slots).filter(Objects::nonNull).toList();
    }

    int size() {
        return size;
    }
}
