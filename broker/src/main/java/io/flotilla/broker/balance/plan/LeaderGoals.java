package io.flotilla.broker.balance.plan;

import static io.flotilla.broker.balance.plan.Layout.NONE;

import io.flotilla.broker.balance.plan.Plan.Reason;

/** The goals that even out preferred leaders, by number and by traffic. They reorder replicas and copy nothing. */
final class LeaderGoals {
    private static final int COUNT_PERCENT = 5;
    private static final int LARGE_COUNT_PERCENT = 20;
    private static final int MIN_LARGE_COUNT_TOLERANCE = 2;
    private static final int TRAFFIC_PERCENT = 30;
    private static final long MIN_TRAFFIC_TOLERANCE = 1L << 20;

    private final Layout layout;

    LeaderGoals(Layout layout) {
        this.layout = layout;
    }

    void evenCounts() {
        new Leveler(layout, layout::leaders, COUNT_PERCENT, 1).level(this::passOne);
    }

    /** Like {@link #evenCounts}, with the wider tolerance that must be exceeded before the balancer starts by itself. */
    void narrowLargeCountGaps() {
        new Leveler(layout, layout::leaders, LARGE_COUNT_PERCENT, MIN_LARGE_COUNT_TOLERANCE).level(this::passOne);
    }

    void evenTraffic() {
        new Leveler(layout, layout::traffic, TRAFFIC_PERCENT, MIN_TRAFFIC_TOLERANCE)
                .levelBySwaps(
                        layout::rate,
                        // An idle internal partition would only be the counterweight of a swap.
                        (partition, from, to) -> mayPass(partition, from, to)
                                && (layout.rate(partition) > 0
                                        || !layout.partition(partition).internal()),
                        (partition, from, to) -> layout.prefer(partition, to, Reason.LEADER_TRAFFIC));
    }

    /** Passes the leadership that disturbs least, and among those one of the topic that is most uneven between the two brokers. */
    private boolean passOne(int from, int to) {
        int best = NONE;
        for (int i = 0; i < layout.count(from); i++) {
            int partition = layout.hosted(from, i);
            if (mayPass(partition, from, to) && (best == NONE || isBetter(partition, best, from, to))) {
                best = partition;
            }
        }
        if (best != NONE) {
            layout.prefer(best, to, Reason.LEADER_COUNT);
        }
        return best != NONE;
    }

    private boolean isBetter(int a, int b, int from, int to) {
        int order = Boolean.compare(
                layout.partition(a).internal(), layout.partition(b).internal());
        order = order != 0 ? order : Boolean.compare(layout.rate(a) > 0, layout.rate(b) > 0);
        order = order != 0 ? order : topicGap(b, from, to) - topicGap(a, from, to);
        return order != 0 ? order < 0 : layout.rate(a) < layout.rate(b);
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
