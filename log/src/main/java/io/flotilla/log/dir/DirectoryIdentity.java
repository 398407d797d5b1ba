package io.flotilla.log.dir;

import io.flotilla.log.fs.FileSystem;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.log.meta.MetaProperties;
import io.flotilla.log.meta.PartitionMetadata;
import io.flotilla.log.model.LogDirectoryException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.locks.Lock;
import java.util.function.UnaryOperator;

/** Whose a log directory is, and the refusal of all others. Blocking; thread-safe once the directory has an identity. */
final class DirectoryIdentity {
    private static final String LOCK_FILE = ".lock";

    private final FileSystem files;
    private final Path path;
    private final Closeable lock;
    private final Lock writing;
    private volatile MetaProperties identity;
    /** What this process would call a new directory. */
    private UUID idIfNew;

    /**
     * Takes the directory for this process, until {@link #release}.
     *
     * @throws LogDirectoryException when another process has it
     */
    DirectoryIdentity(FileSystem files, Path path) throws IOException {
        this.files = files;
        this.path = path;
        this.writing = files.newLock();
        this.lock = lock();
    }

    private Closeable lock() throws IOException {
        try {
            return files.lock(path.resolve(LOCK_FILE));
        } catch (FileSystemException | ShortageException e) {
            throw e;
        } catch (IOException e) {
            throw new LogDirectoryException(
                    "Log directory " + path + " is in use: " + e.getMessage() + ". Is another broker running on it?");
        }
    }

    /** Other processes may have the directory. */
    void release() throws IOException {
        lock.close();
    }

    /**
     * Holds what the directory says against who opens it.
     *
     * @return whether the directory has been used before
     * @throws LogDirectoryException when it belongs to another node or cluster, or does not say
     */
    boolean check(MetaProperties expected) throws IOException {
        idIfNew = expected.directoryId();
        MetaProperties stored = MetaProperties.read(files, path).orElse(null);
        if (stored == null) {
            refuseIfUsed();
            return false;
        }
        refuseOtherCluster(stored.clusterId(), expected.clusterId());
        if (stored.nodeId() != expected.nodeId()) {
            throw new LogDirectoryException(
                    "Log directory " + path + " belongs to node " + stored.nodeId() + ", this is node "
                            + expected.nodeId() + ". Were directories swapped? Correct node.id or log.dirs");
        }
        identity = stored;
        return true;
    }

    /** Takes possession of a new directory. */
    void takeNew(MetaProperties owner) throws IOException {
        if (identity == null) {
            owner.write(files, path);
            identity = owner;
        }
    }

    /** Gives the directory another id, as if a new one had come in its place. */
    void renew() throws IOException {
        update(old ->
                new MetaProperties(old.clusterId(), old.nodeId(), idIfNew, old.formatVersion(), old.foundingId()));
    }

    /** Notes which cluster the directory belongs to, if that is not known yet. */
    void joinCluster(String clusterId, String foundingId) throws IOException {
        refuseOtherCluster(identity.clusterId(), clusterId);
        if (identity.clusterId() == null) {
            update(old ->
                    new MetaProperties(clusterId, old.nodeId(), old.directoryId(), old.formatVersion(), foundingId));
        }
    }

    /** Records a format version, unless the directory has a higher one. */
    void raiseFormat(int formatVersion) throws IOException {
        if (identity.formatVersion() < formatVersion) {
            update(old -> new MetaProperties(
                    old.clusterId(),
                    old.nodeId(),
                    old.directoryId(),
                    Math.max(old.formatVersion(), formatVersion),
                    old.foundingId()));
        }
    }

    private void update(UnaryOperator<MetaProperties> change) throws IOException {
        writing.lock();
        try {
            MetaProperties changed = change.apply(identity);
            changed.write(files, path);
            identity = changed;
        } finally {
            writing.unlock();
        }
    }

    MetaProperties get() {
        return identity;
    }

    private void refuseOtherCluster(String stored, String present) throws LogDirectoryException {
        if (stored != null && present != null && !stored.equals(present)) {
            throw new LogDirectoryException("Log directory " + path + " belongs to cluster " + stored
                    + ", this broker to " + present + ". Correct log.dirs, or use an empty directory");
        }
    }

    private void refuseIfUsed() throws IOException {
        for (String name : files.list(path)) {
            if (PartitionMetadata.existsIn(files, path.resolve(name))) {
                throw new LogDirectoryException(
                        "Log directory " + path + " holds " + name + " but no " + MetaProperties.FILE
                                + " that identifies its broker. Restore the file, or use an empty directory");
            }
        }
    }
}
