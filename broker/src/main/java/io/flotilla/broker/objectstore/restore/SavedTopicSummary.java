package io.flotilla.broker.objectstore.restore;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.wire.message.DescribeSavedTopicRequest;
import io.flotilla.wire.message.DescribeSavedTopicResponse;
import io.flotilla.wire.message.SavedTopic;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Sums up a saved topic from its partitions' lists of objects. Only a {@link CutCheck} reads records. */
public final class SavedTopicSummary {
    private record Part(
            long newestMs,
            long saved,
            long expired,
            long overdue,
            Optional<Fork> fork,
            Optional<CutCheck.Problem> cutProblem) {}

    /** Where a restored partition came from, and how many offsets each side has saved since. */
    private record Fork(Origin origin, long added, long addedAtOrigin) {}

    private SavedTopicSummary() {}

    /** Fails with {@link io.flotilla.broker.request.ApiException}. A topic that the store lacks has no records. */
    public static CompletableFuture<DescribeSavedTopicResponse> read(
            StoreJob store,
            RestoreRights rights,
            RecentOffsets recent,
            MetadataImage image,
            DescribeSavedTopicRequest request,
            long nowMs) {
        String clusterId = request.clusterId();
        UUID topicId = request.topicId();
        return store.run(objects -> new Backups(objects)
                        .topic(clusterId, topicId)
                        .orElse(SavedTopic.builder().build()))
                .thenApply(topic -> {
                    if (topic.partitions() > 0) {
                        rights.requireDescribe(topic.name());
                    }
                    return topic;
                })
                .thenCompose(topic -> checkOf(topic, store, recent, image, request)
                        .thenCompose(check -> store.forEachPartition(
                                        check.map(each -> each.ofTopic().partitionCount(topic))
                                                .orElse(topic.partitions()),
                                        number -> objects -> part(
                                                objects,
                                                new Origin(clusterId, topicId, number),
                                                check.map(each -> each.ofTopic().definition(topic))
                                                        .orElse(topic),
                                                check,
                                                nowMs))
                                .thenApply(parts -> sum(parts)
                                        .hasCut(check.filter(CutCheck::hasCut).isPresent())
                                        .build())));
    }

    /** A topic that this cluster deleted needs no cut: the other parts of its transactions are still here. */
    private static CompletableFuture<Optional<CutCheck>> checkOf(
            SavedTopic topic,
            StoreJob store,
            RecentOffsets recent,
            MetadataImage image,
            DescribeSavedTopicRequest request) {
        CompletableFuture<TopicCut> cut;
        if (request.cutMs() != 0) {
            // CheckRestore compares the time with earlier restores, which do not concern a new name.
            cut = recent.chosen(
                            store,
                            image,
                            request.clusterId(),
                            requireSaved(topic).backupId(),
                            request.cutMs())
                    .thenApply(chosen -> chosen.topic(request.topicId(), topic.name()));
        } else if (!request.checkCut() || image.isKept(request.topicId())) {
            return CompletableFuture.completedFuture(Optional.empty());
        } else if (request.withoutCut()) {
            cut = CompletableFuture.completedFuture(TopicCut.NONE);
        } else {
            cut = TopicCut.read(store, recent, image, request.clusterId(), request.topicId(), topic, 0);
        }
        return cut.thenApply(found -> Optional.of(new CutCheck(topic.name(), found)));
    }

    private static SavedTopic requireSaved(SavedTopic topic) {
        if (topic.partitions() == 0) {
            throw ChosenCut.refusal("The object store no longer has the topic");
        }
        return topic;
    }

    private static long keptFromMs(SavedTopic topic, long nowMs) {
        return topic.retentionMs() < 0 || topic.cleanupPolicy().equals("compact")
                ? Long.MIN_VALUE
                : nowMs - topic.retentionMs();
    }

    private static Part part(
            ObjectStore store, Origin partition, SavedTopic topic, Optional<CutCheck> check, long nowMs)
            throws IOException {
        RestorePoints points = new RestorePoints(store);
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
                saved.problems().isEmpty() ? fork(points, partition, saved.endOffset()) : Optional.empty(),
                check.isPresent() ? check.get().problem(store, partition, saved) : Optional.empty());
    }

    private static Optional<Fork> fork(RestorePoints points, Origin partition, long endOffset) throws IOException {
        RestorePoint base = points.base(partition).orElse(null);
        if (base == null || base.objects().isEmpty()) {
            return Optional.empty();
        }
        Origin origin = base.objects().getLast().origin();
        return Optional.of(new Fork(
                origin,
                endOffset - base.endOffset(),
                Math.max(0, points.saved(origin).endOffset() - base.endOffset())));
    }

    private static DescribeSavedTopicResponse.Builder sum(List<Part> parts) {
        List<Fork> forks = parts.stream().flatMap(part -> part.fork().stream()).toList();
        DescribeSavedTopicResponse.Builder sum = DescribeSavedTopicResponse.builder()
                .newestRecordMs(parts.stream().mapToLong(Part::newestMs).max().orElse(-1))
                .saved(parts.stream().mapToLong(Part::saved).sum())
                .expired(parts.stream().mapToLong(Part::expired).sum())
                .overdue(parts.stream().mapToLong(Part::overdue).sum())
                .added(forks.stream().mapToLong(Fork::added).sum())
                .addedAtOrigin(forks.stream().mapToLong(Fork::addedAtOrigin).sum());
        forks.stream()
                .map(Fork::origin)
                .findFirst()
                .ifPresent(origin -> sum.originClusterId(origin.clusterId()).originTopicId(origin.topicId()));
        // A problem that the operator may accept must not hide another.
        parts.stream()
                .flatMap(part -> part.cutProblem().stream())
                .min(Comparator.comparing(CutCheck.Problem::isAcceptable))
                .ifPresent(problem -> sum.cutProblem(problem.text()).acceptable(problem.isAcceptable()));
        return sum;
    }
}
