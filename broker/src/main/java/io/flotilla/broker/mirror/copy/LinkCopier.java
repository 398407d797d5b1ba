package io.flotilla.broker.mirror.copy;

import io.flotilla.broker.config.listeners.ClientProperties;
import io.flotilla.broker.env.Backoff;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.mirror.copy.SourceRequests.PartitionKey;
import io.flotilla.broker.mirror.source.SourceCluster;
import io.flotilla.broker.mirror.source.SourceConnection;
import io.flotilla.broker.mirror.source.SourceException;
import io.flotilla.wire.message.MetadataResponse;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The copying partitions of one link on one loop. It reads the source's metadata, and gives each to the fetcher of its leader. */
final class LinkCopier {
    private static final long MIN_REFRESH_MS = 50;
    private static final long MAX_RETRY_MS = 1_000;

    private final SourceCluster source;
    private final EventLoop loop;
    private final Clock clock;
    private final LinkTraffic traffic;
    private final MemoryPool memory;
    private final long refreshMs;
    private final Set<MirrorPartition> partitions = new LinkedHashSet<>();
    private final Map<MirrorPartition, SourceFetcher> routes = new HashMap<>();
    private final Map<SourceConnection, SourceFetcher> fetchers = new LinkedHashMap<>();

    private final Backoff backoff = new Backoff(MIN_REFRESH_MS, MAX_RETRY_MS);

    /** Each delays the next one longer, until a periodic refresh comes due. */
    private int earlyRefreshes;

    private boolean refreshing;
    private boolean urgent;
    private EventLoop.@Nullable Timer timer;

    LinkCopier(SourceCluster source, EventLoop loop, Clock clock, LinkTraffic traffic, MemoryPool memory) {
        this.source = source;
        this.loop = loop;
        this.clock = clock;
        this.traffic = traffic;
        this.memory = memory;
        this.refreshMs = Math.max(MIN_REFRESH_MS, source.settings().get(ClientProperties.METADATA_MAX_AGE_MS));
    }

    EventLoop loop() {
        return loop;
    }

    Clock clock() {
        return clock;
    }

    LinkTraffic traffic() {
        return traffic;
    }

    MemoryPool memory() {
        return memory;
    }

    void add(MirrorPartition partition) {
        if (partitions.add(partition)) {
            earlyRefreshes = 0;
            refreshSoon();
        }
    }

    /** Returns whether it was the last; the connections are closed then, and this object is of no more use. */
    boolean remove(MirrorPartition partition) {
        partitions.remove(partition);
        route(partition, null);
        if (!partitions.isEmpty()) {
            return false;
        }
        source.close();
        return true;
    }

    void refreshSoon() {
        if (!urgent) {
            urgent = true;
            scheduleRefresh();
        }
    }

    private void scheduleRefresh() {
        if (timer != null) {
            timer.cancel();
        }
        long delayMs = urgent ? backoff.delayMs(earlyRefreshes) : refreshMs;
        timer = refreshing || partitions.isEmpty() ? null : loop.schedule(this::refresh, delayMs);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The action handles both outcomes.
    private void refresh() {
        earlyRefreshes = urgent ? earlyRefreshes + 1 : 0;
        urgent = false;
        List<MirrorPartition> asked =
                partitions.stream().filter(MirrorPartition::isCopying).toList();
        if (asked.isEmpty()) {
            scheduleRefresh();
            return;
        }
        refreshing = true;
        source.metadata(SourceRequests.topicNames(asked))
                .whenComplete((metadata, failure) -> loop.execute(() -> refreshed(asked, metadata, failure)));
    }

    private void refreshed(
            List<MirrorPartition> asked, @Nullable MetadataResponse metadata, @Nullable Throwable failure) {
        refreshing = false;
        List<MirrorPartition> copying = asked.stream()
                .filter(partition -> partitions.contains(partition) && partition.isCopying())
                .toList();
        if (metadata != null) {
            route(copying, metadata);
        } else if (failure != null) {
            // Those that know their leader go on, and report their own failures.
            Trouble trouble = Trouble.of(SourceException.of(failure));
            copying.stream().filter(partition -> !routes.containsKey(partition)).forEach(each -> each.fail(trouble));
        }
        urgent |= !routes.keySet().containsAll(copying);
        fetchers.values().removeIf(SourceFetcher::isEmpty);
        scheduleRefresh();
    }

    private void route(List<MirrorPartition> copying, MetadataResponse metadata) {
        Map<String, MetadataResponse.Topic> topics = SourceRequests.topicsOf(metadata);
        Map<PartitionKey, MetadataResponse.Partition> leaders = new HashMap<>();
        topics.forEach((name, topic) ->
                topic.partitions().forEach(each -> leaders.put(new PartitionKey(name, each.partitionIndex()), each)));
        for (MirrorPartition partition : copying) {
            route(
                    partition,
                    partition.checkIdentity(topics.get(partition.topicName()))
                            ? fetcherOf(
                                    partition, leaders.get(new PartitionKey(partition.topicName(), partition.index())))
                            : null);
        }
    }

    private @Nullable SourceFetcher fetcherOf(MirrorPartition partition, MetadataResponse.@Nullable Partition state) {
        SourceConnection leader = state == null ? null : source.broker(state.leaderId());
        if (state == null || leader == null) {
            partition.fail(
                    Trouble.unavailable("The partition has no leader at the source; check the source's brokers"));
            return null;
        }
        int copied = partition.copy().lastEpoch();
        if (state.leaderEpoch() >= 0 && state.leaderEpoch() < copied) {
            // A deposed leader lacks its successor's records, which would look like a divergence.
            partition.fail(Trouble.unavailable("The source names a leader of epoch " + state.leaderEpoch()
                    + ", but this copy has records of epoch " + copied
                    + ". If this lasts, the source was restored or its"
                    + " topic re-created: fail over, or delete the topic here to copy it again"));
            return null;
        }
        partition.setLeaderEpoch(state.leaderEpoch());
        return fetchers.computeIfAbsent(
                leader,
                connection -> new SourceFetcher(this, connection, new FetchSizer(source.settings(), traffic, memory)));
    }

    private void route(MirrorPartition partition, @Nullable SourceFetcher to) {
        SourceFetcher from = to == null ? routes.remove(partition) : routes.put(partition, to);
        if (from != null && !from.equals(to)) {
            from.remove(partition);
        }
        if (to != null) {
            to.add(partition);
        }
    }
}
