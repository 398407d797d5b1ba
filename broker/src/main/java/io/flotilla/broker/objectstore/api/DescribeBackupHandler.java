package io.flotilla.broker.objectstore.api;

import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.objectstore.backup.BackupMode;
import io.flotilla.broker.objectstore.cluster.BackupMonitor;
import io.flotilla.broker.objectstore.cluster.StateBackups;
import io.flotilla.broker.objectstore.restore.RemoteCalls;
import io.flotilla.broker.objectstore.write.BackupAlert;
import io.flotilla.broker.objectstore.write.BackupStatus;
import io.flotilla.broker.objectstore.write.TieredPartitions;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.wire.message.DescribeBackupRequest;
import io.flotilla.wire.message.DescribeBackupResponse;
import io.flotilla.wire.message.DescribeBackupResponse.Partition;
import io.flotilla.wire.message.DescribeBackupResponse.Topic;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** DescribeBackup (32076): which topics are saved, and how far this broker has saved what it leads. */
public final class DescribeBackupHandler implements Handler<DescribeBackupRequest, DescribeBackupResponse> {
    private static final String ASK = "an administrator sees the reason in `flotilla backup status`";

    private final RemoteCalls store;
    private final MetadataCache metadata;
    private final Function<MetadataImage, ConfigLayers> layers;
    private final Supplier<@Nullable TieredPartitions> partitions;
    private final Supplier<@Nullable BackupMonitor> monitor;
    private final @Nullable StateBackups state;

    /**
     * @param partitions null without a store, and until the metadata is loaded
     * @param monitor likewise
     * @param state null without a store
     */
    public DescribeBackupHandler(
            RemoteCalls store,
            MetadataCache metadata,
            Function<MetadataImage, ConfigLayers> layers,
            Supplier<@Nullable TieredPartitions> partitions,
            Supplier<@Nullable BackupMonitor> monitor,
            @Nullable StateBackups state) {
        this.store = store;
        this.metadata = metadata;
        this.layers = layers;
        this.partitions = partitions;
        this.monitor = monitor;
        this.state = state;
    }

    @Override
    public Access<DescribeBackupRequest, DescribeBackupResponse> access() {
        return Access.checkedByHandler();
    }

    @Override
    public CompletableFuture<DescribeBackupResponse> handle(RequestContext context, DescribeBackupRequest request) {
        BackupMonitor started = monitor.get();
        VisibleTopics visible = new VisibleTopics(context.permissions(), metadata.image());
        if (started == null || !visible.all()) {
            return describe(request, visible, List.of());
        }
        CompletableFuture<?> checked = request.spotCheck()
                ? store.clientLoop().call(started::spotCheck)
                : CompletableFuture.completedFuture(null);
        return checked.thenComposeAsync(done -> describe(request, visible, started.alerts()), store.clientLoop());
    }

    private CompletableFuture<DescribeBackupResponse> describe(
            DescribeBackupRequest request, VisibleTopics visible, List<BackupAlert> alerts) {
        MetadataImage image = metadata.image();
        var response = DescribeBackupResponse.builder()
                .hasStore(state != null)
                .limited(!visible.all())
                .problem(problem(visible))
                .alerts(alerts.stream()
                        .map(alert -> new DescribeBackupResponse.Alert(
                                alert.kind().name(), alert.partition(), alert.message(), alert.supersededMs()))
                        .toList())
                .topics(request.onlyAlerts() ? List.of() : topics(image, visible));
        TieredPartitions led = partitions.get();
        if (state == null || led == null || request.onlyAlerts()) {
            return CompletableFuture.completedFuture(response.build());
        }
        return store.clientLoop()
                .call(() -> led.statuses(request.onlyConfirmed()))
                .thenCombine(
                        state.status(),
                        (statuses, rest) -> response.partitions(statuses.stream()
                                        .filter(status ->
                                                visible.contains(status.id().topicId()))
                                        .map(status -> partition(status, visible))
                                        .toList())
                                .clusterLagMs(rest.clusterBehindMs())
                                .groupsLagMs(rest.offsetsBehindMs())
                                .savesUsers(rest.savesUsers())
                                .cutLagMs(rest.cutBehindMs())
                                .oldestCutMs(rest.oldestCutMs())
                                .cutObstacle(visible.all() ? rest.cutObstacle() : null))
                .thenCombine(
                        undoable(led, state, visible),
                        (builder, undoable) -> builder.undoable(undoable).build());
    }

    private CompletableFuture<List<DescribeBackupResponse.Deletion>> undoable(
            TieredPartitions led, StateBackups backups, VisibleTopics visible) {
        return CompletableFuture.completedFuture(led)
                .thenComposeAsync(TieredPartitions::undoable, store.clientLoop())
                .thenApplyAsync(
                        records -> Stream.concat(records.stream(), backups.undoable().stream())
                                .filter(each -> visible.contains(each.topic()))
                                .map(each -> new DescribeBackupResponse.Deletion(
                                        each.topic(), each.cause(), each.untilMs(), each.lastUntilMs()))
                                .toList(),
                        store.clientLoop());
    }

    private @Nullable String problem(VisibleTopics visible) {
        String outage = store.problem();
        if (state == null) {
            return "has no object store";
        } else if (outage != null) {
            return "cannot use the object store: " + (visible.all() ? outage : ASK);
        }
        return null;
    }

    private List<Topic> topics(MetadataImage image, VisibleTopics visible) {
        ConfigLayers defaults = layers.apply(image);
        return image.topics().stream()
                .filter(topic -> !TopicNames.isInternal(topic.name()) && visible.contains(topic.name()))
                .map(topic -> {
                    boolean isSaved =
                            state != null && BackupMode.of(topic, defaults).isSaved();
                    boolean isOverlooked = !isSaved && !BackupMode.isDeclined(topic, defaults);
                    return new Topic(topic.name(), topic.id(), topic.partitions(), isSaved, isOverlooked);
                })
                .toList();
    }

    private static Partition partition(BackupStatus status, VisibleTopics visible) {
        return new Partition(
                status.id().topicId(),
                status.id().partition(),
                status.savedOffset(),
                status.highWatermark(),
                status.lagMs(),
                status.storedBytes(),
                visible.all() || status.problem() == null ? status.problem() : "the backup has a problem: " + ASK,
                status.lost(),
                status.stableOffset(),
                status.leaderId());
    }
}
