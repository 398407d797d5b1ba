package io.flotilla.broker.sharestate;

import java.util.List;

/**
 * The whole durable state of a share partition.
 *
 * @param startOffset every record below it is finished; -1 while the group has no position in the partition
 * @param ranges ascending, disjoint and not below the start offset. An offset in no range is available and was never delivered.
 */
public record ShareState(long startOffset, List<StateRange> ranges) {
    /** The state before the partition's leader or an administrator has chosen a start offset. */
    public static final ShareState UNSTARTED = new ShareState(-1, List.of());

    public ShareState {
        ranges = List.copyOf(ranges);
        long next = startOffset;
        for (StateRange range : ranges) {
            if (range.firstOffset() < next) {
                throw new IllegalArgumentException(range + " starts below offset " + next);
            }
            next = range.lastOffset() + 1;
        }
    }

    /** Returns the state of a group that starts at an offset. */
    public static ShareState startingAt(long offset) {
        return new ShareState(offset, List.of());
    }

    public boolean isStarted() {
        return startOffset >= 0;
    }

    /** Counts the finished offsets above the start offset, which are no part of the lag. */
    public long finishedCount() {
        return ranges.stream()
                .filter(range -> range.state().isFinished())
                .mapToLong(StateRange::size)
                .sum();
    }
}
