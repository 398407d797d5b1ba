package io.flotilla.log.redo;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.model.GroupId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.Lock;
import java.util.function.LongSupplier;

/**
 * Makes the small appends of many logs durable with one sync. Each append is written to its segment, which is not synced, and once more
 * to this journal, which is: one file instead of many, and one that does not grow, so that the file system has nothing of its own to
 * write with it. On ext4 that takes two thirds of the time of a sync of one segment that has grown, and an eighth of that of four.
 *
 * <p>Two files take turns, a lap each. Before one is begun anew, all segments with bytes in it are synced: their logs are asked
 * for it in step with the filling of the other file. {@link RedoFrame} has the format,
 * {@link io.flotilla.log.recovery.RedoReplay} what a start does.
 *
 * <p>What is in the journal is written to a segment again after a stop. So before a log changes bytes that it has appended, or is closed,
 * {@link #bar} must say that its appends until then are not to be. Blocking; thread-safe.
 */
public final class RedoJournal {
    /** How much of the disk a journal takes unless it is configured or its load needs more, in bytes. */
    public static final long DEFAULT_BYTES = 64L << 20;

    /** The largest journal. A volume of 125 MB/s reads it in two seconds, and writes it in two more. */
    public static final long MAX_BYTES = 256L << 20;

    private static final int LAPS = 2;
    /** The files grow by so much at a time, as zeros. */
    private static final int GROWTH = 256 << 10;
    /** In pieces of this size: for a larger one the system would write more than what changes in it. */
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(16 << 10);

    /** As much as one segment's sync covers. Smaller frames leave a volume with slow syncs idle. */
    private static final long MAX_FRAME_BYTES = 4 << 20;

    private static final int MAX_BARRIERS_PER_FRAME = 512;

    /** One of the two files, and what depends on it. */
    private static final class Lap {
        private FileHandle handle;
        /** Where the next frame begins: a multiple of a sector, and 0 exactly while {@link #frames} is. Only a new lap lowers it. */
        private volatile long position;
        /** Length of the file: up to here writing changes nothing but bytes. At least a sector past the lap's last frame. */
        private long length;

        /** How many frames of the lap are durable, and so the next frame's number. Each takes at least a sector. */
        private int frames;
        /** How many the lap before has. */
        private int framesBefore;
        /**
         * Logs of which bytes are in this file and perhaps not in their segments, in an order that does not change from run to run.
         * Grows only in the present lap, and is empty before the next lap overwrites the file.
         */
        private final Set<Debtor> debtors = Collections.synchronizedSet(new LinkedHashSet<>());
        /** Groups with entries here that count. Includes the group of each debtor, because only a settled log may be barred. */
        private final Set<GroupId> groups = new HashSet<>();

        private boolean isConsistent() {
            return position % RedoFrame.SECTOR == 0
                    && (frames == 0
                            ? position == 0
                            : (long) frames * RedoFrame.SECTOR <= position && position + RedoFrame.SECTOR <= length);
        }

        @Override
        public String toString() {
            return frames + " frames up to byte " + position + " of " + length + ", " + debtors.size() + " debtors";
        }
    }

    private final FileSystem files;
    private final Path directory;
    private final UUID id;
    /** Held while a frame is written: by a round's, and by the bars of those that it flushes at the same time. */
    private final Lock writing;

    private final Lap[] laps = {new Lap(), new Lap()};
    private final RedoFrame first = new RedoFrame();
    private final RedoFrame barrier = new RedoFrame();

    /** The previous lap's debtors that the checkpoint has yet to reach, oldest first. Only the thread that plans a round uses it. */
    private final Deque<Debtor> toBeAsked = new ArrayDeque<>();

    /** The size of {@link #toBeAsked} when the lap began, and so its upper bound. */
    private int debtorsAtLapStart;

    /** Groups whose threads are inside {@link #bar}. They share a frame. */
    private final Queue<GroupId> awaitingBar = new ConcurrentLinkedQueue<>();

    /** Groups whose logs have closed since {@link #prepareToClose}, and still need their barrier. */
    private final Queue<GroupId> closedGroups = new ConcurrentLinkedQueue<>();

    private volatile boolean closing;

    /** The present lap, in file {@code lap % LAPS}. It rises by one, and a start skips one, so no number is written twice. */
    private long lap;

    private final LapSize lapSize;

    /**
     * A journal whose files grow when they are first needed, or begun anew.
     *
     * @param directory the log directory, and its id
     * @param found the newest lap that was found there and replayed, or {@link RedoLap#NONE}
     * @param nanoTime a monotonic clock, to measure the load
     */
    public RedoJournal(FileSystem files, Path directory, UUID id, long found, LongSupplier nanoTime)
            throws IOException {
        this.lapSize = new LapSize(nanoTime, DEFAULT_BYTES / LAPS);
        this.files = files;
        this.writing = files.newLock();
        this.directory = directory;
        this.id = id;
        // The lap before the one that begins now is not there: nothing that was found will be written again.
        this.lap = found == RedoLap.NONE ? 0 : found + LAPS;
        if (found != RedoLap.NONE) {
            open(present());
            begin(present());
            // After a failed sync, the file may seem longer than it is on the disk. The next frame's sync corrects
            // that.
            present().handle.write(new ByteBuffer[] {ByteBuffer.allocate(1)}, 1, present().length - 1);
        }
    }

    /** Gives each file without a first frame one that begins no lap, so that a later start can tell an unused file from a lost one. */
    public void createMissingFiles() throws IOException {
        for (int number = 0; number < LAPS; number++) {
            try (FileHandle handle = files.open(file(directory, number), FileSystem.Access.WRITE)) {
                ByteBuffer sector = ByteBuffer.allocate(RedoFrame.SECTOR);
                handle.read(sector, 0);
                if (RedoLap.read(sector.array(), id).lap() == RedoLap.NONE) {
                    // Also rewrites such a frame, which a killed process may not have synced.
                    first.beginLap(0);
                    first.finish(id, RedoLap.NONE, 0);
                    handle.truncate(RedoFrame.SECTOR);
                    handle.write(first.parts(), first.count(), 0);
                    handle.sync();
                }
            }
        }
        files.syncDirectory(directory);
    }

    /** One of the journal's files, 0 or 1. */
    public static Path file(Path directory, int number) {
        return directory.resolve("redo-" + number + ".journal");
    }

    /** Whether a file of this name is one of the journal's. */
    public static boolean isFile(String name) {
        return name.matches("redo-[01]\\.journal");
    }

    /**
     * Sets the bounds between which the load sizes it, in bytes of both files together. Neither counts beyond {@link #MAX_BYTES}. With 0 for
     * both, it is not used.
     */
    public void setBytes(long min, long max) {
        lapSize.setBounds(Math.min(min, MAX_BYTES) / LAPS, Math.min(max, MAX_BYTES) / LAPS);
    }

    /**
     * Asks as large a part of the previous lap's logs to settle as this lap is full, and the last of them a frame before its end. So
     * each round bears its share of the second writes. Only between flush rounds; does not block.
     */
    public void checkpoint() {
        assert toBeAsked.size() <= debtorsAtLapStart : toBeAsked.size() + " to ask of " + debtorsAtLapStart;
        long span = lapSize.bytes() - MAX_FRAME_BYTES;
        long mayWait = span <= 0 ? 0 : debtorsAtLapStart * Math.max(0, span - present().position) / span;
        while (toBeAsked.size() > mayWait) {
            Debtor debtor = toBeAsked.remove();
            if (other().debtors.contains(debtor)) {
                debtor.settle();
            }
        }
    }

    /** The size that a lap has, or would grow to with so many busy logs; 0 while the journal is not used. */
    public long lapBytesFor(long logs) {
        return lapSize.bytesFor(logs);
    }

    /** The size that the next frame may have. Only between flush rounds; does not block. */
    public long maxFrameBytes() {
        long lapBytes = lapSize.bytes();
        return Math.min(MAX_FRAME_BYTES, other().debtors.isEmpty() ? lapBytes : lapBytes - present().position);
    }

    /** Whether there is room for a frame with so many bytes in so many entries. Begins a lap if need be. Only between flush rounds. */
    public boolean hasRoomFor(long bytes, int entries) {
        long size = RedoFrame.size(entries, bytes);
        if (size > lapSize.bytes()) {
            return false;
        }
        writing.lock();
        try {
            return makeRoom(size);
        } finally {
            writing.unlock();
        }
    }

    private boolean makeRoom(long size) {
        if (present().position + size <= lapSize.bytes()) {
            return true;
        }
        if (!other().debtors.isEmpty()) {
            return false;
        }
        beginLap();
        return true;
    }

    private Lap present() {
        return laps[(int) (lap % LAPS)];
    }

    private Lap other() {
        return laps[(int) ((lap + 1) % LAPS)];
    }

    private void beginLap() {
        assert present().isConsistent() : "lap " + lap + " ends with " + present();
        assert other().debtors.isEmpty() : "lap " + (lap + 1) + " would overwrite " + other();
        toBeAsked.clear();
        toBeAsked.addAll(List.copyOf(present().debtors));
        debtorsAtLapStart = toBeAsked.size();
        lapSize.beginLap(present().groups.size());
        int frames = present().frames;
        lap++;
        present().position = 0;
        present().frames = 0;
        present().framesBefore = frames;
    }

    /**
     * Makes the bytes of a frame durable, after {@link #hasRoomFor}.
     *
     * @param debtors whose they are: they owe a sync of their segments from now on
     * @return the bytes by which the file grew, which the disk wrote as well
     * @throws ShortageException when there is no room on the disk, or no file can be opened: nothing has been done
     * @throws IOException when the disk failed
     */
    public long commit(RedoFrame frame, Collection<? extends Debtor> debtors) throws IOException {
        assert frame.size() <= MAX_BYTES / LAPS : "a frame of " + frame.size() + " bytes fits no lap";
        writing.lock();
        try {
            open(present());
            long length = present().length;
            write(frame);
            lapSize.wrote(frame.size());
            present().debtors.addAll(debtors);
            for (Debtor debtor : debtors) {
                present().groups.add(debtor.group());
            }
            return Math.max(0, present().length - length);
        } finally {
            writing.unlock();
        }
    }

    private void write(RedoFrame frame) throws IOException {
        Lap target = present();
        open(target);
        if (target.frames == 0) {
            begin(target);
            shrink(target);
        }
        put(target, frame);
    }

    /** Frees the space that laps may no longer use. Only after a lap's first frame, because until then the bytes after it still count. */
    private void shrink(Lap target) throws IOException {
        assert target.frames == 1 : "lap " + lap + " shrinks with " + target;
        long length = Math.max(DEFAULT_BYTES / LAPS, lapSize.maxBytes()) + RedoFrame.SECTOR;
        if (target.length > length + MAX_FRAME_BYTES) {
            target.length = length;
            target.handle.truncate(length);
        }
    }

    private void open(Lap target) throws IOException {
        if (target.handle == null) {
            FileHandle handle = files.open(file(directory, (int) (lap % LAPS)), FileSystem.Access.WRITE);
            try {
                files.syncDirectory(directory);
                target.length = handle.size();
                target.handle = handle;
            } finally {
                if (target.handle == null) {
                    handle.close();
                }
            }
        }
    }

    /** Writes a frame that says which lap it is, and fits into a sector: what is there of the lap before is gone at once, or stays. */
    private void begin(Lap target) throws IOException {
        assert target.debtors.isEmpty() : "lap " + lap + " would overwrite " + target;
        first.beginLap(target.framesBefore);
        put(target, first);
        // Not before: until then a stop brings the lap before back, and what it holds must be barred from that.
        target.groups.clear();
    }

    private void put(Lap target, RedoFrame frame) throws IOException {
        assert target == present() && target.isConsistent() : "lap " + lap + " writes after " + target;
        assert target.frames == 0 ? frame == first && frame.size() == RedoFrame.SECTOR : frame != first
                : "lap " + lap + " must begin once, with one sector: " + frame.size() + " bytes after " + target;
        // The spare sector tells a file that ends here from a truncated one.
        grow(target, target.position + frame.size() + RedoFrame.SECTOR);
        frame.finish(id, lap, target.frames);
        // Until a lap's first frame is durable, the bytes after it still count.
        if (target.frames > 0) {
            frame.fillLastPage(target.position, target.length);
        }
        target.handle.write(frame.parts(), frame.count(), target.position);
        target.handle.sync();
        target.position += frame.size();
        target.frames++;
        assert target.isConsistent() && target.position < MAX_BYTES : "lap " + lap + " has " + target;
    }

    private void grow(Lap target, long needed) throws IOException {
        if (needed > target.length) {
            long length = Math.max(needed, Math.min(target.length + GROWTH, lapSize.bytes() + RedoFrame.SECTOR));
            for (long at = target.length; at < length; at += ZEROS.capacity()) {
                ByteBuffer zeros = ZEROS.duplicate().limit((int) Math.min(ZEROS.capacity(), length - at));
                target.handle.write(new ByteBuffer[] {zeros}, 1, at);
            }
            target.handle.sync();
            target.length = length;
        }
    }

    /** All bytes that a log has appended are durable in its segments. */
    public void settled(Debtor debtor) {
        for (Lap each : laps) {
            each.debtors.remove(debtor);
        }
    }

    /**
     * Has nothing written again that a group's log has appended until now; it must be {@link #settled}. Durable on return.
     *
     * @throws ShortageException as for {@link #commit}
     */
    public void bar(GroupId group) throws IOException {
        awaitingBar.add(group);
        writing.lock();
        try {
            if (hasEntries(group)) {
                barAll(awaitingBar.stream().filter(this::hasEntries).toList());
            }
        } finally {
            awaitingBar.remove(group);
            writing.unlock();
        }
    }

    /** All logs are about to close, so their barriers wait for {@link #barClosed}. Does not block. */
    public void prepareToClose() {
        closing = true;
    }

    /** Like {@link #bar}, for a log that closes. The barrier may wait, because replaying an unchanged log's entries does no harm. */
    public void barOnClose(GroupId group) throws IOException {
        if (closing) {
            closedGroups.add(group);
        } else {
            bar(group);
        }
    }

    /**
     * Writes the barriers that {@link #barOnClose} has put off. This must precede any change to a closed log.
     *
     * @throws ShortageException as for {@link #commit}
     */
    public void barClosed() throws IOException {
        while (!closedGroups.isEmpty()) {
            writing.lock();
            try {
                List<GroupId> oldest =
                        closedGroups.stream().limit(MAX_BARRIERS_PER_FRAME).toList();
                if (oldest.stream().anyMatch(this::hasEntries)) {
                    barAll(oldest);
                }
                oldest.forEach(closedGroups::remove);
            } finally {
                writing.unlock();
            }
        }
    }

    private boolean hasEntries(GroupId group) {
        return laps[0].groups.contains(group) || laps[1].groups.contains(group);
    }

    private void barAll(List<GroupId> groups) throws IOException {
        assert unsettled(groups).isEmpty() : "a barrier would void the only durable copy of " + unsettled(groups);
        barrier.clear();
        groups.forEach(barrier::addBarrier);
        write(barrier);
        groups.forEach(laps[0].groups::remove);
        groups.forEach(laps[1].groups::remove);
    }

    /** Those of the groups whose logs still owe a sync. */
    private List<GroupId> unsettled(List<GroupId> groups) {
        Set<GroupId> wanted = new HashSet<>(groups);
        return Arrays.stream(laps)
                .flatMap(each -> List.copyOf(each.debtors).stream())
                .map(Debtor::group)
                .filter(wanted::contains)
                .toList();
    }

    /** Closes the files, when no log uses them any more. */
    public void close() throws IOException {
        for (Lap each : laps) {
            if (each.handle != null) {
                each.handle.close();
                each.handle = null;
            }
        }
    }
}
