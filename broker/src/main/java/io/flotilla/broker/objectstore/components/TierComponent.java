package io.flotilla.broker.objectstore.components;

import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.properties.RemoteStorageProperties;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.properties.UploadProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.objectstore.backup.FolderWriter;
import io.flotilla.broker.objectstore.cluster.StoreClaim;
import io.flotilla.broker.objectstore.cluster.UnmarkedStore;
import io.flotilla.broker.objectstore.generation.Slots;
import io.flotilla.broker.objectstore.read.TransferRate;
import io.flotilla.broker.objectstore.write.DeletedTopics;
import io.flotilla.broker.objectstore.write.RefusedDeletions;
import io.flotilla.broker.objectstore.write.StoreCalls;
import io.flotilla.broker.objectstore.write.StoreLosses;
import io.flotilla.broker.objectstore.write.TierMetrics;
import io.flotilla.broker.objectstore.write.TierServices;
import io.flotilla.broker.objectstore.write.TierSettings;
import io.flotilla.broker.objectstore.write.TieredPartitions;
import io.flotilla.broker.replica.upkeep.Duty;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.store.ClusterStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tiered storage: uploads records to the object store and deletes them there. Does nothing on a broker without a store. */
@NullMarked
public final class TierComponent implements Component {
    private static final Logger LOG = LoggerFactory.getLogger(TierComponent.class);

    private final BrokerParts parts;
    private final MetadataLeader controller;
    private final @Nullable TierServices services;
    private final List<Runnable> stops = new ArrayList<>();
    private volatile @Nullable TieredPartitions started;

    public TierComponent(BrokerParts parts, MetadataLeader controller) {
        this.parts = parts;
        this.controller = controller;
        TierMetrics metrics = new TierMetrics(parts.metrics());
        ObjectStore store = parts.environment().objectStore();
        this.services = store == null ? null : services(parts, store, metrics);
        if (store instanceof ClusterStore own) {
            own.expect(() -> StoreClaim.current(parts.metadata().image()), unmarked -> {
                MetadataImage image = parts.metadata().image();
                return UnmarkedStore.belongsTo(unmarked, image, parts.layers(image));
            });
        }
    }

    /** Null on a broker without a store. */
    public @Nullable TierServices services() {
        return services;
    }

    /** Null on a broker without a store, and until the metadata is loaded. Any thread. */
    public @Nullable TieredPartitions partitions() {
        return started;
    }

    /** Starts here, because the keys of objects need the cluster id. */
    @Override
    public void metadataLoaded() {
        MetadataImage image = parts.metadata().image();
        if (services == null) {
            missingStore(parts)
                    .ifPresent(why -> LOG.warn(
                            "This broker uploads nothing and cannot serve records from the object store: {}", why));
            return;
        }
        metadataChanged(image);
        TieredPartitions partitions = new TieredPartitions(
                parts.metadataLoop(),
                image.clusterId(),
                () -> parts.replicas().with(Duty.TIERING),
                parts.replicas()::all,
                services);
        DeletedTopics deletedTopics = new DeletedTopics(
                parts.metadataLoop(),
                image.clusterId(),
                () -> parts.leadsMetadata() ? released(parts.metadata().image()) : List.of(),
                topic -> controller.run(machine -> machine.backups().finishDeletion(topic)),
                services);
        partitions.start();
        started = partitions;
        deletedTopics.start();
        stops.add(partitions::stop);
        stops.add(deletedTopics::stop);
    }

    @Override
    public void metadataChanged(MetadataImage image) {
        if (services != null) {
            ConfigLayers layers = parts.layers(image);
            services.copyRate().set(layers.value(UploadProperties.COPY_RATE));
            parts.shards().remoteReads().orElseThrow().setRate(layers.value(RemoteStorageProperties.FETCH_RATE));
        }
    }

    private static List<UUID> released(MetadataImage image) {
        return image.remoteDeletions().stream()
                .filter(topic -> !image.isKept(topic))
                .toList();
    }

    private static TierServices services(BrokerParts parts, ObjectStore store, TierMetrics metrics) {
        Environment environment = parts.environment();
        Executor threads =
                environment.scheduler().pool("flotilla-upload", parts.config().get(UploadProperties.THREADS));
        TierSettings settings = TierSettings.of(parts.config());
        return new TierServices(
                environment,
                parts.metadata(),
                new StoreCalls(
                        store, threads, metrics, parts.shards().storeHealth().orElseThrow()),
                new FolderWriter(settings.sweepIntervalMs()),
                settings,
                metrics,
                new StoreLosses(),
                new RefusedDeletions(),
                new TransferRate(environment.clock()),
                new Slots(settings.threads()),
                new LogThrottle(environment.clock()),
                environment.clock().millis());
    }

    /** Says why a broker without a store needs one; empty if no topic is tiered or backed up. Any thread. */
    static Optional<String> missingStore(BrokerParts parts) {
        MetadataImage image = parts.metadata().image();
        ConfigLayers layers = parts.layers(image);
        return image.topics().stream()
                .filter(topic -> TopicProperties.REMOTE_STORAGE.value(topic.configs(), layers)
                        || TopicProperties.BACKUP.value(topic.configs(), layers))
                .findFirst()
                .map(topic -> "topic " + topic.name() + " is tiered or backed up, but the broker has no store."
                        + " Set remote.log.storage.system.enable=true and remote.storage.url, and restart it");
    }

    @Override
    public CompletableFuture<Void> stop() {
        stops.forEach(Runnable::run);
        return CompletableFuture.completedFuture(null);
    }
}
