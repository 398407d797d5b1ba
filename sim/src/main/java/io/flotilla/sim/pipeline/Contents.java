package io.flotilla.sim.pipeline;

import io.flotilla.check.Checker;
import io.flotilla.check.Event;
import io.flotilla.check.Event.ReplicaLog;
import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.check.Violation;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.workloads.FinalLogs;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.SimulationFailure;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What each replica of a cluster's application topics holds at one moment. */
public record Contents(List<ReplicaLog> logs) {

    private static final int PATIENCE_SECONDS = 30;

    /**
     * Lets time pass until the cluster is at rest, and reads it.
     *
     * @throws SimulationFailure if it does not come to rest, or two replicas differ
     */
    public static Contents read(SimWorld world, SimCluster cluster) {
        world.runUntil(() -> cluster.unsettled() == null, PATIENCE_SECONDS, () -> String.valueOf(cluster.unsettled()));
        History history = new History(() -> world.now() / SimWorld.MILLIS);
        FinalLogs reading = new FinalLogs(history, world, cluster, () -> cluster.unsettled() == null);
        reading.read();
        world.runUntil(reading::isDone, PATIENCE_SECONDS, () -> "the logs are still being read");
        List<Violation> differences = Checker.check(history).stream()
                .filter(violation -> violation.kind() == Violation.Kind.REPLICAS_DIFFER)
                .toList();
        if (!differences.isEmpty()) {
            throw new SimulationFailure(Violation.report(differences, 3), null);
        }
        return new Contents(history.entries().stream()
                .map(entry -> (ReplicaLog) entry.event())
                .filter(log -> !log.partition().topic().startsWith("__"))
                .toList());
    }

    /** Returns what a {@code read_committed} consumer gets from each partition's first replica, from its second, and so on. */
    public List<Map<Partition, List<Event.Read>>> views() {
        Map<Partition, List<ReplicaLog>> replicas = logs.stream().collect(Collectors.groupingBy(ReplicaLog::partition));
        int count = replicas.values().stream().mapToInt(List::size).max().orElseThrow();
        return IntStream.range(0, count)
                .mapToObj(i -> replicas.values().stream()
                        .map(all -> all.get(i % all.size()))
                        .collect(Collectors.toMap(ReplicaLog::partition, log -> committed(log, 0))))
                .toList();
    }

    /**
     * Checks that a copy has the same committed records, as far as trims and compaction have left them.
     *
     * @throws SimulationFailure if it has not
     */
    public void requireSameIn(Contents copy) {
        for (ReplicaLog theirs : copy.logs) {
            ReplicaLog ours = logs.stream()
                    .filter(log -> log.partition().equals(theirs.partition()))
                    .findFirst()
                    .orElseThrow();
            if (!comparable(ours, theirs.logStart()).equals(comparable(theirs, ours.logStart()))) {
                throw new SimulationFailure("the copy's " + theirs + " has other records than " + ours, null);
            }
        }
    }

    private static Object comparable(ReplicaLog log, long fromOffset) {
        return log.partition().equals(Pipeline.CHANGELOG)
                ? Accountant.balancesIn(committed(log, 0))
                : committed(log, fromOffset);
    }

    static List<Event.Read> committed(ReplicaLog log, long fromOffset) {
        return log.records().stream()
                .filter(record -> record.offset() >= fromOffset
                        && record.key() != null
                        && record.visibility() == Event.Visibility.VISIBLE)
                .map(record -> new Event.Read(record.offset(), Objects.requireNonNull(record.key())))
                .toList();
    }
}
