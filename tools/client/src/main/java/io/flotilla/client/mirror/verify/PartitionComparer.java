package io.flotilla.client.mirror.verify;

import static io.flotilla.wire.fetched.RecordDigests.ABORTED;
import static io.flotilla.wire.fetched.RecordDigests.LOG_APPEND_TIME;

import io.flotilla.client.ClientException;
import io.flotilla.client.mirror.verify.Comparison.Difference;
import io.flotilla.client.mirror.verify.Comparison.Field;
import io.flotilla.client.mirror.verify.Comparison.LeftOut;
import io.flotilla.client.mirror.verify.Comparison.Reason;
import io.flotilla.wire.message.DigestMirrorResponse.Digest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Compares the offsets of one partition that both sides hold when it begins. Used once, by one thread. */
final class PartitionComparer {
    static final int MAX_DIFFERENCES = 10;
    private static final int MAX_RESTARTS = 10;
    private static final int PROGRESS_RECORDS = 4096;

    /**
     * @param maxGaps how many unexplained keys to keep in memory; with more, the rest of the log is read more than once
     * @param waitMs how long to wait for the copy to reach records that may explain a gap
     */
    record Limits(int maxGaps, long waitMs) {}

    /** Takes how far the comparison is, from 0 to 1, and the number of records so far. */
    interface Progress {
        void at(double fraction, long records);
    }

    /** A position before which nothing is undecided, with the counts up to it. */
    private record Checkpoint(long position, long records, long compacted) {}

    private final Side source;
    private final Side mirror;
    private final boolean compacts;
    private final Limits limits;
    private final Progress progress;
    private final Gaps sourceGaps;
    private final Gaps mirrorGaps;
    private final TreeSet<Difference> differences =
            new TreeSet<>(Comparator.comparingLong(Difference::offset).thenComparing(Difference::field));
    private final Set<LeftOut> leftOut = new LinkedHashSet<>();
    private Checkpoint checkpoint = new Checkpoint(0, 0, 0);
    private long start;
    private long end;
    private long position;
    private long records;
    private long compacted;

    PartitionComparer(Side source, Side mirror, boolean compacts, Limits limits, Progress progress) {
        this.source = source;
        this.mirror = mirror;
        this.compacts = compacts;
        this.limits = limits;
        this.progress = progress;
        this.sourceGaps = new Gaps("source", source, mirror);
        this.mirrorGaps = new Gaps("mirror", mirror, source);
    }

    Comparison run(long copiedOffset, boolean promoted) {
        return run(copiedOffset, copiedOffset, promoted);
    }

    /**
     * @param copiedOffset where the copy ended just before this call
     * @param withheldEnd where it ended with its held or removed records; no lower
     * @param promoted whether the mirror's records from there on are its own
     */
    Comparison run(long copiedOffset, long withheldEnd, boolean promoted) {
        chooseRange(copiedOffset, withheldEnd, promoted);
        checkpoint = new Checkpoint(start, 0, 0);
        position = start;
        int restarts = 0;
        while (position < end && !hasEnough()) {
            try {
                compare();
            } catch (Side.SecretChangedException e) {
                if (++restarts > MAX_RESTARTS) {
                    throw ClientException.fatal("its leader changed " + restarts + " times; verify it later");
                }
                sourceGaps.clear();
                mirrorGaps.clear();
                position = checkpoint.position();
                records = checkpoint.records();
                compacted = checkpoint.compacted();
            }
        }
        leaveOut(position, end, Reason.TOO_MANY_DIFFERENCES);
        List<LeftOut> ranges = new ArrayList<>(leftOut);
        ranges.sort(Comparator.comparingLong(LeftOut::start));
        return new Comparison(start, position, records, compacted, List.copyOf(differences), ranges);
    }

    private void chooseRange(long copiedOffset, long withheldEnd, boolean promoted) {
        Side.Bounds here = mirror.bounds();
        Side.Bounds there = source.bounds();
        long bothEnd = Math.min(copiedOffset, there.highWatermark());
        start = Math.max(here.start(), there.start());
        end = Math.max(start, Math.min(bothEnd, Math.min(here.readableEnd(), there.readableEnd())));
        leaveOut(here.start(), Math.min(start, copiedOffset), Reason.DELETED_AT_SOURCE);
        leaveOut(there.start(), Math.min(start, bothEnd), Reason.DELETED_AT_MIRROR);
        leaveOut(end, bothEnd, Reason.OPEN_TRANSACTION);
        leaveOut(copiedOffset, withheldEnd, promoted ? Reason.REMOVED : Reason.HELD);
        leaveOut(Math.max(withheldEnd, there.start()), there.highWatermark(), Reason.NOT_COPIED);
        if (promoted) {
            leaveOut(withheldEnd, here.highWatermark(), Reason.AFTER_PROMOTION);
        }
        if (there.highWatermark() < copiedOffset) {
            differs(there.highWatermark(), Field.OFFSET, "the source ends here, but the copy ends at " + copiedOffset);
        }
    }

    /** Compares until the end, or until the gaps fill their memory, and then resolves them. */
    private void compare() {
        Cursor there = new Cursor(source, position, end);
        Cursor here = new Cursor(mirror, position, end);
        for (long steps = 0; position < end && gaps() < limits.maxGaps() && !hasEnough(); steps++) {
            if (steps % PROGRESS_RECORDS == 0) {
                progress.at((double) (position - start) / (end - start), records);
            }
            Digest original = there.at(position);
            Digest copy = here.at(position);
            long deletedTo = Math.min(end, Math.max(there.deletedTo(), here.deletedTo()));
            if (deletedTo > position) {
                skipDeleted(deletedTo);
            } else {
                step(original, copy);
            }
            checkpointIfDecided();
        }
        for (Gaps gaps : List.of(sourceGaps, mirrorGaps)) {
            gaps.resolve(start, position, limits.waitMs(), this::add, leftOut::add);
        }
        checkpointIfDecided();
    }

    /** What would explain the open gaps may be among the deleted records, and the gaps lie below a log's start now. */
    private void skipDeleted(long deletedTo) {
        leaveOut(gaps() == 0 ? position : checkpoint.position(), deletedTo, Reason.DELETED_MEANWHILE);
        sourceGaps.clear();
        mirrorGaps.clear();
        position = deletedTo;
    }

    private void step(@Nullable Digest original, @Nullable Digest copy) {
        if (original != null && (copy == null || original.offset() < copy.offset())) {
            onlyOneHas(original, sourceGaps, mirrorGaps, "the mirror lacks the record");
        } else if (copy != null && (original == null || copy.offset() < original.offset())) {
            onlyOneHas(copy, mirrorGaps, sourceGaps, "the source lacks the record");
        } else if (original != null && copy != null) {
            compareFields(original, copy);
            sourceGaps.has(original);
            mirrorGaps.has(copy);
            records++;
            position = original.offset() + 1;
        } else {
            position = end;
        }
    }

    private void onlyOneHas(Digest record, Gaps having, Gaps lacking, String detail) {
        if (compacts) {
            having.has(record);
            lacking.lacks(record);
            compacted++;
        } else {
            differs(record.offset(), Field.OFFSET, detail);
        }
        position = record.offset() + 1;
    }

    private void compareFields(Digest original, Digest copy) {
        long offset = original.offset();
        if (original.timestamp() != copy.timestamp()) {
            differs(offset, Field.TIMESTAMP, "the timestamps differ");
        }
        if (((original.flags() ^ copy.flags()) & LOG_APPEND_TIME) != 0) {
            differs(offset, Field.TIMESTAMP_TYPE, "the timestamp types differ");
        }
        if (original.key() != copy.key()) {
            differs(offset, Field.KEY, "the keys differ");
        }
        if (original.value() != copy.value()) {
            differs(offset, Field.VALUE, "the values differ");
        }
        if (original.headers() != copy.headers()) {
            differs(offset, Field.HEADERS, "the headers differ");
        }
        if (((original.flags() ^ copy.flags()) & ABORTED) != 0) {
            differs(
                    offset,
                    Field.ABORTED,
                    (copy.flags() & ABORTED) != 0
                            ? "the record is committed at the source, but aborted in the mirror"
                            : "the record is aborted at the source, but committed in the mirror");
        }
    }

    private int gaps() {
        return sourceGaps.size() + mirrorGaps.size();
    }

    private void checkpointIfDecided() {
        if (gaps() == 0) {
            checkpoint = new Checkpoint(position, records, compacted);
        }
    }

    private boolean hasEnough() {
        return differences.size() >= MAX_DIFFERENCES;
    }

    private void differs(long offset, Field field, String detail) {
        add(new Difference(offset, field, detail));
    }

    private void add(Difference difference) {
        differences.add(difference);
        if (differences.size() > MAX_DIFFERENCES) {
            differences.pollLast();
        }
    }

    private void leaveOut(long from, long to, Reason reason) {
        if (from < to) {
            leftOut.add(new LeftOut(from, to, reason));
        }
    }
}
