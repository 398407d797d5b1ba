package io.flotilla.check.live;

import io.flotilla.check.Violation.Kind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks what one reader gets from one partition against its {@link Ledger}, whose lock guards it. Thread-safe. */
public final class Reading implements AutoCloseable {
    /** A record that fills a forgotten gap counts as a duplicate, and stays lost. */
    private static final int MAX_GAPS = 1_000;

    private final Ledger ledger;
    private final String reader;
    private final boolean mayRepeat;
    /** Sequences below {@link #next} that have not come: from the key up to, but excluding, the value. */
    private final TreeMap<Long, Long> gaps = new TreeMap<>();
    /** All kinds but losses. */
    private final Map<Kind, Finding> found = new EnumMap<>(Kind.class);

    private long next;
    private long missing;
    /** Over the offsets and sequences of the acknowledged records. */
    private long digest;

    Reading(Ledger ledger, String reader, boolean mayRepeat) {
        this.ledger = ledger;
        this.reader = reader;
        this.mayRepeat = mayRepeat;
    }

    /** Checks the reader's next record. */
    public void accept(long offset, String value) {
        Stamp stamp = Stamp.parse(value).orElse(null);
        ledger.update(() -> {
            if (stamp == null || (stamp.transaction() == 0 && !ledger.wasOffered(stamp))) {
                count(Kind.INVENTED_RECORD, "a record that no producer wrote", offset);
            } else if (ledger.wasAborted(stamp) || !ledger.wasOffered(stamp)) {
                count(Kind.ABORTED_READ, "a record of uncommitted transaction " + stamp.transaction(), offset);
            } else {
                accept(offset, stamp.sequence());
            }
        });
    }

    private void accept(long offset, long sequence) {
        if (sequence < ledger.acknowledged()) {
            digest = 31 * (31 * digest + offset) + sequence;
        }
        if (sequence >= next) {
            skipTo(sequence);
            next++;
        } else if (fillsGap(sequence)) {
            count(Kind.REORDERED_SENDS, "record " + sequence + " after record " + (next - 1), offset);
        } else if (!mayRepeat) {
            count(Kind.DUPLICATE, "record " + sequence + " again", offset);
        }
    }

    private void skipTo(long sequence) {
        if (sequence > next) {
            addGap(next, sequence);
            missing += sequence - next;
            next = sequence;
        }
    }

    private void addGap(long from, long to) {
        if (from < to && gaps.size() < MAX_GAPS) {
            gaps.put(from, to);
        }
    }

    private boolean fillsGap(long sequence) {
        Map.Entry<Long, Long> gap = gaps.floorEntry(sequence);
        if (gap == null || sequence >= gap.getValue()) {
            return false;
        }
        gaps.remove(gap.getKey());
        addGap(gap.getKey(), sequence);
        addGap(sequence + 1, gap.getValue());
        missing--;
        return true;
    }

    private void count(Kind kind, String what, long offset) {
        found.merge(
                kind,
                new Finding(kind, ledger.partition(), 1, reader + " returned " + what + " at offset " + offset),
                (first, later) -> new Finding(kind, first.partition(), first.records() + 1, first.text()));
    }

    /** The reader has reached the end of the log, so acknowledged records that it has not seen are lost. */
    public void reachedEnd() {
        ledger.update(() -> skipTo(ledger.acknowledged()));
    }

    /** The sequence after the highest that has come. */
    public long next() {
        return ledger.query(() -> next);
    }

    /** Equal for readers that got the same records at the same offsets, if both started after the last acknowledgement. */
    public long digest() {
        return ledger.query(() -> digest);
    }

    /** The caller holds the ledger's lock. */
    List<Finding> findings() {
        List<Finding> findings = new ArrayList<>(found.values());
        if (missing > 0) {
            Map.Entry<Long, Long> gap = gaps.firstEntry();
            String which = gap == null ? "records" : "records " + gap.getKey() + " to " + (gap.getValue() - 1);
            findings.add(new Finding(
                    Kind.LOST_WRITE, ledger.partition(), missing, reader + " did not return acknowledged " + which));
        }
        return findings;
    }

    /** Leaves the findings with the ledger. */
    @Override
    public void close() {
        ledger.close(this);
    }
}
