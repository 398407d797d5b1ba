package io.flotilla.log.segment;

import io.flotilla.log.snapshot.SegmentState;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;

/** The segments of a log, oldest first; the last is the active one, all others are closed. Only {@link LogState} changes them. */
public final class Segments extends AbstractList<Segment> {
    /** Base offsets and base indexes rise strictly. */
    private final List<Segment> list = new ArrayList<>();

    private long closedBytes;

    Segments() {}

    @Override
    public Segment get(int number) {
        return list.get(number);
    }

    @Override
    public int size() {
        return list.size();
    }

    /** The one that is appended to. */
    public Segment active() {
        return list.get(list.size() - 1);
    }

    /** Bytes of all together. */
    public long sizeInBytes() {
        return closedBytes + active().size();
    }

    /** Position of the one that holds an index, or would hold the next one. */
    public int holding(long index) {
        int low = 0;
        int high = list.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (list.get(middle).baseIndex() <= index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return Math.max(0, low - 1);
    }

    /** Position of the one with a base offset, or -1. */
    public int startingAt(long baseOffset) {
        for (int i = 0; i < list.size(); i++) {
            if (list.get(i).baseOffset() == baseOffset) {
                return i;
            }
        }
        return -1;
    }

    /** Frees the indexes of the closed segments that end before a committed and durable index. */
    void dropIndexes(long settled) {
        for (int i = list.size() - 2; i >= 0 && list.get(i).index() != null; i--) {
            // Durable beyond a segment means that it was closed, index files and all, before what came next.
            if (list.get(i + 1).baseIndex() <= settled) {
                list.get(i).dropIndex();
            }
        }
    }

    /** How many of the oldest are committed and hold nothing at or above an offset. */
    int countBelow(long offset, long committedIndex) {
        int count = 0;
        while (count + 1 < list.size()
                && list.get(count + 1).baseOffset() <= offset
                // A segment can end with Raft entries that are not committed though all its records are.
                && list.get(count + 1).baseIndex() - 1 <= committedIndex) {
            count++;
        }
        return count;
    }

    /** Closes the active one, if there is any, and goes on with another. */
    void begin(Segment next) {
        if (!list.isEmpty()) {
            closedBytes += active().size();
        }
        list.add(next);
    }

    /** Takes out the active one; the one before it is active again. */
    Segment removeActive() {
        Segment removed = list.remove(list.size() - 1);
        closedBytes -= active().size();
        return removed;
    }

    /** Takes out closed ones, from one position to before another. */
    List<Segment> removeClosed(int from, int to) {
        List<Segment> part = list.subList(from, to);
        List<Segment> removed = List.copyOf(part);
        part.clear();
        removed.forEach(segment -> closedBytes -= segment.size());
        return removed;
    }

    /** Puts a closed one in the place of others, from one position to before another. */
    void replaceClosed(int from, int to, SegmentState state) {
        Segment segment = new Segment(state);
        segment.appendedAt(list.subList(from, to).stream()
                .mapToLong(Segment::newestMs)
                .max()
                .orElseThrow());
        removeClosed(from, to);
        list.add(from, segment);
        closedBytes += segment.size();
    }
}
