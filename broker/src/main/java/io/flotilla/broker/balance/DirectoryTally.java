package io.flotilla.broker.balance;

import io.flotilla.broker.balance.plan.DirectoryLoad;
import io.flotilla.broker.balance.plan.PartitionLoad;
import io.flotilla.broker.model.PartitionId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Compares what a log directory reported with the target assignments, to find what moves will still add and take away. */
@NullMarked
final class DirectoryTally {
    private final Usage.Directory reported;
    private final Set<PartitionId> staying = new HashSet<>();
    private long stayingBytes;
    private long arrivingBytes;

    DirectoryTally(Usage.Directory reported) {
        this.reported = reported;
    }

    /** Counts a replica of the target assignment. If its broker has not reported it yet, it may arrive in any of the directories. */
    static void count(List<DirectoryTally> broker, Usage.Name name, PartitionLoad partition) {
        for (DirectoryTally tally : broker) {
            Long copied = tally.reported.futures().get(name);
            if (copied != null) {
                tally.arrivingBytes += Math.max(0, partition.bytes() - copied);
                return;
            }
        }
        for (DirectoryTally tally : broker) {
            Long bytes = tally.reported.replicas().get(name);
            if (bytes != null) {
                tally.staying.add(partition.id());
                tally.stayingBytes += bytes;
                tally.arrivingBytes += partition.bytes() - bytes;
                return;
            }
        }
        broker.forEach(tally -> tally.arrivingBytes += partition.bytes());
    }

    /** @param brokerCordoned whether the metadata shows the whole broker as cordoned, which may be newer than the report */
    DirectoryLoad load(long reserveBytes, boolean brokerCordoned) {
        long total = reported.totalBytes();
        long replicaBytes =
                reported.replicas().values().stream().mapToLong(Long::longValue).sum();
        return new DirectoryLoad(
                reported.path(),
                total,
                total - reported.freeBytes() + Math.min(reserveBytes, total),
                arrivingBytes,
                replicaBytes - stayingBytes,
                staying,
                reported.takesReplicas() && !brokerCordoned);
    }
}
