package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.config.properties.Tiering;
import io.flotilla.log.compact.Retention;
import io.flotilla.log.remote.ManifestChange;
import io.flotilla.log.remote.RemoteObject;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Releases uploaded segments from the replicas' disks. It first looks for their objects, because the segments may be the last copy.
 * Tables and groups can read tiered records, so their holds do not apply.
 */
record LocalRetention(Leadership leader, PartitionAudit audit, TieredRepair repair, TierServices services)
        implements Job {
    @Override
    public String action() {
        return "apply local retention";
    }

    @Override
    public boolean isDue() {
        return dueStart() > start();
    }

    @Override
    public CompletableFuture<?> run() {
        long dueStart = dueStart();
        List<RemoteObject> objects = repair.objectsFrom(start()).stream()
                .takeWhile(object -> object.baseOffset() < dueStart)
                .toList();
        return audit.checkObjects(objects)
                .thenCompose(nothing -> isDue()
                        ? leader.commit(new ManifestChange.LocalStart(Math.min(dueStart, dueStart())))
                        : CompletableFuture.completedFuture(null));
    }

    private long start() {
        return Math.max(
                leader.log().manifest().localStartOffset(),
                Math.max(leader.log().logStartOffset(), leader.log().localStartOffset()));
    }

    private long dueStart() {
        Tiering tiering = leader.replica().config().tiering();
        if (!tiering.uploads()) {
            return 0;
        }
        return Retention.logStart(
                leader.log().segments(),
                tiering.localRetentionMs(),
                tiering.localRetentionBytes(),
                services.environment().clock().millis(),
                Math.min(leader.log().manifest().endOffset(), repair.neededOffset()));
    }
}
