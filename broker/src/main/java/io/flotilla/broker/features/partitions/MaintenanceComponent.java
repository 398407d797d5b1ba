package io.flotilla.broker.features.partitions;

import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.CleanerProperties;
import io.flotilla.broker.config.properties.LogProperties;
import io.flotilla.broker.config.properties.StorageProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.config.read.Property;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.lag.CommitReader;
import io.flotilla.broker.lag.ExpiredRecords;
import io.flotilla.broker.lag.ListReadersHandler;
import io.flotilla.broker.lag.ReaderSurvey;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.maintenance.Cleaner;
import io.flotilla.broker.maintenance.Scrubber;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metadata.GroupConfigs;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.replica.PartitionReaders;
import io.flotilla.broker.request.Handler;
import io.flotilla.log.model.HashSecret;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Background work on stored logs: retention, compaction and scrubbing. */
@NullMarked
public final class MaintenanceComponent implements Component {
    private static final Logger LOG = LoggerFactory.getLogger(MaintenanceComponent.class);

    /** Applies unless the operator has set the scrub's rate. */
    private static final long MAX_SCRUB_PASS_SECONDS = TimeUnit.DAYS.toSeconds(7);

    private final BrokerConfig config;
    private final ListReadersHandler listReaders;
    private final PeriodicTask retention;
    private final Scrubber scrubber;
    private final BrokerParts parts;
    private final Cleaner cleaner;

    public MaintenanceComponent(BrokerParts parts, CommitReader commits, ExpiredRecords expired) {
        this.config = parts.config();
        Environment environment = parts.environment();
        EventLoop loop = parts.metadataLoop();
        Replicas replicas = parts.replicas();
        Metrics metrics = parts.metrics();
        this.listReaders = new ListReadersHandler(commits, parts.usage(), environment.clock());
        PartitionReaders readers = new ReaderSurvey(
                parts.view(),
                parts.controller(),
                loop,
                environment.clock(),
                expired,
                new GroupConfigs(config),
                commits);
        this.retention = PeriodicTask.every(
                loop, config.get(LogProperties.LOG_RETENTION_CHECK_MS), () -> enforceRetention(parts, readers));
        this.scrubber = new Scrubber(
                loop,
                environment.scheduler(),
                environment.clock(),
                replicas,
                parts.copies(),
                new Scrubber.Settings(
                        config.get(StorageProperties.SCRUB_INTERVAL_MS),
                        config.get(StorageProperties.SCRUB_BYTES_PER_SECOND),
                        config.explicit(StorageProperties.SCRUB_BYTES_PER_SECOND) == null
                                ? MAX_SCRUB_PASS_SECONDS
                                : Long.MAX_VALUE),
                metrics);
        this.parts = parts;
        this.cleaner = new Cleaner(
                loop,
                environment.scheduler().blocking(),
                environment.clock(),
                replicas,
                parts.copies(),
                new Cleaner.Settings(
                        config.get(CleanerProperties.THREADS),
                        config.get(CleanerProperties.BACKOFF_MS),
                        cleanerRate(parts.layers(parts.metadata().image())),
                        config.get(CleanerProperties.DEDUPE_BUFFER_BYTES),
                        parts.memory().pool(Pool.CLEANER),
                        HashSecret.of(environment.random().secretBytes(HashSecret.BYTES))),
                metrics);
    }

    @Override
    public void metadataChanged(MetadataImage image) {
        cleaner.setRate(cleanerRate(parts.layers(image)));
    }

    /** A tool that writes back the described default must not switch off the rate that follows the disk. */
    private static OptionalDouble cleanerRate(ConfigLayers layers) {
        Property<Double> rate = CleanerProperties.IO_BYTES_PER_SECOND;
        double bytesPerSecond = layers.value(rate);
        return bytesPerSecond < rate.defaultValue() || layers.file().containsKey(rate.name())
                ? OptionalDouble.of(bytesPerSecond)
                : OptionalDouble.empty();
    }

    private static void enforceRetention(BrokerParts parts, PartitionReaders readers) {
        if (parts.layers(parts.metadata().image()).value(LogProperties.CLEANUP_PAUSED)) {
            LOG.warn("Retention and compaction are paused, so the disks fill. Check the topics' settings, and then run:"
                    + " flotilla cluster config unset log.cleanup.paused");
        }
        parts.replicas().enforceRetention(readers);
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        return List.of(listReaders);
    }

    @Override
    public void start() {
        retention.start();
        scrubber.start();
        if (config.get(CleanerProperties.ENABLE)) {
            cleaner.start();
        }
    }

    @Override
    public List<PeriodicTask> tasks() {
        return List.of(retention);
    }

    @Override
    public CompletableFuture<Void> stop() {
        cleaner.stop();
        return scrubber.stop();
    }
}
