package io.flotilla.sim.combined;

import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.share.QueueWorker;
import io.flotilla.sim.workloads.share.QueueWorker.Delivery;
import io.flotilla.sim.workloads.share.QueueWorker.Outcome;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Checks that a worker does each acknowledged job, at once or after a redrive, unless a trim deletes it. Retention may take only a job that
 * points to its record, or that nothing holds or delays. A finished job never returns, a job that failed is redriven once, and a job that a trim has erased is not redriven. All jobs are written after the
 * first worker has subscribed.
 */
final class JobAudit implements QueueWorker.Jobs {
    /** Retention waits this long for a worker to fetch a job whose delay has ended. */
    private static final long FETCH_MS = 60_000;

    private record Place(Partition partition, long offset) {}

    private static final class Track {
        long trimmedBelow;
        long erasedBelow;

        /** What was erased before the current redrive started. */
        long hiddenBelow;
    }

    private final CombinedPlan plan;
    private final Findings findings;
    private final Map<Partition, Track> tracks = new LinkedHashMap<>();
    private final Map<String, Place> written = new LinkedHashMap<>();

    /** By their first keys. */
    private final Set<String> done = new HashSet<>();

    private final Set<String> rejected = new HashSet<>();
    private final Set<Place> finished = new HashSet<>();

    /** The age at which retention deleted each job. */
    private final Map<Place, Long> expiredAtMs = new HashMap<>();

    /** Where each redriven job was first delivered. */
    private final Map<String, Place> redriven = new HashMap<>();

    JobAudit(CombinedPlan plan, Findings findings) {
        this.plan = plan;
        this.findings = findings;
    }

    /** The operator asks for a partition. */
    void creating(Partition partition) {
        tracks.put(partition, new Track());
    }

    void written(String key, Partition partition, long offset) {
        written.put(key, new Place(partition, offset));
    }

    /** The operator asks for a trim. */
    void trimming(Partition partition, long below) {
        track(partition).trimmedBelow = Math.max(track(partition).trimmedBelow, below);
    }

    /** A broker has confirmed the trim. */
    void erased(Partition partition, long below) {
        track(partition).erasedBelow = Math.max(track(partition).erasedBelow, below);
    }

    void expired(Partition partition, long offset, long ageMs) {
        expiredAtMs.put(new Place(partition, offset), ageMs);
    }

    void redriveStarted() {
        tracks.values().forEach(track -> track.hiddenBelow = track.erasedBelow);
    }

    /** A redrive sends a job from its letter in a built-in topic. The offset is the job's, and not the letter's. */
    void redrivingBuiltIn(String key, Partition partition, long offset) {
        if (offset < track(partition).hiddenBelow) {
            findings.object("a redrive finds the erased job " + key);
        }
        if (plan.namesLetterTopic()) {
            findings.reach(Reached.REDROVE_OVERSIZED_JOB);
        }
    }

    @Override
    public Outcome work(Delivery job) {
        Place place = new Place(job.partition(), job.offset());
        if (finished.contains(place)) {
            findings.object("the queue repeats the finished job " + job.key());
        }
        if (JobKind.isRedriven(job.key())) {
            returned(job.key(), place);
        }
        if (plan.delayMs() > CombinedPlan.RETENTION_MS
                && plan.expires(job.partition().topic())) {
            findings.reach(Reached.OUTLASTED_RETENTION);
        }
        Outcome outcome = JobKind.outcome(job);
        switch (outcome) {
            case ACCEPT -> done.add(JobKind.firstKey(job.key()));
            case REJECT -> rejected.add(job.key());
            case RELEASE -> {}
        }
        return outcome;
    }

    private void returned(String key, Place place) {
        if (!redriven.computeIfAbsent(key, _ -> place).equals(place)) {
            findings.object("job " + key + " was redriven twice");
        }
        switch (JobKind.of(key)) {
            case POISON, LARGE_POISON -> findings.reach(Reached.REDROVE_EXHAUSTED_JOB);
            case REJECTED -> findings.reach(Reached.REDROVE_REJECTED_JOB);
            case PLAIN, FAILS_ONCE -> {}
        }
    }

    @Override
    public void finished(Delivery job) {
        finished.add(new Place(job.partition(), job.offset()));
    }

    /** Judges the jobs that no worker has done so far. */
    Findings undone() {
        Findings undone = new Findings();
        written.forEach((key, place) -> {
            if (!done.contains(key) && place.offset() >= track(place.partition()).trimmedBelow) {
                judge(key, place, undone);
            }
        });
        return undone;
    }

    private void judge(String key, Place place, Findings undone) {
        Long expiredAt = expiredAtMs.get(place);
        boolean onlyPointedTo = rejected.contains(key) && !plan.namesLetterTopic();
        boolean expiredRightly = expiredAt != null
                && (onlyPointedTo
                        || (plan.retention() != CombinedPlan.Retention.HELD && expiredAt >= plan.delayMs() + FETCH_MS));
        if (!expiredRightly) {
            undone.object("the queue has dropped job " + key + " at offset " + place.offset()
                    + (expiredAt == null ? "" : ", which expired after " + expiredAt + " ms"));
        }
    }

    private Track track(Partition partition) {
        return Objects.requireNonNull(tracks.get(partition), partition::toString);
    }
}
