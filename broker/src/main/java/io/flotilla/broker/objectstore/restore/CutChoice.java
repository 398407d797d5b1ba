package io.flotilla.broker.objectstore.restore;

import static io.flotilla.broker.objectstore.restore.ChosenCut.refusal;
import static io.flotilla.broker.objectstore.restore.ChosenCut.time;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.objectstore.backup.CutHistory;
import io.flotilla.broker.objectstore.backup.KeptCut;
import io.flotilla.broker.replica.RestoreRules;
import io.flotilla.broker.request.ApiException;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.DescribeCutRequest;
import io.flotilla.wire.message.DescribeCutResponse;
import io.flotilla.wire.message.DescribeCutResponse.Offset;
import io.flotilla.wire.message.DescribeCutResponse.Topic;
import io.flotilla.wire.message.SavedCut;
import io.flotilla.wire.message.SavedTopic;
import io.flotilla.wire.names.StateTopics;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;

/**
 * Answers one DescribeCut: chooses the cut for a time, and shows as much of it as the sender may see.
 *
 * @param image of this cluster
 * @param nowMs in milliseconds since the epoch
 */
public record CutChoice(MetadataImage image, RestoreRights rights, DescribeCutRequest request, long nowMs) {
    /** Throws {@link ApiException} for a request that this sender may not send, or that this cluster cannot serve yet. */
    public void check() {
        rights.requireAdministratorUnless(isOwn());
        request.groups().forEach(rights::requireDescribeGroup);
        requireFormat(image);
    }

    /** An older broker would skip the cut's time in a request, and restore the newest records. */
    static void requireFormat(MetadataImage image) {
        if (!image.features().allows(FormatGate.CUT_HISTORY)) {
            throw refusal("A restore to a time needs format version " + FormatGate.CUT_HISTORY.since()
                    + ". Finish the upgrade of this cluster first");
        }
    }

    private boolean isOwn() {
        return request.clusterId().isEmpty()
                || (request.clusterId().equals(image.clusterId())
                        && request.backupId().equals(image.backupId()));
    }

    /** Blocks. Throws {@link ApiException} if no cut fits. */
    public DescribeCutResponse read(ObjectStore store, RestoreRules rules) throws IOException {
        String clusterId = isOwn() ? image.clusterId() : request.clusterId();
        UUID backupId = isOwn() ? image.backupId() : request.backupId();
        CutHistory history = new CutHistory(store, clusterId, backupId);
        KeptCut kept = history.before(request.untilMs()).orElse(null);
        if (kept == null) {
            throw withoutCut(history.oldest());
        }
        SavedCut cut = kept.cut();
        boolean isOld = request.untilMs() > cut.freshUntilMs();
        if (isOld && !request.acceptOld()) {
            throw new ApiException(
                    ErrorCode.POLICY_VIOLATION,
                    "The last cut before %s is from %s. To give up what lies between them, add --at-cut"
                            .formatted(time(request.untilMs()), time(cut.takenMs())));
        }
        request.groups().forEach(group -> requireWholeApplication(kept, group));
        List<Topic> topics = topics(new ChosenCut(kept, rules));
        return DescribeCutResponse.builder()
                .clusterId(clusterId)
                .backupId(backupId)
                .cutMs(cut.takenMs())
                .old(isOld)
                .topics(topics)
                .offsets(offsets(cut))
                .warnings(warnings(cut))
                .build();
    }

    private ApiException withoutCut(OptionalLong oldestMs) {
        return refusal(
                oldestMs.isPresent()
                        ? "The object store has no cut from before %s. Its oldest is from %s"
                                .formatted(time(request.untilMs()), time(oldestMs.getAsLong()))
                        : "The object store has no earlier cuts of this backup. A cluster keeps them from format version "
                                + FormatGate.CUT_HISTORY.since()
                                + " on, while it saves topics and remote.storage.delete.delay.ms is above 0");
    }

    /** Without one of its inputs or state topics, a restored application would compute wrong results. */
    private void requireWholeApplication(KeptCut kept, String group) {
        Set<String> owners = new HashSet<>(Set.of(group));
        Set<UUID> inputs = new HashSet<>();
        for (SavedCut.Offset offset : kept.cut().offsets()) {
            owners.add(offset.group());
            if (offset.group().equals(group)) {
                inputs.add(offset.topicId());
            }
        }
        kept.topics().forEach((id, topic) -> {
            if (inputs.contains(id)
                    || StateTopics.streamsGroup(topic.name(), owners).equals(Optional.of(group))) {
                rights.requireDescribe(
                        topic.name(),
                        "Group '%s' had inputs or state topics that you may not describe. Ask an administrator for the rights, or to restore it"
                                .formatted(group));
            }
        });
    }

    private List<Topic> topics(ChosenCut chosen) {
        List<Topic> topics = new ArrayList<>();
        for (SavedCut.Topic topic : chosen.cut().topics()) {
            SavedTopic then = chosen.definition(topic.topicId());
            if (rights.mayDescribe(then.name())) {
                topics.add(new Topic(
                        then.name(),
                        topic.topicId(),
                        chosen.partitions(topic),
                        topic.covered(),
                        then.mirror(),
                        topic.partitions().stream()
                                .map(SavedCut.Partition::startOffset)
                                .toList(),
                        topic.partitions().stream()
                                .map(SavedCut.Partition::stableOffset)
                                .toList()));
            }
        }
        return topics;
    }

    private List<Offset> offsets(SavedCut cut) {
        Set<String> groups = Set.copyOf(request.groups());
        return cut.offsets().stream()
                .filter(each -> groups.contains(each.group()))
                .map(each -> new Offset(
                        each.group(), each.topicId(), each.partition(), each.offset(), each.metadata(), each.shared()))
                .toList();
    }

    private List<String> warnings(SavedCut cut) {
        List<String> warnings = new ArrayList<>();
        warnings.add("records that were deleted or erased after the cut return; erase them again");
        // Loans protect only this cluster's own objects.
        if (!isOwn() && cut.keptUntilMs() - nowMs < (cut.keptUntilMs() - cut.takenMs()) / 10) {
            warnings.add("if cluster %s still runs, it deletes this cut's objects from %s on; stop it first"
                    .formatted(request.clusterId(), time(cut.keptUntilMs())));
        }
        return warnings;
    }
}
