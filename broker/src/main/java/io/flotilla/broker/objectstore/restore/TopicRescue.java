package io.flotilla.broker.objectstore.restore;

import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.properties.UploadProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.Superseded;
import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.broker.objectstore.generation.UnfinishedTransactions;
import io.flotilla.broker.objectstore.undo.DeletedRange;
import io.flotilla.broker.objectstore.undo.Loans;
import io.flotilla.broker.objectstore.undo.PartitionRescue;
import io.flotilla.broker.objectstore.write.StoreCalls;
import io.flotilla.broker.request.ApiException;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ClusterRestoreRecord;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.RescueTopicRequest;
import io.flotilla.wire.message.RescueTopicResponse;
import io.flotilla.wire.message.RescueTopicResponse.Partition;
import io.flotilla.wire.message.SavedTopic;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/**
 * One restore of a topic under a new name, on the metadata leader, in the same order as a {@link TopicRestore}. The new topic keeps its
 * records for good, unless the request sets a retention. It takes none of the source's settings, which may be the mistake, or feed a table.
 *
 * @param nowMs in milliseconds since the epoch
 */
public record TopicRescue(
        StoreJob store,
        MetadataLeader controller,
        MetadataImage image,
        ConfigLayers layers,
        long nowMs,
        RestoreRights rights,
        RescueTopicRequest request) {
    /** What remains of a partition's base once it is saved. The lists of objects of all partitions might not fit the heap. */
    private record Base(Partition summary, boolean isEmpty, boolean isTiered) {
        static Base of(RestorePoint base) {
            return new Base(
                    new Partition(
                            base.startOffset(),
                            base.endOffset(),
                            base.maxTimestamp(),
                            base.bytes(),
                            base.problems(),
                            PartitionRescue.gaps(base)),
                    base.objects().isEmpty() && base.problems().isEmpty(),
                    !base.isCopy() && base.endOffset() > 0);
        }
    }

    /** Runs the rescue, and gives the topic this id. Fails with {@link ApiException}. */
    public CompletableFuture<RescueTopicResponse> run(UUID newId) {
        TopicInfo existing = image.topic(request.newName());
        ClusterRestoreRecord earlier = existing == null ? null : image.restoreOf(existing.id());
        if (earlier != null && earlier.sourceTopicId().equals(sourceMark())) {
            return forEach(
                            earlier.partitions(),
                            partition -> objects -> new RestorePoints(objects)
                                    .restored(new Origin(image.clusterId(), earlier.topicId(), partition)))
                    .thenApply(bases -> respond(true, bases));
        }
        return store.run(this::readTopic)
                .thenCompose(saved -> create(saved, newId, List.of(), true)
                        .thenCompose(valid ->
                                forEach(saved.partitions(), partition -> objects -> adopt(objects, newId, partition)))
                        .thenCompose(bases -> create(saved, newId, bases, request.dryRun())
                                .thenApply(created -> respond(false, bases))));
    }

    /** Stands for the source in the metadata. The source's own id would make the new topic its heir, and rule out an undeletion. */
    private UUID sourceMark() {
        String history = request.supersededMs() == Superseded.NONE ? "" : " " + request.supersededMs();
        return UUID.nameUUIDFromBytes(
                (request.topicId() + " " + request.withDeleted() + history).getBytes(StandardCharsets.UTF_8));
    }

    private CompletableFuture<List<Base>> forEach(int partitions, IntFunction<StoreCalls.Call<RestorePoint>> call) {
        return store.forEachPartition(
                partitions,
                partition -> objects -> Base.of(call.apply(partition).run(objects)));
    }

    private SavedTopic readTopic(ObjectStore objects) throws IOException {
        requireSupersededHistory(objects);
        return new Backups(objects, request.supersededMs())
                .topic(request.clusterId(), request.topicId())
                .filter(saved -> saved.name().equals(request.name()) && isOffered(image, request.topicId()))
                .orElseThrow(() -> new ApiException(
                        ErrorCode.INVALID_REQUEST, "The object store has no topic '" + request.name() + "'"));
    }

    /** A wrong time must not pass a copy of the live topic off as its lost records. */
    private void requireSupersededHistory(ObjectStore objects) throws IOException {
        TopicInfo live = image.topic(request.topicId());
        if (live == null || request.supersededMs() == Superseded.NONE) {
            return;
        }
        for (int partition = 0; partition < live.partitions(); partition++) {
            Origin source = new Origin(request.clusterId(), request.topicId(), partition);
            if (new RestorePoints(objects)
                    .superseded(source, request.supersededMs())
                    .isPresent()) {
                return;
            }
        }
        throw new ApiException(
                ErrorCode.INVALID_REQUEST,
                "The object store has no such superseded history of topic '" + request.name()
                        + "'. `flotilla cluster health` names those that it has");
    }

    /** Whether a saved topic can be the source: any but one whose waiting time is over, or whose heir has taken its place. */
    public static boolean isOffered(MetadataImage image, UUID topicId) {
        return image.isKept(topicId) ? image.heirOf(topicId) == null : !image.isDeleted(topicId);
    }

    private RestorePoint adopt(ObjectStore objects, UUID newId, int partition) throws IOException {
        PartitionRescue rescue = new PartitionRescue(objects);
        Origin source = new Origin(request.clusterId(), request.topicId(), partition);
        Optional<RestorePoint> old = new RestorePoints(objects).superseded(source, request.supersededMs());
        RestorePoint base = old.isPresent() ? old.get() : rescue.find(source, this::isWanted);
        if (!request.dryRun()) {
            Origin target = new Origin(image.clusterId(), newId, partition);
            rescue.saveBase(target, new UnfinishedTransactions(objects, base).abort(target));
            new Loans(objects, image, nowMs).borrow(target, base.objects().stream());
        }
        return base;
    }

    /** A live topic's leader may be deleting a range whose delay has ended. */
    private boolean isWanted(DeletedRange range) {
        return request.withDeleted()
                && (image.topic(request.topicId()) == null
                        || nowMs - range.deletedMs() < layers.value(UploadProperties.DELETE_DELAY_MS));
    }

    private CompletableFuture<Void> create(SavedTopic saved, UUID id, List<Base> bases, boolean validateOnly) {
        if (!bases.isEmpty() && bases.stream().allMatch(Base::isEmpty)) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST,
                    "The object store holds no records of topic '" + request.name() + "'. "
                            + (request.withDeleted()
                                    ? "Deleted records stay there only for remote.storage.delete.delay.ms"
                                    : "To look for deleted records, add --with-deleted"));
        }
        CreateTopicsRequest.Topic topic = CreateTopicsRequest.Topic.builder()
                .name(request.newName())
                .numPartitions(saved.partitions())
                .replicationFactor(
                        request.replicationFactor() < 0 ? saved.replicationFactor() : request.replicationFactor())
                .configs(List.of(
                        new CreateTopicsRequest.Config(
                                TopicProperties.RETENTION_MS.name(), String.valueOf(request.retentionMs())),
                        new CreateTopicsRequest.Config(
                                TopicProperties.RETENTION_BYTES.name(), String.valueOf(request.retentionBytes())),
                        new CreateTopicsRequest.Config(TopicProperties.CLEANUP_POLICY.name(), "delete"),
                        new CreateTopicsRequest.Config(TopicProperties.BACKUP.name(), "true"),
                        new CreateTopicsRequest.Config(
                                TopicProperties.REMOTE_STORAGE.name(), String.valueOf(isTiered(bases)))))
                .build();
        return TopicRestore.create(
                controller,
                rights,
                topic,
                new ClusterRestoreRecord(id, sourceMark(), saved.partitions(), List.of()),
                validateOnly);
    }

    private RescueTopicResponse respond(boolean existed, List<Base> bases) {
        return RescueTopicResponse.builder()
                .existed(existed)
                .limitsRetention(request.retentionMs() != -1 || request.retentionBytes() != -1)
                .tiered(isTiered(bases))
                .partitions(bases.stream().map(Base::summary).toList())
                .build();
    }

    private static boolean isTiered(List<Base> bases) {
        return bases.stream().anyMatch(Base::isTiered);
    }
}
