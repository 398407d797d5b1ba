package io.flotilla.sim.combined;

import io.flotilla.check.Partition;
import io.flotilla.sim.workloads.share.QueueWorker;
import io.flotilla.sim.workloads.share.QueueWorker.Delivery;
import io.flotilla.sim.workloads.share.QueueWorker.Outcome;
import io.flotilla.sim.world.Excuse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Checks that a worker does each acknowledged job, at once or after a redrive, unless a trim or an unheld retention deletes it. A finished
 * job never returns, a job that failed is redriven once, and a job that a trim has erased is not redriven. All jobs are written after the
 * first worker has subscribed.
 */
final class JobAudit implements QueueWorker.Jobs {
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

    /** The jobs of which a redrive has deleted a letter. */
    private final Set<String> forgotten = new HashSet<>();

    /** Those that a later redrive has sent nonetheless, by their new keys. */
    private final Set<String> resent = new HashSet<>();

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

    /** A redrive sends a job from its letter. The offset is the job's, and not the letter's. */
    void redriving(String key, Partition partition, long offset) {
        if (offset < track(partition).hiddenBelow && !plan.namesLetterTopic()) {
            findings.excuse(Excuse.LETTER_OUTLIVES_TRIM);
        }
        if (forgotten.contains(key)) {
            resent.add(JobKind.redriven(key));
        }
    }

    /** A redrive deletes a letter of a job. */
    void deletingLetter(String key) {
        forgotten.add(key);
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
            findings.objectUnless(resent.contains(key), Excuse.REDRIVEN_TWICE, "job " + key + " was redriven twice");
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
        String dropped = "the queue has dropped job " + key + " at offset " + place.offset();
        if (expiredAt != null && plan.retention() != CombinedPlan.Retention.HELD) {
            if (expiredAt < plan.delayMs()) {
                undone.excuse(Excuse.DELAY_OUTLASTS_JOB);
            }
        } else if (plan.namesLetterTopic()) {
            undone.objectUnless(JobKind.of(key) == JobKind.LARGE_POISON, Excuse.OVERSIZED_LETTER, dropped);
        } else {
            undone.objectUnless(rejected.contains(key), Excuse.REJECTED_JOB, dropped);
        }
    }

    private Track track(Partition partition) {
        return Objects.requireNonNull(tracks.get(partition), partition::toString);
    }
}
