package io.flotilla.broker.objectstore.restore;

import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Scheduler;
import io.flotilla.broker.lifecycle.LogRestorer;
import io.flotilla.broker.lifecycle.Retry;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.objectstore.backup.SavedPartition;
import io.flotilla.broker.objectstore.generation.Download;
import io.flotilla.broker.objectstore.generation.Download.Progress;
import io.flotilla.broker.objectstore.generation.Generations;
import io.flotilla.broker.objectstore.generation.MergedSources;
import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.broker.objectstore.generation.SavedGeneration;
import io.flotilla.broker.objectstore.generation.Slots;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.model.LogConfig;
import io.flotilla.log.model.LogId;
import io.flotilla.log.recovery.LogBuilder;
import io.flotilla.log.remote.Generation;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.ObjectScan;
import io.flotilla.log.segment.Snapshots;
import io.flotilla.raft.message.ConfigurationCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Creates the first logs of a restored partition from its base in the object store: a snapshot that names tiered objects, or a copy to
 * download. All founding replicas start from the same log, and none opens without it, so no leader can accept records before the
 * history. Later replicas copy the leader's log. Thread-safe.
 */
@NullMarked
public final class RestoredLogs implements LogRestorer {
    private static final long RETRY_MS = 1_000;
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int CONCURRENT_LOGS = 4;
    private static final int MAX_REQUESTS = 16;

    private interface Blocking<T> {
        T run(ObjectStore store) throws IOException;
    }

    private final Environment environment;
    private final Executor threads;
    private final Executor readAhead;
    private final Slots slots = new Slots(CONCURRENT_LOGS);

    public RestoredLogs(Environment environment) {
        this.environment = environment;
        Scheduler scheduler = environment.scheduler();
        boolean hasStore = environment.objectStore() != null;
        this.threads = hasStore ? scheduler.pool("flotilla-restore", 2 * CONCURRENT_LOGS) : scheduler.blocking();
        this.readAhead = hasStore ? scheduler.pool("flotilla-restore-read", MAX_REQUESTS) : scheduler.blocking();
    }

    @Override
    public CompletableFuture<Result> restore(Target target, EventLoop loop, Waiter waiter) {
        Creation creation = new Creation(target, loop, waiter);
        return Retry.run(loop, RETRY_MS, creation::attempt, creation::report)
                .thenCompose(end -> end == Progress.NEEDS_LEADER
                        ? Retry.run(loop, RETRY_MS, creation::findLeader, creation::report)
                                .thenApply(saved -> Result.NEEDS_LEADER)
                        : CompletableFuture.completedFuture(Result.CREATED));
    }

    /** The downloads together hold half as much heap as reads of tiered records may, but at least one request each. */
    private int window() {
        long affordable = environment.memory().pool(Pool.REMOTE_READS).maxBytes() / 2 / ObjectScan.REQUEST_BYTES;
        return (int) Math.max(1, Math.min(MAX_REQUESTS, affordable) / slots.running());
    }

    private final class Creation {
        private final LogId id;
        private final LogDirectory directory;
        private final Origin origin;
        private final byte[] members;
        private final LogConfig config;
        private final EventLoop loop;
        private final Waiter waiter;
        private long reportedNanos = environment.clock().nanoTime();

        Creation(Target target, EventLoop loop, Waiter waiter) {
            this.id = target.id();
            this.directory = target.directory();
            this.origin = target.base();
            this.config = target.config();
            this.loop = loop;
            this.waiter = waiter;
            ByteBuf configuration = Unpooled.buffer();
            ConfigurationCodec.write(configuration, target.members());
            this.members = ByteBufUtil.getBytes(configuration);
        }

        CompletableFuture<Progress> attempt() {
            return call(store -> new RestorePoints(store)
                            .base(origin)
                            .orElseThrow(() -> new IOException("remote.storage.url has nothing of it")))
                    .thenCompose(base -> base.isCopy() && base.endOffset() > 0
                            ? slots.run(loop, () -> download(base))
                            : call(store -> adopt(base.tiered())));
        }

        /** Fails until a leader has saved the partition. */
        CompletableFuture<SavedGeneration> findLeader() {
            return call(
                    store -> new Generations(store, origin)
                            .newest()
                            .orElseThrow(
                                    () -> new IOException(
                                            "an object was corrupt for only some replicas. If the partition gets no leader, delete the topic and restore it again")));
        }

        private Progress adopt(SavedPartition base) throws IOException {
            if (base.endOffset() > 0) {
                directory.logs().create(id, Snapshots.restored(members, base.logStartOffset(), base.manifest()));
            }
            return Progress.CREATED;
        }

        private CompletableFuture<Progress> download(RestorePoint base) {
            return call(store -> begin(store, base))
                    .thenCompose(begun -> begun.map(this::run)
                            .orElseGet(() -> CompletableFuture.completedFuture(Progress.NEEDS_LEADER)));
        }

        /** Empty if objects have gone since the other replicas read them. */
        private Optional<Download> begin(ObjectStore store, RestorePoint base) throws IOException {
            Generations generations = new Generations(store, origin);
            Set<RemoteObject> missing = new RestorePoints(store).missing(base);
            if (!missing.isEmpty() && generations.newest().isPresent()) {
                return Optional.empty();
            }
            MergedSources merged = new MergedSources(store, base);
            for (RemoteObject object : missing) {
                if (!merged.holds(object)) {
                    throw new IOException(
                            "object " + object.copyKey()
                                    + " has gone since the restore began. Put it back, or delete the topic and restore it again");
                }
            }
            if (directory.freeSpace() < base.bytes()) {
                throw new IOException("it needs " + base.bytes() + " bytes of free space in " + directory.path());
            }
            Generation copy = base.copy().generation();
            LogBuilder log = directory
                    .logs()
                    .build(
                            id,
                            Snapshots.restored(members, copy),
                            config,
                            environment.clock().millis());
            return Optional.of(new Download(
                    id, directory, log, base, generations, base.scan(store, copy.baseOffset(), readAhead), merged));
        }

        private CompletableFuture<Progress> run(Download download) {
            CompletableFuture<Progress> ended = new CompletableFuture<>();
            step(download, ended);
            return ended.whenCompleteAsync((progress, failure) -> download.close(), threads);
        }

        @SuppressWarnings("FutureReturnValueIgnored") // The callback handles every outcome.
        private void step(Download download, CompletableFuture<Progress> ended) {
            Retry.run(
                            loop,
                            RETRY_MS,
                            () -> call(store -> download.step(window())),
                            failure -> failure.getCause() instanceof ObjectStoreException && report(failure))
                    .whenComplete((progress, failure) -> {
                        if (failure != null) {
                            ended.completeExceptionally(failure);
                        } else if (progress == Progress.RUNNING) {
                            showProgress(download);
                            loop.schedule(() -> step(download, ended), download.pauseMs());
                        } else {
                            ended.complete(progress);
                        }
                    });
        }

        private void showProgress(Download download) {
            long now = environment.clock().nanoTime();
            if (now - reportedNanos >= REPORT_NANOS) {
                reportedNanos = now;
                waiter.show(download.describe());
            }
        }

        private <T> CompletableFuture<T> call(Blocking<T> work) {
            return CompletableFuture.supplyAsync(
                    () -> {
                        waiter.requireWanted();
                        try {
                            ObjectStore store = environment.objectStore();
                            if (store == null) {
                                throw new IOException("remote.log.storage.system.enable is false on this broker");
                            }
                            return work.run(store);
                        } catch (IOException e) {
                            throw new CompletionException(e);
                        }
                    },
                    threads);
        }

        /** Shows a failure to operators, and returns true for a retry. */
        boolean report(Throwable failure) {
            waiter.requireWanted();
            Throwable cause = failure.getCause() == null ? failure : failure.getCause();
            waiter.show("it waits for its restored history from the object store: " + cause.getMessage());
            return true;
        }
    }
}
