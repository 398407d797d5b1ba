package io.flotilla.broker.metadata;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * Assigns the partitions of one topic to event loops. In order, each takes a loop on which its preferred leader leads the fewest
 * of them, and among those the one on which its brokers have the fewest replicas. The topic's id rotates the result.
 *
 * <p>Only the replicas that a partition was created with count, and they never change. So brokers with equally many loops agree,
 * whenever they start, and frames between them need no hand-over to another loop. Immutable.
 */
@NullMarked
public final class TopicLoops {
    private final int loops;

    /** For each partition, how many loops after partition 0's it runs. */
    private final int[] distances;

    private TopicLoops(int loops, int[] distances) {
        this.loops = loops;
        this.distances = distances;
    }

    /** Assigns a topic's partitions to so many loops. */
    public static TopicLoops of(TopicInfo topic, int loops) {
        return of(
                topic.assignments().stream()
                        .map(one -> one.founding().replicas())
                        .toList(),
                loops);
    }

    /** Assigns partitions, given the brokers that each is created on, the preferred leader first. */
    public static TopicLoops of(List<List<Integer>> partitions, int loops) {
        Map<Integer, int[]> leaders = new HashMap<>();
        Map<Integer, int[]> replicas = new HashMap<>();
        int[] distances = new int[partitions.size()];
        for (int partition = 0; partition < distances.length; partition++) {
            List<Integer> brokers = partitions.get(partition);
            int[] led = leaders.computeIfAbsent(brokers.get(0), broker -> new int[loops]);
            int[][] hosted = new int[brokers.size()][];
            Arrays.setAll(hosted, i -> replicas.computeIfAbsent(brokers.get(i), broker -> new int[loops]));
            int loop = leastUsed(partition % loops, led, hosted);
            distances[partition] = loop;
            led[loop]++;
            for (int[] counts : hosted) {
                counts[loop]++;
            }
        }
        return new TopicLoops(loops, distances);
    }

    /** The index of the loop that runs a topic's partition 0, wherever its replicas are. */
    public static int firstLoop(UUID topicId, int loops) {
        return Math.floorMod(topicId.hashCode(), loops);
    }

    /** The index of a partition's loop, given the topic's {@link #firstLoop}. The partition must be below {@link #partitions}. */
    public int loopOf(int firstLoop, int partition) {
        return (firstLoop + distances[partition]) % loops;
    }

    public int partitions() {
        return distances.length;
    }

    /** Adds the topic's new partitions. The others keep their loops, even if recovered metadata lists other brokers for them. */
    public TopicLoops extendedTo(TopicInfo topic) {
        if (topic.partitions() <= partitions()) {
            return this;
        }
        int[] extended = of(topic, loops).distances;
        System.arraycopy(distances, 0, extended, 0, distances.length);
        return new TopicLoops(loops, extended);
    }

    /** Ties go to the first loop from {@code start} on.  */
    private static int leastUsed(int start, int[] led, int[][] hosted) {
        int best = start;
        for (int step = 1; step < led.length; step++) {
            int loop = (start + step) % led.length;
            if (led[loop] < led[best] || (led[loop] == led[best] && sum(hosted, loop) < sum(hosted, best))) {
                best = loop;
            }
        }
        return best;
    }

    private static int sum(int[][] hosted, int loop) {
        int sum = 0;
        for (int[] counts : hosted) {
            sum += counts[loop];
        }
        return sum;
    }
}
