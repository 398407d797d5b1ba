package io.flotilla.broker.balance.plan;

import static io.flotilla.broker.balance.plan.Layout.NONE;

import io.flotilla.broker.balance.plan.Layout.Topic;
import io.flotilla.broker.balance.plan.Plan.Reason;

/** The goals that even out replicas: their number per broker, their bytes, and their number per topic and broker. */
final class ReplicaGoals {
    private static final int COUNT_PERCENT = 5;
    private static final int BYTES_PERCENT = 20;
    /** Retention changes a partition's size by a segment at a time. */
    private static final long MIN_BYTES_TOLERANCE = 1L << 30;

    private static final int TOPIC_PERCENT = 25;
    private static final int MIN_TOPIC_TOLERANCE = 2;

    /** The first steps of a plan, which are carried out next, compare all candidates; later ones compare a sample. */
    private static final int THOROUGH_STEPS = 1_000;

    private static final int SAMPLE = 64;

    private final Layout layout;
    /** By broker, where in its partitions the next search starts, so that samples cover all of them. */
    private final int[] cursors;

    private final boolean sparesLeaders;

    /** @param sparesLeaders whether followers move first to even out the counts */
    ReplicaGoals(Layout layout, boolean sparesLeaders) {
        this.layout = layout;
        this.sparesLeaders = sparesLeaders;
        this.cursors = new int[layout.brokers()];
    }

    void evenCounts() {
        new Leveler(layout, layout::count, COUNT_PERCENT, 1).level(this::moveOne);
    }

    void evenBytes() {
        bytes().levelBySwaps(
                        layout::size,
                        this::mayMove,
                        (partition, from, to) -> layout.move(partition, from, to, Reason.BYTES));
    }

    void spreadTopics() {
        Leveler bytes = bytes();
        for (Topic topic : layout.topics()) {
            if (topic.end - topic.first > MIN_TOPIC_TOLERANCE) {
                new Leveler(layout, broker -> topic.replicas[broker], TOPIC_PERCENT, MIN_TOPIC_TOLERANCE)
                        .level((heavy, light) -> swapFollowers(topic, heavy, light, bytes));
            }
        }
    }

    private Leveler bytes() {
        return new Leveler(layout, layout::bytes, BYTES_PERCENT, MIN_BYTES_TOLERANCE);
    }

    /** Moves the replica that best serves the later goals too: from the most uneven topic, and of the size that evens out bytes. */
    private boolean moveOne(int from, int to) {
        int count = layout.count(from);
        long idealSize = (layout.bytes(from) - layout.bytes(to)) / (count - layout.count(to));
        int candidates = layout.steps() < THOROUGH_STEPS ? count : SAMPLE;
        int best = NONE;
        for (int i = 0; i < count && candidates > 0; i++) {
            int partition = next(from);
            if (mayMove(partition, from, to)) {
                candidates--;
                if (best == NONE || isBetter(partition, best, from, to, idealSize)) {
                    best = partition;
                }
            }
        }
        if (best != NONE) {
            layout.move(best, from, to, Reason.REPLICA_COUNT);
        }
        return best != NONE;
    }

    private boolean isBetter(int a, int b, int from, int to, long idealSize) {
        int order = sparesLeaders ? Boolean.compare(layout.preferred(b) == from, layout.preferred(a) == from) : 0;
        order = order != 0 ? order : topicGap(a, from, to) - topicGap(b, from, to);
        return order != 0 ? order > 0 : Math.abs(layout.size(a) - idealSize) < Math.abs(layout.size(b) - idealSize);
    }

    /** Exchanges a follower of the topic for one of a topic that is uneven the other way; counts and leaders stay as they are. */
    private boolean swapFollowers(Topic topic, int heavy, int light, Leveler bytes) {
        int out = topic.first;
        while (out < topic.end && !(layout.holds(heavy, out) && mayMoveFollower(out, heavy, light))) {
            out++;
        }
        for (int i = 0; out < topic.end && i < layout.count(light); i++) {
            int back = next(light);
            if (topicGap(back, light, heavy) > 0
                    && mayMoveFollower(back, light, heavy)
                    && bytes.tolerates(heavy, light, layout.size(out) - layout.size(back))) {
                layout.move(out, heavy, light, Reason.TOPIC_SPREAD);
                layout.move(back, light, heavy, Reason.TOPIC_SPREAD);
                return true;
            }
        }
        return false;
    }

    private int next(int broker) {
        cursors[broker] = (cursors[broker] + 1) % layout.count(broker);
        return layout.hosted(broker, cursors[broker]);
    }

    private int topicGap(int partition, int from, int to) {
        return layout.topic(partition).replicas[from] - layout.topic(partition).replicas[to];
    }

    private boolean mayMoveFollower(int partition, int from, int to) {
        return layout.preferred(partition) != from && mayMove(partition, from, to);
    }

    private boolean mayMove(int partition, int from, int to) {
        return !layout.holds(to, partition)
                && layout.isSettled(partition)
                && layout.keepsRacks(partition, from, to)
                && layout.keepsLeaderRack(partition, from, to)
                && layout.space().fitsWithMargin(to, layout.size(partition));
    }
}
