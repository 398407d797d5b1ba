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
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Writes what the redo journal holds to the segments again, before any log is opened, and syncs them: afterwards the journal is no longer
 * needed. All of it is written, also what can be read there already: after a kill it may be in the system's cache only, and after a
 * failed sync the cache cannot be believed.
 *
 * <p>Only the newest segment of a log can need it, for an older one was synced before that was begun. Doing it twice does
 * no harm. It reads the journal once to judge it and once to copy it, so its heap use does not depend on the journal's size.
 * Blocking; not thread-safe.
 */
public final class RedoReplay {
    private static final long NO_SEGMENT = -1;

    /** A replay opens at most one in so many of the process's descriptors, and reads the journal again for further logs. */
    private static final int DESCRIPTOR_SHARE = 4;

    private final FileSystem journalFiles;
    private final FileSystem files;
    private final Map<GroupId, Path> logs;
    private final List<Lap> laps = new ArrayList<>();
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

    /** One of the journal's files. */
    private record Lap(Path file, RedoLap frames, JournaledAppends appends) {
        static Lap read(FileSystem files, Path file, UUID directory, Set<GroupId> present) throws IOException {
            JournaledAppends appends = new JournaledAppends(present);
            return new Lap(file, RedoLap.read(files, file, directory, appends), appends);
        }
    }

    private RedoReplay(FileSystem files, Map<GroupId, Path> logs, Lap first, Lap second, boolean isRequired) {
        this.journalFiles = files;
        // The last sector of a segment may be bad, which concerns its log alone.
        this.files = new PatchedFiles(files);
        this.logs = logs;
        Lap newerFile = first.frames().lap() > second.frames().lap() ? first : second;
        Lap olderFile = newerFile == first ? second : first;
        RedoLap newer = newerFile.frames();
        RedoLap older = olderFile.frames();
        newestLap = newer.lap();
        // What was appended before the lap before is in the segments.
        boolean olderCounts = older.lap() == newestLap - 1;
        lacksEnd = isRequired && (older.isBlank() || newer.isBlank() || newer.isTruncated());
        ambiguous = newer.isAmbiguous();
        damaged = lacksEnd || newer.isDamaged() || newer.hasLost(older) || olderCounts && older.isDamaged();
        // What cannot be read may say that something in the older one does not count any more.
        if (olderCounts && !newer.isDamaged() && !newer.hasLost(older)) {
            olderFile.appends().voidBy(newerFile.appends());
            laps.add(olderFile);
        }
        laps.add(newerFile);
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
                files,
                logs,
                Lap.read(files, RedoJournal.file(path, 0), owner.directoryId(), logs.keySet()),
                Lap.read(files, RedoJournal.file(path, 1), owner.directoryId(), logs.keySet()),
                RedoLap.isRequiredAt(owner.formatVersion()));
    }

    /**
     * Whether a segment lacks what was written to it before the journal was synced: then the system's cache is gone, though the system may
     * have gone on, as when a disk failed, or was taken away, and is mounted again.
     */
    public boolean showsLossOfCache() throws IOException {
        for (GroupId group : journaledGroups()) {
            Path directory = logs.get(group);
            long newest = newestSegment(directory);
            if (newest != NO_SEGMENT) {
                try (FileHandle handle = files.open(SegmentFiles.log(directory, newest), FileSystem.Access.READ)) {
                    long size = handle.size();
                    if (rangeOf(group, newest)
                            .filter(range -> range.end() > size)
                            .isPresent()) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /**
     * Writes to the segments, and syncs several at a time.
     *
     * @throws io.flotilla.log.fs.ShortageException when there is no room for it, or no file can be opened: it may be done again
     * @throws IOException when the disk failed: what is durable is unknown
     */
    public Result run(Executor syncing, LastStop lastStop) throws IOException {
        // A lost frame may have voided entries, so replay them only if the segments may need them.
        boolean isNeedless = lacksEnd && !lastStop.mayHaveLostSectors();
        Set<GroupId> wanted = isNeedless ? new LinkedHashSet<>() : journaledGroups();
        if (damaged || ambiguous) {
            // What cannot be read may have been written by a killed process, and not be on the disk yet.
            wanted.addAll(logs.keySet());
        }
        List<GroupId> groups = List.copyOf(wanted);
        Result result = new Result(
                newestLap,
                groups.size(),
                damaged,
                ambiguous,
                ConcurrentHashMap.newKeySet(),
                ConcurrentHashMap.newKeySet());
        int perPass = (int) Math.max(1, Math.min(groups.size(), files.maxOpenFiles() / DESCRIPTOR_SHARE));
        for (int from = 0; from < groups.size(); from += perPass) {
            List<GroupId> some = groups.subList(from, Math.min(groups.size(), from + perPass));
            try (Pass pass = new Pass(!isNeedless, lastStop.mayHaveLostSectors(), result)) {
                pass.run(some, syncing);
            }
        }
        return result;
    }

    /** One read of the journal, for logs whose segments can be open together. */
    private final class Pass implements Closeable {
        private final Map<GroupId, ReplayedSegment> segments = new ConcurrentHashMap<>();
        private final boolean copies;
        private final boolean isCacheCold;
        private final Result result;

        /** @param copies false to only sync the segments */
        Pass(boolean copies, boolean isCacheCold, Result result) {
            this.copies = copies;
            this.isCacheCold = isCacheCold;
            this.result = result;
        }

        void run(List<GroupId> groups, Executor syncing) throws IOException {
            ParallelIo.forEach(files, groups, syncing, this::open);
            if (copies) {
                for (Lap lap : laps) {
                    copy(lap);
                }
            }
            List<GroupId> opened = groups.stream().filter(segments::containsKey).toList();
            ParallelIo.forEach(
                    files, opened, syncing, group -> segments.get(group).sync());
            opened.stream().filter(group -> segments.get(group).hasGap()).forEach(result.incomplete()::add);
        }

        private void open(GroupId group) throws IOException {
            long newest = newestSegment(logs.get(group));
            if (copies && rangesOf(group).anyMatch(range -> range.baseOffset() > newest)) {
                result.lackingSegment().add(group);
            }
            if (newest != NO_SEGMENT) {
                ReplayedSegment segment = new ReplayedSegment(files, logs.get(group), newest);
                segments.put(group, segment);
                Optional<JournaledAppends.Range> range = rangeOf(group, newest);
                if (isCacheCold && range.isPresent()) {
                    segment.prefetch(range.get());
                }
            }
        }

        private void copy(Lap lap) throws IOException {
            if (lap.appends().groups().stream().anyMatch(segments::containsKey)) {
                lap.frames().visitReliable(journalFiles, lap.file(), (entry, bytes) -> {
                    ReplayedSegment segment = segments.get(entry.group());
                    if (segment != null && lap.appends().counts(entry)) {
                        segment.write(entry, bytes);
                    }
                });
            }
        }

        @Override
        public void close() throws IOException {
            IOException failure = null;
            for (ReplayedSegment segment : segments.values()) {
                try {
                    segment.close();
                } catch (IOException e) {
                    failure = e;
                }
            }
            if (failure != null) {
                throw failure;
            }
        }
    }

    private Set<GroupId> journaledGroups() {
        Set<GroupId> groups = new LinkedHashSet<>();
        laps.forEach(lap -> groups.addAll(lap.appends().groups()));
        return groups;
    }

    private Stream<JournaledAppends.Range> rangesOf(GroupId group) {
        return laps.stream().flatMap(lap -> lap.appends().rangesOf(group));
    }

    private Optional<JournaledAppends.Range> rangeOf(GroupId group, long baseOffset) {
        return rangesOf(group).filter(range -> range.baseOffset() == baseOffset).reduce(JournaledAppends.Range::plus);
    }

    private long newestSegment(Path directory) throws IOException {
        return files.list(directory).stream()
                .mapToLong(name -> SegmentFiles.number(name, SegmentFiles.LOG))
                .max()
                .orElse(NO_SEGMENT);
    }
}
