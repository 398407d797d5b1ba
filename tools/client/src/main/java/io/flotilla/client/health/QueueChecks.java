package io.flotilla.client.health;

import io.flotilla.client.admin.BlockedQueue;
import io.flotilla.client.admin.ClusterState;
import io.flotilla.client.admin.KeptJobs;
import io.flotilla.client.health.Finding.Kind;
import io.flotilla.wire.text.Amounts;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The findings about share groups. Each kind has one, however many queues it concerns. */
@NullMarked
final class QueueChecks {
    private static final int MAX_NAMED = 3;

    private QueueChecks() {}

    /** Gives the cause of the first group's first partition. */
    static Stream<Finding> blocked(ClusterState cluster) {
        return blocked(cluster.blockedQueues());
    }

    static Stream<Finding> blocked(List<BlockedQueue> reported) {
        List<BlockedQueue> queues = reported.stream()
                .sorted(Comparator.comparing(BlockedQueue::group).thenComparing(BlockedQueue::partition))
                .toList();
        if (queues.isEmpty()) {
            return Stream.empty();
        }
        long groups = queues.stream().map(BlockedQueue::group).distinct().count();
        String first = queues.getFirst().group() + " " + queues.getFirst().cause();
        return PartitionChecks.about(
                Kind.QUEUE_BLOCKED,
                groups == 1
                        ? "Share group " + first
                        : Amounts.count(groups, "share group") + " are blocked. For example, " + first,
                queues.stream()
                        .map(queue -> queue.partition().toString())
                        .distinct()
                        .toList());
    }

    /** Names the groups with the most letters. */
    static Stream<Finding> failedJobs(ClusterState cluster) {
        return failedJobs(cluster.keptJobs());
    }

    static Stream<Finding> failedJobs(List<KeptJobs> reported) {
        List<KeptJobs> kept = KeptJobs.merge(reported);
        if (kept.isEmpty()) {
            return Stream.empty();
        }
        Map<String, Long> byGroup = kept.stream()
                .collect(Collectors.groupingBy(KeptJobs::group, TreeMap::new, Collectors.summingLong(KeptJobs::count)));
        String jobs = Amounts.count(KeptJobs.total(kept), "failed job");
        String message = byGroup.size() == 1
                ? "Share group " + kept.getFirst().group() + " keeps " + jobs
                : Amounts.count(byGroup.size(), "share group") + " keep " + jobs + ": " + largest(byGroup);
        String filters = kept.stream().anyMatch(KeptJobs::rejected)
                ? " If workers reject jobs as a filter, set their group's share.dead.letters.keep=exhausted."
                : "";
        return Stream.of(new Finding(Kind.JOBS_FAILED, message, List.of(), Kind.JOBS_FAILED.advice() + filters));
    }

    private static String largest(Map<String, Long> byGroup) {
        return byGroup.entrySet().stream()
                        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                        .limit(MAX_NAMED)
                        .map(group -> group.getKey() + " (" + Amounts.number(group.getValue()) + ")")
                        .collect(Collectors.joining(", "))
                + (byGroup.size() > MAX_NAMED ? " and " + Amounts.number(byGroup.size() - MAX_NAMED) + " more" : "");
    }
}
