package io.flotilla.broker.mirror.copy;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.memory.Pool;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.mirror.source.SourceCluster;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The mirror partitions that one loop leads. It has each copy, pause or open for writes, as its log and the metadata say. */
final class LoopCopier {
    private static final long PROMOTION_RETRY_MS = 50;

    /** A link with this broker's share of it. */
    record Link(MirrorLink settings, LinkTraffic traffic) {}

    /** A link that is deleted and created again gets new traffic, and may have another source. */
    private record Source(String link, String clusterId, LinkTraffic traffic) {}

    private final EventLoop loop;
    private final BrokerConfig config;
    private final Environment environment;
    private final Map<PartitionId, MirrorPartition> partitions = new LinkedHashMap<>();
    private final Map<MirrorPartition, Source> copying = new HashMap<>();
    private final Map<Source, LinkCopier> copiers = new HashMap<>();
    private Map<String, Link> links = Map.of();

    LoopCopier(EventLoop loop, BrokerConfig config, Environment environment) {
        this.loop = loop;
        this.config = config;
        this.environment = environment;
    }

    /** A replica's leadership or mirror record may have changed. */
    void update(ReplicaView replica) {
        MirrorPartition known = partitions.get(replica.id());
        if (known != null && !known.isCurrent()) {
            partitions.remove(replica.id());
            copyFrom(known, null);
        }
        MirrorTopic topic = replica.mirror().topic();
        if (topic != null && replica.isLeading()) {
            place(partitions.computeIfAbsent(
                    replica.id(),
                    id -> new MirrorPartition(replica, topic, config.mirrorLink(topic.link()), environment.clock())));
        }
    }

    void setLinks(Map<String, Link> changed) {
        links = changed;
        List.copyOf(partitions.values()).forEach(partition -> update(partition.replica()));
    }

    private void place(MirrorPartition partition) {
        if (partition.mustPromote()) {
            copyFrom(partition, null);
            if (!partition.copy().promote()) {
                loop.schedule(() -> update(partition.replica()), PROMOTION_RETRY_MS);
            }
            return;
        }
        MirrorTopic topic = partition.topic();
        Link link = links.get(topic.link());
        if (link == null || !link.settings().sourceClusterId().equals(topic.sourceClusterId())) {
            partition.pause("Link " + topic.link() + " to cluster " + topic.sourceClusterId()
                    + " was deleted. Create it again, or run `flotilla mirror failover " + topic.link() + "`");
        } else {
            partition.pause(
                    link.settings().paused() ? "Run `flotilla mirror resume " + topic.link() + "` to go on" : null);
        }
        copyFrom(
                partition,
                link != null && partition.isCopying()
                        ? new Source(topic.link(), topic.sourceClusterId(), link.traffic())
                        : null);
    }

    private void copyFrom(MirrorPartition partition, @Nullable Source source) {
        Source before = source == null ? copying.remove(partition) : copying.put(partition, source);
        if (before != null && !before.equals(source)) {
            copiers.computeIfPresent(before, (key, copier) -> copier.remove(partition) ? null : copier);
        }
        if (source != null) {
            copiers.computeIfAbsent(source, this::connect).add(partition);
        }
    }

    private LinkCopier connect(Source source) {
        SourceCluster cluster = new SourceCluster(source.link(), source.clusterId(), config, environment, loop);
        return new LinkCopier(
                cluster,
                loop,
                environment.clock(),
                source.traffic(),
                environment.memory().pool(Pool.MIRRORS));
    }

    Map<PartitionId, DescribeMirrorsResponse.Partition> describe() {
        Map<PartitionId, DescribeMirrorsResponse.Partition> described = new LinkedHashMap<>();
        partitions.forEach((id, partition) -> {
            if (partition.isCurrent()) {
                described.put(id, partition.describe());
            }
        });
        return described;
    }
}
