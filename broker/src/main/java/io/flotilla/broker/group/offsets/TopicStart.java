package io.flotilla.broker.group.offsets;

import io.flotilla.wire.message.StartRuns;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * Where a group starts in each partition of a topic, those that the topic will get later included. So a growth changes nothing. Immutable.
 *
 * @param topicId {@link TopicPartition#NO_TOPIC_ID} if the group subscribed before the topic existed
 * @param changedMs when the group last began to read one of the partitions, in milliseconds since the epoch
 * @param repeated whether the group has kept starts that a crashed member had fetched
 * @param runs ascending from partition 0; neighbours differ, and the last, which has no end, is {@link PartitionStart#FIRST_RECORD}
 */
@NullMarked
public record TopicStart(UUID topicId, long changedMs, boolean repeated, List<Run> runs) {
    /** The heap of the record, its id and its entry in a map, without its key and its runs. */
    public static final int OWN_BYTES = 104;

    /** The start of the partitions from this one up to the next run. */
    public record Run(int firstPartition, PartitionStart start) {}

    public TopicStart {
        runs = List.copyOf(runs);
        if (runs.isEmpty()
                || runs.getFirst().firstPartition() != 0
                || !runs.getLast().start().equals(PartitionStart.FIRST_RECORD)) {
            throw new IllegalArgumentException("the runs do not cover all partitions: " + runs);
        }
    }

    /** Returns the start of a group that knows so many partitions, and starts any further one at its first record. */
    public static TopicStart of(UUID topicId, long changedMs, int partitions, IntFunction<PartitionStart> known) {
        return new TopicStart(topicId, changedMs, false, runs(partitions, known));
    }

    private static List<Run> runs(int partitions, IntFunction<PartitionStart> known) {
        List<Run> runs = new ArrayList<>();
        for (int partition = 0; partition <= partitions; partition++) {
            PartitionStart start = partition < partitions ? known.apply(partition) : PartitionStart.FIRST_RECORD;
            if (runs.isEmpty() || !runs.getLast().start().equals(start)) {
                runs.add(new Run(partition, start));
            }
        }
        return runs;
    }

    /** Returns the start of a group that has only noticed the partitions from this positive number on being added. */
    public static TopicStart addedFrom(UUID topicId, long changedMs, int partition) {
        return new TopicStart(
                topicId,
                changedMs,
                false,
                List.of(new Run(0, PartitionStart.RESET), new Run(partition, PartitionStart.FIRST_RECORD)));
    }

    public PartitionStart of(int partition) {
        int found = Collections.binarySearch(
                runs, new Run(partition, PartitionStart.RESET), Comparator.comparingInt(Run::firstPartition));
        return partition < 0
                ? PartitionStart.RESET
                : runs.get(found >= 0 ? found : -found - 2).start();
    }

    /** Returns this with other starts in some partitions. */
    public TopicStart with(Map<Integer, PartitionStart> changes, long newChangedMs) {
        int partitions = changes.keySet().stream()
                .map(partition -> partition + 1)
                .reduce(runs.getLast().firstPartition(), Math::max);
        return new TopicStart(
                topicId,
                newChangedMs,
                repeated,
                runs(partitions, partition -> changes.getOrDefault(partition, of(partition))));
    }

    /** Returns this for the topic with that id, which it may have {@linkplain #awaitsTopic awaited}. */
    public TopicStart in(UUID id) {
        return new TopicStart(id, changedMs, repeated, runs);
    }

    public TopicStart asRepeated() {
        return new TopicStart(topicId, changedMs, true, runs);
    }

    /** Visits, in order, those of a topic's first so many partitions that have one kind of start. */
    public <S extends PartitionStart> void forEach(Class<S> kind, int partitions, ObjIntConsumer<S> visitor) {
        for (int i = 0; i < runs.size(); i++) {
            Run run = runs.get(i);
            int end = i + 1 < runs.size() ? Math.min(partitions, runs.get(i + 1).firstPartition()) : partitions;
            for (int partition = run.firstPartition(); partition < end && kind.isInstance(run.start()); partition++) {
                visitor.accept(kind.cast(run.start()), partition);
            }
        }
    }

    /** Returns the partitions whose leaders have yet to answer. */
    public SortedMap<Integer, PartitionStart.Pending> pending() {
        SortedMap<Integer, PartitionStart.Pending> pending = new TreeMap<>();
        forEach(
                PartitionStart.Pending.class,
                runs.getLast().firstPartition(),
                (start, partition) -> pending.put(partition, start));
        return pending;
    }

    /** Whether the group subscribed before the topic existed, and has not changed its members since. */
    public boolean awaitsTopic() {
        return topicId.equals(TopicPartition.NO_TOPIC_ID);
    }

    /** Returns the starts that are known, as messages and backups carry them. */
    public StartRuns known() {
        StartRuns.Builder known = new StartRuns.Builder();
        runs.forEach(run -> known.add(
                run.firstPartition(),
                run.start() instanceof PartitionStart.At(long offset)
                        ? OptionalLong.of(offset)
                        : OptionalLong.empty()));
        return known.build();
    }
}
