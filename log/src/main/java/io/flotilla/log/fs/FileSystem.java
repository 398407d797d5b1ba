package io.flotilla.log.fs;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A disk. All methods block and may be called from any thread.
 *
 * <p>Durability, as POSIX has it: bytes written to a file survive a power loss once {@link FileHandle#sync} returned after
 * the write; a file's name (its creation, rename or removal) survives once {@link #syncDirectory} returned on its directory
 * after the change. Until then any of it may survive or not, in any combination.
 */
public interface FileSystem {
    /** How to open a file. */
    enum Access {
        /** The file must exist; writing is an error. */
        READ,
        /** Like {@link #READ}, of a file that will be read again soon: {@link OpenFiles} keeps it open. */
        READ_SHARED,
        /** Reads and writes; an absent file is created empty. */
        WRITE
    }

    /**
     * Opens a file.
     *
     * @throws java.nio.file.NoSuchFileException when it, or for {@link Access#WRITE} its directory, does not exist
     * @throws TooManyOpenFilesException when no more files can be opened; so do all others that open something for the time being
     */
    FileHandle open(Path file, Access access) throws IOException;

    /** Names of the files and directories in a directory, sorted. */
    List<String> list(Path directory) throws IOException;

    /**
     * Whether there is a file or directory of this name.
     *
     * @throws IOException when that cannot be told: what cannot be reached is not taken for absent
     */
    boolean exists(Path path) throws IOException;

    /**
     * Identifies the file or directory that has this name now, as device and inode do; null if there is none. Where the system has no such
     * keys, a name always has the same one.
     */
    default Object fileKey(Path path) throws IOException {
        return exists(path) ? path : null;
    }

    /** When a file was last written, in milliseconds since the epoch. */
    long lastModifiedMs(Path file) throws IOException;

    /** Sets {@link #lastModifiedMs} until the next write. Does nothing if that fails, as for a file that is gone or belongs to another user. */
    void trySetLastModifiedMs(Path file, long millis);

    /** Creates a directory and its missing parents; no error when it exists. */
    void createDirectories(Path directory) throws IOException;

    /** Takes other accounts' rights from an existing file or directory, where the disk has such rights and allows it. */
    default void closeToOthers(Path path) {}

    /**
     * Atomically gives a file or directory another name on the same disk, replacing a file (never a directory) there.
     *
     * @throws FileInUseException on Windows, while the replaced file or a file in the directory is open
     */
    void rename(Path from, Path to) throws IOException;

    /**
     * Removes a file or an empty directory; no error when it is absent.
     *
     * @throws NoSpaceException when the disk is so full that not even this can be noted
     */
    void delete(Path path) throws IOException;

    /** Makes the names in a directory durable. */
    void syncDirectory(Path directory) throws IOException;

    /** Bytes that can still be written on the disk that holds the path. */
    long freeSpace(Path path) throws IOException;

    /**
     * Names the time since the system was last started, or is empty where that is unknown: while it stays the same, what was
     * written to a file can be read from it, synced or not.
     */
    String bootId();

    /** Whether {@link #rename} can replace a file that is open. Does not block. */
    default boolean replacesOpenFiles() {
        return !Platform.IS_WINDOWS;
    }

    /** How many files and connections the process may have open at once. */
    default long maxOpenFiles() {
        return Long.MAX_VALUE;
    }

    /** Returns a reentrant lock that a thread may hold during a sync. The simulator must know when another thread waits for it. */
    default Lock newLock() {
        return new ReentrantLock();
    }

    /** Like {@link CompletableFuture#join}, for a sync that another thread runs. The simulator must know of this wait too. */
    default void join(CompletableFuture<?> sync) {
        sync.join();
    }

    /** Identifies the disk that holds the path among this machine's disks; 0 where that is unknown. */
    default long device(Path path) throws IOException {
        return 0;
    }

    /** Size in bytes of the disk that holds the path, whatever is on it. */
    long totalSpace(Path path) throws IOException;

    /**
     * Takes a lock file that one process at a time can hold; closing the result, or the end of the process, frees it.
     *
     * @throws IOException when somebody holds it
     */
    Closeable lock(Path file) throws IOException;
}
