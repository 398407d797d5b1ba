package io.flotilla.log.meta;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.SmallFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * How the process that last had a log directory open came to an end, which decides what an interrupted write can have left
 * behind. A small file remembers it: the kernel's boot while the directory is open, something else after a good end.
 */
public enum LastStop {
    /** In good order: everything had been synced. Nothing can be torn. */
    CLEAN,
    /**
     * The process died and the system lived on, its page cache with it: what was written is there. Only the one write under
     * way may have stopped short, so that the file ends in the middle of it.
     */
    KILLED,
    /** The system went down, or that cannot be ruled out: any sector not synced may be there or not. */
    POWER_LOST,
    /** A write or sync failed: pages can be read that are not on the disk (Rebello et al., ATC 2020), or were lost. */
    DISK_FAILED;

    /** Tells a text from one of a release that wrote only hidden files. The previous release needs it, because it copies the text to the hidden name. */
    public static final String MARK = "+visible";

    private static final String RUNNING = "RUNNING" + MARK;

    /** Whether sectors that were not synced may be missing. */
    public boolean mayHaveLostSectors() {
        return this == POWER_LOST || this == DISK_FAILED;
    }

    /** How the last process that had a directory open ended. */
    public static LastStop read(FileSystem files, Path directory) throws IOException {
        return parse(files, StateFile.LAST_STOP.visible(directory));
    }

    /** Like {@link #read}, for a directory that this release may not have opened yet. */
    public static LastStop inspect(FileSystem files, Path directory) throws IOException {
        return isHiddenOnly(files, directory)
                ? parse(files, StateFile.LAST_STOP.hidden(directory))
                : read(files, directory);
    }

    private static LastStop parse(FileSystem files, Path file) throws IOException {
        String[] words;
        try {
            words = SmallFiles.readText(files, file).split(" ", -1);
        } catch (NoSuchFileException e) {
            return POWER_LOST;
        }
        if (words[0].equals(CLEAN.name()) || words[0].equals(DISK_FAILED.name())) {
            return valueOf(words[0]);
        }
        String boot = files.bootId();
        boolean sameBoot = words.length == 3 && !boot.isEmpty() && words[1].equals(boot);
        if (!sameBoot) {
            return POWER_LOST;
        }
        return words[2].equals(POWER_LOST.name()) || words[2].equals(DISK_FAILED.name()) ? valueOf(words[2]) : KILLED;
    }

    /** Whether the hidden file comes from a release that writes no visible one. */
    public static boolean isHiddenOnly(FileSystem files, Path directory) throws IOException {
        Path hidden = StateFile.LAST_STOP.hidden(directory);
        return files.exists(hidden) && !SmallFiles.readText(files, hidden).contains(MARK);
    }

    /**
     * Notes that a process has the directory open: durably, for "clean" must not come back.
     *
     * @param before what is still to be recovered from; {@link #KILLED} once nothing is
     */
    public static void running(FileSystem files, Path directory, LastStop before) throws IOException {
        StateFile.LAST_STOP.replace(files, directory, RUNNING + " " + files.bootId() + " " + before);
    }

    /** Notes a good end, after everything else was synced. The seal must contain the {@link #MARK}. */
    public static void clean(FileSystem files, Path directory, String seal) throws IOException {
        StateFile.LAST_STOP.replace(files, directory, CLEAN + " " + seal);
    }

    /** Returns the text that {@link #clean} stored, or an empty one if the file says something else by now. The file must exist. */
    public static String seal(FileSystem files, Path directory) throws IOException {
        String[] words = SmallFiles.readText(files, StateFile.LAST_STOP.visible(directory))
                .split(" ", 2);
        return words.length == 2 && words[0].equals(CLEAN.name()) ? words[1] : "";
    }

    /**
     * Notes a failed write or sync. It need not be durable: what it warns of, pages that can be read though they were not
     * written, does not outlive the system's cache either. A single write over the beginning of what was there: whenever the
     * process is killed, the file says one or the other.
     */
    public static void failed(FileSystem files, Path directory) throws IOException {
        try (FileHandle handle = files.open(StateFile.LAST_STOP.visible(directory), FileSystem.Access.WRITE)) {
            ByteBuffer words = ByteBuffer.wrap((DISK_FAILED + " " + MARK).getBytes(StandardCharsets.UTF_8));
            handle.write(new ByteBuffer[] {words}, 1, 0);
        }
    }
}
