package io.flotilla.bench;

import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.Workload;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Which workloads each system runs. Workloads that a user names run everywhere. The standard plan saves time by
 * running each only where the report needs it.
 *
 * @param workloads in the order in which they run
 * @param references systems that the standard plan adds for one comparison each
 */
@NullMarked
record Plan(List<Workload> workloads, boolean standard, List<SystemUnderTest> references) {
    static final String STANDARD = "standard";

    private static final Set<Workload> BESIDE_KAFKA = EnumSet.of(
            Workload.STEADY_6K,
            Workload.LATENCY_FRACTIONS,
            Workload.CONSUME_1K,
            Workload.HIGHEST_RATE,
            Workload.IDLE_1000,
            Workload.FAILOVER,
            Workload.PARTITIONS_10K,
            Workload.TOPICS_3K);

    private static final Set<Workload> BESIDE_THE_FLOOR = EnumSet.of(Workload.PRODUCE_1K, Workload.SPREAD_300);
    private static final Set<Workload> ALONE = EnumSet.of(Workload.TOPICS_SERIES, Workload.PARTITIONS_100K);

    static Plan of(List<Workload> workloads) {
        return new Plan(workloads, false, List.of());
    }

    static Plan standardWith(List<SystemUnderTest> references) {
        Set<Workload> all = EnumSet.copyOf(BESIDE_KAFKA);
        all.addAll(BESIDE_THE_FLOOR);
        all.addAll(ALONE);
        return new Plan(List.copyOf(all), true, references);
    }

    int defaultRounds() {
        return standard ? 1 : 2;
    }

    boolean runs(Workload workload, SystemUnderTest system) {
        return workload.isFor(system) && (!standard || isNeeded(workload, system));
    }

    private boolean isNeeded(Workload workload, SystemUnderTest system) {
        if (references.contains(system)) {
            return system.isStandIn() ? BESIDE_THE_FLOOR.contains(workload) : workload == Workload.PARTITIONS_10K;
        }
        return !system.isKafka() || BESIDE_KAFKA.contains(workload);
    }

    /** The most GB that a cluster holds at a time. */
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
