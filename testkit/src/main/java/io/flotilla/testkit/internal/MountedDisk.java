package io.flotilla.testkit.internal;

import io.flotilla.log.fs.FileHandle;
import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.WrappedFileHandle;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/** A disk as one run of a broker sees it. Thread-safe. */
final class MountedDisk implements FileSystem {
    private final Disk disk;
    private volatile boolean frozen;

    MountedDisk(Disk disk) {
        this.disk = disk;
    }

    /**
     * Discards every later change, so that the disk stays as a killed process would leave it. The changes seem to succeed: the broker
     * can then release its threads and buffers without reporting a failed disk.
     */
    void freeze() {
        frozen = true;
    }

    @Override
    public FileHandle open(Path file, Access access) throws IOException {
        if (frozen && access == Access.WRITE && !exists(file)) {
            return new MemoryFileSystem().open(Path.of("/discarded"), access);
        }
        return new Handle(file, disk.filesOf(file).open(file, access));
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return disk.filesOf(directory).list(directory);
    }

    @Override
    public boolean exists(Path path) throws IOException {
        return disk.filesOf(path).exists(path);
    }

    @Override
    public Object fileKey(Path path) throws IOException {
        return disk.filesOf(path).fileKey(path);
    }

    @Override
    public long lastModifiedMs(Path file) throws IOException {
        return disk.filesOf(file).lastModifiedMs(file);
    }

    @Override
    public void trySetLastModifiedMs(Path file, long millis) {
        disk.filesOf(file).trySetLastModifiedMs(file, millis);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        if (!frozen) {
            disk.filesOf(directory).createDirectories(directory);
        }
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        if (!frozen) {
            disk.filesOf(from).rename(from, to);
        }
    }

    @Override
    public void delete(Path path) throws IOException {
        if (!frozen) {
            disk.filesOf(path).delete(path);
        }
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        if (!frozen) {
            disk.filesOf(directory).syncDirectory(directory);
        }
    }

    @Override
    public long freeSpace(Path path) throws IOException {
        return disk.freeSpace(path);
    }

    @Override
    public long totalSpace(Path path) throws IOException {
        return disk.filesOf(path).totalSpace(path);
    }

    @Override
    public String bootId() {
        return disk.filesOf(disk.root()).bootId();
    }

    @Override
    public Closeable lock(Path file) throws IOException {
        return disk.filesOf(file).lock(file);
    }

    private final class Handle extends WrappedFileHandle {
        private final Path file;

        Handle(Path file, FileHandle handle) {
            super(handle);
            this.file = file;
        }

        @Override
        public void write(ByteBuffer[] sources, int count, long position) throws IOException {
            if (frozen) {
                for (int i = 0; i < count; i++) {
                    sources[i].position(sources[i].limit());
                }
                return;
            }
            if (disk.isLimited(file)) {
                long end = position;
                for (int i = 0; i < count; i++) {
                    end += sources[i].remaining();
                }
                disk.allocate(file, Math.max(0, end - size()));
            }
            super.write(sources, count, position);
        }

        @Override
        public void truncate(long size) throws IOException {
            if (!frozen) {
                super.truncate(size);
            }
        }

        @Override
        public void sync() throws IOException {
            if (!frozen) {
                super.sync();
            }
        }
    }
}
