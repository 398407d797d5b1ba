package io.flotilla.broker.core;

import io.flotilla.broker.lifecycle.LogDirectories;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.fs.ShortageException;
import io.flotilla.wire.message.ClusterIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The cluster that this broker belongs to, as its handshakes name it and its log directories store it. Thread-safe. */
@NullMarked
final class OwnCluster {
    private static final Logger LOG = LoggerFactory.getLogger(OwnCluster.class);

    private final LogDirectories directories;
    private final Executor blocking;
    private volatile ClusterIdentity identity;

    OwnCluster(LogDirectories directories, Executor blocking) {
        this.directories = directories;
        this.blocking = blocking;
        this.identity = new ClusterIdentity(directories.clusterId(), directories.foundingId());
    }

    ClusterIdentity identity() {
        return identity;
    }

    /** Stores a founding id durably, and only then names it. Fails if a disk is full, or no more files can be opened. */
    CompletableFuture<Void> adopt(String foundingId) {
        return CompletableFuture.runAsync(
                () -> {
                    directories.working().forEach(directory -> store(directory, foundingId));
                    identity = new ClusterIdentity(null, foundingId);
                },
                blocking);
    }

    private static void store(LogDirectory directory, String foundingId) {
        try {
            directory.joinCluster(null, foundingId);
        } catch (ShortageException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        } catch (IOException e) {
            directory.fail("failed to record the cluster's founding id", e);
        }
    }

    /** The cluster has registered this broker, and has told its id. */
    void registered(ClusterIdentity told) {
        // Metadata that was rebuilt from the disks has no founding id, but the disks keep theirs.
        ClusterIdentity joined = identity.id() != null && told.foundingId() == null ? identity : told;
        identity = joined;
        directories
                .working()
                .forEach(directory -> blocking.execute(() -> {
                    try {
                        directory.joinCluster(joined.id(), joined.foundingId());
                    } catch (IOException e) {
                        LOG.error("Failed to record the cluster id in {}", directory.path(), e);
                    }
                }));
    }
}
