package io.flotilla.log.inspect;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.index.AbortFile;
import io.flotilla.log.index.CorruptAbortFileException;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.log.segment.TermRule;
import io.flotilla.log.snapshot.InvalidSnapshotException;
import io.flotilla.log.snapshot.SegmentState;
import io.flotilla.log.snapshot.Snapshot;
import io.flotilla.log.write.LogWriter;
import io.flotilla.wire.record.InvalidBatchException;
import io.flotilla.wire.record.RaftEntryBatch;
import io.flotilla.wire.record.RecordBatch;
import io.flotilla.wire.record.RecordCopy;
import io.flotilla.wire.record.RecordReader;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Checks one partition's directory: each segment, batch by batch, and that indexes and snapshots say what segments say. */
final class PartitionCheck {

    private final FileSystem files;
    private final Path directory;
    private final boolean stoppedCleanly;
    private final Consumer<Problem> out;
    private final Map<Long, Snapshot> snapshots = new TreeMap<>();
    private final Walked walked = new Walked();
    private long commitMark;
    private int segments;
    private long bytes;
    private long entries;
    private long records;

    /**
     * @param commitMark index up to which the log is known to be committed and durable here
     * @param stoppedCleanly no write can have been interrupted
     */
    PartitionCheck(FileSystem files, Path directory, long commitMark, boolean stoppedCleanly, Consumer<Problem> out) {
        this.files = files;
        this.directory = directory;
        this.commitMark = commitMark;
        this.stoppedCleanly = stoppedCleanly;
        this.out = out;
    }

    int segments() {
        return segments;
    }

    long bytes() {
        return bytes;
    }

    long entries() {
        return entries;
    }

    long records() {
        return records;
    }

    /** Snapshots are read first: they tell of what has been written, and a running broker writes on. */
    void run() throws IOException {
        readSnapshots();
        Snapshot newest = snapshots.values().stream().reduce(null, (older, newer) -> newer);
        List<Long> present = SegmentFiles.numbers(files, directory, SegmentFiles.LOG);
        if (newest == null && (present.isEmpty() || present.get(0) != 0)) {
            damage(directory, 0, "no snapshot can be read, and the log does not begin at offset 0");
            return;
        }
        SegmentState first = newest == null ? null : firstPresent(newest, present);
        long start = first == null ? 0 : first.baseOffset();
        walked.startAt(first == null ? 1 : first.baseIndex());
        commitMark = newest == null ? commitMark : Math.max(commitMark, newest.index());
        boolean broken = false;
        for (int i = 0; i < present.size(); i++) {
            long base = present.get(i);
            if (base < start) {
                note(SegmentFiles.log(directory, base), "lies before the log's start: to be removed");
            } else if (walked.isMerged(base)) {
                note(SegmentFiles.log(directory, base), "was merged into the segment before: to be removed");
            } else {
                broken |= !segment(base, i + 1 == present.size());
            }
        }
        if (!broken) {
            checkEnd(newest, present);
        }
        if (newest != null) {
            checkAbortFiles(newest);
        }
    }

    private void checkAbortFiles(Snapshot snapshot) throws IOException {
        for (AbortFile file : snapshot.aborted().files()) {
            try {
                file.read(files, directory, 0, Long.MAX_VALUE, transaction -> {});
            } catch (CorruptAbortFileException e) {
                note(file.path(directory), e.reason() + ": the broker rebuilds it from the segments");
            }
        }
    }

    /** The first of a snapshot's segments that is there: retention may have gone on since. */
    private static SegmentState firstPresent(Snapshot snapshot, List<Long> present) {
        return snapshot.segments().stream()
                .filter(segment -> Collections.binarySearch(present, segment.baseOffset()) >= 0)
                .findFirst()
                .orElse(snapshot.segments().get(0));
    }

    private void checkEnd(Snapshot newest, List<Long> present) {
        if (present.isEmpty() || walked.lastIndex() < commitMark) {
            Path last = present.isEmpty() ? directory : SegmentFiles.log(directory, present.get(present.size() - 1));
            damage(
                    last,
                    0,
                    "the log ends at index " + walked.lastIndex() + ", but index " + commitMark
                            + " was durable and committed");
        }
        snapshots.values().forEach(this::compare);
        if (newest != null) {
            for (SegmentState segment : newest.segments()) {
                boolean isThere = walked.hasSegment(segment.baseOffset()) || walked.isMerged(segment.baseOffset());
                if (segment.baseIndex() > walked.firstIndex() && !isThere) {
                    damage(SegmentFiles.log(directory, segment.baseOffset()), 0, "is missing");
                }
            }
        }
    }

    private void compare(Snapshot snapshot) {
        String disagreement = walked.disagreement(snapshot);
        if (disagreement != null) {
            damage(SegmentFiles.snapshot(directory, snapshot.index()), 0, disagreement);
        }
    }

    private void readSnapshots() throws IOException {
        for (long index : SegmentFiles.numbers(files, directory, SegmentFiles.SNAPSHOT)) {
            Path file = SegmentFiles.snapshot(directory, index);
            try {
                Snapshot snapshot = Snapshot.read(files, file);
                if (snapshot.index() == index && !snapshot.segments().isEmpty()) {
                    snapshots.put(index, snapshot);
                } else {
                    damage(file, 0, "is a snapshot at index " + snapshot.index());
                }
            } catch (InvalidSnapshotException e) {
                damage(file, 0, "the snapshot cannot be read: " + e.getMessage());
            } catch (NoSuchFileException e) {
                // Replaced by a newer one meanwhile.
                continue;
            }
        }
    }

    /** Checks a segment; false if it is so damaged that what comes after it cannot be judged. */
    private boolean segment(long baseOffset, boolean last) throws IOException {
        Path file = SegmentFiles.log(directory, baseOffset);
        try (SegmentWalk walk = new SegmentWalk(files, file)) {
            segments++;
            bytes += walk.size();
            if (walked.begin(baseOffset)) {
                damage(file, 0, "begins at offset " + baseOffset + " where " + walked.endOffset() + " belongs");
                walked.resumeAt(baseOffset);
            }
            IndexCheck index = new IndexCheck(files, directory, baseOffset, walk.size(), last, out);
            boolean whole = walk(walk, file, last, index);
            walked.end(walk.size());
            if (whole) {
                index.finish();
            }
            return whole;
        } catch (NoSuchFileException e) {
            note(file, "was removed meanwhile");
            return false;
        }
    }

    private boolean walk(SegmentWalk walk, Path file, boolean last, IndexCheck index) throws IOException {
        boolean whole = true;
        for (SegmentWalk.Step step = walk.next(); step != SegmentWalk.Step.END; step = walk.next()) {
            String wrong = step == SegmentWalk.Step.GAP ? gap(walk) : walk.isCrcValid() ? null : "CRC mismatch";
            if (wrong != null) {
                boolean torn = last && !stoppedCleanly && walked.lastIndex() >= commitMark && isAtEnd(walk);
                if (torn) {
                    note(file, walk.position(), wrong + ": an interrupted write, which the next start truncates");
                    return true;
                }
                damage(file, walk.position(), wrong);
                whole = false;
            }
            if (step == SegmentWalk.Step.BATCH) {
                batch(walk, file);
                index.batch(walk.position(), walk.batch());
            }
        }
        return whole;
    }

    private static String gap(SegmentWalk walk) {
        long length = walk.nextPosition() - walk.position();
        String end = walk.nextPosition() == walk.size() ? " are left" : " before the next one";
        return "no batch begins here; " + length + " bytes" + end;
    }

    /** Whether one round of writes may have reached from here to the end of the file. */
    private static boolean isAtEnd(SegmentWalk walk) {
        return walk.nextPosition() == walk.size() || walk.size() - walk.position() <= LogWriter.MOST_UNSYNCED_BYTES;
    }

    private void batch(SegmentWalk walk, Path file) {
        RecordBatch batch = walk.batch();
        entries++;
        if (batch.baseOffset() != walked.endOffset()) {
            damage(
                    file,
                    walk.position(),
                    "base offset " + batch.baseOffset() + " where " + walked.endOffset() + " belongs");
            walked.resumeAt(batch.baseOffset());
        }
        String wrongTerm = walk.isCrcValid() ? TermRule.objection(batch, walked.lastTerm()) : null;
        if (wrongTerm != null) {
            damage(file, walk.position(), wrongTerm);
        }
        walked.append(batch);
        if (walk.isCrcValid()) {
            checkContent(batch, file, walk.position());
        }
    }

    private void checkContent(RecordBatch batch, Path file, long position) {
        try {
            if (batch.isRaftEntry()) {
                RaftEntryBatch.parse(batch);
            } else {
                try (RecordReader reader = new RecordReader(batch)) {
                    while (reader.next()) {
                        // Copies nothing, and checks the lengths.
                        reader.readFields(new RecordCopy(0));
                        records++;
                    }
                }
            }
        } catch (InvalidBatchException | IndexOutOfBoundsException e) {
            // The checksum is right, so this is what came from the producer.
            note(file, position, "the producer sent records that cannot be decoded: " + e.getMessage());
        }
    }

    private void damage(Path file, long position, String what) {
        out.accept(new Problem(true, file, position, what));
    }

    private void note(Path file, String what) {
        note(file, 0, what);
    }

    private void note(Path file, long position, String what) {
        out.accept(new Problem(false, file, position, what));
    }
}
