package io.flotilla.wire.message;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Where a group starts in a topic's partitions, as messages and backups carry it. An offset of the group takes precedence over a start.
 * Immutable.
 *
 * @param packed for each run in ascending order, its first partition and its offset, or -1 where the reset policy decides. A run lasts
 *     until the next, and the last has no end
 */
@NullMarked
public record StartRuns(List<Long> packed) {
    public static final StartRuns NONE = new StartRuns(List.of());

    private static final long NO_START = -1;

    /** Gives a partition's start another offset. */
    public interface Move {
        long apply(int partition, long offset);
    }

    public StartRuns {
        packed = List.copyOf(packed);
    }

    /** Returns the starts of a group that reads the partitions from this one on from their first records. */
    public static StartRuns from(int partition) {
        return new Builder().add(partition, OptionalLong.of(0)).build();
    }

    public boolean isEmpty() {
        return size() == 0;
    }

    /** Returns the number of runs. */
    public int size() {
        return packed.size() / 2;
    }

    /** Returns the first partition of the last run, which covers all that the topic will get; 0 without runs. */
    public int lastRunFrom() {
        return isEmpty() ? 0 : Math.clamp(packed.get(2 * size() - 2), 0, Integer.MAX_VALUE);
    }

    /** Is empty if the reset policy decides. */
    public OptionalLong at(int partition) {
        int low = 0;
        int high = size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (packed.get(2 * middle) <= partition) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        long offset = low == 0 ? NO_START : packed.get(2 * low - 1);
        return offset < 0 ? OptionalLong.empty() : OptionalLong.of(offset);
    }

    /** Whether one of a topic's first so many partitions has a start. */
    public boolean coversAny(int partitions) {
        for (int run = 0; run < size(); run++) {
            if (packed.get(2 * run) < partitions && packed.get(2 * run + 1) >= 0) {
                return true;
            }
        }
        return false;
    }

    /** Returns the starts of a topic's first so many partitions, by their numbers. */
    public SortedMap<Integer, Long> expand(int partitions) {
        SortedMap<Integer, Long> starts = new TreeMap<>();
        for (int partition = 0; partition < partitions; partition++) {
            OptionalLong start = at(partition);
            if (start.isPresent()) {
                starts.put(partition, start.getAsLong());
            }
        }
        return starts;
    }

    /** Moves the starts of a topic's first so many partitions. Further ones start at their first records. */
    public StartRuns moved(int partitions, Move move) {
        Builder moved = new Builder();
        for (int partition = 0; partition < partitions; partition++) {
            OptionalLong start = at(partition);
            moved.add(partition, start.isPresent() ? OptionalLong.of(move.apply(partition, start.getAsLong())) : start);
        }
        return moved.add(partitions, OptionalLong.of(0)).build();
    }

    /** Takes runs in ascending order, and joins equal neighbours. Not thread-safe. */
    public static final class Builder {
        private final List<Long> packed = new ArrayList<>();

        public Builder add(int firstPartition, OptionalLong start) {
            long offset = start.orElse(NO_START);
            if (offset != (packed.isEmpty() ? NO_START : packed.getLast())) {
                packed.add((long) firstPartition);
                packed.add(offset);
            }
            return this;
        }

        public StartRuns build() {
            return new StartRuns(packed);
        }
    }
}
