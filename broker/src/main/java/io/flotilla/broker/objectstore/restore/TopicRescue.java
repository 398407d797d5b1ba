package io.flotilla.broker.objectstore.restore;

import io.flotilla.broker.config.ImplicitSettings;
import io.flotilla.broker.config.properties.MirrorPolicy;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.properties.TopicProperty;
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
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.RescueTopicRequest;
import io.flotilla.wire.message.RescueTopicResponse;
import io.flotilla.wire.message.RescueTopicResponse.Partition;
import io.flotilla.wire.message.SavedTopic;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/**
 * One restore of a topic under a new name, on the metadata leader, in the same order as a {@link TopicRestore}. The new topic keeps its
 * records for good, unless the request sets a retention. It takes none of the source's current settings, which may be the mistake, or feed a table.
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
    private record Base(Partition summary, boolean isEmpty, boolean isTiered, GivenUpRecords givenUp) {
        static Base of(PartitionCut.Result result) {
            RestorePoint base = result.base();
            return new Base(
                    new Partition(
                            base.startOffset(),
                            base.endOffset(),
                            base.maxTimestamp(),
                            base.bytes(),
                            base.problems(),
                            PartitionRescue.gaps(base)),
                    base.objects().isEmpty() && base.problems().isEmpty(),
                    !base.isCopy() && base.endOffset() > 0,
                    result.loss().records());
        }
    }

    /** Runs the rescue, and gives the topic this id. Fails with {@link ApiException}. */
    public CompletableFuture<RescueTopicResponse> run(UUID newId, RecentOffsets recent) {
        if (request.cutMs() == 0
                ? request.withSettings()
                : request.withDeleted() || request.supersededMs() != Superseded.NONE) {
            throw ChosenCut.refusal(
                    "Only a restore to a time takes the source's settings, and it takes no other deleted or superseded records");
        }
        TopicInfo existing = image.topic(request.newName());
        ClusterRestoreRecord earlier = existing == null ? null : image.restoreOf(existing.id());
        if (earlier != null && earlier.sourceTopicId().equals(sourceMark())) {
            return forEach(
                            earlier.partitions(),
                            partition -> objects -> PartitionCut.Result.all(new RestorePoints(objects)
                                    .restored(new Origin(image.clusterId(), earlier.topicId(), partition))))
                    .thenApply(bases -> respond(true, bases));
        }
        return store.run(this::readTopic)
                .thenCompose(saved -> readCut(saved, recent)
                        .thenCompose(cut -> rescue(newId, cut.definition(saved), cut.partitionCount(saved), cut)));
    }

    private CompletableFuture<TopicCut> readCut(SavedTopic saved, RecentOffsets recent) {
        return request.cutMs() == 0
                ? CompletableFuture.completedFuture(TopicCut.NONE)
                : recent.chosen(store, image, request.clusterId(), saved.backupId(), request.cutMs())
                        .thenApply(chosen -> chosen.topic(request.topicId(), request.name()));
    }

    private CompletableFuture<RescueTopicResponse> rescue(UUID newId, SavedTopic saved, int partitions, TopicCut cut) {
        return create(saved, partitions, newId, List.of(), true)
                .thenCompose(
                        valid -> forEach(partitions, partition -> objects -> adopt(objects, newId, partition, cut)))
                .thenCompose(bases -> create(saved, partitions, newId, bases, request.dryRun())
                        .thenApply(created -> respond(false, bases)));
    }

    /** Stands for the source in the metadata. The source's own id would make the new topic its heir, and rule out an undeletion. */
    private UUID sourceMark() {
        String history = request.supersededMs() == Superseded.NONE ? "" : " " + request.supersededMs();
        String time = request.cutMs() == 0 ? "" : " at " + request.cutMs();
        return UUID.nameUUIDFromBytes(
                (request.topicId() + " " + request.withDeleted() + history + time).getBytes(StandardCharsets.UTF_8));
    }

    private CompletableFuture<List<Base>> forEach(
            int partitions, IntFunction<StoreCalls.Call<PartitionCut.Result>> call) {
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

    private PartitionCut.Result adopt(ObjectStore objects, UUID newId, int partition, TopicCut cut) throws IOException {
        PartitionCut.Result found = find(objects, new Origin(request.clusterId(), request.topicId(), partition), cut);
        RestorePoint base = found.base();
        if (!request.dryRun()) {
            Origin target = new Origin(image.clusterId(), newId, partition);
            new PartitionRescue(objects).saveBase(target, new UnfinishedTransactions(objects, base).abort(target));
            new Loans(objects, image, nowMs).borrow(target, base.objects().stream());
        }
        return found;
    }

    private PartitionCut.Result find(ObjectStore objects, Origin source, TopicCut cut) throws IOException {
        RestorePoints points = new RestorePoints(objects);
        if (request.cutMs() != 0) {
            return new CutCheck(request.name(), cut, list -> list.forgetting(this::isOver, delayMs()))
                    .restore(objects, source, points.saved(source), /* accepts= */ false);
        }
        Optional<RestorePoint> old = points.superseded(source, request.supersededMs());
        return PartitionCut.Result.all(
                old.isPresent()
                        ? old.get()
                        : new PartitionRescue(objects).find(source, range -> request.withDeleted() && !isOver(range)));
    }

    /** A live topic's leader may be deleting a range whose delay has ended. */
    private boolean isOver(DeletedRange range) {
        return image.topic(request.topicId()) != null && nowMs - range.deletedMs() >= delayMs();
    }

    private long delayMs() {
        return layers.value(UploadProperties.DELETE_DELAY_MS);
    }

    private CompletableFuture<Void> create(
            SavedTopic saved, int partitions, UUID id, List<Base> bases, boolean validateOnly) {
        // A topic that was empty at a cut is part of its state all the same.
        if (request.cutMs() == 0 && !bases.isEmpty() && bases.stream().allMatch(Base::isEmpty)) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST,
                    "The object store holds no records of topic '" + request.name() + "'. "
                            + (request.withDeleted()
                                    ? "Deleted records stay there only for remote.storage.delete.delay.ms"
                                    : "To look for deleted records, add --with-deleted"));
        }
        CreateTopicsRequest.Topic topic = CreateTopicsRequest.Topic.builder()
                .name(request.newName())
                .numPartitions(partitions)
                .replicationFactor(
                        request.replicationFactor() < 0 ? saved.replicationFactor() : request.replicationFactor())
                .configs(
                        settings(saved, isTiered(bases) || (request.withSettings() && wasTiered(saved)))
                                .entrySet()
                                .stream()
                                .map(entry -> new CreateTopicsRequest.Config(entry.getKey(), entry.getValue()))
                                .toList())
                .build();
        return TopicRestore.create(
                controller,
                rights,
                topic,
                new ClusterRestoreRecord(id, sourceMark(), partitions, List.of(), Message.ZERO_UUID, 0),
                validateOnly);
    }

    private Map<String, String> settings(SavedTopic saved, boolean tiered) {
        Map<String, String> settings = new TreeMap<>();
        boolean copies = request.withSettings();
        for (SavedTopic.Config config : saved.configs()) {
            if (copies && suitsACopy(config.name())) {
                settings.put(config.name(), config.value());
            }
        }
        settings.put(
                TopicProperties.RETENTION_MS.name(),
                String.valueOf(copies ? saved.retentionMs() : request.retentionMs()));
        settings.put(
                TopicProperties.RETENTION_BYTES.name(),
                String.valueOf(copies ? saved.retentionBytes() : request.retentionBytes()));
        settings.put(TopicProperties.CLEANUP_POLICY.name(), copies ? saved.cleanupPolicy() : "delete");
        settings.put(TopicProperties.BACKUP.name(), "true");
        settings.put(TopicProperties.REMOTE_STORAGE.name(), String.valueOf(tiered));
        return settings;
    }

    /** An empty topic has no objects that would show it. */
    private boolean wasTiered(SavedTopic saved) {
        Map<String, String> configs = new TreeMap<>();
        saved.configs().forEach(config -> configs.put(config.name(), config.value()));
        return TopicProperties.REMOTE_STORAGE.value(configs, layers)
                && !saved.cleanupPolicy().contains("compact");
    }

    /** A copy feeds no table, takes writes, and uploads them. */
    private static boolean suitsACopy(String name) {
        TopicProperty<?> property = TopicProperties.find(name);
        return property != null
                && property.mirror() != MirrorPolicy.OWN_TABLES
                && property.mirror() != MirrorPolicy.OWN_FAILOVER
                && !name.equals(TopicProperties.REMOTE_COPY_DISABLE.name())
                && !name.equals(TopicProperties.REMOTE_DELETE_ON_DISABLE.name())
                && !name.equals(ImplicitSettings.NAME);
    }

    private RescueTopicResponse respond(boolean existed, List<Base> bases) {
        return RescueTopicResponse.builder()
                .existed(existed)
                .cutMs(request.cutMs())
                .givenUp(
                        bases.stream().mapToLong(base -> base.givenUp().count()).sum())
                .givenUpEstimated(bases.stream().anyMatch(base -> base.givenUp().estimated()))
                .limitsRetention(request.retentionMs() != -1 || request.retentionBytes() != -1)
                .tiered(isTiered(bases))
                .partitions(bases.stream().map(Base::summary).toList())
                .build();
    }

    private static boolean isTiered(List<Base> bases) {
        return bases.stream().anyMatch(Base::isTiered);
    }
}
