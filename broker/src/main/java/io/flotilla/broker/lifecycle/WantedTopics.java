package io.flotilla.broker.lifecycle;

import io.flotilla.broker.config.TopicConfig;
import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.mirror.MirrorTopic;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.PartitionLoops;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** The topics as the last image of the metadata had them, with their settings here. Changed on one loop, looked at by any thread. */
final class WantedTopics {
    /** A topic and the settings that it has on this broker; {@code mirror} is null if it never was one. */
    record Wanted(TopicInfo topic, TopicConfig config, MirrorTopic mirror) {
        Assignment assignment(PartitionId id) {
            return topic.assignments().get(id.partition());
        }

        boolean hasSettingsOf(Wanted other) {
            return config.equals(other.config) && Objects.equals(mirror, other.mirror);
        }
    }

    private final Map<UUID, Wanted> topics = new ConcurrentHashMap<>();

    /** Has the same topics. */
    private final PartitionLoops loops;

    WantedTopics(PartitionLoops loops) {
        this.loops = loops;
    }

    void remove(UUID topicId) {
        loops.remove(topicId);
        topics.remove(topicId);
    }

    /** Takes over a topic as it is now; returns it as it was, or null. */
    Wanted put(Wanted now) {
        loops.add(now.topic());
        return topics.put(now.topic().id(), now);
    }

    /** A topic, or null. */
    Wanted of(UUID topicId) {
        return topics.get(topicId);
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
