package io.flotilla.broker.tier;

import io.flotilla.log.remote.Manifest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Job}s of one partition for one term of its leader. They take turns, one at a time, and one that fails backs off
 * without holding up the others. Runs on the replica's loop.
 */
final class TieredPartition {
    private static final Logger LOG = LoggerFactory.getLogger(TieredPartition.class);

    /** What the partition adds to the broker's gauges. */
    record Gauges(long lagBytes, long lagMs, long storedBytes) {
        static final Gauges NONE = new Gauges(0, 0, 0);

        Gauges plus(Gauges other) {
            return new Gauges(lagBytes + other.lagBytes, Math.max(lagMs, other.lagMs), storedBytes + other.storedBytes);
        }
    }

    private static final class Turn {
        final Job job;
        long backoffMs;
        long notBeforeMs = Long.MIN_VALUE;

        Turn(Job job) {
            this.job = job;
        }
    }

    private final Leadership leader;
    private final TierServices services;
    private final Uploads uploads;

    /** The job that ran last is at the end. */
    private final Deque<Turn> turns = new ArrayDeque<>();

    private boolean busy;

    /** The manifest whose size {@link #storedBytes} is. */
    private Manifest measured = Manifest.EMPTY;

    private long storedBytes;
    private volatile Gauges gauges = Gauges.NONE;

    TieredPartition(Leadership leader, TierServices services) {
        this.leader = leader;
        this.services = services;
        this.uploads = new Uploads(leader, services);
        turns.add(new Turn(uploads));
        turns.add(new Turn(new ManifestBackup(leader, services)));
        turns.add(new Turn(new Expiry(leader, services.store())));
        turns.add(new Turn(new Sweep(leader, services)));
    }

    /** Any thread. */
    Leadership leader() {
        return leader;
    }

    /** As of the last poll. Any thread. */
    Gauges gauges() {
        return gauges;
    }

    /** Starts the next job that is due, unless one is running. */
    void poll() {
        if (!leader.isCurrent()) {
            return;
        }
        uploads.refresh();
        measure();
        if (!busy) {
            long now = services.elapsedMs();
            turns.stream()
                    .filter(turn -> now >= turn.notBeforeMs && turn.job.isDue())
                    .findFirst()
                    .ifPresent(this::run);
        }
    }

    private void measure() {
        Manifest manifest = leader.replica().log().manifest();
        if (manifest.index() != measured.index()) {
            measured = manifest;
            storedBytes = manifest.sizeInBytes();
        }
        gauges = new Gauges(uploads.lagBytes(), uploads.lagMs(), storedBytes);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The callback handles every outcome.
    private void run(Turn turn) {
        busy = true;
        turns.remove(turn);
        turns.add(turn);
        CompletableFuture.completedFuture(turn.job)
                .thenCompose(Job::run)
                .whenComplete((result, failure) -> leader.replica().loop().execute(() -> finished(turn, failure)));
    }

    private void finished(Turn turn, @Nullable Throwable failure) {
        busy = false;
        if (failure == null) {
            turn.backoffMs = 0;
        } else if (leader.isCurrent()) {
            TierSettings settings = services.settings();
            turn.backoffMs = Math.min(Math.max(2 * turn.backoffMs, settings.pollMs()), settings.maxBackoffMs());
            turn.notBeforeMs = services.elapsedMs() + turn.backoffMs;
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            services.logThrottle()
                    .log(
                            LOG.atWarn(),
                            "{}: failed to " + turn.job.action() + ", and will retry: {}",
                            leader.replica().name(),
                            String.valueOf(cause));
        }
        poll();
    }
}
