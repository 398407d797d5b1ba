package io.flotilla.broker.controller;

import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.TopicLoops;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Counts the partitions on each broker's event loops, to choose the ids of new topics. An id rotates its topic's
 * {@link TopicLoops}, so the right one puts a small topic on the emptiest loops. Assumes that all brokers have as many loops as
 * the controller; on the others, the rotation is as good as random. Made for one command.
 */
@NullMarked
final class LoopLoads {
    /** In a rotation's cost, one leader outweighs all replicas. */
    private static final long LEADER_WEIGHT = 1L << 32;

    private final int loops;

    // By broker, then by loop.
    private final Map<Integer, int[]> leaders = new HashMap<>();
    private final Map<Integer, int[]> replicas = new HashMap<>();

    LoopLoads(int loops, Iterable<TopicInfo> topics) {
        this.loops = loops;
        topics.forEach(topic -> add(topic.id(), TopicLoops.of(topic, loops), topic.targets()));
    }

    /**
     * Draws ids until one puts a new topic on the least loaded loops, and counts the topic in.
     *
     * @param partitions for each one its replicas, the preferred leader first
     * @param randomIds is asked once per loop on average, at most
     */
    UUID chooseId(List<List<Integer>> partitions, Supplier<UUID> randomIds) {
        TopicLoops spread = TopicLoops.of(partitions, loops);
        long[] costs = costsByFirstLoop(spread, partitions);
        long least = Arrays.stream(costs).min().orElseThrow();
        UUID id = randomIds.get();
        while (costs[TopicLoops.firstLoop(id, loops)] > least) {
            id = randomIds.get();
        }
        add(id, spread, partitions);
        return id;
    }

    /** The leaders that the topic's leaders would share their loops with, and then the replicas that its replicas would. */
    private long[] costsByFirstLoop(TopicLoops spread, List<List<Integer>> partitions) {
        long[] costs = new long[loops];
        for (int partition = 0; partition < partitions.size(); partition++) {
            List<Integer> brokers = partitions.get(partition);
            int[] led = of(leaders, brokers.get(0));
            for (int first = 0; first < loops; first++) {
                int loop = spread.loopOf(first, partition);
                costs[first] += LEADER_WEIGHT * led[loop];
                for (int broker : brokers) {
                    costs[first] += of(replicas, broker)[loop];
                }
            }
        }
        return costs;
    }

    private void add(UUID topicId, TopicLoops spread, List<List<Integer>> partitions) {
        int first = TopicLoops.firstLoop(topicId, loops);
        for (int partition = 0; partition < partitions.size(); partition++) {
            int loop = spread.loopOf(first, partition);
            List<Integer> brokers = partitions.get(partition);
            of(leaders, brokers.get(0))[loop]++;
            brokers.forEach(broker -> of(replicas, broker)[loop]++);
        }
    }

    private int[] of(Map<Integer, int[]> counts, int broker) {
        return counts.computeIfAbsent(broker, id -> new int[loops]);
    }
}
