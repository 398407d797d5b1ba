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
 * @param references systems that the standard plan adds for a few workloads each
 */
@NullMarked
record Plan(List<Workload> workloads, boolean standard, List<SystemUnderTest> references) {
    static final String STANDARD = "standard";

    private static final Set<Workload> BESIDE_KAFKA = EnumSet.of(
            Workload.STEADY_6K,
            Workload.HIGHEST_RATE,
            Workload.SYNC_PRODUCER,
            Workload.FOLLOWER_READS,
            Workload.KEYED_50,
            Workload.REPLAY,
            Workload.REPLAY_KEYED,
            Workload.TRANSACTIONS_16,
            Workload.FAILOVER,
            Workload.STALLING_DISK);

    /** Also run with the other system's guarantee: Kafka with syncs, and Flotilla without. */
    private static final Set<Workload> AT_BOTH_GUARANTEES =
            EnumSet.of(Workload.STEADY_6K, Workload.HIGHEST_RATE, Workload.SYNC_PRODUCER);

    private static final Set<Workload> BESIDE_THE_FLOOR = EnumSet.of(Workload.PRODUCE_1K, Workload.SPREAD_300);

    /** The gap varies threefold from kill to kill. */
    private static final int KILLS = 10;

    static Plan of(List<Workload> workloads) {
        return new Plan(workloads, false, List.of());
    }

    static Plan standardWith(List<SystemUnderTest> named, List<SystemUnderTest> references) {
        Set<Workload> all = EnumSet.copyOf(BESIDE_KAFKA);
        if (named.contains(SystemUnderTest.BARE_DURABLE)) {
            all.addAll(BESIDE_THE_FLOOR);
        }
        if (references.contains(SystemUnderTest.FLOTILLA_OTHER)) {
            all.add(Workload.PARTITIONS_10K);
        }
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

    boolean runs(Workload workload, SystemUnderTest system) {
        return workload.isFor(system) && (!standard || isNeeded(workload, system));
    }

    private boolean isNeeded(Workload workload, SystemUnderTest system) {
        if (references.contains(system)) {
            return system == SystemUnderTest.FLOTILLA_OTHER
                    ? workload == Workload.PARTITIONS_10K
                    : AT_BOTH_GUARANTEES.contains(workload);
        }
        return !system.isKafka() || BESIDE_KAFKA.contains(workload);
    }

    /** How many rounds a workload gets when the user has asked for so many. */
    int rounds(Workload workload, int asked) {
        if (!standard || asked == 1) {
            return asked;
        }
        if (workload == Workload.FAILOVER) {
            return Math.max(KILLS, asked);
        }
        return workload == Workload.PARTITIONS_10K ? 1 : asked;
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
