package io.flotilla.bench;

import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.Workload;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Which workloads each system runs. Workloads that a user names run everywhere. The standard plan saves time by
 * running each only where, and as often as, the report needs it.
 *
 * @param workloads in the order in which they run
 * @param references systems that the standard plan adds for one comparison each
 */
@NullMarked
record Plan(List<Workload> workloads, boolean standard, List<SystemUnderTest> references) {
    static final String STANDARD = "standard";

    private static final Set<Workload> BESIDE_KAFKA = EnumSet.of(
            Workload.STEADY_6K,
            Workload.CONSUME_1K,
            Workload.HIGHEST_RATE,
            Workload.SERVICES_50,
            Workload.TRANSACTIONS_16,
            Workload.SHARE_8,
            Workload.FAILOVER);
    private static final Set<Workload> BESIDE_THE_FLOOR = EnumSet.of(Workload.PRODUCE_1K, Workload.SPREAD_300);
    private static final Set<Workload> ALONE = EnumSet.of(Workload.VOLUME_16K);

    /** Slow, or nearly the same in every round. */
    private static final Set<Workload> ALONE_AND_ONCE =
            EnumSet.of(Workload.VOLUME_2K, Workload.LONG_LINE, Workload.ROUND_TRIPS, Workload.PARTITIONS_10K);

    static Plan of(List<Workload> workloads) {
        return new Plan(workloads, false, List.of());
    }

    static Plan standardWith(List<SystemUnderTest> named, List<SystemUnderTest> references) {
        Set<Workload> all = EnumSet.copyOf(BESIDE_KAFKA);
        if (named.contains(SystemUnderTest.BARE_DURABLE)) {
            all.addAll(BESIDE_THE_FLOOR);
        }
        all.addAll(ALONE);
        all.addAll(ALONE_AND_ONCE);
        return new Plan(List.copyOf(all), true, references);
    }

    /** Groups the workloads by the cluster that they run on. */
    List<List<Workload>> byCluster() {
        List<List<Workload>> groups = new ArrayList<>();
        for (Workload.Cluster kind : Workload.Cluster.values()) {
            List<Workload> own = workloads.stream()
                    .filter(workload -> workload.cluster() == kind)
                    .toList();
            if (kind.outlivesRounds() || kind == Workload.Cluster.SHARED) {
                groups.add(own);
            } else {
                own.forEach(workload -> groups.add(List.of(workload)));
            }
        }
        groups.removeIf(List::isEmpty);
        return groups;
    }

    boolean runs(Workload workload, Turn turn) {
        return workload.isFor(turn.system()) && (!standard || isNeeded(workload, turn));
    }

    private boolean isNeeded(Workload workload, Turn turn) {
        if (turn.round() > 1 && ALONE_AND_ONCE.contains(workload)) {
            return false;
        }
        if (references.contains(turn.system())) {
            return workload == Workload.PARTITIONS_10K;
        }
        return !turn.system().isKafka() || BESIDE_KAFKA.contains(workload);
    }

    /** The most GB that brokers hold at a time. */
    double mostGb(double scale) {
        double kept = 0;
        double most = 0;
        for (Workload workload : workloads) {
            most = Math.max(most, kept + workload.mostGb(scale));
            kept += workload.discardsRecords() ? 0 : workload.mostGb(scale);
        }
        return most;
    }
}
