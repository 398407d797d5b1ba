package io.flotilla.broker.lifecycle;

import io.flotilla.broker.config.TopicConfig;
import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.MirrorTopic;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** The topics as the last image of the metadata had them, with their settings here. Changed on one loop, looked at by any thread. */
final class WantedTopics {
    /** A topic and the settings that it has on this broker; {@code mirror} is null if it never was one. */
    record Wanted(TopicInfo topic, TopicConfig config, MirrorTopic mirror) {
        Assignment assignment(PartitionId id) {
            return topic.assignments().get(id.partition());
        }
    }

    private final Map<UUID, Wanted> topics = new ConcurrentHashMap<>();

    /** Forgets what an image does not have any more. */
    void keepOnly(MetadataImage image) {
        topics.keySet().removeIf(id -> image.topic(id) == null);
    }

    /** Takes over a topic as it is now; whether that is another one than before. */
    boolean put(Wanted now) {
        // Compared once and not for each partition: it takes a look at all of them.
        return !now.equals(topics.put(now.topic().id(), now));
    }

    /** A partition's topic, or null. */
    Wanted of(PartitionId id) {
        return topics.get(id.topicId());
    }

    /** Where a partition is to be, or null if it is not known. */
    Assignment assignment(PartitionId id) {
        Wanted topic = of(id);
        return topic == null || id.partition() >= topic.topic().partitions() ? null : topic.assignment(id);
    }
}
