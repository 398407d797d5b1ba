package io.flotilla.broker.group.assignor;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.model.PartitionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class AssignorTest {
    private static final int SEEDS = 300;

    @ParameterizedTest
    @EnumSource
    void eachSubscribedPartitionGoesToOneSubscriber(Assignor assignor) {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            SortedMap<UUID, Integer> topics = topics(random);
            List<Subscriber> members = anyMembers(random, topics);
            Map<String, SortedSet<PartitionId>> targets = assignor.assign(members, topics);

            List<PartitionId> expected = topics.keySet().stream()
                    .filter(topic ->
                            members.stream().anyMatch(member -> member.topics().contains(topic)))
                    .flatMap(topic -> IntStream.range(0, topics.get(topic)).mapToObj(n -> new PartitionId(topic, n)))
                    .toList();
            assertThat(targets.values().stream().flatMap(Set::stream).sorted().toList())
                    .as("seed %d", seed)
                    .isEqualTo(expected);
            for (Subscriber member : members) {
                assertThat(targets.get(member.memberId()))
                        .allMatch(each -> member.topics().contains(each.topicId()));
            }
        }
    }

    @Test
    void uniformLeavesNoMoveThatWouldEvenTheLoadAndThenKeepsItsResult() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            SortedMap<UUID, Integer> topics = topics(random);
            List<Subscriber> members = anyMembers(random, topics);
            Map<String, SortedSet<PartitionId>> targets = Assignor.UNIFORM.assign(members, topics);

            for (Set<PartitionId> donor : targets.values()) {
                assertThat(members)
                        .as("seed %d", seed)
                        .noneMatch(receiver -> targets.get(receiver.memberId()).size() + 2 <= donor.size()
                                && donor.stream()
                                        .anyMatch(each -> receiver.topics().contains(each.topicId())));
            }
            assertThat(Assignor.UNIFORM.assign(after(members, targets), topics)).isEqualTo(targets);
        }
    }

    @Test
    void uniformMovesOnlyWhatAJoiningMemberGetsOrALeavingOneHad() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            SortedMap<UUID, Integer> topics = topics(random);
            List<Subscriber> members = equalMembers(2 + random.nextInt(8), topics);
            Map<String, SortedSet<PartitionId>> before =
                    Assignor.UNIFORM.assign(members.subList(1, members.size()), topics);
            Map<String, SortedSet<PartitionId>> joined = Assignor.UNIFORM.assign(after(members, before), topics);
            before.forEach((member, had) -> assertThat(had).containsAll(joined.get(member)));

            Assignor.UNIFORM
                    .assign(after(members.subList(0, members.size() - 1), joined), topics)
                    .forEach((member, has) -> assertThat(has).containsAll(joined.get(member)));
        }
    }

    @Test
    void rangeGivesTheSameNumbersOfEachTopicInTheOrderOfInstanceIds() {
        SortedMap<UUID, Integer> topics = new TreeMap<>(Map.of(new UUID(0, 1), 3, new UUID(0, 2), 3));
        List<Subscriber> members = List.of(
                new Subscriber("a", "second", topics.keySet(), Set.of()),
                new Subscriber("b", "first", topics.keySet(), Set.of()));
        Map<String, SortedSet<PartitionId>> targets = Assignor.RANGE.assign(members, topics);
        assertThat(targets.get("b")).extracting(PartitionId::partition).containsExactly(0, 1, 0, 1);
        assertThat(targets.get("a")).extracting(PartitionId::partition).containsExactly(2, 2);
    }

    @ParameterizedTest
    @EnumSource
    void oneMemberHandsTwoThousandPartitionsToTwoHundred(Assignor assignor) {
        SortedMap<UUID, Integer> topics = new TreeMap<>();
        IntStream.range(0, 10).forEach(topic -> topics.put(new UUID(0, topic), 200));
        List<Subscriber> members = equalMembers(200, topics);
        List<Subscriber> grown = after(members, assignor.assign(members.subList(0, 1), topics));
        assertThat(Assertions.assertTimeout(Duration.ofSeconds(5), () -> assignor.assign(grown, topics))
                        .values())
                .hasSize(200)
                .allMatch(target -> target.size() == 10);
    }

    private static SortedMap<UUID, Integer> topics(Random random) {
        SortedMap<UUID, Integer> topics = new TreeMap<>();
        IntStream.rangeClosed(0, random.nextInt(5)).forEach(n -> topics.put(new UUID(0, n), 1 + random.nextInt(12)));
        return topics;
    }

    /** Some subscribe to nothing; their previous targets overlap and name partitions that do not exist. */
    private static List<Subscriber> anyMembers(Random random, SortedMap<UUID, Integer> topics) {
        List<Subscriber> members = new ArrayList<>();
        for (int i = random.nextInt(8); i >= 0; i--) {
            Set<UUID> subscribed = new TreeSet<>(topics.keySet());
            subscribed.removeIf(topic -> random.nextBoolean());
            Set<PartitionId> previous = new TreeSet<>();
            for (int n = random.nextInt(30); n > 0; n--) {
                previous.add(new PartitionId(new UUID(0, random.nextInt(6)), random.nextInt(14)));
            }
            members.add(new Subscriber("m" + i, random.nextBoolean() ? "i" + i : null, subscribed, previous));
        }
        return members;
    }

    private static List<Subscriber> equalMembers(int count, SortedMap<UUID, Integer> topics) {
        return IntStream.range(0, count)
                .mapToObj(i -> new Subscriber("m" + i, null, topics.keySet(), Set.of()))
                .toList();
    }

    private static List<Subscriber> after(List<Subscriber> members, Map<String, SortedSet<PartitionId>> targets) {
        return members.stream()
                .map(member -> new Subscriber(
                        member.memberId(),
                        member.instanceId(),
                        member.topics(),
                        targets.getOrDefault(member.memberId(), new TreeSet<>())))
                .toList();
    }
}
