package io.flotilla.broker.objectstore.restore;

import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.wire.message.DescribeSavedTopicResponse;
import io.flotilla.wire.message.SavedTopic;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Sums up a saved topic from its partitions' lists of objects. It reads no records. */
public final class SavedTopicSummary {
    private record Part(long newestMs, long saved, long expired, long overdue, Optional<Fork> fork) {}

    /** Where a restored partition came from, and how many offsets each side has saved since. */
    private record Fork(Origin origin, long added, long addedAtOrigin) {}

    private SavedTopicSummary() {}

    /** Fails with {@link io.flotilla.broker.request.ApiException}. A topic that the store lacks has no records. */
    public static CompletableFuture<DescribeSavedTopicResponse> read(
            StoreJob store, RestoreRights rights, String clusterId, UUID topicId, long nowMs) {
        return store.run(objects -> new Backups(objects)
                        .topic(clusterId, topicId)
                        .orElse(SavedTopic.builder().build()))
                .thenApply(topic -> {
                    if (topic.partitions() > 0) {
                        rights.requireDescribe(topic.name());
                    }
                    return topic;
                })
                .thenCompose(topic -> store.forEachPartition(
                        topic.partitions(),
                        number -> objects ->
                                part(new RestorePoints(objects), new Origin(clusterId, topicId, number), topic, nowMs)))
                .thenApply(SavedTopicSummary::sum);
    }

    private static long keptFromMs(SavedTopic topic, long nowMs) {
        return topic.retentionMs() < 0 || topic.cleanupPolicy().equals("compact")
                ? Long.MIN_VALUE
                : nowMs - topic.retentionMs();
    }

    private static Part part(RestorePoints points, Origin partition, SavedTopic topic, long nowMs) throws IOException {
        RestorePoint saved = points.saved(partition);
        List<RemoteObject> expired = saved.objects().stream()
                .takeWhile(object -> object.newestMs() < keptFromMs(topic, nowMs))
                .toList();
        long lastUploadMs = saved.objects().stream()
                .mapToLong(RemoteObject::uploadedMs)
                .max()
                .orElse(0);
        // A segment spans at most the retention. Older records were kept on purpose.
        long dueMs = keptFromMs(topic, lastUploadMs);
        List<RemoteObject> overdue = expired.stream()
                .filter(object -> object.newestMs() < dueMs && object.newestMs() >= dueMs - topic.retentionMs())
                .toList();
        return new Part(
                saved.maxTimestamp(),
                saved.endOffset() - saved.startOffset(),
                saved.offsetsIn(expired),
                saved.offsetsIn(overdue),
                saved.problems().isEmpty() ? fork(points, partition, saved.endOffset()) : Optional.empty());
    }

    private static Optional<Fork> fork(RestorePoints points, Origin partition, long endOffset) throws IOException {
        RestorePoint base = points.base(partition).orElse(null);
        if (base == null || base.objects().isEmpty()) {
            return Optional.empty();
        }
        Origin origin = base.objects().get(base.objects().size() - 1).origin();
        return Optional.of(new Fork(
                origin,
                endOffset - base.endOffset(),
                Math.max(0, points.saved(origin).endOffset() - base.endOffset())));
    }

    private static DescribeSavedTopicResponse sum(List<Part> parts) {
        List<Fork> forks = parts.stream().flatMap(part -> part.fork().stream()).toList();
        DescribeSavedTopicResponse.Builder sum = DescribeSavedTopicResponse.builder()
                .newestRecordMs(parts.stream().mapToLong(Part::newestMs).max().orElse(-1))
                .saved(parts.stream().mapToLong(Part::saved).sum())
                .expired(parts.stream().mapToLong(Part::expired).sum())
                .overdue(parts.stream().mapToLong(Part::overdue).sum())
                .added(forks.stream().mapToLong(Fork::added).sum())
                .addedAtOrigin(forks.stream().mapToLong(Fork::addedAtOrigin).sum());
        forks.stream().map(Fork::origin).findFirst().ifPresent(origin -> sum.originClusterId(origin.clusterId())
                .originTopicId(origin.topicId()));
        return sum.build();
    }
}
