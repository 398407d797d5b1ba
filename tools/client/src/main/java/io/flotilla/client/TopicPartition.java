package io.flotilla.client;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A partition of a topic, ordered by the topic's name and then by number. */
@NullMarked
public record TopicPartition(String topic, int partition) implements Comparable<TopicPartition> {
    private static final Comparator<TopicPartition> ORDER =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    public static Stream<TopicPartition> all(String topic, List<Integer> numbers) {
        return numbers.stream().map(number -> new TopicPartition(topic, number));
    }

    /** Nests partitions as requests do: one {@code T} for each topic, with one {@code P} for each of its partitions. */
    public static <T, P> List<T> nest(
            Collection<TopicPartition> partitions,
            Function<TopicPartition, P> toPartition,
            BiFunction<String, List<P>, T> toTopic) {
        SortedMap<String, List<P>> byTopic = partitions.stream()
                .collect(Collectors.groupingBy(
                        TopicPartition::topic, TreeMap::new, Collectors.mapping(toPartition, Collectors.toList())));
        return byTopic.entrySet().stream()
                .map(topic -> toTopic.apply(topic.getKey(), topic.getValue()))
                .toList();
    }

    @Override
    public int compareTo(TopicPartition other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return topic + "-" + partition;
    }
}
