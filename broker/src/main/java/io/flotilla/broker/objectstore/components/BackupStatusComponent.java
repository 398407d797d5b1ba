package io.flotilla.broker.objectstore.components;

import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.objectstore.api.DeclareStoreLostHandler;
import io.flotilla.broker.objectstore.api.DescribeBackupHandler;
import io.flotilla.broker.objectstore.api.VerifyBackupHandler;
import io.flotilla.broker.objectstore.backup.BackupMode;
import io.flotilla.broker.objectstore.cluster.BackupMonitor;
import io.flotilla.broker.objectstore.cluster.StateBackups;
import io.flotilla.broker.objectstore.restore.RemoteCalls;
import io.flotilla.broker.objectstore.restore.StoreJobs;
import io.flotilla.broker.objectstore.write.BackupAlert;
import io.flotilla.broker.objectstore.write.TierServices;
import io.flotilla.broker.objectstore.write.TieredPartitions;
import io.flotilla.broker.request.Handler;
import io.flotilla.log.remote.CredentialExpiry;
import io.flotilla.log.remote.ObjectStore;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Tells operators how far the backup is behind, and checks it for them. */
@NullMarked
public final class BackupStatusComponent implements Component {
    private final BrokerParts parts;
    private final MetadataLeader controller;
    private final TierComponent tier;
    private final @Nullable StateBackups state;
    private volatile @Nullable BackupMonitor monitor;

    /** @param state null on a broker without a store */
    public BackupStatusComponent(
            BrokerParts parts, MetadataLeader controller, TierComponent tier, @Nullable StateBackups state) {
        this.parts = parts;
        this.controller = controller;
        this.tier = tier;
        this.state = state;
        parts.metrics()
                .gauge("flotilla_backup_lag_seconds", "Age of the oldest change that this broker has yet to save")
                .follow(this::lagSeconds);
        parts.metrics()
                .gauge("flotilla_backup_cut_age_seconds", "Age of the saved cut")
                .follow(() -> state == null ? 0 : state.cutAgeMs() / 1_000);
        parts.metrics()
                .gauge("flotilla_backup_excluded_topics", "Topics whose records are not saved, on the metadata leader")
                .follow(this::excludedTopics);
        parts.metrics()
                .gauge("flotilla_backup_lost_partitions", "Partitions led here whose saved objects are missing")
                .follow(this::lostPartitions);
        parts.metrics()
                .gauge(
                        "flotilla_remote_credential_expiry_timestamp_seconds",
                        "When the object store's SAS expires; 0 if unknown")
                .follow(() -> credentialSeconds(CredentialExpiry::time));
        parts.metrics()
                .gauge(
                        "flotilla_remote_credential_renewal_timestamp_seconds",
                        "When to renew the object store's SAS; 0 if unknown")
                .follow(() -> credentialSeconds(CredentialExpiry::renewalTime));
    }

    @Override
    public void metadataLoaded() {
        TierServices services = tier.services();
        TieredPartitions partitions = tier.partitions();
        if (services != null && partitions != null && state != null) {
            monitor = new BackupMonitor(parts.metadataLoop(), services, partitions, state);
            monitor.start();
        }
    }

    @Override
    public CompletableFuture<Void> stop() {
        if (monitor != null) {
            monitor.stop();
        }
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        TierServices services = tier.services();
        RemoteCalls store = new RemoteCalls(parts.metadataLoop(), services == null ? null : services.store());
        return List.of(
                new DescribeBackupHandler(
                        store, parts.metadata(), parts::layers, tier::partitions, () -> monitor, state),
                new DeclareStoreLostHandler(
                        store, parts.metadata(), controller, parts.environment().random()),
                new VerifyBackupHandler(
                        new StoreJobs(store, parts.environment().scheduler()),
                        parts.metadata(),
                        parts::layers,
                        tier::partitions,
                        parts.environment()));
    }

    private long lagSeconds() {
        TieredPartitions partitions = tier.partitions();
        return state == null || partitions == null ? 0 : Math.max(state.behindMs(), partitions.backupLagMs()) / 1_000;
    }

    private long credentialSeconds(Function<CredentialExpiry, Instant> time) {
        return Optional.ofNullable(parts.environment().objectStore())
                .flatMap(ObjectStore::credentialExpiry)
                .map(time)
                .map(Instant::getEpochSecond)
                .orElse(0L);
    }

    private long lostPartitions() {
        TieredPartitions partitions = tier.partitions();
        return partitions == null
                ? 0
                : partitions.alerts().stream().filter(BackupAlert::isLoss).count();
    }

    private long excludedTopics() {
        if (!parts.leadsMetadata()) {
            return 0;
        }
        MetadataImage image = parts.metadata().image();
        ConfigLayers layers = parts.layers(image);
        return image.topics().stream()
                .filter(topic -> !TopicNames.isInternal(topic.name()))
                .filter(topic -> state == null || !BackupMode.of(topic, layers).isSaved())
                .count();
    }
}
