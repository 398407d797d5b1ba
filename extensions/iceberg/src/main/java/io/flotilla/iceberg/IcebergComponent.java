package io.flotilla.iceberg;

import io.flotilla.broker.component.BrokerCore;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.iceberg.IcebergProperties;
import io.flotilla.broker.config.iceberg.IcebergTopic;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.iceberg.catalog.CatalogClient;
import io.flotilla.iceberg.commit.Committer;
import io.flotilla.iceberg.export.Exporter;
import io.flotilla.iceberg.export.Job;
import io.flotilla.iceberg.export.Jobs;
import io.flotilla.iceberg.progress.Target;
import io.flotilla.iceberg.upkeep.TableUpkeep;
import io.flotilla.iceberg.verify.VerifyTableHandler;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ExportTableRequest;
import io.flotilla.wire.message.ExportTableResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Follows which topics have a table. Its state is confined to one event loop. Only its pools call the catalog and the store, and
 * neither the broker's start nor its stop waits for them.
 */
final class IcebergComponent implements Component {
    private static final long LEADERSHIP_POLL_MS = 500;

    /** Commits mostly wait for the network. */
    private static final int COMMIT_THREADS_PER_EXPORT_THREAD = 2;

    /** An estimate for parsing a table's metadata. */
    private static final int HEAP_BYTES_PER_JSON_BYTE = 6;

    private final BrokerCore core;
    private final EventLoop loop;
    private final CatalogClient catalog;
    private final int threads;
    private final Executor exportPool;
    private final PeriodicTask leadership;
    private final Map<UUID, ExportedTopic> topics = new HashMap<>();
    private MetadataImage applied = MetadataImage.EMPTY;
    private boolean stopped;

    IcebergComponent(BrokerCore core) {
        this.core = core;
        this.loop = core.scheduler().loop(0);
        long maxMetadataBytes = core.memory().pool(Pool.ICEBERG).maxBytes() / HEAP_BYTES_PER_JSON_BYTE;
        this.catalog =
                new CatalogClient(IcebergProperties.catalog(core.config().explicit()), maxMetadataBytes, core.clock());
        this.threads = core.config().get(IcebergProperties.THREADS);
        this.exportPool = core.scheduler().pool("iceberg-export", threads);
        Committer.Context commits = new Committer.Context(
                catalog,
                core.scheduler().pool("iceberg-commit", COMMIT_THREADS_PER_EXPORT_THREAD * threads),
                core.clock(),
                core.config().get(IcebergProperties.COMMIT_INTERVAL_MS),
                maxMetadataBytes,
                failure -> {
                    catalog.noteFailure(failure);
                    return core.tables().explain(failure);
                });
        TableUpkeep.Context upkeep = new TableUpkeep.Context(
                catalog,
                core.scheduler().pool("iceberg-upkeep", 1),
                core.clock(),
                commits.intervalMs(),
                core.memory().pool(Pool.ICEBERG),
                threads + 1,
                commits.explain());
        this.leadership = PeriodicTask.every(
                loop,
                Math.min(LEADERSHIP_POLL_MS, commits.intervalMs()),
                () -> topics.values().forEach(topic -> topic.followLeadership(commits, upkeep)));
    }

    @Override
    public boolean writesTables() {
        return true;
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        return List.of(
                new VerifyTableHandler(core, catalog),
                Handler.of(
                        ExportTableRequest.class,
                        Access.cluster(Operation.CLUSTER_ACTION),
                        (context, request) -> CompletableFuture.supplyAsync(() -> answer(request), loop)));
    }

    private ExportTableResponse answer(ExportTableRequest request) {
        ExportedTopic topic = topics.get(request.topicId());
        if (topic == null || !topic.target().table().equals(request.table())) {
            String message = "It does not know the table: its metadata is behind, or its iceberg.namespace differs";
            return new ExportTableResponse(ErrorCode.INVALID_CONFIG.code(), message, false, List.of());
        }
        return topic.answer(request);
    }

    @Override
    public void metadataChanged(MetadataImage image) {
        loop.execute(() -> {
            if (!stopped) {
                image.topicsChangedSince(applied).forEach(id -> update(id, targetOf(image.topic(id))));
                applied = image;
            }
        });
    }

    private @Nullable Target targetOf(@Nullable TopicInfo topic) {
        if (topic == null) {
            return null;
        }
        IcebergTopic settings = IcebergTopic.of(topic.configs());
        if (!settings.isOn()) {
            return null;
        }
        String table = settings.tableName(topic.name(), core.config().get(IcebergProperties.NAMESPACE));
        return new Target(topic.id(), topic.name(), table, settings);
    }

    private void update(UUID topicId, @Nullable Target target) {
        ExportedTopic old = topics.get(topicId);
        if (old != null && !old.target().equals(target)) {
            old.stop();
            topics.remove(topicId);
        }
        if (target != null && !topics.containsKey(topicId)) {
            Jobs jobs = new Jobs(target, this::export, threads, core.clock());
            topics.put(topicId, new ExportedTopic(core, loop, target, jobs));
        }
    }

    private CompletableFuture<ExportTableResponse.Export> export(Job job) {
        return CompletableFuture.supplyAsync(() -> Exporter.run(core, catalog, job), exportPool);
    }

    @Override
    public void metadataLoaded() {
        leadership.start();
    }

    @Override
    public List<PeriodicTask> tasks() {
        return List.of(leadership);
    }

    @Override
    public CompletableFuture<Void> stop() {
        return CompletableFuture.runAsync(
                () -> {
                    stopped = true;
                    topics.values().forEach(ExportedTopic::stop);
                    topics.clear();
                    core.scheduler().pool("iceberg-close", 1).execute(catalog::close);
                },
                loop);
    }
}
