package io.flotilla.client.mirror.verify;

import static io.flotilla.wire.fetched.RecordDigests.ABORTED;
import static io.flotilla.wire.fetched.RecordDigests.NO_KEY;
import static io.flotilla.wire.fetched.RecordDigests.NO_VALUE;

import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.mirror.verify.Comparison.Difference;
import io.flotilla.client.mirror.verify.Comparison.Field;
import io.flotilla.client.mirror.verify.Comparison.LeftOut;
import io.flotilla.client.mirror.verify.Comparison.Reason;
import io.flotilla.wire.message.DigestMirrorResponse.Digest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The records of a compacted partition that one side lacks, until compaction explains them. It explains an aborted or keyless record,
 * one whose key has a later record on this side or a later tombstone on the other, and a tombstone whose key this side no longer has.
 * For one thread.
 */
final class Gaps {
    /** The record that explains a gap may itself be compacted away before it is read, so the search follows the log's end. */
    private static final int SEARCH_ROUNDS = 3;

    private static final long POLL_MS = 100;

    private final String name;
    private final Side side;
    private final Side other;

    /** The offset of the last missing record of each key digest. A key is in at most one of the two maps. */
    private final Map<Long, Long> values = new HashMap<>();

    private final Map<Long, Long> tombstones = new HashMap<>();

    /** @param name of the side that lacks the records */
    Gaps(String name, Side side, Side other) {
        this.name = name;
        this.side = side;
        this.other = other;
    }

    int size() {
        return values.size() + tombstones.size();
    }

    void clear() {
        values.clear();
        tombstones.clear();
    }

    /** Notes a record that this side has. Call this and {@link #lacks} in offset order. */
    void has(Digest record) {
        if (size() > 0 && isKeyed(record)) {
            values.remove(record.key());
            tombstones.remove(record.key());
        }
    }

    /** Notes a record that only the other side has. */
    void lacks(Digest record) {
        if (isKeyed(record)) {
            has(record);
            (isTombstone(record) ? tombstones : values).put(record.key(), record.offset());
        }
    }

    /**
     * Decides on all gaps, and forgets them.
     *
     * @param start where the comparison began
     * @param position up to where the records were noted
     * @param waitMs how long to wait for the copy to reach records that may explain a gap
     */
    void resolve(long start, long position, long waitMs, Consumer<Difference> differences, Consumer<LeftOut> leftOut) {
        boolean complete = search(position, waitMs);
        List<Long> missing = values.values().stream().sorted().toList();
        if (complete) {
            confirm(missing, differences);
        } else if (!missing.isEmpty()) {
            leftOut.accept(new LeftOut(missing.get(0), missing.getLast() + 1, Reason.MAYBE_COMPACTED));
        }
        findUndeletedKeys(start, differences);
        clear();
    }

    /** Looks for explanations after the position, and returns whether it could read all that may hold one. */
    private boolean search(long position, long waitMs) {
        long from = position;
        boolean complete = false;
        for (int round = 0; round < SEARCH_ROUNDS && !values.isEmpty(); round++) {
            long target = side.bounds().stableOffset();
            long end = awaitReadable(target, round == 0 ? waitMs : 0);
            boolean intact = scan(side, from, end, this::has);
            intact &= scan(other, from, Math.min(end, other.bounds().readableEnd()), record -> {
                if (isTombstone(record) && values.containsKey(record.key())) {
                    lacks(record);
                }
            });
            if (!intact) {
                return false;
            }
            complete |= end >= target;
            if (end <= from) {
                break;
            }
            from = end;
        }
        return complete;
    }

    private long awaitReadable(long target, long waitMs) {
        long end = side.bounds().readableEnd();
        for (long waited = 0; end < target && waited < waitMs; waited += POLL_MS) {
            KafkaClient.pause(POLL_MS);
            end = side.bounds().readableEnd();
        }
        return end;
    }

    /** Visits records while gaps remain, and returns whether none was deleted first. */
    private boolean scan(Side scanned, long from, long end, Consumer<Digest> visitor) {
        Cursor cursor = new Cursor(scanned, from, end);
        Digest record;
        for (long offset = from;
                !values.isEmpty() && (record = cursor.at(offset)) != null;
                offset = record.offset() + 1) {
            visitor.accept(record);
        }
        return cursor.deletedTo() < 0;
    }

    /** Reads the records again, because the other side may since have dropped one together with its tombstone. */
    private void confirm(List<Long> missing, Consumer<Difference> differences) {
        Cursor cursor = new Cursor(other, 0, missing.isEmpty() ? 0 : missing.getLast() + 1);
        for (long offset : missing) {
            Digest record = cursor.at(offset);
            if (record != null && record.offset() == offset) {
                differences.accept(new Difference(
                        offset,
                        Field.OFFSET,
                        "the " + name
                                + " lacks the record, and no later record or tombstone of its key explains that"));
            }
        }
    }

    /** A side that lacks a tombstone must also lack what the tombstone deletes. */
    private void findUndeletedKeys(long start, Consumer<Difference> differences) {
        Cursor cursor = new Cursor(side, start, tombstones.values().stream().reduce(start, Math::max));
        Map<Long, Long> undeleted = new HashMap<>();
        for (Digest record = cursor.at(start); record != null; record = cursor.at(record.offset() + 1)) {
            Long tombstone = isKeyed(record) ? tombstones.get(record.key()) : null;
            if (tombstone != null && record.offset() < tombstone && isTombstone(record)) {
                undeleted.remove(tombstone);
            } else if (tombstone != null && record.offset() < tombstone) {
                undeleted.put(tombstone, record.offset());
            }
        }
        undeleted.forEach((tombstone, kept) -> differences.accept(new Difference(
                tombstone,
                Field.OFFSET,
                "the " + name + " lacks the tombstone, and still has its key at offset " + kept)));
    }

    /** Only a committed record with a key replaces another, or must stay. */
    private static boolean isKeyed(Digest record) {
        return (record.flags() & (ABORTED | NO_KEY)) == 0;
    }

    private static boolean isTombstone(Digest record) {
        return (record.flags() & NO_VALUE) != 0;
    }
}
