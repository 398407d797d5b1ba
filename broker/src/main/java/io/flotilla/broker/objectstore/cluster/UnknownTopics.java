package io.flotilla.broker.objectstore.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.backup.Superseded;
import io.flotilla.broker.objectstore.write.BackupAlert;
import io.flotilla.log.meta.Ids;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.format.CorruptObjectException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Has the metadata leader report the saved topics that a superseded state lists and the metadata lacks, because they are newer than a
 * restored snapshot. No broker changes their objects. Runs on the metadata loop.
 */
final class UnknownTopics {
    private record Topic(UUID id, String name, long supersededMs) {}

    private final BackupContext context;
    private final StateTakeover takeover;

    /** As last read in {@link #term}. */
    private List<Topic> topics = List.of();

    private int term;
    private long nextReadMs;

    UnknownTopics(BackupContext context, StateTakeover takeover) {
        this.context = context;
        this.takeover = takeover;
    }

    /** Calls must not overlap. */
    CompletableFuture<Void> poll() {
        MetadataImage image = context.image();
        Revision revision = context.revision(image);
        if (revision == null) {
            topics = List.of();
            term = 0;
            return completedFuture(null);
        }
        boolean isDue =
                term != revision.term() || (!topics.isEmpty() && context.tier().elapsedMs() >= nextReadMs);
        if (!isDue || !takeover.isDone(Backups.clusterFolder(image.clusterId(), image.backupId()), revision.term())) {
            return completedFuture(null);
        }
        return context.call(store -> read(store, image)).thenAccept(found -> {
            topics = found;
            term = revision.term();
            nextReadMs = context.tier().elapsedMs() + context.tier().settings().sweepIntervalMs();
        });
    }

    private static List<Topic> read(ObjectStore store, MetadataImage image) throws IOException {
        Backups backups = new Backups(store);
        Map<UUID, Topic> listed = new LinkedHashMap<>();
        backups.supersededClusters(
                image.clusterId(),
                image.backupId(),
                (state, timeMs) -> state.topics().stream()
                        .filter(topic -> isUnknown(image, topic.topicId())
                                && !topic.name().equals(TopicNames.SCHEMAS))
                        .forEach(topic ->
                                listed.put(topic.topicId(), new Topic(topic.topicId(), topic.name(), timeMs))));
        List<Topic> saved = new ArrayList<>();
        for (Topic topic : listed.values()) {
            try {
                backups.topic(image.clusterId(), topic.id())
                        .filter(settings -> settings.deletedMs() == 0 && !settings.stopped())
                        .ifPresent(settings -> saved.add(topic));
            } catch (CorruptObjectException e) {
                // The restore names the corrupt object.
                saved.add(topic);
            }
        }
        return saved;
    }

    private static boolean isUnknown(MetadataImage image, UUID id) {
        return image.topic(id) == null && !image.isDeleted(id);
    }

    /** One for each topic that nobody has restored under its name. */
    List<BackupAlert> alerts() {
        if (topics.isEmpty()) {
            return List.of();
        }
        MetadataImage image = context.image();
        Set<UUID> restored = image.topics().stream()
                .map(topic -> image.restoreOf(topic.id()))
                .filter(Objects::nonNull)
                .map(restore -> restore.sourceTopicId())
                .collect(Collectors.toSet());
        return topics.stream()
                .filter(topic -> isUnknown(image, topic.id()) && !restored.contains(topic.id()))
                .map(topic -> new BackupAlert(BackupAlert.Kind.TOPIC_ONLY_IN_STORE, "", describe(topic, image)))
                .toList();
    }

    private static String describe(Topic topic, MetadataImage image) {
        String options = " --from=" + Ids.format(topic.id())
                + (image.topic(topic.name()) == null ? "" : " --as " + topic.name() + "-restored")
                + (topic.supersededMs() == Superseded.NONE
                        ? ""
                        : " --superseded-at " + Superseded.format(topic.supersededMs()));
        return "a restore or recovery has lost topic %s, and the object store keeps it until you delete %s."
                        .formatted(topic.name(), Origin.topicPrefix(image.clusterId(), topic.id()))
                + " To get it back, run `flotilla topic restore " + topic.name() + options + "`";
    }
}
