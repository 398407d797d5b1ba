package io.flotilla.log.fs;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One log directory's disk, guarded against other programs. An open file accepts writes after its deletion, and a path leads to any
 * volume that is mounted there later. So this refuses changes once the directory is no longer the one that was locked, and
 * {@link #verify} finds open files that have lost their names. Thread-safe.
 */
@NullMarked
public final class GuardedFiles extends WrappedFileSystem {
    /** {@link #verify} checks each file without new writes once in this many calls. */
    private static final int IDLE_CHECK_INTERVAL = 10;

    private final Path directory;

    /** The files that are open for writing, sorted so that those of one directory are neighbours. */
    private final NavigableMap<String, WatchedHandle> watched = new ConcurrentSkipListMap<>();

    /** Renames and deletions by this process that {@link #watched} does not reflect yet. */
    private final AtomicInteger changing = new AtomicInteger();

    private final AtomicInteger verifications = new AtomicInteger();
    private volatile @Nullable Object directoryKey;

    /** Refuses all changes until {@link #lock}. */
    public GuardedFiles(FileSystem files, Path directory) {
        super(files);
        this.directory = directory;
    }

    /** Also records which directory this is. The open lock file keeps the system from changing or reusing that key. */
    @Override
    public Closeable lock(Path file) throws IOException {
        Closeable lock = files.lock(file);
        try {
            directoryKey = files.fileKey(directory);
            return lock;
        } catch (IOException e) {
            lock.close();
            throw e;
        }
    }

    /** Throws if another program has deleted or replaced the directory, or a file that is open for writing. Call it every second. */
    public void verify() throws IOException {
        requireSameDirectory();
        boolean checksIdle = verifications.incrementAndGet() % IDLE_CHECK_INTERVAL == 0;
        for (WatchedHandle handle : watched.values()) {
            if (checksIdle || handle.written) {
                handle.verify();
            }
        }
    }

    private void requireSameDirectory() throws IOException {
        if (!Objects.equals(directoryKey, files.fileKey(directory))) {
            throw new IOException(directory + " was deleted or replaced, or a volume was mounted or unmounted there");
        }
    }

    @Override
    public FileHandle open(Path file, Access access) throws IOException {
        if (access != Access.WRITE) {
            return files.open(file, access);
        }
        requireSameDirectory();
        WatchedHandle handle = new WatchedHandle(file, files.open(file, access));
        try {
            // In this order, a concurrent rename either ends the watch or precedes the key.
            watched.putIfAbsent(file.toString(), handle);
            handle.key = files.fileKey(file);
            return handle;
        } catch (IOException e) {
            handle.close();
            throw e;
        }
    }

    @Override
    public void createDirectories(Path path) throws IOException {
        requireSameDirectory();
        files.createDirectories(path);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        requireSameDirectory();
        changing.incrementAndGet();
        try {
            files.rename(from, to);
            unwatch(from);
            unwatch(to);
        } finally {
            changing.decrementAndGet();
        }
    }

    @Override
    public void delete(Path path) throws IOException {
        requireSameDirectory();
        changing.incrementAndGet();
        try {
            files.delete(path);
            unwatch(path);
        } finally {
            changing.decrementAndGet();
        }
    }

    private void unwatch(Path path) {
        String name = path.toString();
        String prefix = name + path.getFileSystem().getSeparator();
        watched.remove(name);
        watched.subMap(prefix, prefix + Character.MAX_VALUE).clear();
    }

    private final class WatchedHandle extends WrappedFileHandle {
        private final Path file;
        private volatile @Nullable Object key;
        private volatile boolean written;

        WatchedHandle(Path file, FileHandle handle) {
            super(handle);
            this.file = file;
        }

        void verify() throws IOException {
            Object expected = key;
            written = false;
            if (expected != null
                    && !expected.equals(files.fileKey(file))
                    && changing.get() == 0
                    && equals(watched.get(file.toString()))) {
                throw new IOException(file + " was deleted or replaced");
            }
        }

        @Override
        public void write(ByteBuffer[] sources, int count, long position) throws IOException {
            if (!written) {
                written = true;
            }
            handle.write(sources, count, position);
        }

        @Override
        public void close() throws IOException {
            watched.remove(file.toString(), this);
            handle.close();
        }
    }
}
