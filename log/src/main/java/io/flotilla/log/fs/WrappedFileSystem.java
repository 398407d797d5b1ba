package io.flotilla.log.fs;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;

/** A disk that passes everything on to another one: subclasses say what they do differently. */
public abstract class WrappedFileSystem implements FileSystem {
    /** The other one. */
    protected final FileSystem files;

    protected WrappedFileSystem(FileSystem files) {
        this.files = files;
    }

    @Override
    public FileHandle open(Path file, Access access) throws IOException {
        return files.open(file, access);
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return files.list(directory);
    }

    @Override
    public boolean exists(Path path) throws IOException {
        return files.exists(path);
    }

    @Override
    public Object fileKey(Path path) throws IOException {
        return files.fileKey(path);
    }

    @Override
    public long lastModifiedMs(Path file) throws IOException {
        return files.lastModifiedMs(file);
    }

    @Override
    public void trySetLastModifiedMs(Path file, long millis) {
        files.trySetLastModifiedMs(file, millis);
    }

    @Override
    public void closeToOthers(Path path) {
        files.closeToOthers(path);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        files.createDirectories(directory);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        files.rename(from, to);
    }

    @Override
    public void delete(Path path) throws IOException {
        files.delete(path);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        files.syncDirectory(directory);
    }

    @Override
    public long freeSpace(Path path) throws IOException {
        return files.freeSpace(path);
    }

    @Override
    public long device(Path path) throws IOException {
        return files.device(path);
    }

    @Override
    public long totalSpace(Path path) throws IOException {
        return files.totalSpace(path);
    }

    @Override
    public boolean replacesOpenFiles() {
        return files.replacesOpenFiles();
    }

    @Override
    public String bootId() {
        return files.bootId();
    }

    @Override
    public long maxOpenFiles() {
        return files.maxOpenFiles();
    }

    @Override
    public Lock newLock() {
        return files.newLock();
    }

    @Override
    public void join(CompletableFuture<?> sync) {
        files.join(sync);
    }

    @Override
    public Closeable lock(Path file) throws IOException {
        return files.lock(file);
    }
}
