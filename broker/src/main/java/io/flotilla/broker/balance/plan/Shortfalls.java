package io.flotilla.broker.balance.plan;

import static io.flotilla.broker.balance.plan.Layout.NONE;

import io.flotilla.broker.balance.plan.Plan.Reason;
import io.flotilla.broker.balance.plan.Shortfall.Gap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Tries out the loss of each broker, to find the repairs and decommissions that do not fit. Never call it on an event loop. */
@NullMarked
public final class Shortfalls {
    /** A partition with fewer replicas has no majority without one of them, so no repair can copy it. */
    private static final int MIN_REPAIRABLE_REPLICAS = 3;

    private final Layout layout;
    private final Repairs repairs;

    private Shortfalls(ClusterLoad cluster) {
        this.layout = new Layout(cluster, Planner.Scope.UNLIMITED);
        this.repairs = new Repairs(layout);
    }

    /**
     * By broker id, what is missing to empty a broker that leaves, or to repair the loss of any other one. Replicas that no broker
     * could take however much space it had do not count.
     */
    public static Map<Integer, Shortfall> of(ClusterLoad cluster) {
        return new Shortfalls(cluster).find();
    }

    private Map<Integer, Shortfall> find() {
        repairs.evacuate();
        Map<Integer, Shortfall> found = new TreeMap<>();
        for (int broker = 0; broker < layout.brokers(); broker++) {
            if (!fitsAnywhere(broker)) {
                Shortfall shortfall = without(broker);
                if (shortfall.bytes() > 0) {
                    found.put(layout.broker(broker).id(), shortfall);
                }
            }
        }
        return found;
    }

    private boolean fitsAnywhere(int from) {
        return Arrays.stream(layout.available())
                .allMatch(to -> to == from || layout.space().fits(to, layout.bytes(from)));
    }

    /** Moves what fits, moves the rest regardless of the ceiling, measures, and then takes all these moves back. */
    private Shortfall without(int from) {
        BrokerLoad broker = layout.broker(from);
        boolean lost = broker.gone() || !broker.isLeaving();
        Map<Integer, Integer> moved = new LinkedHashMap<>();
        List<Integer> left = new ArrayList<>();
        for (int partition : layout.hostedBy(from)) {
            if (!lost || layout.replicas(partition).length >= MIN_REPAIRABLE_REPLICAS) {
                int to = repairs.replace(partition, from, lost, true);
                if (to == NONE) {
                    left.add(partition);
                } else {
                    moved.put(partition, to);
                }
            }
        }
        List<Space.Directory> overfilled = new ArrayList<>();
        for (int partition : left) {
            int to = repairs.replace(partition, from, lost, false);
            if (to != NONE) {
                moved.put(partition, to);
                overfilled.add(layout.space().destination(partition, to));
            }
        }
        List<Gap> gaps = overfilled.stream()
                .distinct()
                .map(Space.Directory::gap)
                .sorted(Comparator.comparingLong(Gap::bytes).reversed())
                .toList();
        moved.forEach((partition, to) -> layout.move(partition, to, from, Reason.BROKER_GONE));
        return new Shortfall(overfilled.size(), gaps);
    }
}
