package io.flotilla.sim.oracles;

import io.flotilla.log.PartitionLog;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** One history of a partition: what any replica has known to be committed in it. It only grows. Compared by identity. */
@NullMarked
final class CommittedLog {
    /** Stands for the term of an entry that was deleted before the oracle saw it. */
    private static final int UNKNOWN = 0;

    /** By index. */
    private int[] terms = new int[64];

    /** By index, the term of the first replica that knew the entry to be committed. */
    private int[] committedIn = new int[64];

    private int lastIndex;

    /** The highest term in which this history has had a leader. */
    int lastTerm;

    // The highest offsets that any replica has shown.
    long highWatermark;
    long lastStableOffset;
    long logStart;

    /** Returns a new history that begins with this one's entries up to an index. Each of its leaders must have them. */
    CommittedLog prefix(long index, int term) {
        CommittedLog prefix = new CommittedLog();
        prefix.terms = terms.clone();
        prefix.committedIn = new int[terms.length];
        prefix.lastIndex = Math.toIntExact(index);
        prefix.lastTerm = term;
        return prefix;
    }

    long lastIndex() {
        return lastIndex;
    }

    /**
     * Returns the last index that a leader must have: what was committed in its term or earlier (Raft 5.4). Late votes can elect a leader
     * for a term that is already past, when a later one has committed more.
     */
    long committedUpTo(int term) {
        int index = lastIndex;
        while (index > 0 && committedIn[index] > term) {
            index--;
        }
        return index;
    }

    /** Adds the entries that a replica in this term knows to be committed, and this history lacks. */
    void extend(PartitionLog log, int term) {
        while (lastIndex < log.committedIndex()) {
            if (++lastIndex == terms.length) {
                terms = Arrays.copyOf(terms, 2 * terms.length);
                committedIn = Arrays.copyOf(committedIn, terms.length);
            }
            terms[lastIndex] = lastIndex < log.firstIndex() ? UNKNOWN : log.termAt(lastIndex);
            committedIn[lastIndex] = term;
        }
    }

    /** Returns the first index, from this one on, at which a log has committed another entry; 0 if there is none. */
    long firstConflict(PartitionLog log, long from) {
        long end = Math.min(lastIndex, log.committedIndex());
        for (long index = Math.max(Math.min(from, end), log.firstIndex()); index <= end; index++) {
            if (contradicts(index, log.termAt(index))) {
                return index;
            }
        }
        return 0;
    }

    /** Whether this history has all that a log has committed, as far as the entries from an index on show. */
    boolean contains(PartitionLog log, long from) {
        return log.committedIndex() <= lastIndex && firstConflict(log, from) == 0;
    }

    /** Returns how many of this history's entries a log holds or has deleted. */
    long sharedWith(PartitionLog log) {
        long index = Math.min(lastIndex, log.lastIndex());
        while (index >= log.firstIndex() && index > 0 && contradicts(index, log.termAt(index))) {
            index--;
        }
        return index;
    }

    int termAt(long index) {
        return terms[Math.toIntExact(index)];
    }

    private boolean contradicts(long index, int term) {
        return termAt(index) != UNKNOWN && termAt(index) != term;
    }
}
