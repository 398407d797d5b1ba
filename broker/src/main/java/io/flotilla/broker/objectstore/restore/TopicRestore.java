package io.flotilla.broker.objectstore.restore;

import io.flotilla.broker.config.ImplicitSettings;
import io.flotilla.broker.config.properties.Tiering;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.controller.MetadataLeader;
import io.flotilla.broker.group.offsets.CommittedOffset;
import io.flotilla.broker.group.offsets.PositionEvent;
import io.flotilla.broker.group.offsets.Positions;
import io.flotilla.broker.internaltopic.LogBounds.Bounds;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.objectstore.backup.BackupMode;
import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.OffsetFolders;
import io.flotilla.broker.objectstore.backup.Superseded;
import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.broker.objectstore.generation.UnfinishedTransactions;
import io.flotilla.broker.objectstore.undo.Loans;
import io.flotilla.broker.objectstore.undo.PartitionRescue;
import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.resume.SafeOffset;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ClusterRestoreRecord;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.RestoreTopicRequest;
import io.flotilla.wire.message.RestoreTopicResponse;
import io.flotilla.wire.message.RestoreTopicResponse.Offset;
import io.flotilla.wire.message.RestoreTopicResponse.Partition;
import io.flotilla.wire.message.SavedCut;
import io.flotilla.wire.message.SavedOffsets;
import io.flotilla.wire.message.SavedTopic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * One restore of a topic, on the metadata leader. It first saves each partition's base under the new topic's prefix, and then creates
 * the topic in one metadata batch. Replicas create their logs from the base, so the topic never exists without its history, and a
 * restore that is interrupted has created nothing.
 */
public final class TopicRestore {
    /** A partition as it returns, and what its cut gives up. */
    private record Part(Partition summary, PartitionCut.Loss loss) {}

    private final StoreJob store;
    private final MetadataLeader controller;
    private final MetadataImage image;
    private final RestoreRights rights;
    private final RestoreTopicRequest request;

    public TopicRestore(
            StoreJob store,
            MetadataLeader controller,
            MetadataImage image,
            RestoreRights rights,
            RestoreTopicRequest request) {
        this.store = store;
        this.controller = controller;
        this.image = image;
        this.rights = rights;
        this.request = request;
    }

    /**
     * Whether this cluster may restore a saved topic: another cluster's, even a predecessor's with the same id, or one that it deleted
     * and keeps. Of a topic that was deleted, restored and deleted again, only the newer counts.
     */
    public static boolean isOffered(MetadataImage image, String clusterId, UUID topicId) {
        if (image.isKept(topicId)) {
            UUID heir = image.heirOf(topicId);
            return heir == null || image.topic(heir) != null;
        }
        return !clusterId.equals(image.clusterId()) || (image.topic(topicId) == null && !image.isDeleted(topicId));
    }

    /**
     * Runs the restore. Fails with {@link ApiException}.
     *
     * @param newId the id that the topic gets
     */
    public CompletableFuture<RestoreTopicResponse> run(UUID newId, ConfigLayers layers, RecentOffsets recent) {
        if (request.cutMs() != 0 && (supersededMs() != Superseded.NONE || request.newestOffsets())) {
            throw ChosenCut.refusal("A restore to a time takes neither a superseded history nor the newest offsets");
        }
        TopicInfo existing = image.topic(request.name());
        ClusterRestoreRecord earlier = existing == null ? null : image.restoreOf(existing.id());
        if (image.isKept(request.topicId())) {
            // This cluster's own offsets change all the time.
            recent.forget();
        }
        return recent.read(store, request.clusterId(), request.supersededMs())
                .thenCompose(offsets ->
                        earlier != null && earlier.sourceTopicId().equals(request.topicId())
                                ? store.run(this::findTopic)
                                        .thenCompose(saved -> readCut(saved, recent))
                                        .thenCompose(cut -> describe(earlier)
                                                .thenApply(parts -> respond(true, parts, offsets, cut)))
                                : store.run(this::readTopic)
                                        .thenCompose(saved -> readCut(Optional.of(saved), recent)
                                                .thenCompose(cut -> remember(cut, saved))
                                                .thenCompose(cut -> restore(
                                                                newId,
                                                                saved,
                                                                layers,
                                                                cut,
                                                                request.cutMs() == 0 && mayPassAborts(offsets))
                                                        .thenApply(parts -> respond(false, parts, offsets, cut)))));
    }

    /** The other halves of a deleted topic's transactions are still here, and schemas must not fall behind any record. */
    private CompletableFuture<TopicCut> readCut(Optional<SavedTopic> saved, RecentOffsets recent) {
        if (isToATime()) {
            return TopicCut.read(
                    store,
                    recent,
                    image,
                    request.clusterId(),
                    request.topicId(),
                    saved.orElseThrow(this::unknownTopic),
                    request.cutMs());
        }
        return saved.isEmpty()
                        || !request.atCut()
                        || supersededMs() != Superseded.NONE
                        || image.isKept(request.topicId())
                        || request.name().equals(TopicNames.SCHEMAS)
                ? CompletableFuture.completedFuture(TopicCut.NONE)
                : TopicCut.read(store, recent, image, request.clusterId(), request.topicId(), saved.get(), 0);
    }

    /** Old schemas would reuse ids. */
    private boolean isToATime() {
        return request.cutMs() != 0 && !request.name().equals(TopicNames.SCHEMAS);
    }

    private CompletableFuture<TopicCut> remember(TopicCut cut, SavedTopic saved) {
        SavedCut taken = cut.cut();
        return taken == null || request.dryRun() || isToATime()
                ? CompletableFuture.completedFuture(cut)
                : store.run(objects -> {
                    new AdoptedCut(objects, image, request.clusterId(), saved.backupId()).save(taken);
                    return cut;
                });
    }

    private Optional<SavedTopic> findTopic(ObjectStore objects) throws IOException {
        return new Backups(objects, request.supersededMs()).topic(request.clusterId(), request.topicId());
    }

    private SavedTopic readTopic(ObjectStore objects) throws IOException {
        return findTopic(objects)
                .filter(saved -> (!saved.stopped() || isToATime())
                        && saved.name().equals(request.name())
                        && isOffered(image, request.clusterId(), request.topicId()))
                .orElseThrow(this::unknownTopic);
    }

    private ApiException unknownTopic() {
        return new ApiException(
                ErrorCode.INVALID_REQUEST,
                "The object store has no topic '%s' of cluster %s in %s"
                        .formatted(
                                request.name(),
                                request.clusterId(),
                                Backups.topicFolder(request.clusterId(), request.topicId())));
    }

    private CreateTopicsRequest.Topic creation(SavedTopic saved, int partitions, ConfigLayers layers) {
        Map<String, String> configs = new TreeMap<>();
        saved.configs().forEach(config -> configs.put(config.name(), config.value()));
        Set<String> own = Set.copyOf(configs.keySet());
        // A shorter default in this cluster would delete the history at once.
        long retentionMs = request.keepExpired() ? -1 : saved.retentionMs();
        if (TopicProperties.RETENTION_MS.value(configs, layers) != retentionMs) {
            configs.put(TopicProperties.RETENTION_MS.name(), String.valueOf(retentionMs));
        }
        if (TopicProperties.RETENTION_BYTES.value(configs, layers) != saved.retentionBytes()) {
            configs.put(TopicProperties.RETENTION_BYTES.name(), String.valueOf(saved.retentionBytes()));
        }
        if (!saved.cleanupPolicy().isEmpty()
                && !saved.cleanupPolicy()
                        .equals(String.join(",", TopicProperties.CLEANUP_POLICY.value(configs, layers)))) {
            configs.put(TopicProperties.CLEANUP_POLICY.name(), saved.cleanupPolicy());
        }
        if (!BackupMode.of(saved.name(), Tiering.of(configs, layers)).isSaved()) {
            configs.put(TopicProperties.BACKUP.name(), "true");
        }
        // A tool that reconciles topics would reset the added settings.
        ImplicitSettings.add(
                configs,
                configs.keySet().stream().filter(name -> !own.contains(name)).toList());
        return CreateTopicsRequest.Topic.builder()
                .name(saved.name())
                .numPartitions(partitions)
                .replicationFactor(
                        request.replicationFactor() < 0 ? saved.replicationFactor() : request.replicationFactor())
                .configs(configs.entrySet().stream()
                        .map(entry -> new CreateTopicsRequest.Config(entry.getKey(), entry.getValue()))
                        .toList())
                .build();
    }

    /** Whether some offsets were saved without waiting for the markers of their output. */
    private static boolean mayPassAborts(List<OffsetFolders.Folder> folders) {
        return folders.stream()
                .map(OffsetFolders.Folder::saved)
                .anyMatch(saved -> !saved.awaitsMarkers() && !saved.offsets().isEmpty());
    }

    private CompletableFuture<List<Part>> restore(
            UUID newId, SavedTopic saved, ConfigLayers layers, TopicCut cut, boolean mayPassAborts) {
        CreateTopicsRequest.Topic topic = creation(cut.definition(saved), cut.partitionCount(saved), layers);
        boolean namesBackup = image.features().allows(FormatGate.CUT_HISTORY) && !image.isKept(request.topicId());
        ClusterRestoreRecord restore = new ClusterRestoreRecord(
                newId,
                request.topicId(),
                topic.numPartitions(),
                List.of(),
                namesBackup ? saved.backupId() : Message.ZERO_UUID,
                isToATime() ? request.cutMs() : 0);
        return create(controller, rights, topic, restore, true)
                .thenCompose(valid -> store.forEachPartition(
                        restore.partitions(),
                        partition -> objects -> adopt(objects, newId, partition, cut, mayPassAborts)))
                .thenCompose(
                        partitions -> create(controller, rights, topic, withEnds(restore, partitions), request.dryRun())
                                .thenApply(created -> partitions));
    }

    static CompletableFuture<Void> create(
            MetadataLeader controller,
            RestoreRights rights,
            CreateTopicsRequest.Topic topic,
            ClusterRestoreRecord restore,
            boolean validateOnly) {
        return controller
                .run(machine -> rights.isAdministrator()
                        ? machine.restoreTopic(topic, restore, validateOnly)
                        : machine.restoreTopic(topic, restore, validateOnly, rights.permissions()))
                .thenAccept(result -> {
                    if (result.errorCode() != ErrorCode.NONE.code()) {
                        throw new ApiException(ErrorCode.of(result.errorCode()), result.errorMessage());
                    }
                });
    }

    /** An Iceberg table continues from the ends, which is right only for the history that the source had last. */
    private ClusterRestoreRecord withEnds(ClusterRestoreRecord restore, List<Part> partitions) {
        List<Long> ends = supersededMs() != Superseded.NONE || isToATime()
                ? List.of()
                : partitions.stream().map(part -> part.summary().endOffset()).toList();
        return new ClusterRestoreRecord(
                restore.topicId(),
                restore.sourceTopicId(),
                restore.partitions(),
                ends,
                restore.backupId(),
                restore.cutMs());
    }

    private long supersededMs() {
        return Superseded.requested(request.supersededMs(), request.beforeRecovery());
    }

    private Part adopt(ObjectStore objects, UUID newId, int partition, TopicCut cut, boolean mayPassAborts)
            throws IOException {
        Origin source = new Origin(request.clusterId(), request.topicId(), partition);
        RestorePoints points = new RestorePoints(objects);
        // Objects that are missing beyond a chosen cut do not matter.
        RestorePoint saved = isToATime() ? points.saved(source) : points.find(source, supersededMs());
        PartitionCut.Result found = new CutCheck(request.name(), cut).restore(objects, source, saved, request.atCut());
        RestorePoint base = found.base();
        UnfinishedTransactions unfinished = new UnfinishedTransactions(objects, base);
        if (!request.dryRun()) {
            Origin target = new Origin(image.clusterId(), newId, partition);
            new PartitionRescue(objects).saveBase(target, unfinished.abort(target));
            if (image.isKept(request.topicId())) {
                // Until the heir exists, the waiting time protects the objects, so the loan needs no time of its own.
                new Loans(objects, image, 0).inherit(source, target, base);
            }
        }
        // The last object may also have records beyond the cut.
        long newestMs = found.loss().offsets() > 0 ? Math.min(base.maxTimestamp(), cut.takenMs()) : base.maxTimestamp();
        return new Part(summary(base, newestMs, mayPassAborts && unfinished.exist()), found.loss());
    }

    /** The partitions as an earlier request restored them. */
    private CompletableFuture<List<Part>> describe(ClusterRestoreRecord earlier) {
        return store.forEachPartition(earlier.partitions(), partition -> objects -> {
            RestorePoint base =
                    new RestorePoints(objects).restored(new Origin(image.clusterId(), earlier.topicId(), partition));
            return new Part(summary(base, base.maxTimestamp(), false), PartitionCut.Loss.NONE);
        });
    }

    private static Partition summary(RestorePoint base, long newestMs, boolean abortsPassedOutput) {
        return new Partition(
                base.startOffset(),
                base.endOffset(),
                newestMs,
                base.bytes(),
                base.missingObjects(),
                base.problems(),
                List.of(),
                abortsPassedOutput);
    }

    private Offset resume(SavedOffsets.Offset saved, Partition partition, boolean shared) {
        SafeOffset safe = saved.rewind() == 0 || request.newestOffsets()
                ? new SafeOffset(saved.offset(), saved.metadata())
                : new SafeOffset(saved.offset() - saved.rewind(), saved.rewoundMetadata());
        long end = partition.endOffset();
        CommittedOffset resumed = Objects.requireNonNull(Positions.after(
                CommittedOffset.at(saved.offset(), saved.topicId()),
                new PositionEvent.Restore(safe, new Bounds(partition.startOffset(), end))));
        return new Offset(
                saved.group(),
                saved.partition(),
                resumed.offset(),
                resumed.metadata(),
                shared,
                Math.max(0, Math.min(saved.offset(), end) - resumed.offset()),
                resumed.offset() - Math.min(safe.offset(), end),
                List.of(),
                null);
    }

    private RestoreTopicResponse respond(
            boolean existed, List<Part> parts, List<OffsetFolders.Folder> folders, TopicCut cut) {
        List<Partition> partitions = parts.stream().map(Part::summary).toList();
        List<Offset> offsets = new ArrayList<>();
        for (boolean shared : request.withShareGroups() ? List.of(false, true) : List.of(false)) {
            List<OffsetFolders.Folder> ofKind =
                    folders.stream().filter(folder -> folder.shared() == shared).toList();
            for (SavedOffsets.Offset saved : cut.covers() && !request.newestOffsets()
                    ? cut.rewind(ofKind, shared, partitions)
                    : TopicCut.newest(ofKind, request.topicId(), partitions.size())) {
                offsets.add(resume(saved, partitions.get(saved.partition()), shared));
            }
        }
        RestoredStarts starts = new RestoredStarts(folders, request.topicId(), cut, partitions, offsets);
        boolean omitsGroups = offsets.removeIf(offset -> !rights.mayRestoreGroup(offset.group()));
        offsets.addAll(starts.entries(request.withShareGroups(), rights::mayRestoreGroup));
        omitsGroups |= !starts.entries(request.withShareGroups(), group -> !rights.mayRestoreGroup(group))
                .isEmpty();
        return RestoreTopicResponse.builder()
                .existed(existed)
                .partitions(partitions)
                .offsets(offsets)
                .cutMs(cut.takenMs())
                .givenUp(parts.stream()
                        .mapToLong(part -> part.loss().records().count())
                        .sum())
                .givenUpEstimated(
                        parts.stream().anyMatch(part -> part.loss().records().estimated()))
                .givenUpUntilMs(parts.stream()
                        .mapToLong(part -> part.loss().savedMs())
                        .max()
                        .orElse(0))
                .groupsWithoutOffsets(TopicCut.newest(folders, request.topicId(), partitions.size()).stream()
                        .filter(saved -> isToATime() && starts.leavesToResetPolicy(saved.group(), saved.partition()))
                        .map(SavedOffsets.Offset::group)
                        .filter(rights::mayRestoreGroup)
                        .distinct()
                        .toList())
                .omitsGroups(omitsGroups)
                .offsetProblems(folders.stream()
                        .map(OffsetFolders.Folder::problem)
                        .filter(Objects::nonNull)
                        .toList())
                .build();
    }
}
