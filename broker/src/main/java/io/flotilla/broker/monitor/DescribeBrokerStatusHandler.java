package io.flotilla.broker.monitor;

import io.flotilla.broker.config.ClosedTopic;
import io.flotilla.broker.config.PauseSetting;
import io.flotilla.broker.fitness.Fitness;
import io.flotilla.broker.metadata.MetadataCache;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.peer.Peers;
import io.flotilla.broker.replica.Shards;
import io.flotilla.broker.request.Access;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.request.RequestContext;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.wire.message.DescribeBrokerStatusRequest;
import io.flotilla.wire.message.DescribeBrokerStatusResponse;
import io.flotilla.wire.message.DescribeBrokerStatusResponse.Link;
import io.flotilla.wire.message.DescribeBrokerStatusResponse.Problem;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** DescribeBrokerStatus (32097), for the health check: what this broker knows about itself, such as its fitness and links. */
public final class DescribeBrokerStatusHandler
        implements Handler<DescribeBrokerStatusRequest, DescribeBrokerStatusResponse> {
    private static final int MAX_NAMES = 100;

    private final int nodeId;
    private final Supplier<DescribeBrokerStatusResponse.Builder> ownStatus;
    private final MetadataCache metadata;
    private final IntSupplier defaultReplicationFactor;
    private final Shards shards;
    private final DiskTrends disks;
    private final Peers peers;
    private final Fitness fitness;
    private final BooleanSupplier cleanupPaused;
    private final Supplier<Optional<RegistryLimits>> registry;

    /** @param ownStatus starts a response with the facts about listeners, the clock and stray logs */
    public DescribeBrokerStatusHandler(
            int nodeId,
            Supplier<DescribeBrokerStatusResponse.Builder> ownStatus,
            MetadataCache metadata,
            IntSupplier defaultReplicationFactor,
            Shards shards,
            DiskTrends disks,
            Peers peers,
            Fitness fitness,
            BooleanSupplier cleanupPaused,
            Supplier<Optional<RegistryLimits>> registry) {
        this.nodeId = nodeId;
        this.ownStatus = ownStatus;
        this.metadata = metadata;
        this.defaultReplicationFactor = defaultReplicationFactor;
        this.shards = shards;
        this.disks = disks;
        this.peers = peers;
        this.fitness = fitness;
        this.cleanupPaused = cleanupPaused;
        this.registry = registry;
    }

    @Override
    public Access<DescribeBrokerStatusRequest, DescribeBrokerStatusResponse> access() {
        return Access.cluster(Operation.DESCRIBE);
    }

    @Override
    public CompletableFuture<DescribeBrokerStatusResponse> handle(
            RequestContext context, DescribeBrokerStatusRequest request) {
        DescribeBrokerStatusResponse.Builder status = ownStatus
                .get()
                .defaultReplicationFactor(defaultReplicationFactor.getAsInt())
                .problems(problems())
                .disks(disks.describe())
                .links(links())
                .pausedGroups(pausedGroups())
                .closedTopics(closedTopics())
                .cleanupPaused(cleanupPaused.getAsBoolean());
        return registry.get()
                .map(limits -> limits.nearlyReached(context.principal(), context.permissions()))
                .orElse(CompletableFuture.completedFuture(List.of()))
                .thenApply(limits -> status.registryLimits(limits).build());
    }

    private List<Problem> problems() {
        return fitness.verdict().problems().stream()
                .map(problem -> new Problem(problem.reason().label(), problem.detail(), problem.recovering()))
                .toList();
    }

    private List<Link> links() {
        return metadata.image().brokers().keySet().stream()
                .filter(id -> id != nodeId)
                .map(id -> new Link(id, shards.isAlive(id), peers.isConnected(id)))
                .toList();
    }

    private List<String> closedTopics() {
        return metadata.image().topics().stream()
                .filter(topic -> ClosedTopic.isClosed(topic.configs()))
                .map(TopicInfo::name)
                .limit(MAX_NAMES)
                .toList();
    }

    private List<String> pausedGroups() {
        MetadataImage image = metadata.image();
        return image.configuredGroups().stream()
                .filter(id -> PauseSetting.of(image.groupConfigs(id)).indefinite())
                .limit(MAX_NAMES)
                .toList();
    }
}
