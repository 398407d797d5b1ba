package io.flotilla.broker.group.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.model.PartitionId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SimpleAssignorTest {
    private final SortedMap<String, List<String>> subscriptions = new TreeMap<>();
    private final Map<String, Integer> topics = new TreeMap<>();
    private Map<String, SortedSet<PartitionId>> targets = Map.of();

    @Test
    void staysBalancedAndStableWhileMembersAndPartitionsChange() {
        Random random = new Random(1);
        for (int step = 0; step < 2_000; step++) {
            topics.put(random.nextBoolean() ? "a" : "b", 1 + random.nextInt(12));
            subscriptions.keySet().removeIf(member -> random.nextInt(8) == 0);
            random.ints(1 + random.nextInt(step % 100 < 50 ? 1 : 8), 0, 100)
                    .forEach(id -> subscriptions.put("m" + id, List.of("a", "b")));
            assign();

            int partitions = topics.values().stream().mapToInt(count -> count).sum();
            Map<PartitionId, Long> sharing = targets.values().stream()
                    .flatMap(Set::stream)
                    .collect(Collectors.groupingBy(id -> id, Collectors.counting()));
            assertThat(sharing).hasSize(partitions);
            assertThat(sharing.values()).containsOnly((long) Math.ceil((double) subscriptions.size() / partitions));
            List<Integer> sizes = subscriptions.keySet().stream()
                    .map(member -> targets.get(member).size())
                    .toList();
            assertThat(Collections.min(sizes)).isPositive().isGreaterThanOrEqualTo(Collections.max(sizes) - 1);
            Map<String, SortedSet<PartitionId>> before = targets;
            assertThat(assign()).isEqualTo(before);
        }
    }

    @Test
    void onlyWhatANewMemberGetsMoves() {
        topics.put("a", 12);
        List.of("x", "y", "z").forEach(member -> subscriptions.put(member, List.of("a")));
        Map<String, SortedSet<PartitionId>> before = assign();
        subscriptions.put("new", List.of("a"));
        assign();
        before.forEach(
                (member, share) -> assertThat(targets.get(member)).hasSize(3).isSubsetOf(share));
    }

    @Test
    void membersGetOnlyTopicsThatTheySubscribeToAndThatExist() {
        topics.putAll(Map.of("a", 1, "b", 2));
        subscriptions.putAll(
                Map.of("both", List.of("a", "b"), "one", List.of("a"), "missing", List.of("c"), "none", List.of()));
        assertThat(assign()).containsOnlyKeys("both", "one");
        assertThat(targets.get("one")).containsExactlyElementsOf(partitions("a"));
        assertThat(targets.get("both")).containsAll(partitions("a")).containsAll(partitions("b"));
    }

    private Map<String, SortedSet<PartitionId>> assign() {
        Map<String, SortedSet<PartitionId>> current = targets;
        targets = SimpleAssignor.assign(
                subscriptions, this::partitions, member -> current.getOrDefault(member, new TreeSet<>()));
        return targets;
    }

    private List<PartitionId> partitions(String topic) {
        return IntStream.range(0, topics.getOrDefault(topic, 0))
                .mapToObj(number -> new PartitionId(new UUID(1, topic.charAt(0)), number))
                .toList();
    }
}
