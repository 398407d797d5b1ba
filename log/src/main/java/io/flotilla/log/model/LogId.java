package io.flotilla.log.model;

import java.util.UUID;

/**
 * Which partition a log belongs to. The topic's name gives the directory its name, as in Kafka; the topic's id tells a topic
 * from an earlier one of the same name.
 */
public record LogId(String topic, UUID topicId, int partition) {
    /** The log of the cluster metadata. As in Kafka, it has the same id in every cluster, and no topic can have its name. */
    public static final LogId METADATA = new LogId("__cluster_metadata", new UUID(0, 1), 0);

    /** Name of the log's directory: {@code <topic>-<partition>}. */
    public String directoryName() {
        return topic + "-" + partition;
    }

    /** Key of this partition's Raft group in the {@link io.flotilla.log.meta.HardStateJournal}. */
    public GroupId group() {
        return new GroupId(topicId, partition);
    }
}
