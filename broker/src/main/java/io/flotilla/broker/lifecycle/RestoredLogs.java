package io.flotilla.broker.lifecycle;

import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.tier.backup.Backups;
import io.flotilla.broker.tier.backup.SavedPartition;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.model.LogId;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.segment.Snapshots;
import io.flotilla.raft.message.ConfigurationCodec;
import io.flotilla.raft.quorum.Configuration;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Creates the first logs of a restored partition from its base in the object store. All founding replicas start from the same snapshot,
 * and none opens without it, so no leader can accept records before the history. Later replicas get their snapshot from the leader.
 * Thread-safe.
 */
@NullMarked
final class RestoredLogs {
    private static final long RETRY_MS = 1_000;
    private static final int THREADS = 4;

    private final @Nullable ObjectStore store;
    private final Executor threads;

    RestoredLogs(Environment environment) {
        this.store = environment.objectStore();
        this.threads = store == null
                ? environment.scheduler().blocking()
                : environment.scheduler().pool("flotilla-restore", THREADS);
    }

    /**
     * Completes, on any thread, once the log may be opened. Retries while the replica is wanted, then fails with {@link
     * ReplicaOpener.DamagedException}.
     */
    CompletableFuture<Void> create(
            LogId id, LogDirectory directory, JoiningTerms terms, EventLoop loop, OpeningOwner owner) {
        Origin origin = terms.restored();
        if (origin == null
                || terms.members().equals(Configuration.NONE)
                || directory.logs().contains(id)) {
            return CompletableFuture.completedFuture(null);
        }
        return Retry.run(
                loop,
                RETRY_MS,
                () -> CompletableFuture.runAsync(() -> create(id, directory, terms.members(), origin), threads),
                failure -> isStillWanted(owner, failure));
    }

    private void create(LogId id, LogDirectory directory, Configuration members, Origin origin) {
        try {
            if (store == null) {
                throw new IOException("remote.log.storage.system.enable is false on this broker");
            }
            SavedPartition base = new Backups(store)
                    .base(origin)
                    .orElseThrow(() -> new IOException("remote.storage.url has nothing of it"));
            if (base.endOffset() > 0) {
                ByteBuf configuration = Unpooled.buffer();
                ConfigurationCodec.write(configuration, members);
                directory
                        .logs()
                        .create(
                                id,
                                Snapshots.restored(
                                        ByteBufUtil.getBytes(configuration), base.logStartOffset(), base.manifest()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    private static boolean isStillWanted(OpeningOwner owner, Throwable failure) {
        if (!owner.wants()) {
            throw new ReplicaOpener.DamagedException("not wanted any more");
        }
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        owner.damaged("it waits for its restored history from the object store: " + cause.getMessage(), null);
        return true;
    }
}
