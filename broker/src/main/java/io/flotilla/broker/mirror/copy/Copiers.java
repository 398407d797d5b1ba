package io.flotilla.broker.mirror.copy;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.env.Environment;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.metadata.mirror.MirrorLink;
import io.flotilla.broker.mirror.PartitionReports;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Copies all mirror partitions that this broker leads. A broker that leads none runs nothing. */
public final class Copiers implements PartitionReports {
    private final Environment environment;
    private final Map<EventLoop, LoopCopier> loops = new LinkedHashMap<>();

    /** Replaced, never changed. */
    private volatile Map<String, LoopCopier.Link> links = new TreeMap<>();

    private Map<String, MirrorLink> applied = Map.of();
    private volatile boolean used;

    public Copiers(BrokerConfig config, Environment environment) {
        this.environment = environment;
        for (int i = 0; i < environment.scheduler().loops(); i++) {
            EventLoop loop = environment.scheduler().loop(i);
            loops.put(loop, new LoopCopier(loop, config, environment));
        }
    }

    /** A mirror's leadership or record may have changed. Call it on the replica's loop. */
    public void update(ReplicaView replica) {
        used = true;
        Objects.requireNonNull(loops.get(replica.loop())).update(replica);
    }

    /** Applies the links of a metadata image; without any, all connections close. Call it on the metadata loop. */
    public void setLinks(Map<String, MirrorLink> settings) {
        if (settings.equals(applied)) {
            return;
        }
        applied = settings;
        Map<String, LoopCopier.Link> changed = new TreeMap<>();
        settings.forEach((name, link) -> {
            LoopCopier.Link known = links.get(name);
            LinkTraffic traffic = known == null ? new LinkTraffic(environment.clock()) : known.traffic();
            traffic.limit(link.bytesPerSecond());
            changed.put(name, new LoopCopier.Link(link, traffic));
        });
        links = changed;
        loops.forEach((loop, copier) -> loop.execute(() -> copier.setLinks(changed)));
    }

    Map<String, LoopCopier.Link> links() {
        return links;
    }

    @Override
    public CompletableFuture<Map<PartitionId, DescribeMirrorsResponse.Partition>> describe() {
        CompletableFuture<Map<PartitionId, DescribeMirrorsResponse.Partition>> all =
                CompletableFuture.completedFuture(new LinkedHashMap<>());
        if (!used) {
            return all;
        }
        for (Map.Entry<EventLoop, LoopCopier> loop : loops.entrySet()) {
            all = all.thenCombine(
                    CompletableFuture.supplyAsync(loop.getValue()::describe, loop.getKey()), (sum, part) -> {
                        sum.putAll(part);
                        return sum;
                    });
        }
        return all;
    }
}
