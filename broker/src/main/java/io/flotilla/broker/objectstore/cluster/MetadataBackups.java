package io.flotilla.broker.objectstore.cluster;

import static io.flotilla.wire.message.Message.ZERO_UUID;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.config.properties.Tiering;
import io.flotilla.broker.config.properties.TopicProperties;
import io.flotilla.broker.config.properties.UploadProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.cut.CutScope;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.objectstore.backup.BackupMode;
import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.cluster.StateAudit.SavedFolder;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.flotilla.log.remote.store.ClusterStore;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.message.SavedTopic;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Has the metadata leader save the cluster's state and the settings of saved topics whenever they change. Runs on the metadata loop. */
final class MetadataBackups {
    private final BackupContext context;
    private final StateTakeover takeover;

    /** What the store has, as far as this term knows, without the time; empty for a topic that is no longer saved. */
    private final Map<UUID, Optional<SavedTopic>> topics = new HashMap<>();

    /** Likewise; null if it is not known. */
    private @Nullable ClusterState state;

    /** The topics whose saved settings the store has lost since the last poll; zero stands for the cluster's state. */
    private final Set<UUID> lost = new HashSet<>();

    private Revision complete = Revision.ONLY;
    private int term;

    /** When a poll first saw an unsaved change, in monotonic time; null if there is none. */
    private volatile @Nullable Long changedMs;

    MetadataBackups(BackupContext context, StateTakeover takeover) {
        this.takeover = takeover;
        this.context = context;
    }

    /** Saves what has changed, one object at a time, and stops at the first failure. Calls must not overlap. */
    CompletableFuture<Void> poll() {
        forgetLost();
        MetadataImage image = context.image();
        Revision revision = context.revision(image);
        boolean mayNeedStore = context.tier().store().problem() != null && isUnused(image);
        if (revision == null || (revision.equals(complete) && !mayNeedStore)) {
            changedMs = null;
            return completedFuture(null);
        }
        changedMs = Objects.requireNonNullElse(changedMs, context.tier().elapsedMs());
        if (image.backupId().equals(ZERO_UUID)) {
            return claimStoreIf(image, store -> true)
                    .thenCompose(claimed -> context.controller()
                            .run(machine -> machine.backups().assignBackupId()));
        }
        return claimStoreIfDue(image).thenCompose(claimed -> claimed ? completedFuture(null) : save(image, revision));
    }

    private CompletableFuture<Void> save(MetadataImage image, Revision revision) {
        if (term != revision.term()) {
            term = revision.term();
            topics.clear();
            state = null;
        }
        ConfigLayers layers = context.layers().apply(image);
        // The state comes first, so it lists every topic that a restore finds.
        return saveState(image, layers, revision)
                .thenCompose(nothing -> saveTopics(image, layers, revision))
                .thenRun(() -> {
                    complete = revision;
                    changedMs = null;
                });
    }

    /** An upgraded cluster gives its store a token. An unused one takes any store, for it may have first started with a wrong one. */
    private CompletableFuture<Boolean> claimStoreIfDue(MetadataImage image) {
        boolean lacksToken = image.features().allows(FormatGate.STORE_TOKENS)
                && image.storeToken().equals(ZERO_UUID);
        boolean isUnused = isUnused(image);
        return lacksToken || isUnused
                ? claimStoreIf(image, store -> store.isAway() ? isUnused : lacksToken)
                : completedFuture(false);
    }

    /** Whether no store can have records that the cluster needs, also for undoing a deletion. */
    private static boolean isUnused(MetadataImage image) {
        return image.remoteDeletions().isEmpty() && image.topics().stream().allMatch(TopicInfo::internal);
    }

    private interface StoreCondition {
        boolean holdsFor(ClusterStore store) throws IOException;
    }

    /** Returns whether it has claimed the store. */
    private CompletableFuture<Boolean> claimStoreIf(MetadataImage image, StoreCondition condition) {
        if (!(context.tier().environment().objectStore() instanceof ClusterStore own)) {
            return completedFuture(false);
        }
        StoreClaim claim = StoreClaim.after(image, context.tier().environment().random());
        return context.call(store -> {
                    boolean isDue = condition.holdsFor(own);
                    if (isDue) {
                        own.mark(claim.mark());
                    }
                    return isDue;
                })
                .thenCompose(isMarked -> {
                    if (!isMarked) {
                        return completedFuture(false);
                    }
                    lost.add(ZERO_UUID);
                    return claim.commit(context.controller()).thenApply(committed -> true);
                });
    }

    private void forgetLost() {
        if (!lost.isEmpty()) {
            complete = Revision.ONLY;
            state = lost.contains(ZERO_UUID) ? null : state;
            topics.keySet().removeAll(lost);
            lost.clear();
        }
    }

    /** What this broker has saved as the current metadata leader. */
    Stream<SavedFolder> folders() {
        MetadataImage image = context.image();
        return Stream.concat(Stream.of(ZERO_UUID), topics.keySet().stream())
                .filter(id -> revisionIfSaved(id).isPresent())
                .map(id -> new SavedFolder(
                        id.equals(ZERO_UUID)
                                ? Backups.clusterFolder(image.clusterId(), image.backupId())
                                : Backups.topicFolder(image.clusterId(), id),
                        () -> revisionIfSaved(id),
                        () -> lost.add(id)));
    }

    private Optional<Revision> revisionIfSaved(UUID id) {
        MetadataImage image = context.image();
        boolean isSaved = id.equals(ZERO_UUID)
                ? state != null
                : image.topic(id) != null
                        && topics.getOrDefault(id, Optional.empty())
                                .filter(topic -> topic.partitions() > 0)
                                .isPresent();
        return Optional.ofNullable(context.revision(image))
                .filter(now -> isSaved && !lost.contains(id) && now.term() == term);
    }

    /** The age of the oldest change that a poll has seen and not saved, in milliseconds. Any thread. */
    long behindMs() {
        Long since = changedMs;
        return since == null ? 0 : context.tier().elapsedMs() - since;
    }

    /** Whether the store has the metadata up to an offset. */
    boolean hasSaved(long offset) {
        return complete.position() >= offset;
    }

    boolean isCaughtUp() {
        return lost.isEmpty() && complete.equals(context.revision(context.image()));
    }

    private CompletableFuture<Void> saveState(MetadataImage image, ConfigLayers layers, Revision revision) {
        ClusterState now = ClusterState.of(image, layers);
        if (image.backupId().equals(ZERO_UUID) || now.equals(state)) {
            return completedFuture(null);
        }
        long nowMs = context.nowMs();
        String folder = Backups.clusterFolder(image.clusterId(), image.backupId());
        // A call that fails may have taken effect.
        state = null;
        return takeover.ensure(folder, PartitionId.METADATA, revision.term())
                .thenCompose(nothing -> context.call(store -> {
                    new Backups(store)
                            .saveCluster(
                                    context.writer(), image.clusterId(), image.backupId(), revision, now.encode(nowMs));
                    return now;
                }))
                .thenAccept(stored -> state = stored);
    }

    private CompletableFuture<Void> saveTopics(MetadataImage image, ConfigLayers layers, Revision revision) {
        List<UUID> deleted =
                topics.keySet().stream().filter(id -> image.topic(id) == null).toList();
        for (UUID id : deleted) {
            topics.remove(id);
            takeover.forget(Backups.topicFolder(image.clusterId(), id));
        }
        CompletableFuture<Void> done = completedFuture(null);
        for (TopicInfo topic : image.topics()) {
            boolean saved = BackupMode.of(topic, layers).isSaved();
            Optional<SavedTopic> now = saved ? Optional.of(describe(topic, image, layers)) : Optional.empty();
            boolean concerned = saved
                    || topics.containsKey(topic.id())
                    || TopicProperties.REMOTE_DELETE_ON_DISABLE.value(topic.configs(), layers);
            if (concerned && !now.equals(topics.get(topic.id()))) {
                String folder = Backups.topicFolder(image.clusterId(), topic.id());
                done = done.thenCompose(nothing -> takeover.ensureUnlessDeleted(folder, topic.id(), revision.term()))
                        .thenCompose(nothing -> saveTopic(image.clusterId(), topic.id(), revision, now));
            }
        }
        return done;
    }

    private CompletableFuture<Void> saveTopic(
            String clusterId, UUID id, Revision revision, Optional<SavedTopic> topic) {
        long nowMs = context.nowMs();
        MetadataImage image = context.image();
        boolean keepsRecords = context.layers().apply(image).value(UploadProperties.DELETE_DELAY_MS) > 0;
        // Equal to no topic: a call that fails may have taken effect.
        topics.put(id, Optional.of(SavedTopic.builder().build()));
        return context.call(store -> {
                    Backups backups = new Backups(store);
                    if (topic.isPresent()) {
                        backups.saveTopic(
                                context.writer(), clusterId, id, revision, stamped(topic.get(), nowMs, 0, false));
                    } else if (keepsRecords || !backups.forgetTopic(clusterId, id, revision)) {
                        markStopped(backups, clusterId, id, revision);
                    }
                    return topic;
                })
                .thenAccept(stored -> topics.put(id, stored));
    }

    /** A rescue still needs the topic's name and partitions. The mark also hides revisions that the store refuses to delete. */
    private void markStopped(Backups backups, String clusterId, UUID id, Revision revision) throws IOException {
        try {
            SavedTopic last = backups.topic(clusterId, id).orElse(null);
            if (last != null) {
                backups.saveTopic(context.writer(), clusterId, id, revision, stamped(last, last.savedMs(), 0, true));
            }
        } catch (CorruptObjectException e) {
            backups.forgetTopic(clusterId, id, revision);
        }
    }

    static SavedTopic stamped(SavedTopic topic, long savedMs, long deletedMs, boolean stopped) {
        return new SavedTopic(
                topic.name(),
                topic.partitions(),
                topic.replicationFactor(),
                topic.configs(),
                topic.retentionMs(),
                topic.retentionBytes(),
                savedMs,
                topic.backupId(),
                deletedMs,
                topic.cleanupPolicy(),
                topic.mirror(),
                topic.lagsByChoice(),
                stopped);
    }

    static SavedTopic describe(TopicInfo topic, MetadataImage image, ConfigLayers layers) {
        List<SavedTopic.Config> configs = topic.configs().entrySet().stream()
                .map(entry -> new SavedTopic.Config(entry.getKey(), entry.getValue()))
                .toList();
        return SavedTopic.builder()
                .name(topic.name())
                .partitions(topic.partitions())
                .replicationFactor((short) topic.targets().get(0).size())
                .configs(configs)
                .retentionMs(TopicProperties.RETENTION_MS.value(topic.configs(), layers))
                .retentionBytes(TopicProperties.RETENTION_BYTES.value(topic.configs(), layers))
                .backupId(image.backupId())
                .mirror(CutScope.isMirror(image, topic) && image.features().allows(FormatGate.CUT_HISTORY))
                .lagsByChoice(Tiering.of(topic.configs(), layers).lagsByChoice()
                        && image.features().allows(FormatGate.CUT_HISTORY))
                .cleanupPolicy(String.join(",", TopicProperties.CLEANUP_POLICY.value(topic.configs(), layers)))
                .build();
    }
}
