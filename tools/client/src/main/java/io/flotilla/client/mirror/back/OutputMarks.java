package io.flotilla.client.mirror.back;

import io.flotilla.client.TopicPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/**
 * Where the partitions ended here after some group offsets were read. All output of the work that those offsets cover lies below these
 * marks. For one thread.
 */
final class OutputMarks {
    private record Mark(UUID topicId, long shift, long highWatermark) {}

    private final Map<TopicPartition, Mark> marks = new HashMap<>();

    /** Marks the partitions that have no mark yet. A late mark only asks for more than is needed. */
    void add(Map<ReturnPartition, Long> highWatermarks) {
        highWatermarks.forEach((partition, end) ->
                marks.putIfAbsent(partition.id, new Mark(partition.topic.id(), partition.shift, end)));
    }

    /** Whether the partition may hold such output that Kafka lacks. A blocked one holds none if nothing has been written to it since. */
    boolean isMissing(ReturnPartition partition) {
        Mark mark = marks.get(partition.id);
        return !partition.isSkipped && (mark == null || partition.copiedTo() < mark.highWatermark());
    }

    /**
     * Whether the marks no longer tell. The topic was re-created, or Streams has purged records that Kafka never got, and their results may
     * lie above the marks.
     */
    boolean isOutdated(ReturnPartition partition) {
        Mark mark = marks.get(partition.id);
        return mark != null && (!mark.topicId().equals(partition.topic.id()) || mark.shift() != partition.shift);
    }
}
