package io.flotilla.sim.faults;

import io.flotilla.log.PartitionLog;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.log.meta.JournalContent;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.recovery.RedoReplay;
import io.flotilla.log.redo.RedoJournal;
import io.flotilla.log.redo.RedoLap;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.record.BatchCursor;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Decides whether damage to one file leaves what a crash at an earlier moment could have left. No broker can detect such damage. */
@NullMarked
final class HonestCrash {

    /** A log without its marker is a log before the marker was set. */
    private static final Set<String> MARKERS =
            Set.of("forgetful", "outdated", "rolled-back", "incomplete", "write-caching", "shared", "moved-from");

    private final MemoryFileSystem intact;
    private final MemoryFileSystem damaged;
    private final Path directory;
    private final Path file;
    private final LastStop stop;
    private final byte[] before;
    private final byte[] after;

    /** The position of the first changed or missing byte. */
    private final int changedAt;

    /** The file must be readable on both disks, or missing on the damaged one. */
    HonestCrash(MemoryFileSystem intact, MemoryFileSystem damaged, Path directory, Path file) throws IOException {
        this.intact = intact;
        this.damaged = damaged;
        this.directory = directory;
        this.file = file;
        this.stop = LastStop.read(intact, directory);
        this.before = SmallFiles.read(intact, file);
        this.after = damaged.exists(file) ? SmallFiles.read(damaged, file) : new byte[0];
        this.changedAt = Arrays.equals(before, after) ? after.length : Arrays.mismatch(before, after);
    }

    /**
     * Whether a crash explains the damage.
     *
     * @param isOlder whether the damaged file is an older version
     * @param logs the broker's logs as they were at its stop
     */
    boolean explains(boolean isOlder, List<PartitionLog> logs) throws IOException {
        String name = file.getFileName().toString();
        boolean lostEnd = isOlder || changedAt == after.length || (stop.mayHaveLostSectors() && hasZeroedEnd());
        if (MARKERS.contains(name)) {
            return isOlder || !damaged.exists(file);
        } else if (stop == LastStop.CLEAN) {
            return false;
        } else if (name.equals(HardStateJournal.FILE)) {
            return isOlder || (changedAt > 0 && lostEnd) || hasTornLastVotes();
        } else if (name.endsWith(SegmentFiles.LOG)) {
            // Zeros count after a kill too: with another log shortened, the volume looks like a detached disk.
            return (lostEnd || hasZeroedEnd()) && isNewestSegment(name) && !reachesCommitMark(logs);
        }
        boolean isRedo = file.equals(RedoJournal.file(directory, 0)) || file.equals(RedoJournal.file(directory, 1));
        return isRedo && stop.mayHaveLostSectors() && (isOlder || lacksLastRedoFrames());
    }

    private boolean hasZeroedEnd() {
        return IntStream.range(changedAt, after.length).allMatch(at -> after[at] == 0);
    }

    private boolean hasTornLastVotes() throws IOException {
        return stop.mayHaveLostSectors()
                && after.length == before.length
                && IntStream.range(changedAt, after.length).allMatch(at -> after[at] == before[at] || after[at] == 0)
                && !JournalContent.read(damaged, file).damaged();
    }

    /** The journal overwrites its files, so an unwritten sector can hold anything. */
    private boolean lacksLastRedoFrames() throws IOException {
        if (changedAt == 0 || after.length < before.length) {
            return false;
        }
        MetaProperties owner = MetaProperties.read(intact, directory).orElseThrow();
        int frames = RedoLap.read(before, owner.directoryId()).frames();
        int framesBeforeDamage = RedoLap.read(Arrays.copyOf(before, changedAt), owner.directoryId())
                .frames();
        return hasZeroedEnd() || framesBeforeDamage == frames - 1;
    }

    private boolean isNewestSegment(String name) throws IOException {
        return SegmentFiles.numbers(intact, file.getParent(), SegmentFiles.LOG).stream()
                .allMatch(base -> base <= SegmentFiles.number(name, SegmentFiles.LOG));
    }

    /** Whether the damage takes a record that the vote journal knows to be committed, and that the redo journal does not restore. */
    private boolean reachesCommitMark(List<PartitionLog> logs) throws IOException {
        for (var group : JournalContent.read(intact, directory.resolve(HardStateJournal.FILE))
                .groups()) {
            for (PartitionLog log : logs) {
                if (log.id().group().equals(group.id())
                        && file.startsWith(directory.resolve(log.id().directoryName()))
                        && group.committed() >= log.firstIndex()
                        && group.committed() <= log.committedIndex()) {
                    byte[] whole = afterReplay(intact, log);
                    int lostFrom = Arrays.mismatch(whole, afterReplay(damaged, log));
                    return lostFrom >= 0 && lostFrom < positionOf(log.offsetAfter(group.committed()), whole);
                }
            }
        }
        return false;
    }

    private byte[] afterReplay(MemoryFileSystem disk, PartitionLog log) throws IOException {
        MemoryFileSystem copy = disk.copy();
        MetaProperties owner = MetaProperties.read(copy, directory).orElseThrow(() -> new IOException("no identity"));
        RedoReplay.read(copy, directory, owner, Map.of(log.id().group(), file.getParent()))
                .run(Runnable::run, stop);
        return copy.exists(file) ? SmallFiles.read(copy, file) : new byte[0];
    }

    private static int positionOf(long offset, byte[] segment) {
        BatchCursor batches = new BatchCursor().wrap(Unpooled.wrappedBuffer(segment));
        int position = 0;
        while (batches.next() == BatchCursor.Step.BATCH && batches.batch().baseOffset() < offset) {
            position += batches.batch().sizeInBytes();
        }
        return position;
    }
}
