package io.flotilla.client.clustertest;

import io.flotilla.check.Violation.Kind;
import io.flotilla.check.live.Finding;
import io.flotilla.check.live.Outages.Outage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * What a run has seen so far, or in the end.
 *
 * @param start the time 0 of the outages
 * @param length how long it has written
 * @param acknowledged records, those of committed transactions included
 * @param outageCount may exceed the outages listed
 * @param unverified replicas that did not answer the final read, in partitions of which another replica did
 */
public record Verdict(
        Instant start,
        Duration length,
        long acknowledged,
        long committedTransactions,
        long abortedTransactions,
        List<Finding> findings,
        long outageCount,
        List<Outage> outages,
        List<String> unverified) {
    public boolean passed() {
        return findings.isEmpty();
    }

    /** Returns how many records show this violation. */
    public long records(Kind kind) {
        return findings.stream()
                .filter(finding -> finding.kind() == kind)
                .mapToLong(Finding::records)
                .sum();
    }
}
