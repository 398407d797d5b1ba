package io.flotilla.sim.world;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.TooManyOpenFilesException;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.log.fs.memory.MemoryFileSystem.Operation;
import io.flotilla.log.meta.HardStateJournal;
import io.flotilla.log.redo.RedoJournal;
import io.flotilla.log.segment.SegmentFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** The disk of one machine: outlives its processes, and fails as it is told to. */
public final class SimDisk {
    private static final Path ROOT = Path.of("/");
    private static final List<Operation> CHANGES =
            Arrays.stream(Operation.values()).filter(Operation::isChange).toList();

    private final List<Path> directories;
    private final SimWorld world;
    private final RandomGenerator random;
    private MemoryFileSystem files = new MemoryFileSystem();

    /** What was on the disks before this one. */
    private final List<MemoryFileSystem> earlier = new ArrayList<>();

    private long untilCrash = -1;
    private Runnable crash;

    /** Null unless {@link #callOperator} is pending. */
    private Consumer<MemoryFileSystem> operator;
    /** The log directory in which the next operation of a kind fails, or null. */
    private Path failing;

    private Operation failingOperation;
    /** The file of which the next read fails, or null. */
    private Path unreadable;

    private int failures;
    private int failedReads;
    /** Flipped bits and bad sectors. */
    private int damages;

    private int badSectors;

    private int shortages;
    private int replacements;
    private boolean wasRestored;
    private boolean full;
    private boolean opensNothing;
    private boolean writesInOrder;

    /** Null while syncs take no time. */
    private Bandwidth bandwidth;

    private long syncNanos;

    /** @param directories the log directories on it */
    SimDisk(SimWorld world, List<Path> directories) {
        this.world = world;
        this.directories = directories;
        this.random = world.newRandom();
        files.setFaults(this::before);
    }

    /** Makes a new disk behave like one of Windows: it ignores case, and open files make renames fail. */
    public void imitateWindows() {
        files.ignoreCase();
        files.protectOpenFiles();
    }

    public FileSystem files() {
        return files;
    }

    MemoryFileSystem memory() {
        return files;
    }

    /**
     * From now on a sync blocks its task until the file's new bytes have passed, and for about {@code latencyNanos} more. All log
     * directories share the bandwidth. Call {@link SimWorld#close} after the run.
     */
    public void setSpeed(long bytesPerSecond, long latencyNanos) {
        bandwidth = new Bandwidth(world, bytesPerSecond);
        syncNanos = latencyNanos;
    }

    boolean syncsTakeTime() {
        return bandwidth != null;
    }

    void afterSync(long bytes, Runnable done) {
        bandwidth.transfer(bytes, () -> world.after((long) (syncNanos * random.nextDouble(0.9, 1.1)), done));
    }

    /** Has the machine crash before one of the next operations on its disk that change it: a save point. */
    public void crashAtOperation(int operations, Runnable how) {
        untilCrash = operations;
        crash = how;
    }

    /** Calls off a crash that has not come yet. */
    public void cancelCrash() {
        untilCrash = -1;
    }

    /** The next sync in one of the log directories, or other change there, fails, and what it was to write is lost. */
    public void failNextChange(RandomGenerator chance) {
        failing = directories.get(chance.nextInt(directories.size()));
        failingOperation = chance.nextBoolean() ? Operation.SYNC : CHANGES.get(chance.nextInt(CHANGES.size()));
    }

    /** How often it has failed so far. */
    int failures() {
        return failures;
    }

    void addFailures(int count) {
        failures += count;
    }

    /** How often a read has failed so far, which a broker must survive unless it is opening its logs. */
    int failedReads() {
        return failedReads;
    }

    /** Works from now on. */
    public void heal() {
        failing = null;
        unreadable = null;
        cancelCrash();
        makeRoom();
        openFiles(true);
    }

    /** Whether files can be opened from now on. */
    public void openFiles(boolean can) {
        opensNothing = !can;
        shortages += can ? 0 : 1;
    }

    /** Whether it has done all that it was told to so far, and kept it. */
    public boolean isSound() {
        return failures == 0 && failedReads == 0 && damages == 0;
    }

    /** Whether there was a sector that it did not give: then a log that ends there stops, and is opened again. */
    public boolean hasHadBadSectors() {
        return badSectors > 0;
    }

    /** How often it was full, or no files could be opened, so far. */
    int shortages() {
        return shortages;
    }

    /** Whether some things cannot be done for the time being. */
    public boolean isShort() {
        return full || opensNothing;
    }

    /** Leaves room for so many bytes more. */
    public void fill(long room) {
        full = true;
        shortages++;
        files.setCapacity(Long.MAX_VALUE);
        files.setCapacity(Long.MAX_VALUE - files.freeSpace(ROOT) + room);
    }

    /** Gives the disk a size, until it is filled or healed. */
    public void resize(long bytes) {
        files.setCapacity(bytes);
    }

    public long totalBytes() {
        return files.totalSpace(ROOT);
    }

    public long usedBytes() {
        return totalBytes() - files.freeSpace(ROOT);
    }

    /** There is room again. */
    public void makeRoom() {
        if (full) world.trace().say(world.now(), "ROOM " + this.hashCode());
        full = false;
        files.setCapacity(Long.MAX_VALUE);
    }

    /** Flips a bit of a file that partitions depend on, if there is one; as a rule of a log, which may fail to be read instead. */
    public void damage() {
        try {
            List<Path> candidates = new ArrayList<>();
            boolean logsOnly = random.nextInt(4) > 0;
            for (Path directory : directories) {
                if (files.exists(directory)) {
                    addFiles(directory, logsOnly, candidates);
                }
            }
            if (!candidates.isEmpty()) {
                Path file = candidates.get(random.nextInt(candidates.size()));
                if (logsOnly && random.nextInt(4) == 0) {
                    unreadable = file;
                } else {
                    flipBit(file);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void addFiles(Path logDirectory, boolean logsOnly, List<Path> found) throws IOException {
        List<Path> journals = List.of(
                logDirectory.resolve(HardStateJournal.FILE),
                RedoJournal.file(logDirectory, 0),
                RedoJournal.file(logDirectory, 1));
        for (Path journal : journals) {
            if (!logsOnly && files.exists(journal)) {
                found.add(journal);
            }
        }
        for (String name : files.list(logDirectory)) {
            Path directory = logDirectory.resolve(name);
            if (name.matches("[\\w]+-\\d+") && files.exists(directory.resolve("partition.metadata"))) {
                files.list(directory).stream()
                        .filter(file -> file.endsWith(SegmentFiles.LOG) || !logsOnly && isRebuilt(file))
                        .forEach(file -> found.add(directory.resolve(file)));
            }
        }
    }

    /** Whether what a file of a partition holds can be made again from its log. */
    private static boolean isRebuilt(String file) {
        return file.endsWith(SegmentFiles.INDEX)
                || file.endsWith(SegmentFiles.TIME_INDEX)
                || file.endsWith(SegmentFiles.SNAPSHOT);
    }

    /**
     * Makes a sector of a log bad, if there is one.
     *
     * @param isInUse whether there is a process: it would not go on without the end of its metadata
     */
    public void spoil(boolean isInUse) {
        try {
            List<Path> logs = new ArrayList<>();
            for (Path directory : directories) {
                if (files.exists(directory)) {
                    addFiles(directory, true, logs);
                }
            }
            List<Path> onDisk = logs.stream()
                    .filter(log -> !isInUse || !isMetadata(log) || logs.stream().anyMatch(other -> isLater(other, log)))
                    .toList();
            Path file = onDisk.isEmpty() ? null : onDisk.get(random.nextInt(onDisk.size()));
            if (file != null && size(file) > 0) {
                long position = random.nextLong(size(file));
                files.spoil(file, position);
                damages++;
                badSectors++;
                world.note("the sector around byte " + position + " of " + file + " is bad");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isMetadata(Path log) {
        return log.getParent().endsWith("__cluster_metadata-0");
    }

    private static boolean isLater(Path segment, Path other) {
        return segment.getParent().equals(other.getParent()) && segment.compareTo(other) > 0;
    }

    private long size(Path file) throws IOException {
        try (FileHandle handle = files.open(file, FileSystem.Access.READ)) {
            return handle.size();
        }
    }

    private void flipBit(Path file) throws IOException {
        long size = size(file);
        if (size == 0) {
            return;
        }
        long position = random.nextLong(size);
        files.flip(file, position, 1 << random.nextInt(8));
        damages++;
        world.note("a bit of " + file + " flips at byte " + position + " of " + size);
    }

    /** From now on, a power loss tears writes but leaves no holes in them. */
    public void writeInOrder() {
        writesInOrder = true;
    }

    void losePower() {
        files.powerLoss(random, writesInOrder);
        admitOperator();
    }

    void killProcess() {
        files.killProcess();
        admitOperator();
    }

    /** The machine starts over with an empty disk, and gets none of its earlier ones back. */
    public void erase() {
        earlier.clear();
        replace();
        earlier.clear();
    }

    /** Deletes the directory of a replica, {@code topic-N}, while the broker is down. */
    public void lose(String replica) {
        try {
            for (Path directory : directories) {
                Path log = directory.resolve(replica);
                if (files.exists(log)) {
                    for (String file : files.list(log)) {
                        files.delete(log.resolve(file));
                    }
                    files.delete(log);
                    files.syncDirectory(directory);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Another disk takes this one's place: an empty one, or one of those before, as it was. Returns which, for people. */
    public String replace() {
        boolean isEmpty = earlier.isEmpty() || random.nextBoolean();
        MemoryFileSystem next = isEmpty ? new MemoryFileSystem() : earlier.remove(random.nextInt(earlier.size()));
        earlier.add(files);
        replacements++;
        files = next;
        files.setFaults(this::before);
        heal();
        return isEmpty ? "an empty disk" : "a disk again that it had before";
    }

    /** How often {@link #replace} has run. */
    public int replacements() {
        return replacements;
    }

    /** Returns a snapshot of the volume, which holds what a power loss would leave now. */
    public MemoryFileSystem snapshot() {
        MemoryFileSystem snapshot = files.copy();
        snapshot.powerLoss(random);
        return snapshot;
    }

    /** Rolls the volume back to a snapshot, while the broker is down. */
    public void restore(MemoryFileSystem snapshot) {
        wasRestored = true;
        world.volumeRestored();
        files = snapshot.copy();
        files.setFaults(this::before);
        heal();
    }

    /** Whether it has ever been replaced, restored or damaged, or has failed a write, and so may hold an older state than its peers have seen. */
    public boolean mayBeOutdated() {
        return wasRestored || replacements > 0 || failures > 0 || damages > 0;
    }

    /** The log directories on it. */
    public List<Path> directories() {
        return directories;
    }

    /** What an operator does to the files. */
    public interface Edit {
        void apply(MemoryFileSystem files) throws IOException;
    }

    /** Changes the files while the broker is down. No planned fault strikes meanwhile. */
    public void edit(Edit edit) {
        files.setFaults(MemoryFileSystem.Faults.none());
        try {
            edit.apply(files);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            files.setFaults(this::before);
        }
    }

    /** Returns a copy of the files as they are, synced or not. */
    public MemoryFileSystem copy() {
        return files.copy();
    }

    /** Takes over a {@link #copy} in which a file is damaged, while the broker is down. */
    public void restoreDamaged(MemoryFileSystem copy, boolean hasBadSector) {
        restore(copy);
        damages++;
        badSectors += hasBadSector ? 1 : 0;
    }

    /** The next process may refuse a log directory because of its damage. Once that process has ended, an operator repairs the files. */
    public void callOperator(Consumer<MemoryFileSystem> repair) {
        operator = repair;
    }

    boolean needsOperator() {
        return operator != null;
    }

    private void admitOperator() {
        if (operator != null) {
            makeRoom();
            edit(operator::accept);
            operator = null;
        }
    }

    private void before(Operation operation, Path path) throws IOException {
        SimProcess process = world.current();
        if (process != null && !process.isAlive()) {
            throw new SimCrash();
        }
        if (operation.isChange() && untilCrash >= 0 && untilCrash-- == 0) {
            crash.run();
            throw new SimCrash();
        }
        if (process != null && opensNothing && operation.opens()) {
            throw new TooManyOpenFilesException(path, null);
        }
        if (process != null && operation == Operation.READ && path.equals(unreadable)) {
            unreadable = null;
            failedReads++;
            world.note("a read of " + path + " fails");
            throw new IOException("simulated failure to read");
        }
        if (failing != null && operation == failingOperation && path.startsWith(failing)) {
            failing = null;
            failures++;
            world.note(operation + " of " + path + " fails");
            throw new IOException("simulated failure of the disk");
        }
    }
}
