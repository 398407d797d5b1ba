package io.flotilla.broker.balance.plan;

import static io.flotilla.broker.balance.plan.Layout.NONE;

import io.flotilla.broker.balance.plan.Plan.Reason;

/** The goals that even out preferred leaders, by number and by traffic. They reorder replicas and copy nothing. */
final class LeaderGoals {
    private static final int COUNT_PERCENT = 5;
    private static final int TRAFFIC_PERCENT = 30;
    private static final long MIN_TRAFFIC_TOLERANCE = 1L << 20;

    private final Layout layout;

    LeaderGoals(Layout layout) {
        this.layout = layout;
    }

    void evenCounts() {
        new Leveler(layout, layout::leaders, COUNT_PERCENT, 1).level(this::passOne);
    }

    void evenTraffic() {
        new Leveler(layout, layout::traffic, TRAFFIC_PERCENT, MIN_TRAFFIC_TOLERANCE)
                .levelBySwaps(
                        layout::rate,
                        this::mayPass,
                        (partition, from, to) -> layout.prefer(partition, to, Reason.LEADER_TRAFFIC));
    }

    /** Passes a leadership of the topic whose leaders are most uneven between the two brokers. */
    private boolean passOne(int from, int to) {
        int best = NONE;
        for (int i = 0; i < layout.count(from); i++) {
            int partition = layout.hosted(from, i);
            if (mayPass(partition, from, to)
                    && (best == NONE || topicGap(partition, from, to) > topicGap(best, from, to))) {
                best = partition;
            }
        }
        if (best != NONE) {
            layout.prefer(best, to, Reason.LEADER_COUNT);
        }
        return best != NONE;
    }

    private int topicGap(int partition, int from, int to) {
        return layout.topic(partition).leaders[from] - layout.topic(partition).leaders[to];
    }

    private boolean mayPass(int partition, int from, int to) {
        return layout.holds(to, partition)
                && layout.preferred(partition) == from
                && layout.isSettled(partition)
                && layout.space().hasSpace(to)
                && keepsPreference(partition, from, to);
    }

    /** Undoes no step of {@link LeaderRackGoal}. */
    private boolean keepsPreference(int partition, int from, int to) {
        Layout.Topic topic = layout.topic(partition);
        return !topic.hasPreference() || (topic.rank(to) == topic.rank(from) && topicGap(partition, from, to) > 0);
    }
}
