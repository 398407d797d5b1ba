package io.flotilla.log.index;

import io.netty.buffer.ByteBuf;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;

/**
 * Where each term begins in a log; Kafka calls it the leader epoch cache (KIP-101). Terms and indexes rise strictly,
 * offsets never fall. Not thread-safe.
 */
public final class TermStarts {
    /** Immutable, so that a read shares it instead of copying every term of an old log. */
    private Packed starts = new Packed(new int[0], new long[0], new long[0], 0);

    /** The first entries of three arrays. A longer list may share the arrays, but nobody changes an entry. */
    private static final class Packed extends AbstractList<TermStart> implements RandomAccess {
        private final int[] terms;
        private final long[] indexes;
        private final long[] offsets;
        private final int size;

        Packed(int[] terms, long[] indexes, long[] offsets, int size) {
            this.terms = terms;
            this.indexes = indexes;
            this.offsets = offsets;
            this.size = size;
        }

        @Override
        public TermStart get(int at) {
            return new TermStart(terms[Objects.checkIndex(at, size)], indexes[at], offsets[at]);
        }

        @Override
        public int size() {
            return size;
        }

        Packed plus(int term, long index, long offset) {
            Packed target = size < terms.length ? this : copy(0, size);
            target.terms[size] = term;
            target.indexes[size] = index;
            target.offsets[size] = offset;
            return new Packed(target.terms, target.indexes, target.offsets, size + 1);
        }

        Packed copy(int from, int to) {
            int end = to + (to - from) / 8 + 2;
            return new Packed(
                    Arrays.copyOfRange(terms, from, end),
                    Arrays.copyOfRange(indexes, from, end),
                    Arrays.copyOfRange(offsets, from, end),
                    to - from);
        }
    }

    /** The starts, oldest first, for any thread. Below the log's first index only the term in force there is kept. */
    public List<TermStart> list() {
        return starts;
    }

    /** The term of the entry at an index, and those that begin after it; for any thread. */
    public List<TermStart> from(long index) {
        return starts.subList(Math.max(0, floor(index)), starts.size());
    }

    /** The oldest term, 0 before any entry. */
    public int firstTerm() {
        return starts.isEmpty() ? 0 : starts.terms[0];
    }

    /** The newest term, 0 before any entry. */
    public int lastTerm() {
        return starts.isEmpty() ? 0 : starts.terms[starts.size() - 1];
    }

    /** Notes an entry appended: a start, if its term is new. */
    public void append(int term, long index, long offset) {
        int last = lastTerm();
        if (term < last) {
            throw new IllegalStateException("Term " + term + " at index " + index + " after term " + last);
        }
        if (term > last) {
            starts = starts.plus(term, index, offset);
        }
    }

    /** Term of the entry at an index not beyond the log's end; 0 for index 0. */
    public int termAt(long index) {
        int at = floor(index);
        return at < 0 ? 0 : starts.terms[at];
    }

    /** Forgets terms that begin at or after an index: the log was truncated. */
    public void truncateFrom(long index) {
        starts = starts.copy(0, floor(index - 1) + 1);
    }

    /** Forgets terms that end before {@code firstIndex - 1}: the log starts at that first index. */
    public void dropBefore(long firstIndex) {
        int keep = floor(firstIndex - 1);
        if (keep > 0) {
            starts = starts.copy(keep, starts.size());
        }
    }

    /**
     * The largest epoch in the log that is not above the one asked for, and the offset where it ends: where a client or
     * follower that last saw this epoch may diverge from this log.
     */
    public EpochEnd endOffset(int epoch, long logEndOffset) {
        if (starts.isEmpty() || epoch > lastTerm() || epoch < 0) {
            return EpochEnd.UNDEFINED;
        }
        if (epoch == lastTerm()) {
            return new EpochEnd(epoch, logEndOffset);
        }
        int next = 0;
        while (starts.terms[next] <= epoch) {
            next++;
        }
        int found = next == 0 ? epoch : starts.terms[next - 1];
        return new EpochEnd(found, starts.get(next).offset());
    }

    /** Layout: count int32, then for each: term int32, index int64, offset int64. */
    public void writeTo(ByteBuf out) {
        out.writeInt(starts.size());
        for (TermStart start : starts) {
            out.writeInt(start.term()).writeLong(start.index()).writeLong(start.offset());
        }
    }

    /** Reads what {@link #writeTo} wrote. */
    public static TermStarts readFrom(ByteBuf in) {
        TermStarts result = new TermStarts();
        int count = in.readInt();
        for (int i = 0; i < count; i++) {
            result.append(in.readInt(), in.readLong(), in.readLong());
        }
        return result;
    }

    /** Position in the list of the last term that begins at or before an index, or -1. */
    private int floor(long index) {
        int low = 0;
        int high = starts.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (starts.indexes[middle] <= index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low - 1;
    }
}
