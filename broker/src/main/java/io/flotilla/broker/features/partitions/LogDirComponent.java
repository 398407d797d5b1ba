package io.flotilla.broker.features.partitions;

import io.flotilla.broker.api.admin.AlterReplicaLogDirsHandler;
import io.flotilla.broker.api.admin.DescribeLogDirsHandler;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.Cordon;
import io.flotilla.broker.config.properties.BalanceProperties;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.StorageProperties;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.fitness.Reason;
import io.flotilla.broker.lifecycle.LogDirectories;
import io.flotilla.broker.logdir.ReplicaMoves;
import io.flotilla.broker.memory.Lease;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.objectstore.api.DescribeTopicSizesHandler;
import io.flotilla.broker.request.Handler;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.flush.DiskLoad;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Log directories: their free space and health, and moves of replicas between them. */
@NullMarked
public final class LogDirComponent implements Component {
    private static final Logger LOG = LoggerFactory.getLogger(LogDirComponent.class);
    private static final long UPKEEP_INTERVAL_MS = 1_000;

    private final BrokerParts parts;
    private final LogDirectories directories;
    private final Executor blocking;
    private final ReplicaMoves moves;
    private final PeriodicTask upkeep;
    private final MemoryPool cachePool;
    private final Lease cached;
    private boolean metadataLoaded;
    private Cordon loggedCordon = Cordon.NONE;

    public LogDirComponent(BrokerParts parts) {
        this.parts = parts;
        this.directories = parts.directories();
        directories.followCordon(this::cordon);
        this.blocking = parts.environment().scheduler().blocking();
        this.moves = new ReplicaMoves(
                parts.replicas(),
                parts.metadataLoop(),
                blocking,
                parts.environment().clock(),
                () -> BalanceProperties.throttle(
                        parts.layers(parts.metadata().image()), BalanceProperties.ALTER_LOG_DIRS_RATE));
        this.cachePool = parts.memory().pool(Pool.LOG_CACHES);
        this.cached = cachePool.lease(0);
        this.upkeep = PeriodicTask.every(parts.metadataLoop(), UPKEEP_INTERVAL_MS, this::upkeep);
        Metrics metrics = parts.metrics();
        metrics.gauge("flotilla_log_directories_failed", "Log directories that take no more writes")
                .follow(directories::failed);
        metrics.gauge(
                        "flotilla_log_directories_short_of_space",
                        "Log directories that refuse records for lack of free space")
                .follow(() -> directories
                        .working()
                        .filter(LogDirectory::isShortOfSpace)
                        .count());
        metrics.gauge("flotilla_log_directories_hanging", "Log directories in which no write has completed for 10 s")
                .follow(() ->
                        directories.working().filter(LogDirectory::isHanging).count());
        metrics.gauge(
                        "flotilla_log_directories_slow",
                        "Log directories that are much slower than the other brokers' disks")
                .follow(() -> directories.working().filter(this::isSlow).count());
        metrics.labelledGauge(
                "flotilla_log_disk_used_ratio",
                "Share of the disk that is used or reserved",
                "directory",
                () -> directories
                        .working()
                        .collect(Collectors.toMap(directory -> directory.path().toString(), LogDirectory::usedShare)));
        report(
                "flotilla_log_disk_busy_ratio",
                "Share of the last second spent writing and syncing",
                DiskLoad::busyShare);
        report(
                "flotilla_log_disk_saturated_ratio",
                "Share of the last second with more to write than fits a flush round",
                DiskLoad::saturatedShare);
    }

    private Cordon cordon() {
        return new Cordon(parts.layers(parts.metadata().image()).value(BrokerProperties.CORDONED_LOG_DIRS));
    }

    /** A setting that was made at run time outlives a directory that has left {@code log.dirs}. */
    private void warnOfUnknownCordons() {
        Cordon cordon = cordon();
        if (!cordon.equals(loggedCordon)) {
            loggedCordon = cordon;
            List<Path> known = parts.config().logDirs();
            cordon.unknown(known)
                    .forEach(entry -> LOG.warn(
                            "cordoned.log.dirs names {}, which is none of this broker's log directories {}; correct or remove it",
                            entry,
                            known));
        }
    }

    private boolean isSlow(LogDirectory directory) {
        return parts.fitness().verdict().in(directory).has(Reason.DISK_SLOW);
    }

    private void report(String name, String help, Function<DiskLoad, Double> value) {
        parts.metrics()
                .labelledGauge(
                        name,
                        help,
                        "directory",
                        () -> directories
                                .working()
                                .collect(Collectors.toMap(
                                        directory -> directory.path().toString(),
                                        directory -> value.apply(directory.load()))));
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        BrokerLogDirs dirs = new BrokerLogDirs(parts.replicas(), moves, this::isSlow, blocking);
        return List.of(
                new DescribeLogDirsHandler(dirs, parts.metadata()),
                new DescribeTopicSizesHandler(dirs, parts.metadata(), parts.replicas()),
                new AlterReplicaLogDirsHandler(parts.metadata(), directories, moves));
    }

    @Override
    public void start() {
        upkeep.start(0);
    }

    private void upkeep() {
        directories.markCommitted();
        directories.watch();
        long minFreeBytes = parts.config().get(StorageProperties.MIN_FREE_BYTES);
        int formatVersion = parts.metadata().image().features().formatVersion();
        directories.setCeilingPercent(
                parts.layers(parts.metadata().image()).value(BalanceProperties.DISK_CEILING_PERCENT));
        directories.startUpkeep(minFreeBytes, formatVersion);
        parts.counters().tick(metadataLoaded ? parts.metadata().image().offset() : -1);
        sizeCaches();
        warnOfUnknownCordons();
    }

    /** Divides the pool among the directories. Other pools count the batches that are not written yet. */
    private void sizeCaches() {
        long bytes = 0;
        for (LogDirectory directory : directories.opened()) {
            directory
                    .cache()
                    .setLimit(cachePool.limitBytes() / directories.opened().size());
            bytes += Math.max(0, directory.cache().bytes() - directory.queuedBytes());
        }
        cached.resize(bytes);
    }

    @Override
    public void metadataLoaded() {
        metadataLoaded = true;
        moves.resume();
    }

    /** Upkeep continues meanwhile: it retries the writes that a full disk has stalled. */
    @Override
    public CompletableFuture<Void> stop() {
        return moves.close().whenComplete((closed, failure) -> upkeep.stop());
    }
}
