package io.flotilla.iceberg.verify;

import io.flotilla.wire.message.VerifyTableResponse;
import io.flotilla.wire.message.VerifyTableResponse.Difference;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongPredicate;

/** Compares the rows and records of one range of offsets: first all rows, in any order, and then the log. For one thread. */
final class RangeComparison {
    /** A fingerprint and a bit, rounded up. */
    static final int BYTES_PER_OFFSET = 9;

    private enum Kind {
        MISSING,
        DOUBLED,
        EXTRA,
        CHANGED
    }

    private final long start;
    private final long[] fingerprints;

    /** The offsets, less {@link #start}, that have a row which the log has not accounted for yet. */
    private final BitSet unmatched = new BitSet();

    private final Map<Kind, Difference> differences = new EnumMap<>(Kind.class);
    private long equal;

    RangeComparison(long start, long end) {
        this.start = start;
        this.fingerprints = new long[Math.toIntExact(end - start)];
    }

    /** Takes a row within the range. */
    void row(long offset, long fingerprint) {
        int index = index(offset);
        if (unmatched.get(index)) {
            count(Kind.DOUBLED, offset);
        } else {
            unmatched.set(index);
            fingerprints[index] = fingerprint;
        }
    }

    /** Takes a row at an offset that can have none. */
    void extraRow(long offset) {
        count(Kind.EXTRA, offset);
    }

    /** Takes a record that a consumer gets, with a test of its row's fingerprint. Ignores one past the range. */
    void record(long offset, LongPredicate matches) {
        int index = index(offset);
        if (index == fingerprints.length) {
            return;
        }
        if (!unmatched.get(index)) {
            count(Kind.MISSING, offset);
        } else if (matches.test(fingerprints[index])) {
            equal++;
        } else {
            count(Kind.CHANGED, offset);
        }
        unmatched.clear(index);
    }

    /** Takes the offsets of a marker or an aborted batch. */
    void hidden(long from, long to) {
        int first = index(from);
        unmatched.get(first, index(to)).stream().forEach(step -> extraRow(start + first + step));
        skip(from, to);
    }

    /** Leaves out offsets that cannot be compared. */
    void skip(long from, long to) {
        unmatched.clear(index(from), index(to));
    }

    /** Only compaction removes offsets from the middle of a log, so it accounts for the rows that are left. */
    VerifyTableResponse.Builder result() {
        return VerifyTableResponse.builder()
                .startOffset(start)
                .nextOffset(start + fingerprints.length)
                .equal(equal)
                .compacted(unmatched.cardinality())
                .differences(List.copyOf(differences.values()));
    }

    private int index(long offset) {
        return (int) Math.max(0, Math.min(offset - start, fingerprints.length));
    }

    private void count(Kind kind, long offset) {
        differences.merge(
                kind,
                new Difference(kind.name().toLowerCase(Locale.ROOT), 1, offset),
                (before, one) ->
                        new Difference(one.kind(), before.count() + 1, Math.min(before.firstOffset(), offset)));
    }
}
