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

    /** Combines the brokers' report with the count of a named topic's letters. */
    public static QueueStatus of(String group, QueueReport report, DeadLetterCount named) {
        List<KeptJobs> kept = report.kept(group);
        return new QueueStatus(
                report.blocked(group),
                KeptJobs.total(kept) + Objects.requireNonNullElse(named.total(), 0L),
                KeptJobs.total(kept.stream().filter(KeptJobs::rejected).toList()),
                named.isLowerBound());
    }
}
