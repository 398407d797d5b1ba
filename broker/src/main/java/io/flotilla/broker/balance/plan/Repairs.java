package io.flotilla.broker.balance.plan;

import static io.flotilla.broker.balance.plan.Layout.NONE;

import io.flotilla.broker.balance.plan.Plan.Reason;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** The goals that move replicas from where they must not stay: brokers that leave, crowded racks and full disks. */
final class Repairs {
    /** Replicas leave a broker whose disks are used beyond this share. */
    static final double FULL = 0.85;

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
        boolean gone = layout.broker(from).gone();
        for (int partition : hostedBy(from)) {
            if (layout.isOpen() && layout.partition(partition).hasLeader()) {
                // A replica in a shared rack is better than none, but a decommission can wait for the right rack.
                boolean mayShareRack = gone || layout.rackmates(partition, from, from) > 0;
                moveToBest(
                        partition,
                        from,
                        gone ? Reason.BROKER_GONE : Reason.DECOMMISSION,
                        to -> layout.usage(to, layout.size(partition)) <= 1
                                && (mayShareRack || layout.rackmates(partition, to, from) == 0));
            }
        }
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
                        to -> layout.rackmates(partition, to, from) < mates
                                && layout.usage(to, layout.size(partition)) <= 1);
            }
        }
    }

    /** Moves the largest replicas off full disks, as long as others have space. */
    void freeSpace() {
        for (int from : layout.available()) {
            if (layout.usage(from, 0) > FULL) {
                freeSpace(from);
            }
        }
    }

    private void freeSpace(int from) {
        List<Integer> largestFirst = hostedBy(from).stream()
                .filter(partition -> layout.size(partition) > 0
                        && layout.partition(partition)
                                .mayLeave(layout.broker(from).id()))
                .sorted(Comparator.comparingLong(partition -> -layout.size(partition)))
                .toList();
        for (int partition : largestFirst) {
            if (layout.isOpen() && layout.usage(from, 0) > FULL) {
                moveToBest(
                        partition,
                        from,
                        Reason.FREE_SPACE,
                        to -> layout.usage(to, layout.size(partition)) <= Layout.COMFORTABLE
                                && layout.keepsRacks(partition, from, to));
            }
        }
    }

    private List<Integer> hostedBy(int broker) {
        return IntStream.range(0, layout.count(broker))
                .mapToObj(index -> layout.hosted(broker, index))
                .toList();
    }

    private void moveToBest(int partition, int from, Reason reason, IntPredicate allowed) {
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
    }

    /** Orders two destinations by the goals. */
    private int compare(int partition, int from, int a, int b) {
        long size = layout.size(partition);
        short[] ofTopic = layout.topic(partition).replicas;
        int order = layout.rackmates(partition, a, from) - layout.rackmates(partition, b, from);
        order = order != 0
                ? order
                : Boolean.compare(
                        layout.usage(a, size) > Layout.COMFORTABLE, layout.usage(b, size) > Layout.COMFORTABLE);
        order = order != 0
                ? order
                : Boolean.compare(
                        layout.keepsLeaderRack(partition, from, b), layout.keepsLeaderRack(partition, from, a));
        order = order != 0 ? order : layout.count(a) - layout.count(b);
        order = order != 0 ? order : ofTopic[a] - ofTopic[b];
        return order != 0 ? order : Long.compare(layout.bytes(a), layout.bytes(b));
    }
}
