package io.flotilla.broker.objectstore.cluster;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.OffsetFolders;
import io.flotilla.broker.security.acl.Acl;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.flotilla.wire.message.CheckRestoreRequest;
import io.flotilla.wire.message.CheckRestoreRequest.Topic;
import io.flotilla.wire.message.CheckRestoreResponse;
import io.flotilla.wire.message.ClusterRestoreRecord;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.SavedCluster;
import io.flotilla.wire.message.SavedOffsets;
import io.flotilla.wire.names.StateTopics;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Finds the topics that a restore would leave without their ACLs, and the applications that would lack their state or skip work. */
public final class RestoreCheck {
    private static final String OLD_OFFSETS =
            "groups may skip input whose output was lost, because release 0.4.0 or older saved their offsets;"
                    + " move them back a few minutes with `flotilla group seek`";

    private final CheckRestoreRequest request;
    private final MetadataImage image;
    private final boolean enforcesAcls;

    /** The topics that the restore would create. */
    private final List<Topic> absent;
    /** Their saved ids. */
    private final Set<UUID> created;

    public RestoreCheck(CheckRestoreRequest request, MetadataImage image, boolean enforcesAcls) {
        this.request = request;
        this.image = image;
        this.enforcesAcls = enforcesAcls;
        this.absent = request.topics().stream()
                .filter(topic -> !isRestored(topic.name(), topic.topicId()))
                .toList();
        this.created = absent.stream().map(Topic::topicId).collect(Collectors.toSet());
    }

    /** A restore's name in {@link MetadataImage#finishedRestores}. */
    public static String name(String clusterId, UUID backupId, boolean wholeCluster) {
        return (wholeCluster ? "cluster " : "topics ") + backupId + " " + clusterId;
    }

    /** Whether {@link #run} reads the saved offsets. */
    public boolean needsOffsets() {
        return !restoresOnlyOwnTopics() && !request.backupId().equals(Message.ZERO_UUID);
    }

    /** A topic that this cluster deleted has left its ACLs and its groups' other topics behind. */
    private boolean restoresOnlyOwnTopics() {
        return absent.stream().allMatch(topic -> image.isKept(topic.topicId()));
    }

    /**
     * Reads the saved state. Blocks.
     *
     * @param atTime gives the newest state the topics of the restore's time
     */
    public CheckRestoreResponse run(
            ObjectStore store, List<OffsetFolders.Folder> folders, UnaryOperator<SavedCluster> atTime)
            throws IOException {
        CheckRestoreResponse.Builder response = CheckRestoreResponse.builder()
                .finished(hasFinished(true) || hasFinished(request.wholeCluster()))
                .absent(absent.stream().map(Topic::name).toList());
        if (restoresOnlyOwnTopics()) {
            return response.build();
        } else if (request.backupId().equals(Message.ZERO_UUID)) {
            return response.withoutAcls(unknownAcls("releases up to 0.3.0 saved none"))
                    .skippedWork(List.of(OLD_OFFSETS))
                    .build();
        }
        try {
            SavedCluster saved = atTime.apply(new Backups(store).cluster(request.clusterId(), request.backupId()));
            return response.withoutAcls(withoutAcls(saved))
                    .withoutState(withoutState(saved, folders))
                    .skippedWork(skippedWork(saved, folders))
                    .build();
        } catch (CorruptObjectException e) {
            return response.withoutAcls(unknownAcls(String.valueOf(e.getMessage())))
                    .build();
        }
    }

    private boolean hasFinished(boolean wholeCluster) {
        return image.finishedRestores().contains(name(request.clusterId(), request.backupId(), wholeCluster));
    }

    private boolean isRestored(String name, UUID savedId) {
        TopicInfo topic = image.topic(name);
        ClusterRestoreRecord restore = topic == null ? null : image.restoreOf(topic.id());
        return restore != null && restore.sourceTopicId().equals(savedId);
    }

    private List<String> unknownAcls(String why) {
        return enforcesAcls ? List.of("the saved ACLs cannot be read: " + why) : List.of();
    }

    private List<String> withoutAcls(SavedCluster saved) {
        Set<String> findings = new LinkedHashSet<>();
        List<Acl> lost = ClusterState.decode(saved, why -> findings.addAll(unknownAcls(why))).acls().all().stream()
                .filter(acl -> acl.pattern().type() == ResourceType.TOPIC)
                .filter(acl -> !enforcesAcls
                        || (!request.wholeCluster() && !image.acls().all().contains(acl)))
                .toList();
        for (Topic topic : absent) {
            lost.stream()
                    .filter(acl -> acl.pattern().covers(topic.name()))
                    .findFirst()
                    .ifPresent(acl -> findings.add("topic " + topic.name() + " had ACLs, and this cluster "
                            + (enforcesAcls ? "lacks " + acl.describe() : "has no authorizer.class.name")));
        }
        return List.copyOf(findings);
    }

    private List<String> withoutState(SavedCluster saved, List<OffsetFolders.Folder> folders) {
        Set<String> groups = new HashSet<>();
        Set<String> returning = new HashSet<>();
        folders.stream().flatMap(folder -> folder.saved().offsets().stream()).forEach(offset -> {
            groups.add(offset.group());
            if (created.contains(offset.topicId())) {
                returning.add(offset.group());
            }
        });
        // Source connectors have no group with offsets.
        List<String> ofConnect = request.wholeCluster() || returning.stream().anyMatch(StateTopics::isConnectGroup)
                ? connectTopics(saved)
                : List.of();
        List<String> findings = new ArrayList<>();
        for (SavedCluster.Topic topic : saved.topics()) {
            if (!created.contains(topic.topicId()) && !isRestored(topic.name(), topic.topicId())) {
                Optional<String> owner = ofConnect.contains(topic.name())
                        ? Optional.of("Kafka Connect")
                        : StateTopics.streamsGroup(topic.name(), groups)
                                .filter(returning::contains)
                                .map("group "::concat);
                owner.ifPresent(name -> findings.add(name + " keeps state in topic " + topic.name()
                        + (topic.saved() ? ", which you can restore first" : ", whose records were not saved")));
            }
        }
        return findings;
    }

    private List<String> skippedWork(SavedCluster saved, List<OffsetFolders.Folder> folders) {
        List<SavedOffsets> returning = folders.stream()
                .map(OffsetFolders.Folder::saved)
                .filter(each -> each.offsets().stream()
                        .map(SavedOffsets.Offset::topicId)
                        .anyMatch(created::contains))
                .toList();
        List<String> findings = new ArrayList<>();
        if (!returning.stream().allMatch(SavedOffsets::hasRewinds)) {
            findings.add(OLD_OFFSETS);
        }
        for (SavedCluster.Topic topic : saved.topics()) {
            if (topic.lagsByChoice() && (created.contains(topic.topicId()) || !returning.isEmpty())) {
                findings.add("topic " + topic.name()
                        + " delayed or stopped its uploads, and the groups that wrote to it will not repeat its lost records;"
                        + " move them back with `flotilla group seek`");
            }
        }
        return findings;
    }

    private static List<String> connectTopics(SavedCluster saved) {
        return StateTopics.ofConnect(
                saved.topics().stream().map(SavedCluster.Topic::name).toList());
    }
}
