package io.flotilla.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.config.properties.LeaderPreference;
import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.BrokerInfo;
import io.flotilla.broker.metadata.ReplicaCounts;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicLoops;
import io.flotilla.broker.model.Identifiers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How evenly the partitions that {@link Placement} places lie on each broker's event loops. */
class LoopSpreadTest {
    private static final int MAX_BROKERS = 30;
    private static final int MAX_LOOPS = 16;

    private final SplittableRandom random = new SplittableRandom(1);

    /** Checks after each partition, and so every smaller topic too. The gaps of replicas are the widest that occur. */
    @Tag("ci")
    @ParameterizedTest(name = "{0} racks, {1} replicas")
    @CsvSource({"0, 1, 1", "0, 3, 10", "2, 3, 9", "3, 3, 12", "4, 2, 29"})
    void aTopicsLeadersDifferByOneAtMostBetweenLoops(int racks, int factor, int replicaGap) {
        for (int brokers = 3; brokers <= MAX_BROKERS; brokers++) {
            List<List<Integer>> placed = place(placement(brokers, racks), 6 * brokers * MAX_LOOPS, factor);
            for (int loops = 1; loops <= MAX_LOOPS; loops++) {
                Counts counts = new Counts(brokers, loops);
                counts.add(topic(Identifiers.random(random), placed));
                counts.assertGapsAtMost(1, replicaGap);
            }
        }
    }

    /** A topic has only one rotation for all its leaders, so only single partitions come out exactly even. */
    @Tag("ci")
    @ParameterizedTest(name = "{0} partitions each")
    @CsvSource({"1, 1, 6", "2, 3, 8", "3, 3, 11", "8, 6, 14"})
    void smallTopicsFillTheLoopsEvenly(int partitions, int leaderGap, int replicaGap) {
        for (int brokers = 3; brokers <= MAX_BROKERS; brokers++) {
            for (int loops = 1; loops <= MAX_LOOPS; loops++) {
                Placement placement = placement(brokers, 3);
                LoopLoads loads = new LoopLoads(loops, List.of());
                Counts counts = new Counts(brokers, loops);
                for (int total = 0; total < 4 * brokers * loops; total += partitions) {
                    counts.add(create(loads, place(placement, partitions, 3)));
                }
                counts.assertGapsAtMost(leaderGap, replicaGap);
            }
        }
    }

    @Test
    void aNewTopicTakesTheLoopOfADeletedOne() {
        List<List<Integer>> onOneBroker = List.of(List.of(0));
        List<TopicInfo> topics = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            topics.add(create(new LoopLoads(6, topics), onOneBroker));
        }
        for (int i = 0; i < 20; i++) {
            TopicInfo deleted = topics.remove(random.nextInt(topics.size()));
            TopicInfo created = create(new LoopLoads(6, topics), onOneBroker);
            topics.add(created);
            assertThat(loopsOf(created, 6)).isEqualTo(loopsOf(deleted, 6));
        }
    }

    @Test
    void addedPartitionsMoveNoOthersAndKeepTheLeadersEven() {
        List<List<Integer>> first = place(placement(3, 0), 20, 3);
        List<List<Integer>> all = new ArrayList<>(first);
        all.addAll(placement(6, 0).place(first, 100, 3, LeaderPreference.NONE));
        UUID id = Identifiers.random(random);

        assertThat(loopsOf(topic(id, all), 6)).startsWith(loopsOf(topic(id, first), 6));
        Counts counts = new Counts(6, 6);
        counts.add(topic(id, all));
        counts.assertGapsAtMost(1, 4);
    }

    @Test
    void aReassignmentChangesNoLoop() {
        TopicInfo before = topic(Identifiers.random(random), place(placement(3, 0), 72, 3));
        Assignment moved = before.assignments().get(0).next(List.of(2, 1, 7), List.of(), List.of(), List.of(), 1);

        assertThat(loopsOf(before.with(0, moved), 6)).isEqualTo(loopsOf(before, 6));
    }

    @Test
    void aRunningBrokerKeepsItsLoopsIfRecoveredMetadataListsOtherReplicas() {
        UUID id = Identifiers.random(random);
        TopicInfo before = topic(id, place(placement(3, 0), 72, 3));
        TopicLoops extended = TopicLoops.of(before, 6).extendedTo(topic(id, Collections.nCopies(80, List.of(0))));

        int first = TopicLoops.firstLoop(id, 6);
        assertThat(IntStream.range(0, 80)
                        .map(partition -> extended.loopOf(first, partition))
                        .toArray())
                .startsWith(loopsOf(before, 6));
    }

    /** Where the rule of 0.7.0 is even, a cluster in mid-upgrade hands no frames between loops. */
    @Test
    void threeBrokersWithFourLoopsAgreeWithEarlierReleases() {
        TopicInfo topic = topic(Identifiers.random(random), place(placement(3, 3), 100, 3));

        assertThat(loopsOf(topic, 4))
                .isEqualTo(IntStream.range(0, 100)
                        .map(partition -> Math.floorMod(topic.id().hashCode() + partition, 4))
                        .toArray());
    }

    /** Partitions by broker and loop, and the widest gaps that there ever were between two loops of one broker. */
    private static final class Counts {
        private final int loops;
        private final int[][] leaders;
        private final int[][] replicas;
        private int leaderGap;
        private int replicaGap;

        Counts(int brokers, int loops) {
            this.loops = loops;
            this.leaders = new int[brokers][loops];
            this.replicas = new int[brokers][loops];
        }

        void add(TopicInfo topic) {
            int[] loopOf = loopsOf(topic, loops);
            for (int partition = 0; partition < loopOf.length; partition++) {
                List<Integer> brokers = topic.replicas().get(partition);
                leaderGap = Math.max(leaderGap, gapAfterAdding(leaders[brokers.get(0)], loopOf[partition]));
                for (int broker : brokers) {
                    replicaGap = Math.max(replicaGap, gapAfterAdding(replicas[broker], loopOf[partition]));
                }
            }
        }

        void assertGapsAtMost(int ofLeaders, int ofReplicas) {
            String cluster = leaders.length + " brokers of " + loops + " loops";
            assertThat(leaderGap).as("leaders on " + cluster).isLessThanOrEqualTo(ofLeaders);
            assertThat(replicaGap).as("replicas on " + cluster).isLessThanOrEqualTo(ofReplicas);
        }

        private static int gapAfterAdding(int[] counts, int loop) {
            counts[loop]++;
            IntSummaryStatistics range = Arrays.stream(counts).summaryStatistics();
            return range.getMax() - range.getMin();
        }
    }

    private static int[] loopsOf(TopicInfo topic, int loops) {
        TopicLoops spread = TopicLoops.of(topic, loops);
        int first = TopicLoops.firstLoop(topic.id(), loops);
        return IntStream.range(0, topic.partitions())
                .map(partition -> spread.loopOf(first, partition))
                .toArray();
    }

    private TopicInfo create(LoopLoads loads, List<List<Integer>> placed) {
        return topic(loads.chooseId(placed, () -> Identifiers.random(random)), placed);
    }

    private static TopicInfo topic(UUID id, List<List<Integer>> placed) {
        return TopicInfo.made("t", id, placed, 0, Collections.emptySortedMap());
    }

    private static List<List<Integer>> place(Placement placement, int partitions, int factor) {
        return placement.place(List.of(), partitions, factor, LeaderPreference.NONE);
    }

    /** @param racks 0 for none */
    private static Placement placement(int brokers, int racks) {
        List<BrokerInfo> all = IntStream.range(0, brokers)
                .mapToObj(id -> new BrokerInfo(id, "host", 9092, racks == 0 ? null : "rack-" + id % racks))
                .toList();
        return new Placement(all, id -> true, new ReplicaCounts());
    }
}
