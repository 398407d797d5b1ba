package io.flotilla.broker.features.partitions;

import io.flotilla.broker.api.internal.DescribeReplicasHandler;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.properties.BalanceProperties;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.LogProperties;
import io.flotilla.broker.config.properties.StorageProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.features.connections.ListenerComponent;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.maintenance.ForceReplicaHandler;
import io.flotilla.broker.maintenance.MetadataComparison;
import io.flotilla.broker.maintenance.RangeChecksumHandler;
import io.flotilla.broker.maintenance.ReadCommittedHandler;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.monitor.DescribeBrokerStatusHandler;
import io.flotilla.broker.monitor.DiskTrends;
import io.flotilla.broker.monitor.RegistryLimits;
import io.flotilla.broker.monitor.StrayReport;
import io.flotilla.broker.recovery.RestoreRecovery;
import io.flotilla.broker.request.Handler;
import io.flotilla.raft.host.GroupId;
import io.flotilla.wire.message.DescribeBrokerStatusResponse;
import io.flotilla.wire.record.NativeCodecs;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The replicas of this broker: their Raft traffic, opening and closing them as metadata says, and inspecting them. */
@NullMarked
public final class ReplicaComponent implements Component {
    private static final long CLOSE_POLL_MS = 20;
    private static final long TREND_POLL_MS = 2_000;

    private static final long COMPARISON_MS = 2_000;

    private final BrokerParts parts;
    private final ListenerComponent listeners;
    private final Replicas replicas;
    private final DiskTrends trends;
    private final PeriodicTask trendSamples;
    private final RestoreRecovery restoreRecovery;
    private final MetadataComparison comparison;
    private final PeriodicTask comparisons;
    private MetadataImage previous = MetadataImage.EMPTY;

    public ReplicaComponent(BrokerParts parts, ListenerComponent listeners) {
        this.listeners = listeners;
        this.parts = parts;
        this.replicas = parts.replicas();
        this.trends = new DiskTrends(
                replicas, parts.environment().clock(), parts.config().get(StorageProperties.MIN_FREE_BYTES));
        this.trendSamples = PeriodicTask.every(parts.metadataLoop(), TREND_POLL_MS, trends::tick);
        this.restoreRecovery = new RestoreRecovery(
                parts.config().voters().keySet(),
                replicas,
                parts.metadata()::image,
                parts.controller(),
                parts.peerLinks(),
                parts.metadataLoop(),
                parts.environment().clock());
        this.comparison = new MetadataComparison(
                replicas, parts.copies(), parts.environment().scheduler().blocking());
        this.comparisons = PeriodicTask.everyAsync(parts.metadataLoop(), COMPARISON_MS, comparison::compareNext);
        BrokerGauges.follow(parts.metrics(), replicas, parts.metadata());
        BrokerGauges.followTransactions(
                parts.metrics(), replicas, parts.environment().clock());
    }

    private DescribeBrokerStatusResponse.Builder ownStatus() {
        return listeners
                .status()
                .codecFailures(NativeCodecs.knownFailures())
                .holdsLevels(!parts.config().get(BrokerProperties.FEATURE_AUTO_UPGRADE))
                .clockProblem(parts.clusterClock().problem().orElse(""))
                .metadataDiffersFrom(comparison.differsFrom())
                .strayLogs(StrayReport.of(parts.directories().working()));
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        return List.of(
                new ReadCommittedHandler(
                        replicas, parts.environment().scheduler().blocking()),
                new RangeChecksumHandler(
                        replicas, parts.environment().scheduler().blocking()),
                new DescribeBrokerStatusHandler(
                        parts.config().nodeId(),
                        () -> ownStatus().recoveredAfterRestore(restoreRecovery.recentlyRecovered()),
                        parts.metadata(),
                        () -> parts.layers(parts.metadata().image())
                                .dynamicValue(BrokerProperties.DEFAULT_REPLICATION_FACTOR)
                                .orElse(parts.config().get(BrokerProperties.DEFAULT_REPLICATION_FACTOR)),
                        parts.shards(),
                        trends,
                        parts.peers(),
                        parts.fitness(),
                        () -> parts.layers(parts.metadata().image()).value(LogProperties.CLEANUP_PAUSED),
                        () -> parts.service(RegistryLimits.class)),
                new DescribeReplicasHandler(
                        parts.config().nodeId(),
                        parts.metadata(),
                        replicas,
                        parts.shards(),
                        this::linkedPeers,
                        parts.environment().clock(),
                        parts.peerLinks()::clusterIds),
                new ForceReplicaHandler(
                        replicas, parts.metadata()::image, parts.environment().clock(), parts.peerLinks()::callers));
    }

    private List<Integer> linkedPeers() {
        return Stream.of(
                        parts.config().voters().keySet(),
                        parts.metadata().image().brokers().keySet(),
                        parts.peerLinks().callers())
                .flatMap(Set::stream)
                .distinct()
                .filter(parts.peers()::isConnected)
                .toList();
    }

    @Override
    public void start() {
        parts.peerLinks().listen(parts.shards());
        parts.shards().start();
        restoreRecovery.start();
    }

    @Override
    public void metadataLoaded() {
        trendSamples.start();
        comparisons.start(0);
        restoreRecovery.logsOpening();
    }

    @Override
    public void metadataChanged(MetadataImage image) {
        parts.shards().limitCopying(copyRate(image));
        parts.shards()
                .limitIncomingCopies(
                        BalanceProperties.throttle(parts.layers(image), BalanceProperties.FOLLOWER_THROTTLED_RATE),
                        this::isMovingHere);
        parts.shards().expireProducersAfter(parts.layers(image).value(LogProperties.PRODUCER_ID_EXPIRATION_MS));
        replicas.apply(image);
        parts.leaders().forgetDeleted(previous, image);
        previous = image;
    }

    private boolean isMovingHere(GroupId id) {
        TopicInfo topic = parts.metadata().image().topic(id.topicId());
        return topic != null
                && topic.hasPartition(id.partition())
                && topic.assignments()
                        .get(id.partition())
                        .adding()
                        .contains(parts.config().nodeId());
    }

    /** Bytes per second that leaders here send to learners. */
    private long copyRate(MetadataImage image) {
        ConfigLayers layers = parts.layers(image);
        long rate = BalanceProperties.throttle(layers, BalanceProperties.LEADER_THROTTLED_RATE);
        return image.balance().copying()
                ? Math.min(rate, layers.value(BalanceProperties.REBALANCE_THROTTLED_RATE))
                : rate;
    }

    @Override
    public List<PeriodicTask> tasks() {
        return List.of(trendSamples, comparisons);
    }

    @Override
    public CompletableFuture<Void> stop() {
        restoreRecovery.stop();
        // A full disk must not keep the broker from stopping.
        PeriodicTask abandonFullDisks =
                PeriodicTask.every(parts.metadataLoop(), CLOSE_POLL_MS, parts.directories()::leaveWhatFindsNoRoom);
        abandonFullDisks.start(0);
        return replicas.close().whenComplete((closed, failure) -> abandonFullDisks.stop());
    }
}
