package io.flotilla.sim.combined;

import io.flotilla.check.Partition;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Checks that only a trim or retention deletes the shop's acknowledged records. The other checks rely on that. */
final class Deletions {
    private final CombinedPlan plan;
    private final JobAudit jobs;
    private final Findings findings;

    /** By offset, when each record that still exists was sent. */
    private final Map<Partition, NavigableMap<Long, Long>> sentMs = new TreeMap<>();

    private final Map<Partition, Long> trimmedBelow = new TreeMap<>();

    Deletions(CombinedPlan plan, JobAudit jobs, Findings findings) {
        this.plan = plan;
        this.jobs = jobs;
        this.findings = findings;
    }

    void written(ShopWriter.Written record) {
        kept(record.partition()).put(record.offset(), record.sentMs());
    }

    /** The operator asks for a trim. */
    void trimming(Partition partition, long below) {
        trimmedBelow.merge(partition, below, Math::max);
    }

    /** Judges the records below a partition's log start. */
    void check(Partition partition, long logStart, long nowMs) {
        Map<Long, Long> deleted = kept(partition).headMap(logStart);
        deleted.forEach((offset, sent) -> {
            if (offset < trimmedBelow.getOrDefault(partition, 0L)) {
                findings.reach(Reached.TRIMMED);
            } else if (plan.expires(partition.topic()) && nowMs - sent >= CombinedPlan.RETENTION_MS) {
                findings.reach(Reached.EXPIRED);
                jobs.expired(partition, offset, nowMs - sent);
            } else {
                findings.object("%s has deleted offset %d after %d ms".formatted(partition, offset, nowMs - sent));
            }
        });
        deleted.clear();
    }

    private NavigableMap<Long, Long> kept(Partition partition) {
        return sentMs.computeIfAbsent(partition, _ -> new TreeMap<>());
    }
}
