package io.flotilla.broker.txn;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** A partition in a transaction. Kafka's formats name its topic, so a re-created topic takes the place of a deleted one. */
public record TxnPartition(String topic, int index) implements Comparable<TxnPartition> {
    @Override
    public int compareTo(TxnPartition other) {
        int byTopic = topic.compareTo(other.topic);
        return byTopic != 0 ? byTopic : Integer.compare(index, other.index);
    }

    /** Returns the partition's id, or null if the image lacks it. */
    public @Nullable PartitionId idIn(MetadataImage image) {
        TopicInfo info = image.topic(topic);
        return info != null && info.hasPartition(index) ? new PartitionId(info.id(), index) : null;
    }

    /** Groups partitions into the topic elements of a message, keeping their order within each topic. */
    public static <T> List<T> byTopic(
            Collection<TxnPartition> partitions, BiFunction<String, List<Integer>, T> element) {
        Map<String, List<Integer>> topics = new LinkedHashMap<>();
        for (TxnPartition partition : partitions) {
            topics.computeIfAbsent(partition.topic, name -> new ArrayList<>()).add(partition.index);
        }
        List<T> elements = new ArrayList<>(topics.size());
        topics.forEach((name, indexes) -> elements.add(element.apply(name, indexes)));
        return elements;
    }

    @Override
    public String toString() {
        return topic + "-" + index;
    }
}
