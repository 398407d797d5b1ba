package io.flotilla.broker.features.coordinators;

import io.flotilla.broker.api.data.Partitions;
import io.flotilla.broker.api.data.WaitingFetches;
import io.flotilla.broker.api.share.FindLettersHandler;
import io.flotilla.broker.api.share.GroupPositions;
import io.flotilla.broker.api.share.HasOtherReadersHandler;
import io.flotilla.broker.api.share.KeptLetters;
import io.flotilla.broker.api.share.ListBlockedQueuesHandler;
import io.flotilla.broker.api.share.ShareAcknowledgeHandler;
import io.flotilla.broker.api.share.ShareFetchHandler;
import io.flotilla.broker.api.share.ShareRequests;
import io.flotilla.broker.api.share.ShareSessions;
import io.flotilla.broker.component.Component;
import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.LogProperties;
import io.flotilla.broker.config.properties.ShareProperties;
import io.flotilla.broker.core.BrokerParts;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.LogThrottle;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metadata.Feature;
import io.flotilla.broker.metadata.GroupConfigs;
import io.flotilla.broker.request.Handler;
import io.flotilla.broker.share.ShareMetrics;
import io.flotilla.broker.share.SharePartitions;
import io.flotilla.broker.share.ShareServices;
import io.flotilla.broker.share.deadletter.CopyRights;
import io.flotilla.broker.share.deadletter.DeadLetterProducer;
import io.flotilla.broker.share.deadletter.DeadLetterWriter;
import io.flotilla.broker.share.deadletter.LetterRouter;
import io.flotilla.broker.share.deadletter.LetterSearch;
import io.flotilla.broker.share.deadletter.RejectionExpiry;
import io.flotilla.broker.sharestate.ShareStateStore;
import io.flotilla.wire.frame.ApiKey;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Delivers records to share groups: share sessions, the share partitions that this broker leads, and their dead letters. */
@NullMarked
public final class ShareComponent implements Component {
    private final SharePartitions partitions;
    private final PeriodicTask expiry;
    private final List<Handler<?, ?>> handlers;

    public ShareComponent(BrokerParts parts, ShareStateStore store) {
        BrokerConfig config = parts.config();
        Clock clock = parts.environment().clock();
        GroupConfigs configs = new GroupConfigs(config);
        MemoryPool heap = parts.memory().pool(Pool.SHARE_SESSIONS);
        LetterSearch search =
                new LetterSearch(parts.metadata(), parts.leaders(), parts.controller(), parts.metadataLoop(), clock);
        this.expiry = PeriodicTask.everyAsync(
                parts.metadataLoop(),
                config.get(LogProperties.LOG_RETENTION_CHECK_MS),
                new RejectionExpiry(search, parts.replicas()::get)::run);
        this.partitions = new SharePartitions(
                new ShareServices(
                        store,
                        groupId -> configs.of(parts.metadata().image(), groupId).delivery(),
                        parts.assignments()::refreshed,
                        letterWriter(parts, search),
                        clock,
                        parts.environment().scheduler().blocking(),
                        parts.memory().pool(Pool.RESPONSES),
                        ShareMetrics.in(parts.metrics()),
                        new LogThrottle(clock)),
                heap);
        ShareSessions sessions = new ShareSessions(config.get(ShareProperties.MAX_SESSIONS), heap, partitions::release);
        Partitions local = new Partitions(parts.metadata(), parts.leaders(), parts.replicas());
        GroupPositions positions = new GroupPositions(parts.view(), parts.controller());
        ShareRequests requests = new ShareRequests(parts.gate(Feature.SHARE_GROUPS, 1), local, partitions, sessions);
        this.handlers = List.of(
                new ShareFetchHandler(
                        requests,
                        new WaitingFetches(parts.memory().pool(Pool.FETCHES)),
                        config.get(BrokerProperties.FETCH_MAX_BYTES),
                        parts.quotas(),
                        parts.environment().clock()),
                new ShareAcknowledgeHandler(requests),
                new ListBlockedQueuesHandler(partitions, parts.metadata(), new KeptLetters(local, positions)),
                new FindLettersHandler(local),
                new HasOtherReadersHandler(positions));
        parts.metrics().gauge("flotilla_share_sessions", "Open share sessions").follow(sessions::size);
        parts.metrics()
                .gauge("flotilla_share_partitions", "Share partitions in use that this broker leads")
                .follow(partitions::size);
    }

    private static DeadLetterWriter letterWriter(BrokerParts parts, LetterSearch search) {
        DeadLetterProducer producer = new DeadLetterProducer(
                parts.config(),
                parts.metadata(),
                parts.leaders(),
                parts.topicCreator(),
                (brokerId, request) -> parts.controller().askBroker(brokerId, ApiKey.PRODUCE, request),
                search.clock(),
                parts.memory().sizeBytes(Pool.Area.HEAP));
        return new LetterRouter(
                parts.metadata(),
                parts::layers,
                producer,
                search,
                new CopyRights(parts.authorizer()),
                new LogThrottle(search.clock()));
    }

    @Override
    public void start() {
        expiry.start();
    }

    @Override
    public List<PeriodicTask> tasks() {
        return List.of(expiry);
    }

    public SharePartitions partitions() {
        return partitions;
    }

    @Override
    public List<Handler<?, ?>> handlers() {
        return handlers;
    }
}
