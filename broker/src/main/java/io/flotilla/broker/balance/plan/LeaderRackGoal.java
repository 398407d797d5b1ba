package io.flotilla.broker.balance.plan;

import static io.flotilla.broker.balance.plan.Layout.NONE;

import io.flotilla.broker.balance.plan.Layout.Topic;
import io.flotilla.broker.balance.plan.Plan.Reason;

/**
 * The goal that puts preferred leaders into the racks that their topic asks for, and spreads them evenly there. It reorders replicas
 * and copies nothing. A broker that is down stays preferred, so outages change no assignment: {@link Transfers} falls back.
 */
final class LeaderRackGoal {
    private final Layout layout;

    LeaderRackGoal(Layout layout) {
        this.layout = layout;
    }

    void follow() {
        for (Topic topic : layout.topics()) {
            if (topic.hasPreference()) {
                for (int partition = topic.first; partition < topic.end && layout.isOpen(); partition++) {
                    preferBestRack(topic, partition);
                }
                for (int partition = topic.first; partition < topic.end && layout.isOpen(); partition++) {
                    spread(topic, partition);
                }
            }
        }
    }

    private void preferBestRack(Topic topic, int partition) {
        PartitionLoad load = layout.partition(partition);
        if (load.pinned() || load.moving() || !load.hasLeader()) {
            return;
        }
        int best = layout.preferred(partition);
        for (int broker : layout.replicas(partition)) {
            best = compare(topic, load, broker, best) < 0 ? broker : best;
        }
        if (topic.rank(best) < topic.rank(layout.preferred(partition))) {
            layout.prefer(partition, best, Reason.LEADER_RACK);
        }
    }

    /** Within a rank, the present leader comes first, which saves a transfer. */
    private int compare(Topic topic, PartitionLoad load, int a, int b) {
        int order = Integer.compare(topic.rank(a), topic.rank(b));
        order = order != 0 ? order : Boolean.compare(canLead(b, load), canLead(a, load));
        order = order != 0
                ? order
                : Boolean.compare(
                        layout.broker(b).id() == load.leader(), layout.broker(a).id() == load.leader());
        order = order != 0 ? order : topic.leaders[a] - topic.leaders[b];
        return order != 0 ? order : layout.leaders(a) - layout.leaders(b);
    }

    private void spread(Topic topic, int partition) {
        int from = layout.preferred(partition);
        int best = NONE;
        for (int to : layout.replicas(partition)) {
            if (topic.rank(to) == topic.rank(from)
                    && topic.leaders[from] - topic.leaders[to] > 1
                    && canLead(to, layout.partition(partition))
                    && (best == NONE || topic.leaders[to] < topic.leaders[best])) {
                best = to;
            }
        }
        if (best != NONE && layout.isSettled(partition)) {
            layout.prefer(partition, best, Reason.LEADER_RACK);
        }
    }

    private boolean canLead(int position, PartitionLoad load) {
        BrokerLoad broker = layout.broker(position);
        // A replica that this plan adds will be in sync when its move ends.
        boolean lags = load.replicas().contains(broker.id()) && !load.inSync().contains(broker.id());
        return broker.mayLead() && !lags && layout.space().hasSpace(position);
    }
}
