package io.flotilla.broker.objectstore.restore;

import io.flotilla.broker.objectstore.backup.CutHistory;
import io.flotilla.broker.objectstore.backup.KeptCut;
import io.flotilla.broker.objectstore.backup.OffsetFolders.Folder;
import io.flotilla.broker.replica.RestoreRules;
import io.flotilla.broker.request.ApiException;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.SavedCluster;
import io.flotilla.wire.message.SavedCut;
import io.flotilla.wire.message.SavedOffsets;
import io.flotilla.wire.message.SavedTopic;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/** The cut that a restore to a time has chosen. Its requests name the cut by its exact time, so they cannot mix two. Immutable. */
public record ChosenCut(KeptCut kept, RestoreRules rules) {
    /** Blocks. Throws {@link ApiException} if the store no longer has the cut. */
    static ChosenCut read(ObjectStore store, String clusterId, UUID backupId, long cutMs, RestoreRules rules)
            throws IOException {
        return new CutHistory(store, clusterId, backupId)
                .before(cutMs)
                .filter(kept -> kept.cut().takenMs() == cutMs)
                .map(kept -> new ChosenCut(kept, rules))
                .orElseThrow(() -> refusal("The object store has no cut of " + time(cutMs)
                        + ". A running cluster deletes its cuts after remote.storage.delete.delay.ms"));
    }

    SavedCut cut() {
        return kept.cut();
    }

    /** Throws {@link ApiException} for a topic that the cut lacks. */
    TopicCut topic(UUID topicId, String name) {
        if (!kept.topics().containsKey(topicId)) {
            throw refusal("Topic '%s' did not exist at the cut of %s".formatted(name, time(cut().takenMs())));
        }
        return TopicCut.of(cut(), topicId, definition(topicId), this);
    }

    /** The settings of one of the cut's topics. They were read after its marks, so only those tell its number of partitions. */
    SavedTopic definition(UUID topicId) {
        return Objects.requireNonNull(kept.topics().get(topicId));
    }

    int partitions(SavedCut.Topic topic) {
        return topic.covered()
                ? topic.partitions().size()
                : definition(topic.topicId()).partitions();
    }

    /** Whether an undo list that has forgotten records up to this time may lack some of the cut's. */
    boolean isAffectedBy(long forgottenMs) {
        return forgottenMs >= cut().takenMs() && rules.refusesForgottenRecords();
    }

    /** Throws {@link ApiException} if the cluster had mirrors, which a restore of all of it would lack. */
    public ChosenCut requireNoMirrors() {
        List<String> mirrors = kept.topics().values().stream()
                .filter(SavedTopic::mirror)
                .map(SavedTopic::name)
                .sorted()
                .toList();
        if (!mirrors.isEmpty()) {
            throw refusal("No cut covers mirrors, and the cluster had these: " + String.join(", ", mirrors)
                    + ". Restore from their source's backup");
        }
        return this;
    }

    /** Returns a cluster's newest state with the cut's topics. Old users and ACLs would revive revoked access. */
    public SavedCluster withTopics(SavedCluster newest) {
        List<SavedCluster.Topic> topics =
                cut().topics().stream().map(this::define).toList();
        return new SavedCluster(newest.savedMs(), newest.records(), topics, newest.offsetFolders(), newest.leftOut());
    }

    private SavedCluster.Topic define(SavedCut.Topic topic) {
        SavedTopic then = definition(topic.topicId());
        return SavedCluster.Topic.builder()
                .name(then.name())
                .topicId(topic.topicId())
                .partitions(partitions(topic))
                .replicationFactor(then.replicationFactor())
                .configs(then.configs().stream()
                        .map(config -> new SavedCluster.Config(config.name(), config.value()))
                        .toList())
                .saved(topic.covered())
                .lagsByChoice(then.lagsByChoice())
                .build();
    }

    /** The offsets of all groups at the cut, as if one coordinator had saved them. */
    public Folder offsets() {
        List<SavedOffsets.Offset> offsets = cut().offsets().stream()
                .map(each -> new SavedOffsets.Offset(
                        each.group(), each.topicId(), each.partition(), each.offset(), each.metadata(), 0, ""))
                .toList();
        return new Folder(
                "",
                false,
                SavedOffsets.builder().offsets(offsets).hasRewinds(true).build(),
                null);
    }

    static ApiException refusal(String message) {
        return new ApiException(ErrorCode.INVALID_REQUEST, message);
    }

    static Instant time(long epochMs) {
        return Instant.ofEpochMilli(epochMs);
    }
}
