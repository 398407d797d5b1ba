package io.flotilla.broker.features;

import io.flotilla.broker.api.admin.MetadataLeader;
import io.flotilla.broker.api.tier.DescribeRemoteHandler;
import io.flotilla.broker.api.tier.ListSavedTopicsHandler;
import io.flotilla.broker.api.tier.RestoreTopicHandler;
import io.flotilla.broker.api.tier.VerifyRemoteHandler;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.group.GroupCoordinators;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.tier.TierServices;
import io.flotilla.broker.tier.restore.OffsetBackups;
import io.flotilla.broker.tier.restore.RemoteCalls;
import io.flotilla.broker.tier.restore.TopicBackups;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Saves what a restore needs to the object store, and answers the commands that restore and verify. Idle without a store. */
@NullMarked
public final class RestoreComponent implements Component {
    // Operators set levels by this name, which the class had before it moved.
    private static final Logger LOG = LoggerFactory.getLogger("io.flotilla.broker.RestoreComponent");

    private final BrokerParts parts;
    private final MetadataLeader controller;
    private final GroupCoordinators groups;
    private final @Nullable TierServices services;
    private final List<PeriodicTask> tasks = new ArrayList<>();

    public RestoreComponent(
            BrokerParts parts, MetadataLeader controller, GroupCoordinators groups, @Nullable TierServices services) {
        this.parts = parts;
        this.controller = controller;
        this.groups = groups;
        this.services = services;
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        RemoteCalls store = new RemoteCalls(parts.metadataLoop(), services == null ? null : services.store());
        return List.of(
                new ListSavedTopicsHandler(store, parts.metadata()),
                new RestoreTopicHandler(
                        store,
                        controller,
                        parts.metadata(),
                        parts::layers,
                        parts.environment().random()),
                new VerifyRemoteHandler(store, parts.metadata(), parts.replicas()),
                new DescribeRemoteHandler(store, parts.replicas()));
    }

    @Override
    public void metadataLoaded() {
        if (services == null) {
            return;
        }
        EventLoop loop = parts.metadataLoop();
        TopicBackups topics =
                new TopicBackups(loop, services.store(), parts.environment().clock());
        OffsetBackups offsets = new OffsetBackups(loop, services.store(), parts.replicas(), groups);
        every(services, services.settings().pollMs(), "the settings of topics", image -> saveTopics(topics, image));
        every(
                services,
                services.settings().backupIntervalMs(),
                "the offsets of groups",
                image -> offsets.save(image, parts.layers(image)));
    }

    private CompletableFuture<Void> saveTopics(TopicBackups topics, MetadataImage image) {
        return parts.leadsMetadata()
                ? topics.save(
                        image, parts.layers(image), parts.metadataReplica().term())
                : CompletableFuture.completedFuture(null);
    }

    private void every(
            TierServices tier, long delayMs, String what, Function<MetadataImage, CompletableFuture<Void>> save) {
        PeriodicTask task = PeriodicTask.everyAsync(
                parts.metadataLoop(), delayMs, () -> save.apply(parts.metadata().image())
                        .exceptionally(failure -> report(tier, what, failure)));
        tasks.add(task);
        task.start();
    }

    private static @Nullable Void report(TierServices tier, String what, Throwable failure) {
        Throwable cause = failure.getCause();
        // A coordinator that is loading or has just moved saves next time.
        if (!(cause instanceof CoordinatorException)) {
            tier.logThrottle()
                    .log(
                            LOG.atWarn(),
                            "Failed to save " + what + " to the object store, and will retry: {}",
                            String.valueOf(cause));
        }
        return null;
    }

    @Override
    public CompletableFuture<Void> stop() {
        tasks.forEach(PeriodicTask::stop);
        return CompletableFuture.completedFuture(null);
    }
}
