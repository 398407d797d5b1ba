package io.flotilla.log.recovery;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.ParallelIo;
import io.flotilla.log.fs.PatchedFiles;
import io.flotilla.log.meta.LastStop;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.model.GroupId;
import io.flotilla.log.redo.RedoJournal;
import io.flotilla.log.redo.RedoLap;
import io.flotilla.log.segment.SegmentFiles;
import io.flotilla.wire.format.FormatGate;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Writes what the redo journal holds to the segments again, before any log is opened, and syncs them: afterwards the journal is no longer
 * needed. All of it is written, also what can be read there already: after a kill it may be in the system's cache only, and after a
 * failed sync the cache cannot be believed.
 *
 * <p>Only the newest segment of a log can need it, for an older one was synced before that was begun. Doing it twice does
 * no harm. Blocking; not thread-safe.
 */
public final class RedoReplay {
    private static final long NO_SEGMENT = -1;

    private final FileSystem files;
    private final Map<GroupId, Path> logs;
    private final List<RedoLap> laps = new ArrayList<>();
    private final long newestLap;
    private final boolean damaged;
    private final boolean ambiguous;

    /** Frames may be gone that came after all that can be read. */
    private final boolean lacksEnd;

    /**
     * What was done.
     *
     * @param newestLap the journal's; {@link RedoLap#NONE} if there was none
     * @param segments how many were written to
     * @param damaged whether bytes may be lost that had been synced to the journal: of which logs cannot be known
     * @param ambiguous whether the last frame may have been synced, though it cannot be read
     * @param incomplete groups of whose segments something is gone that the journal does not hold
     * @param lackingSegment groups that appended to a later segment than their newest
     */
    public record Result(
            long newestLap,
            int segments,
            boolean damaged,
            boolean ambiguous,
            Set<GroupId> incomplete,
            Set<GroupId> lackingSegment) {}

    private RedoReplay(FileSystem files, Map<GroupId, Path> logs, RedoLap first, RedoLap second, boolean isRequired) {
        this.files = files;
        this.logs = logs;
        RedoLap newer = first.lap() > second.lap() ? first : second;
        RedoLap older = newer == first ? second : first;
        newestLap = newer.lap();
        // What was appended before the lap before is in the segments.
        boolean olderCounts = older.lap() == newestLap - 1;
        lacksEnd = isRequired && (first.isBlank() || second.isBlank() || newer.isTruncated());
        ambiguous = newer.isAmbiguous();
        damaged = lacksEnd || newer.isDamaged() || newer.hasLost(older) || olderCounts && older.isDamaged();
        // What cannot be read may say that something in the older one does not count any more.
        if (olderCounts && !newer.isDamaged() && !newer.hasLost(older)) {
            laps.add(older);
        }
        laps.add(newer);
    }

    /**
     * Reads the journal.
     *
     * @param path the log directory
     * @param owner its identity
     * @param logs where the logs are that are there
     */
    public static RedoReplay read(FileSystem files, Path path, MetaProperties owner, Map<GroupId, Path> logs)
            throws IOException {
        return new RedoReplay(
                // The last sector of a segment may be bad, which concerns its log alone.
                new PatchedFiles(files),
                logs,
                RedoLap.read(files, RedoJournal.file(path, 0), owner.directoryId()),
                RedoLap.read(files, RedoJournal.file(path, 1), owner.directoryId()),
                FormatGate.REQUIRED_REDO_JOURNAL.isOpenAt(owner.formatVersion()));
    }

    /**
     * Whether a segment lacks what was written to it before the journal was synced: then the system's cache is gone, though the system may
     * have gone on, as when a disk failed, or was taken away, and is mounted again.
     */
    public boolean showsLossOfCache() throws IOException {
        for (Map.Entry<GroupId, List<Piece>> written : pieces().entrySet()) {
            Path directory = logs.get(written.getKey());
            long newest = directory == null ? NO_SEGMENT : newestSegment(directory);
            if (newest != NO_SEGMENT) {
                try (FileHandle handle = files.open(SegmentFiles.log(directory, newest), FileSystem.Access.READ)) {
                    long size = handle.size();
                    if (written.getValue().stream()
                            .anyMatch(piece -> piece.baseOffset() == newest && piece.end() > size)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /**
     * Writes to the segments, several at a time.
     *
     * @throws io.flotilla.log.fs.ShortageException when there is no room for it, or no file can be opened: it may be done again
     * @throws IOException when the disk failed: what is durable is unknown
     */
    public Result run(Executor syncing, LastStop lastStop) throws IOException {
        Set<GroupId> incomplete = ConcurrentHashMap.newKeySet();
        Set<GroupId> lackingSegment = ConcurrentHashMap.newKeySet();
        // A lost frame may have voided entries, so replay them only if the segments may need them.
        boolean isNeedless = lacksEnd && !lastStop.mayHaveLostSectors();
        Map<GroupId, List<Piece>> pieces = isNeedless ? new LinkedHashMap<>() : pieces();
        if (damaged || ambiguous) {
            // What cannot be read may have been written by a killed process, and not be on the disk yet.
            logs.keySet().forEach(group -> pieces.putIfAbsent(group, List.of()));
        }
        // A log that is not here was removed, or has moved: its segments were synced before.
        List<GroupId> groups =
                pieces.keySet().stream().filter(logs::containsKey).toList();
        ParallelIo.forEach(files, groups, syncing, group -> {
            long newest = newestSegment(logs.get(group));
            if (pieces.get(group).stream().anyMatch(piece -> piece.baseOffset() > newest)) {
                lackingSegment.add(group);
            }
            if (newest != NO_SEGMENT && !write(logs.get(group), newest, pieces.get(group))) {
                incomplete.add(group);
            }
        });
        return new Result(newestLap, groups.size(), damaged, ambiguous, incomplete, lackingSegment);
    }

    /** Bytes that are to be written to a segment. */
    private record Piece(long baseOffset, long position, ByteBuffer bytes) {
        long end() {
            return position + bytes.remaining();
        }
    }

    /** What is to be written to each group's log, in its order. */
    private Map<GroupId, List<Piece>> pieces() {
        Map<GroupId, List<Piece>> pieces = new LinkedHashMap<>();
        for (RedoLap lap : laps) {
            for (RedoLap.Entry entry : lap.reliableEntries()) {
                if (entry.length() == 0) {
                    pieces.remove(entry.group());
                } else {
                    pieces.computeIfAbsent(entry.group(), group -> new ArrayList<>())
                            .add(new Piece(entry.baseOffset(), entry.position(), lap.bytes(entry)));
                }
            }
        }
        return pieces;
    }

    /** Returns false if there is a gap before something. */
    private boolean write(Path directory, long newest, List<Piece> pieces) throws IOException {
        Path segment = SegmentFiles.log(directory, newest);
        try (FileHandle handle = files.open(segment, FileSystem.Access.WRITE)) {
            long modifiedMs = files.lastModifiedMs(segment);
            boolean complete = write(handle, newest, pieces);
            if (files.lastModifiedMs(segment) < modifiedMs) {
                // The system clock is behind, and would expire a segment without timestamps early.
                files.trySetLastModifiedMs(segment, modifiedMs);
            }
            handle.sync();
            return complete;
        }
    }

    private long newestSegment(Path directory) throws IOException {
        return files.list(directory).stream()
                .mapToLong(name -> SegmentFiles.number(name, SegmentFiles.LOG))
                .max()
                .orElse(NO_SEGMENT);
    }

    private static boolean write(FileHandle handle, long baseOffset, List<Piece> pieces) throws IOException {
        long size = handle.size();
        for (Piece piece : pieces) {
            if (piece.baseOffset() == baseOffset) {
                if (piece.position() > size) {
                    return false;
                }
                size = Math.max(size, piece.end());
                handle.write(new ByteBuffer[] {piece.bytes()}, 1, piece.position());
            }
        }
        return true;
    }
}
