package io.flotilla.broker.balance.plan;

import static io.flotilla.broker.balance.plan.Layout.NONE;

import io.flotilla.broker.balance.plan.Plan.Reason;
import java.util.Comparator;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** The goals that move replicas from where they must not stay: brokers that leave, and crowded racks. */
final class Repairs {
    private final Layout layout;

    Repairs(Layout layout) {
        this.layout = layout;
    }

    /** Empties brokers that are gone, whose partitions lack a replica meanwhile, and then those that are being decommissioned. */
    void evacuate() {
        IntStream.range(0, layout.brokers())
                .filter(broker -> layout.broker(broker).isLeaving())
                .boxed()
                .sorted(Comparator.comparing(broker -> !layout.broker(broker).gone()))
                .forEach(this::evacuate);
    }

    private void evacuate(int from) {
        for (int partition : layout.hostedBy(from)) {
            if (layout.isOpen()) {
                replace(partition, from, layout.broker(from).gone(), true);
            }
        }
    }

    /**
     * Moves a replica off a broker that leaves. Returns its new broker, or {@link Layout#NONE}.
     *
     * @param obeysCeiling false only to measure how much space is missing
     */
    int replace(int partition, int from, boolean gone, boolean obeysCeiling) {
        // A replica in a shared rack is better than none, but a decommission can wait for the right rack.
        boolean mayShareRack = gone || !layout.hasRack(from) || layout.rackmates(partition, from, from) > 0;
        return !layout.partition(partition).hasLeader()
                ? NONE
                : moveToBest(
                        partition,
                        from,
                        gone ? Reason.BROKER_GONE : Reason.DECOMMISSION,
                        to -> (obeysCeiling
                                        ? layout.space().fits(to, layout.size(partition))
                                        : layout.space().takesReplicas(to))
                                && (mayShareRack || layout.rackmates(partition, to, from) == 0));
    }

    /** Moves replicas that share a rack to racks that have fewer of the partition. */
    void spreadOverRacks() {
        for (int partition = 0; partition < layout.partitions() && layout.isOpen(); partition++) {
            if (layout.isSettled(partition)) {
                spreadOverRacks(partition);
            }
        }
    }

    private void spreadOverRacks(int partition) {
        int[] replicas = layout.replicas(partition);
        // From the last, so that the preferred leader stays.
        for (int i = replicas.length - 1; i >= 0; i--) {
            int from = replicas[i];
            int mates = layout.rackmates(partition, from, from);
            if (mates > 0 && layout.hasRacks() && layout.broker(from).isAvailable()) {
                moveToBest(
                        partition,
                        from,
                        Reason.RACK,
                        to -> layout.hasRack(to)
                                && layout.rackmates(partition, to, from) < mates
                                && layout.space().fits(to, layout.size(partition)));
            }
        }
    }

    /** Returns the replica's new broker, or {@link Layout#NONE} if none is allowed. */
    int moveToBest(int partition, int from, Reason reason, IntPredicate allowed) {
        int best = NONE;
        for (int to : layout.available()) {
            if (!layout.holds(to, partition)
                    && allowed.test(to)
                    && (best == NONE || compare(partition, from, to, best) < 0)) {
                best = to;
            }
        }
        if (best != NONE) {
            layout.move(partition, from, best, reason);
        }
        return best;
    }

    /** Orders two destinations by the goals. */
    private int compare(int partition, int from, int a, int b) {
        long size = layout.size(partition);
        short[] ofTopic = layout.topic(partition).replicas;
        int order = layout.rackmates(partition, a, from) - layout.rackmates(partition, b, from);
        order = order != 0
                ? order
                : Boolean.compare(
                        layout.space().fitsWithMargin(b, size), layout.space().fitsWithMargin(a, size));
        order = order != 0
                ? order
                : Boolean.compare(
                        layout.keepsLeaderRack(partition, from, b), layout.keepsLeaderRack(partition, from, a));
        order = order != 0 ? order : layout.count(a) - layout.count(b);
        order = order != 0 ? order : ofTopic[a] - ofTopic[b];
        return order != 0 ? order : Long.compare(layout.bytes(a), layout.bytes(b));
    }
}
