package io.flotilla.broker.group.membership;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.model.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Conversions between sets of partitions and the lists by topic that messages and records carry. */
public final class TopicPartitions {
    private TopicPartitions() {}

    /** Returns one element for each topic, in the order of the partitions. */
    public static <E> List<E> byTopic(Collection<PartitionId> partitions, BiFunction<UUID, List<Integer>, E> element) {
        Map<UUID, List<Integer>> topics = new LinkedHashMap<>();
        for (PartitionId partition : partitions) {
            topics.computeIfAbsent(partition.topicId(), id -> new ArrayList<>()).add(partition.partition());
        }
        List<E> elements = new ArrayList<>(topics.size());
        topics.forEach((id, numbers) -> elements.add(element.apply(id, numbers)));
        return elements;
    }

    /** Reverses {@link #byTopic}. */
    public static <E> SortedSet<PartitionId> flatten(
            List<E> topics, Function<E, UUID> topicId, Function<E, List<Integer>> numbers) {
        SortedSet<PartitionId> partitions = new TreeSet<>();
        for (E topic : topics) {
            numbers.apply(topic).forEach(number -> partitions.add(new PartitionId(topicId.apply(topic), number)));
        }
        return partitions;
    }

    /** Returns a hash that changes when one of the distinct topics is created, deleted, re-created or grown; 0 if none exists. */
    public static long hash(Collection<String> topics, MetadataImage image) {
        long sum = 0;
        for (String name : topics) {
            TopicInfo topic = image.topic(name);
            if (topic != null) {
                sum += mix(mix(mix(topic.id().getMostSignificantBits())
                                + topic.id().getLeastSignificantBits())
                        + topic.partitions());
            }
        }
        return sum;
    }

    private static long mix(long value) {
        long spread = (value ^ (value >>> 32)) * 0x9E3779B97F4A7C15L;
        return spread ^ (spread >>> 29);
    }
}
