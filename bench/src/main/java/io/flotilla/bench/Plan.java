package io.flotilla.bench;

import io.flotilla.bench.cluster.SystemUnderTest;
import io.flotilla.bench.load.Workload;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Which workloads each system runs in each round. Workloads that a user names run everywhere. The standard plan fits into an hour by
 * running each only where the report needs it.
 *
 * @param workloads in the order in which they run
 * @param references systems that the standard plan adds for one comparison each
 */
@NullMarked
record Plan(List<Workload> workloads, boolean standard, List<SystemUnderTest> references) {
    static final String STANDARD = "standard";

    private static final Set<Workload> ON_REQUEST = EnumSet.of(
            Workload.LATENCY_1K,
            Workload.END_TO_END,
            Workload.LAGGING_READERS,
            Workload.TRANSACTIONS_1,
            Workload.QUOTA,
            Workload.REBALANCE_200);

    /** Their ratios lie so near their targets that the machine's drift matters. */
    private static final Set<Workload> EVERY_ROUND =
            EnumSet.of(Workload.PRODUCE_1K, Workload.PRODUCE_LZ4, Workload.PRODUCE_ZSTD, Workload.SPREAD_300);

    private static final Set<Workload> AGAINST_THE_FLOOR = EnumSet.of(Workload.PRODUCE_1K, Workload.SPREAD_300);
    private static final Set<Workload> WITHOUT_KAFKA = EnumSet.of(Workload.PARTITIONS_10K, Workload.PARTITIONS_50K);

    static Plan of(List<Workload> workloads) {
        return new Plan(workloads, false, List.of());
    }

    static Plan standardWith(List<SystemUnderTest> references) {
        return new Plan(List.copyOf(EnumSet.complementOf(EnumSet.copyOf(ON_REQUEST))), true, references);
    }

    /** Returns the workloads of a system in a round, counted from 1. */
    List<Workload> workloads(SystemUnderTest system, int round) {
        return workloads.stream()
                .filter(workload -> workload.isFor(system) && (!standard || isNeeded(workload, system, round)))
                .toList();
    }

    private boolean isNeeded(Workload workload, SystemUnderTest system, int round) {
        if (round > 1 && !EVERY_ROUND.contains(workload)) {
            return false;
        }
        if (references.contains(system)) {
            return system.isStandIn() ? AGAINST_THE_FLOOR.contains(workload) : workload == Workload.LATENCY_CURVE;
        }
        return !system.isKafka() || !WITHOUT_KAFKA.contains(workload);
    }
}
