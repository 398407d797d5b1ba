package io.flotilla.log.compact;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.segment.CompactedSegment;
import io.flotilla.log.snapshot.SegmentState;
import io.flotilla.wire.record.EmptyBatch;
import io.flotilla.wire.record.RecordBatch;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Compacts a log: keeps of each key the newest record ({@code cleanup.policy=compact}). It works in pieces, so that whoever drives it
 * can pause between them. First it reads the part that no compaction has looked at yet and notes the newest offset of each
 * key; then it rewrites the segments up to there that change, oldest first, without the records that newer ones have made obsolete. A
 * segment's file takes effect only when the log swaps it in.
 *
 * <p>There are no holes afterwards: batches that stay keep their offsets, their span and their term, and where some have gone
 * stands an {@linkplain EmptyBatch empty one}. So offsets, indexes and terms of a log, all that replicas agree on, stay what
 * they were, though each replica compacts for itself. Blocking; not thread-safe.
 */
public final class Compactor implements Closeable {
    /** What a piece of work came to. */
    public sealed interface Progress {
        /** There is more to do. */
        record Going() implements Progress {}

        /** A segment is to be swapped in; go on when it has taken effect. */
        record Compacted(CompactedSegment segment) implements Progress {}

        /**
         * Done.
         *
         * @param cleanedTo the keys of all records below this offset have been looked at
         * @param nextTombstone the tombstone below it that expires first
         * @param callsForFilter whether the next compaction should {@linkplain CompactionPlan#filtersKeys filter keys}
         */
        record Done(long cleanedTo, KeptTombstone nextTombstone, boolean callsForFilter) implements Progress {}
    }

    private static final Progress GOING = new Progress.Going();

    private final FileSystem files;
    private final CompactionPlan plan;
    private final List<List<CompactionPlan.Source>> groups = new ArrayList<>();
    private final KeyScan keys;
    private final AbortedBatches aborted;
    private int scannedSegments;
    private BatchCleaner cleaner;

    private int group;
    private int member;
    private SourceScan source;
    private SourceScan held;
    private CompactedFile target;
    /** The file written last; once it is swapped in it has another name. */
    private Path unfinished;

    /** The cleaner has seen the batches below this offset in the group at hand, and changed none. */
    private long unchangedTo;

    private long bytesRead;
    private long bytesWritten;
    private long budget;

    public Compactor(FileSystem files, CompactionPlan plan) {
        this.files = files;
        this.plan = plan;
        this.aborted = new AbortedBatches(plan.aborted());
        this.keys = new KeyScan(plan, aborted);
    }

    /** The heap that the table of keys takes. */
    public long keyMapBytes() {
        return keys.bytes();
    }

    /**
     * Works until about so many bytes were read, or there is something to tell.
     *
     * @throws io.flotilla.log.model.DamagedLogException if a segment does not hold what was written to it
     * @throws io.flotilla.log.fs.NoSpaceException when the disk is full
     */
    public Progress step(long bytes) throws IOException {
        closeHeld();
        budget = bytes;
        try {
            return work();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private Progress work() throws IOException {
        while (cleaner == null) {
            if (scannedSegments < keys.segments().size() && !keys.isFull()) {
                if (!readKeys(keys.segments().get(scannedSegments))) {
                    return GOING;
                }
            } else {
                cleaner = new BatchCleaner(plan, keys, aborted);
                makeGroups();
            }
        }
        while (group < groups.size()) {
            if (!cleanGroup(groups.get(group))) {
                return GOING;
            }
            Progress finished = finishGroup(groups.get(group));
            if (finished != null) {
                return finished;
            }
        }
        return new Progress.Done(keys.end(), cleaner.nextTombstone(), cleaner.callsForFilter());
    }

    // ---- the keys

    /** Whether the segment was read to its end, or as far as there is room for its keys. */
    private boolean readKeys(CompactionPlan.Source segment) throws IOException {
        if (source == null) {
            source = open(segment);
        }
        boolean done = source.run(this::addKeys) || keys.isFull();
        if (done) {
            closeSource();
            scannedSegments++;
        }
        return done;
    }

    private boolean addKeys(RecordBatch batch) {
        keys.add(batch);
        return spend(batch) && !keys.isFull();
    }

    /** Whether to go on after this batch. */
    private boolean spend(RecordBatch batch) {
        bytesRead += batch.sizeInBytes();
        budget -= batch.sizeInBytes();
        return budget > 0;
    }

    // ---- the segments

    /** Neighbours that fit into one segment are made one, or a log would end up as many tiny ones. */
    private void makeGroups() {
        List<CompactionPlan.Source> open = null;
        long size = 0;
        long openPeriod = CompactionPlan.ANY_PERIOD;
        for (CompactionPlan.Source segment : plan.segments()) {
            if (segment.state().baseOffset() >= keys.end()) {
                return;
            }
            size += segment.state().size();
            long period = plan.periodOf(segment);
            boolean anyPeriod = period == CompactionPlan.ANY_PERIOD;
            boolean fits = open != null
                    && (anyPeriod || openPeriod == CompactionPlan.ANY_PERIOD || period == openPeriod)
                    && size <= plan.segmentBytes()
                    && segment.endOffset() - open.get(0).state().baseOffset() <= Integer.MAX_VALUE;
            if (!fits) {
                open = new ArrayList<>();
                groups.add(open);
                size = segment.state().size();
            }
            open.add(segment);
            if (!fits || !anyPeriod) {
                openPeriod = period;
            }
        }
    }

    private boolean cleanGroup(List<CompactionPlan.Source> members) throws IOException {
        if (target == null) {
            beginFile(members, members.size() > 1);
        }
        for (; member < members.size(); member++) {
            if (source == null) {
                source = open(members.get(member));
            }
            boolean done = source.run(this::cleanBatch);
            if (target.lacksStart()) {
                beginFile(members, true);
                return false;
            }
            if (!done) {
                return false;
            }
            if (member == 0 && files.replacesOpenFiles()) {
                // Held open until the segment is swapped: else its space would be freed, which takes long, in the log's
                // queue.
                held = source;
                source = null;
            }
            closeSource();
        }
        return true;
    }

    private void beginFile(List<CompactionPlan.Source> members, boolean required) throws IOException {
        closeSource();
        closeTarget();
        SegmentState first = members.get(0).state();
        unfinished = CompactedFile.path(plan.directory(), first.baseOffset(), plan.nowMs());
        target = new CompactedFile(files, unfinished, first, plan.indexIntervalBytes());
        if (required) {
            target.require();
        }
        member = 0;
    }

    private boolean cleanBatch(RecordBatch batch) {
        try {
            // Empty batches go to the cleaner again, because it joins them.
            if (batch.baseOffset() < unchangedTo && !EmptyBatch.is(batch)) {
                target.keep(batch);
            } else if (cleaner.clean(batch, target) && !target.isRequired()) {
                target.require();
                unchangedTo = batch.baseOffset();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return spend(batch) && !target.lacksStart();
    }

    /** The segment to be swapped in; null if the segments stay as they are, or must be cleaned again. */
    private Progress finishGroup(List<CompactionPlan.Source> members) throws IOException {
        long before = members.get(0).state().size();
        if (members.size() > 1) {
            // By its size recovery tells the file from the first segment alone. They would have the same mostly where
            // nothing stays of the others, so that they become part of the empty batch at the first one's end.
            target.splitRunAt(members.get(0).endOffset(), before);
        }
        target.endRun();
        if (members.size() > 1 && target.size() == before) {
            discard();
            groups.set(group, members.subList(0, 1));
            groups.add(group + 1, members.subList(1, members.size()));
            return null;
        }
        if (!target.isRequired() && target.size() == before) {
            group++;
            discard();
            return null;
        }
        target.require();
        if (target.lacksStart()) {
            unchangedTo = members.get(0).endOffset();
            closeHeld();
            beginFile(members, true);
            return null;
        }
        group++;
        List<Long> replaced =
                members.stream().map(segment -> segment.state().baseOffset()).toList();
        CompactedSegment compacted = target.finish(replaced);
        closeTarget();
        return new Progress.Compacted(compacted);
    }

    /** The segments of the group stay as they are. */
    private void discard() throws IOException {
        closeHeld();
        closeTarget();
        if (unfinished != null) {
            files.delete(unfinished);
            unfinished = null;
        }
    }

    private void closeTarget() throws IOException {
        if (target != null) {
            bytesWritten += target.bytesWritten();
            target.close();
            target = null;
        }
    }

    private void closeHeld() throws IOException {
        if (held != null) {
            held.close();
            held = null;
        }
    }

    private SourceScan open(CompactionPlan.Source segment) throws IOException {
        return new SourceScan(files, plan.directory(), segment.state(), plan.terms());
    }

    private void closeSource() throws IOException {
        if (source != null) {
            source.close();
            source = null;
        }
    }

    /** Bytes of batches read so far. */
    public long bytesRead() {
        return bytesRead;
    }

    /** Bytes written so far. */
    public long bytesWritten() {
        return bytesWritten + (target == null ? 0 : target.bytesWritten());
    }

    /** Batches so far whose records cannot be read, and which therefore stay as they are. */
    public int unreadableBatches() {
        return cleaner == null ? 0 : cleaner.unreadableBatches();
    }

    /** Lets go of everything; what was not swapped in is removed. */
    @Override
    public void close() throws IOException {
        closeSource();
        discard();
    }
}
