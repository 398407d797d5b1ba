package io.flotilla.client.queues;

import io.flotilla.client.admin.BlockedQueue;
import io.flotilla.client.admin.KeptJobs;
import java.util.List;
import java.util.Objects;

/**
 * What has become of a share group's failed jobs.
 *
 * @param letters how many no redrive has sent
 * @param rejected how many of those are known to be rejected jobs
 * @param isLowerBound whether there may be more letters
 */
public record QueueStatus(List<BlockedQueue> blocked, long letters, long rejected, boolean isLowerBound) {
    public static final QueueStatus NONE = new QueueStatus(List.of(), 0, 0, false);

    /** Combines the brokers' report with a count that includes a named topic's letters. */
    public static QueueStatus of(String group, QueueReport report, DeadLetterCount counted) {
        List<KeptJobs> kept = report.kept(group);
        long reported = KeptJobs.total(kept);
        long read = Objects.requireNonNullElse(counted.total(), 0L);
        return new QueueStatus(
                report.blocked(group),
                Math.max(reported, read),
                KeptJobs.total(kept.stream().filter(KeptJobs::rejected).toList()),
                counted.isLowerBound() && read > reported);
    }
}
