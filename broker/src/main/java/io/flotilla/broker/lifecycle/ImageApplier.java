package io.flotilla.broker.lifecycle;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.lifecycle.PartitionWalk.Visit;
import io.flotilla.broker.lifecycle.WantedTopics.Wanted;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the partitions that a metadata image concerns, and has their replicas follow it. It visits only the topics that changed, in a
 * {@link PartitionWalk}: first to remove replicas, then to open them, since a new topic may have a deleted one's name. Images that
 * arrive during a walk wait for its end, and only the newest is applied. Used on the metadata's loop only.
 */
@NullMarked
final class ImageApplier {
    /** The replicas of this broker. */
    interface Target {
        /** A walk begins. Returns whether it must visit the topics that did not change, too. */
        boolean begin(MetadataImage image);

        /** Partitions that could not be opened, and get another try with each image. */
        Collection<PartitionId> obstructed();

        /** Removes the replica, if there is one and the image does not want it. */
        void removeUnwanted(MetadataImage image, PartitionId id);

        /** Opens a wanted replica that is missing, or passes a change on to an open one. */
        void ensure(Wanted now, PartitionId id, boolean isChanged);

        void sliceEnded();

        void walkEnded();
    }

    private final int nodeId;
    private final EventLoop loop;
    private final Replicas.TopicSettings configs;
    private final WantedTopics wanted;
    private final Target target;
    /** Applied in full. */
    private MetadataImage applied = MetadataImage.EMPTY;

    private @Nullable PartitionWalk walk;
    /** Waits for the end of {@link #walk}. */
    private @Nullable MetadataImage next;

    private long visits;

    ImageApplier(int nodeId, EventLoop loop, Replicas.TopicSettings configs, WantedTopics wanted, Target target) {
        this.nodeId = nodeId;
        this.loop = loop;
        this.configs = configs;
        this.wanted = wanted;
        this.target = target;
    }

    /** A small change is applied when this returns. */
    void apply(MetadataImage image) {
        if (walk != null) {
            next = image;
            return;
        }
        boolean visitsAll = target.begin(image)
                || !image.clusterConfigs().equals(applied.clusterConfigs())
                || !image.brokerConfigs(nodeId).equals(applied.brokerConfigs(nodeId));
        Set<UUID> topics = new LinkedHashSet<>(image.topicsChangedSince(applied));
        if (visitsAll) {
            image.topics().forEach(topic -> topics.add(topic.id()));
        }
        target.obstructed().stream().map(PartitionId::topicId).sorted().forEach(topics::add);
        walk = new PartitionWalk(
                loop,
                List.copyOf(topics),
                List.of(topic -> removals(image, topic), topic -> openings(image, topic)),
                target::sliceEnded,
                () -> walked(image));
        walk.run();
    }

    /** Whether the replicas have yet to hear of something up to this offset that this broker's image has. */
    boolean isApplying(long offset) {
        return walk != null && applied.offset() < offset;
    }

    /** The partitions visited so far. */
    long visits() {
        return visits;
    }

    /** Applies nothing more of the images so far. */
    void cancel() {
        if (walk != null) {
            walk.cancel();
        }
        walk = null;
        next = null;
    }

    private Visit removals(MetadataImage image, UUID topicId) {
        Wanted before = wanted.of(topicId);
        if (before == null) {
            return Visit.NONE;
        }
        return new Visit(before.topic().partitions(), partition -> {
            visits++;
            target.removeUnwanted(image, new PartitionId(topicId, partition));
        });
    }

    private Visit openings(MetadataImage image, UUID topicId) {
        TopicInfo topic = image.topic(topicId);
        if (topic == null) {
            wanted.remove(topicId);
            return Visit.NONE;
        }
        Wanted now =
                new Wanted(topic, configs.apply(topic, image), image.mirrors().topic(topicId));
        Wanted before = wanted.put(now);
        boolean hasSameSettings = before != null && before.hasSettingsOf(now);
        return new Visit(topic.partitions(), partition -> {
            visits++;
            PartitionId id = new PartitionId(topicId, partition);
            if (now.assignment(id).isHostedBy(nodeId)) {
                boolean isSame = before != null
                        && hasSameSettings
                        && before.topic().hasPartition(partition)
                        && before.assignment(id).equals(now.assignment(id));
                target.ensure(now, id, !isSame);
            }
        });
    }

    private void walked(MetadataImage image) {
        applied = image;
        walk = null;
        target.walkEnded();
        MetadataImage waiting = next;
        next = null;
        if (waiting != null) {
            apply(waiting);
        }
    }
}
