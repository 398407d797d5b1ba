package io.flotilla.broker.group;

import io.flotilla.broker.coordinator.HeapAccount;
import io.flotilla.broker.group.offsets.TopicStart;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps equal runs of starts once. A trim or a restore gives all stopped groups the same start in each partition, which would otherwise
 * take heap for each group and partition. Lives on the coordinator's loop.
 */
@NullMarked
final class SharedRuns {
    /** The list, its entry and that of the map. */
    private static final int LIST_BYTES = 104;

    private static final int RUN_BYTES = 52;

    private final HeapAccount heap;
    private final Map<List<TopicStart.Run>, Entry> entries = new HashMap<>();

    private static final class Entry {
        final List<TopicStart.Run> runs;

        /** The first group that had these runs. They count as its heap until the last one lets go. */
        final String payer;

        int users;

        Entry(List<TopicStart.Run> runs, String payer) {
            this.runs = runs;
            this.payer = payer;
        }
    }

    SharedRuns(HeapAccount heap) {
        this.heap = heap;
    }

    /** Estimates the heap that {@link #acquire} would add. */
    long growth(TopicStart start) {
        return entries.containsKey(start.runs()) ? 0 : heapBytes(start);
    }

    /** Returns an equal start to keep, until its {@link #release}. */
    TopicStart acquire(String groupId, TopicStart start) {
        heap.add(groupId, growth(start));
        Entry entry = entries.computeIfAbsent(start.runs(), runs -> new Entry(runs, groupId));
        entry.users++;
        return new TopicStart(start.topicId(), start.changedMs(), start.repeated(), entry.runs);
    }

    void release(TopicStart start) {
        Entry entry = Objects.requireNonNull(entries.get(start.runs()));
        if (--entry.users == 0) {
            entries.remove(start.runs());
            heap.add(entry.payer, -heapBytes(start));
        }
    }

    private static long heapBytes(TopicStart start) {
        return LIST_BYTES + (long) RUN_BYTES * start.runs().size();
    }
}
