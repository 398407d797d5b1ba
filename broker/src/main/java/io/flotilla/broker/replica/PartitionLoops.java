package io.flotilla.broker.replica;

import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicLoops;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/** The event loop of each partition in this broker's metadata. The metadata's loop changes it, and any thread may read it. */
@NullMarked
public final class PartitionLoops {
    /** The loop of a partition that the metadata does not have yet, or any more. */
    static final int UNKNOWN = -1;

    private final int loops;
    private final Map<UUID, TopicLoops> topics = new ConcurrentHashMap<>();

    public PartitionLoops(int loops) {
        this.loops = loops;
    }

    /** Gives a topic's new partitions their loops, which they keep until {@link #remove}. Call it before their replicas open. */
    public void add(TopicInfo topic) {
        topics.compute(
                topic.id(), (id, known) -> known == null ? TopicLoops.of(topic, loops) : known.extendedTo(topic));
    }

    /** Forgets a topic whose replicas are closed or closing. */
    public void remove(UUID topicId) {
        topics.remove(topicId);
    }

    /** The index of a partition's loop, or {@link #UNKNOWN}. Partition 0 needs no metadata, so the metadata log has a loop too. */
    int indexOf(UUID topicId, int partition) {
        int first = TopicLoops.firstLoop(topicId, loops);
        if (partition == 0 || loops == 1) {
            return first;
        }
        TopicLoops topic = topics.get(topicId);
        if (topic == null || partition < 0 || partition >= topic.partitions()) {
            return UNKNOWN;
        }
        return topic.loopOf(first, partition);
    }
}
