package io.flotilla.log.segment;

import io.flotilla.log.flush.DirectorySync;
import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.PatchedFiles;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.fs.SmallFiles;
import io.flotilla.log.meta.Ids;
import io.flotilla.log.meta.PartitionMetadata;
import io.flotilla.log.model.LogId;
import io.flotilla.log.model.PurgeMarks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Changes to the files of one partition's directory, each crash-safe. Blocking; one thread at a time. */
public final class LogFiles {
    /** Suffix of a directory that is to replace a partition's directory: once whole, it is what counts. */
    public static final String INSTALL = "-install";
    /** Suffix of a directory that is to become a partition's directory; until then nobody knows of it. */
    public static final String CREATE = "-create";
    /** Suffix of the copy of a log that is being moved to this log directory. */
    public static final String FUTURE = "-future";
    /** Suffix of a directory that is being removed. */
    public static final String DELETE = "-delete";
    /** Suffix of a directory that was set aside for an operator. */
    public static final String STRAY = "-stray";

    /** Snapshots kept, so that one may be damaged. */
    private static final int SNAPSHOTS_KEPT = 2;

    private static final int MOST_NAME_LENGTH = 255;

    private final FileSystem files;
    private final Path logDirectory;
    private final LogId id;
    private final Path directory;
    private final DirectorySync namesAbove;

    public LogFiles(FileSystem files, Path logDirectory, LogId id) {
        this(files, logDirectory, id, new DirectorySync(files, logDirectory));
    }

    /** @param namesAbove makes names in the log directory durable */
    public LogFiles(FileSystem files, Path logDirectory, LogId id, DirectorySync namesAbove) {
        this.files = files;
        this.logDirectory = logDirectory;
        this.id = id;
        this.directory = logDirectory.resolve(id.directoryName());
        this.namesAbove = namesAbove;
    }

    public Path directory() {
        return directory;
    }

    /** Opens a segment for writing. */
    public FileHandle openSegment(long baseOffset) throws IOException {
        return files.open(SegmentFiles.log(directory, baseOffset), FileSystem.Access.WRITE);
    }

    /** Whether the end of a segment can be read: of a sector that has room for more the system reads what is there first. */
    public boolean canBeAppendedTo(Segment segment) throws IOException {
        try (FileHandle file = files.open(SegmentFiles.log(directory, segment.baseOffset()), FileSystem.Access.READ)) {
            file.read(ByteBuffer.allocate(1), Math.max(0, segment.size() - 1));
            return true;
        } catch (ShortageException e) {
            throw e;
        } catch (IOException e) {
            return false;
        }
    }

    /** Creates a segment, empty, if it is not there; its name is durable. One file at a time is open for it. */
    public void createSegment(long baseOffset) throws IOException {
        makeEmpty(SegmentFiles.log(directory, baseOffset));
        files.syncDirectory(directory);
    }

    public IndexWriter indexes() {
        return new IndexWriter(files, directory);
    }

    /** Deletes the index files of segments that are about to be dropped: that makes room for the snapshot that must come before. */
    public void deleteIndexes(List<Long> baseOffsets) throws IOException {
        for (long baseOffset : baseOffsets) {
            indexes().delete(baseOffset);
        }
    }

    /** Takes a segment out of the log, durably: renames its file. {@link #removeDeleted} frees the space. */
    public void dropSegment(long baseOffset) throws IOException {
        dropSegments(List.of(baseOffset));
    }

    /**
     * Takes segments out of the log that a durable snapshot no longer lists. All at once: while this runs, other partitions
     * of the directory wait to be synced, and after a crash those that are still there are known to be left over.
     */
    public void dropSegments(List<Long> baseOffsets) throws IOException {
        for (long baseOffset : baseOffsets) {
            markDeleted(baseOffset);
        }
        files.syncDirectory(directory);
    }

    private void markDeleted(long baseOffset) throws IOException {
        Path log = SegmentFiles.log(directory, baseOffset);
        if (files.exists(log)) {
            files.rename(log, deleted(baseOffset));
        }
        indexes().delete(baseOffset);
    }

    /** Frees the space of dropped segments. May run beside everything else. */
    public void removeDeleted(List<Long> baseOffsets) throws IOException {
        for (long baseOffset : baseOffsets) {
            files.delete(deleted(baseOffset));
        }
    }

    /**
     * Puts a compacted segment in the place of those that it stands for. It takes effect with the renaming; what a crash leaves of the
     * other segments after that lies within it, and recovery removes it.
     *
     * @return the segments of which {@link #removeDeleted} frees the space
     */
    public List<Long> swap(CompactedSegment compacted) throws IOException {
        long baseOffset = compacted.state().baseOffset();
        Path log = SegmentFiles.log(directory, baseOffset);
        if (files.exists(compacted.file())) {
            indexes().delete(baseOffset);
            files.rename(compacted.file(), log);
        } else if (size(log) != compacted.state().size()) {
            // Else this is tried again after a shortage, and the file has its name already.
            throw new NoSuchFileException(compacted.file().toString());
        }
        // Before any other is gone.
        files.syncDirectory(directory);
        indexes().seal(compacted.indexes());
        List<Long> others = compacted.replaced().subList(1, compacted.replaced().size());
        for (long other : others) {
            markDeleted(other);
        }
        return others;
    }

    private long size(Path file) throws IOException {
        try (FileHandle handle = files.open(file, FileSystem.Access.READ)) {
            return handle.size();
        }
    }

    private Path deleted(long baseOffset) {
        Path log = SegmentFiles.log(directory, baseOffset);
        return log.resolveSibling(log.getFileName() + SegmentFiles.DELETED);
    }

    /** Writes a snapshot durably, then removes all but the newest few. */
    public void writeSnapshot(long index, byte[] bytes) throws IOException {
        SmallFiles.replace(files, SegmentFiles.snapshot(directory, index), ByteBuffer.wrap(bytes));
        List<Long> indexes = snapshots();
        for (int i = 0; i < indexes.size() - SNAPSHOTS_KEPT; i++) {
            files.delete(SegmentFiles.snapshot(directory, indexes.get(i)));
        }
    }

    /** Writes a snapshot durably, and removes those of later indexes: what they stand for is not there any more. */
    public void returnToSnapshot(long index, byte[] bytes) throws IOException {
        SmallFiles.replace(files, SegmentFiles.snapshot(directory, index), ByteBuffer.wrap(bytes));
        for (long other : snapshots()) {
            if (other > index) {
                files.delete(SegmentFiles.snapshot(directory, other));
            }
        }
        files.syncDirectory(directory);
    }

    /** Names of all its files, sorted. */
    public List<String> names() throws IOException {
        return files.list(directory);
    }

    /** Replaces the log's purge marks durably. */
    public void writePurgeMarks(PurgeMarks marks) throws IOException {
        PurgeMarksFile.write(files, directory, marks);
    }

    /** Indexes of the snapshots, oldest first. */
    public List<Long> snapshots() throws IOException {
        return SegmentFiles.numbers(files, directory, SegmentFiles.SNAPSHOT);
    }

    /** Base offsets of the segments, oldest first. */
    public List<Long> segments() throws IOException {
        return SegmentFiles.numbers(files, directory, SegmentFiles.LOG);
    }

    /** Whether a file is what a crash left half done: a temporary one, a dropped segment, a compacted one that was not swapped in. */
    public static boolean isLeftover(String name) {
        return name.endsWith(SmallFiles.TEMPORARY)
                || name.endsWith(SegmentFiles.DELETED)
                || name.endsWith(SegmentFiles.CLEANED);
    }

    /** Removes every file that {@link #isLeftover}. */
    public void removeLeftovers() throws IOException {
        for (String name : names()) {
            if (isLeftover(name)) {
                files.delete(directory.resolve(name));
            }
        }
    }

    /**
     * Makes the directory, which must not exist, one of a log that consists of a snapshot alone. Costs two syncs of files and one
     * of the new directory, and shares that of the directory above: a log that is not whole has its final name never.
     *
     * @param segment base offset of the empty segment to begin with
     */
    public void create(long snapshotIndex, byte[] snapshot, long segment) throws IOException {
        beginCreate(segment, EnumSet.noneOf(LogFlag.class));
        finishCreate(snapshotIndex, snapshot);
    }

    /** Builds an empty log under a temporary name, for {@link #publish} or {@link #publishUnsynced}. */
    public void buildEmpty(byte[] configuration, Set<LogFlag> flags) throws IOException {
        Path built = beginCreate(0, flags);
        new PartitionMetadata(id, configuration).write(files, built);
        files.syncDirectory(built);
    }

    /** Gives a built log its name, durably. */
    public void publish() throws IOException {
        rename(path(CREATE), directory);
    }

    /** Gives a built log its name. Until the log directory is synced, a power loss may remove the log, but never a part of it. */
    public void publishUnsynced() throws IOException {
        files.rename(path(CREATE), directory);
    }

    /** The first half of {@link #create}. Returns the directory in which the log is built; the next start removes it. */
    public Path beginCreate(long segment, Set<LogFlag> flags) throws IOException {
        Path built = built(CREATE);
        begin(built, segment, flags);
        return built;
    }

    /** Removes what {@link #beginCreate} began, unless it is finished. */
    public void cancelCreate() throws IOException {
        built(CREATE);
    }

    /** The second half of {@link #create}. The files that the snapshot lists must be synced. */
    public void finishCreate(long snapshotIndex, byte[] snapshot) throws IOException {
        Path built = path(CREATE);
        writeWithSnapshot(built, snapshotIndex, snapshot);
        files.syncDirectory(built);
        publish();
    }

    private void writeWithSnapshot(Path built, long snapshotIndex, byte[] snapshot) throws IOException {
        // Both are written before one is synced: the file system's own journal then has most of what all syncs here
        // need after the first.
        try (FileHandle metadata = SmallFiles.open(
                        files, built.resolve(PartitionMetadata.FILE), new PartitionMetadata(id, null).content());
                FileHandle first = SmallFiles.open(
                        files, SegmentFiles.snapshot(built, snapshotIndex), ByteBuffer.wrap(snapshot))) {
            metadata.sync();
            first.sync();
        }
    }

    /**
     * Makes the directory one of a log that consists of a snapshot alone, replacing what is there: it is built beside and put in
     * place by renaming. {@link #finishInstall} completes it after a crash; after a shortage it is called again.
     *
     * @param segment base offset of the empty segment to begin with
     * @param replaced told where the log that was there is now, durably: to be removed
     */
    public void install(long snapshotIndex, byte[] snapshot, long segment, Consumer<Path> replaced) throws IOException {
        if (files.exists(directory)) {
            Path built = built(INSTALL);
            begin(built, segment, flags(names()));
            new PartitionMetadata(id, null).write(files, built);
            // So that whoever finds the snapshot, written last, finds everything.
            files.syncDirectory(built);
            SmallFiles.replace(files, SegmentFiles.snapshot(built, snapshotIndex), ByteBuffer.wrap(snapshot));
            namesAbove.sync();
            replaced.accept(retire(DELETE));
        }
        // Else a call before has come as far as that.
        rename(path(INSTALL), directory);
    }

    /**
     * Gives a directory another name, durably. If the log directory cannot be opened for that, it has the old name again: nobody is
     * to take a name for durable because it is there.
     */
    private void rename(Path from, Path to) throws IOException {
        files.rename(from, to);
        try {
            namesAbove.sync();
        } catch (ShortageException e) {
            takeBack(to, from);
            throw e;
        }
    }

    /** A shortage here is a failure: whoever tried again would find the new name, and could not know that it is not durable. */
    private void takeBack(Path to, Path from) throws IOException {
        try {
            files.rename(to, from);
        } catch (ShortageException e) {
            throw new IOException(to + " cannot be called " + from.getFileName() + " again", e);
        }
    }

    /** What the log's directory is called while it is built. */
    private Path path(String suffix) {
        return logDirectory.resolve(Ids.format(id.topicId()) + "-" + id.partition() + suffix);
    }

    /** The same, free to use. */
    private Path built(String suffix) throws IOException {
        Path built = path(suffix);
        if (files.exists(built)) {
            SmallFiles.deleteDirectory(files, built);
        }
        return built;
    }

    /** Makes the files of a log that are empty at first; their names are not synced. */
    private void begin(Path built, long segment, Set<LogFlag> flags) throws IOException {
        files.createDirectories(built);
        makeEmpty(SegmentFiles.log(built, segment));
        for (LogFlag flag : flags) {
            makeEmpty(built.resolve(flag.file));
        }
    }

    /** Makes a file that has no content: its name is all there is to make durable. */
    private void makeEmpty(Path file) throws IOException {
        files.open(file, FileSystem.Access.WRITE).close();
    }

    /** Completes or undoes an {@link #install} that a crash interrupted. The old log is gone only if the new one is whole. */
    public static void finishInstall(FileSystem files, Path logDirectory, String name) throws IOException {
        Path built = logDirectory.resolve(name);
        // The snapshot is written once all else is durable. Of what is being removed it may be there alone.
        boolean whole =
                !SegmentFiles.numbers(files, built, SegmentFiles.SNAPSHOT).isEmpty()
                        && files.exists(built.resolve(PartitionMetadata.FILE));
        if (whole) {
            LogFiles target = new LogFiles(
                    files, logDirectory, PartitionMetadata.read(files, built).id());
            if (!files.exists(target.directory)) {
                files.rename(built, target.directory);
                files.syncDirectory(logDirectory);
                return;
            }
        }
        SmallFiles.deleteDirectory(files, built);
    }

    /** The flags that are set in a directory with these files. */
    public static Set<LogFlag> flags(List<String> names) {
        Set<LogFlag> found = EnumSet.noneOf(LogFlag.class);
        for (LogFlag flag : LogFlag.values()) {
            if (names.contains(flag.file)) {
                found.add(flag);
            }
        }
        return found;
    }

    /** Whether a flag is set. */
    public boolean has(LogFlag flag) throws IOException {
        return files.exists(directory.resolve(flag.file));
    }

    /** Sets a flag, or unsets it, durably. */
    public void set(LogFlag flag, boolean isSet) throws IOException {
        Path file = directory.resolve(flag.file);
        if (isSet) {
            SmallFiles.write(files, file, ByteBuffer.allocate(0));
        } else {
            files.delete(file);
        }
        files.syncDirectory(directory);
    }

    /** Sets a flag and replaces the content of its file, durably. */
    public void set(LogFlag flag, ByteBuffer content) throws IOException {
        SmallFiles.replace(files, directory.resolve(flag.file), content);
    }

    /** Reads the file of a flag that is set. Unreadable sectors come back as garbage. */
    public byte[] read(LogFlag flag) throws IOException {
        return SmallFiles.read(new PatchedFiles(files), directory.resolve(flag.file));
    }

    /** Renames the directory to end with a suffix and never be opened again, durably. */
    public Path retire(String suffix) throws IOException {
        Path retired = freeName(suffix);
        rename(directory, retired);
        return retired;
    }

    /**
     * A name for the retired directory: {@code <topic>-<partition>.<topic id>[.<number>]<suffix>}. Only the topic is cut to fit,
     * because several threads retire a topic's partitions at once and must not choose the same name.
     */
    private Path freeName(String suffix) throws IOException {
        for (int number = 0; ; number++) {
            String ending =
                    "-" + id.partition() + "." + Ids.format(id.topicId()) + (number == 0 ? "" : "." + number) + suffix;
            String name = id.topic();
            String start = name.substring(0, Math.min(name.length(), MOST_NAME_LENGTH - ending.length()));
            Path path = logDirectory.resolve(start + ending);
            if (!files.exists(path)) {
                return path;
            }
        }
    }
}
