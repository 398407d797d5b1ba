package io.flotilla.broker.maintenance;

import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.PeriodicTask;
import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.memory.MemoryPool;
import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.PeerCopies;
import io.flotilla.broker.replica.Replica;
import io.flotilla.broker.replica.upkeep.Duty;
import io.flotilla.broker.replica.upkeep.Slices;
import io.flotilla.log.LogCompaction;
import io.flotilla.log.model.HashSecret;
import io.flotilla.wire.record.RecordBatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the partitions of topics with {@code cleanup.policy=compact} whose replicas are on this broker, leading or not, a few at a time:
 * first those past {@code max.compaction.lag.ms}, then the dirtiest, then those that only have expired tombstones.
 * While all workers are busy, a spare one compacts the coordinators' logs, whose size decides how long a failover takes.
 * A partition whose compaction fails is left alone for a while, and a corrupt one until it is repaired; both go on serving. The cluster's
 * metadata is not compacted by key. On one loop.
 */
public final class Cleaner {
    private static final Logger LOG = LoggerFactory.getLogger(Cleaner.class);
    private static final long LEFT_ALONE_MS = 600_000;
    private static final long AT_ONCE_MS = 1;
    private static final int PERCENT = 100;
    /** The spare worker has one of so many parts of the memory for keys. */
    private static final int SPARE_PARTS = 8;

    /**
     * What it goes by.
     *
     * @param threads most partitions compacted at a time, without the spare worker's
     * @param backoffMs pause when there is nothing to do, in milliseconds
     * @param bytesPerSecond most bytes read and written, by all together; empty to follow the disk
     * @param keyMapBytes memory for keys, of all together
     * @param secret for hashing keys
     */
    public record Settings(
            int threads,
            long backoffMs,
            OptionalDouble bytesPerSecond,
            long keyMapBytes,
            MemoryPool memory,
            HashSecret secret) {
        /** The memory for the keys of a compaction that starts now. */
        long keyMapBytesOf(Worker worker) {
            long all = Math.min(keyMapBytes, memory.limitBytes());
            return worker == Worker.SPARE ? all / SPARE_PARTS : (all - all / SPARE_PARTS) / threads;
        }
    }

    enum Worker {
        REGULAR,
        SPARE
    }

    /** A partition and what there is to compact of it. */
    private record Candidate(Replica replica, LogCompaction.Backlog backlog, long tombstonesDueMs, boolean isCorrupt) {
        /** Milliseconds by which it has missed {@code max.compaction.lag.ms}; not positive if it has not. */
        long overdueMs(long nowMs) {
            return backlog.dirtyBytes() == 0
                    ? 0
                    : Math.max(0, nowMs - backlog.oldestMs()) - replica.config().maxCompactionLagMs();
        }

        double dirtyRatio() {
            return backlog.dirtyRatio();
        }

        boolean isDirty() {
            return backlog.dirtyBytes() > 0
                    && backlog.dirtyRatio() >= replica.config().minDirtyRatio();
        }
    }

    private final EventLoop loop;
    private final Executor blocking;
    private final Clock clock;
    private final Replicas replicas;
    private final PeerCopies peers;
    private final Settings settings;
    private final Metrics metrics;
    private final List<PeriodicTask> workers = new ArrayList<>();
    private final CleanerPace pace;
    private final CleanerLag lag = new CleanerLag();
    private final Set<PartitionId> busy = new HashSet<>();
    /** Until when, by the monotonic clock, partitions are left alone. */
    private final Map<PartitionId, Long> leftAlone = new HashMap<>();

    private volatile int uncleanable;
    private volatile long corrupt;
    private volatile long lastSeconds;
    private volatile long dirtyPercent;
    private volatile long lagSeconds;

    /** @param blocking where files are read and written */
    public Cleaner(
            EventLoop loop,
            Executor blocking,
            Clock clock,
            Replicas replicas,
            PeerCopies peers,
            Settings settings,
            Metrics metrics) {
        this.loop = loop;
        this.blocking = blocking;
        this.clock = clock;
        this.replicas = replicas;
        this.peers = peers;
        this.settings = settings;
        this.metrics = metrics;
        this.pace = new CleanerPace(settings.bytesPerSecond(), clock);
        metrics.cleanerLagSeconds.follow(() -> lagSeconds);
        metrics.cleanerUncleanable.follow(() -> uncleanable + corrupt);
        metrics.cleanerLastSeconds.follow(() -> lastSeconds);
        metrics.cleanerMaxDirtyPercent.follow(() -> dirtyPercent);
    }

    /** Changes {@code log.cleaner.io.max.bytes.per.second}. Any thread, one at a time. */
    public void setRate(OptionalDouble bytesPerSecond) {
        pace.set(bytesPerSecond);
    }

    /** Begins, after a pause. */
    public void start() {
        for (int i = 0; i < settings.threads(); i++) {
            workers.add(PeriodicTask.adaptive(loop, settings.backoffMs(), () -> look(Worker.REGULAR)));
        }
        workers.add(PeriodicTask.adaptive(loop, settings.backoffMs(), () -> look(Worker.SPARE)));
        workers.forEach(PeriodicTask::start);
    }

    /** Starts no further compaction. */
    public void stop() {
        workers.forEach(PeriodicTask::stop);
    }

    /** Compacts the most urgent partition that is due; completes with the milliseconds to wait before the next one. */
    private CompletableFuture<Long> look(Worker worker) {
        if (worker == Worker.SPARE && busy.size() < settings.threads()) {
            return CompletableFuture.completedFuture(settings.backoffMs());
        }
        long nowNanos = clock.nanoTime();
        leftAlone.values().removeIf(until -> nowNanos - until >= 0);
        uncleanable = leftAlone.size();
        List<Replica> wanted = replicas.with(Duty.COMPACTION).stream()
                .filter(replica -> !replica.id().equals(PartitionId.METADATA))
                .toList();
        // The backlog of a partition whose compaction ends during the survey is out of date.
        Set<PartitionId> wereBusy = Set.copyOf(busy);
        return Slices.collect(wanted, Replica::loop, this::candidateOrNull)
                .thenComposeAsync(
                        candidates -> {
                            report(candidates);
                            return choose(
                                    worker,
                                    candidates.stream()
                                            .filter(candidate -> !wereBusy.contains(
                                                            candidate.replica().id())
                                                    && mayTake(worker, candidate.replica()))
                                            .toList());
                        },
                        loop);
    }

    private boolean mayTake(Worker worker, Replica replica) {
        return !busy.contains(replica.id())
                && !leftAlone.containsKey(replica.id())
                && (worker == Worker.REGULAR || TopicNames.isInternal(replica.topic()));
    }

    private void report(List<Candidate> candidates) {
        long nowMs = clock.millis();
        corrupt = candidates.stream()
                .filter(candidate -> candidate.isCorrupt()
                        && !leftAlone.containsKey(candidate.replica().id()))
                .count();
        dirtyPercent = Math.round(
                candidates.stream().mapToDouble(Candidate::dirtyRatio).max().orElse(0) * PERCENT);
        Map<PartitionId, Long> due = new HashMap<>();
        for (Candidate candidate : candidates) {
            if (candidate.isDirty() || candidate.overdueMs(nowMs) > 0) {
                due.put(candidate.replica().id(), candidate.backlog().dirtyBytes());
            }
        }
        lagSeconds = lag.survey(due, clock.nanoTime());
    }

    /** One log that cannot answer must not keep the others from being compacted. */
    private @Nullable Candidate candidateOrNull(Replica replica) {
        try {
            return candidate(replica);
        } catch (RuntimeException e) {
            LOG.debug("{}: failed to measure what there is to compact", replica.name(), e);
            return null;
        }
    }

    private Candidate candidate(Replica replica) {
        if (!replica.isServing() || replica.isRepairing()) {
            LogCompaction.Backlog nothing = new LogCompaction.Backlog(0, 0, RecordBatch.NO_TIMESTAMP);
            return new Candidate(replica, nothing, Long.MAX_VALUE, replica.isRepairing());
        }
        LogCompaction log = replica.log().compaction();
        long nowMs = clock.millis();
        return new Candidate(
                replica,
                log.backlog(nowMs, replica.config().minCompactionLagMs()),
                log.tombstonesDueMs(nowMs, replica.config().deleteRetentionMs()),
                false);
    }

    private CompletableFuture<Long> choose(Worker worker, List<Candidate> candidates) {
        long nowMs = clock.millis();
        Optional<Candidate> due = candidates.stream()
                .filter(candidate -> candidate.overdueMs(nowMs) > 0)
                .max(Comparator.comparingLong(candidate -> candidate.overdueMs(nowMs)))
                .or(() -> candidates.stream()
                        .filter(Candidate::isDirty)
                        .max(Comparator.comparingDouble(Candidate::dirtyRatio)));
        if (due.isPresent()) {
            return compact(worker, due.get().replica(), Compaction.Scope.ALL);
        }
        return candidates.stream()
                .filter(candidate -> candidate.tombstonesDueMs() <= nowMs)
                .min(Comparator.comparingLong(Candidate::tombstonesDueMs))
                .map(candidate -> compact(worker, candidate.replica(), Compaction.Scope.TOMBSTONES))
                .orElseGet(() -> CompletableFuture.completedFuture(settings.backoffMs()));
    }

    private CompletableFuture<Long> compact(Worker worker, Replica replica, Compaction.Scope scope) {
        busy.add(replica.id());
        lag.started(replica.id());
        return new Compaction(
                        replica,
                        loop,
                        blocking,
                        clock,
                        peers,
                        settings.keyMapBytesOf(worker),
                        settings.secret(),
                        settings.memory(),
                        pace,
                        metrics)
                .run(scope)
                .handleAsync((outcome, failure) -> compacted(replica, scope, outcome, failure), loop);
    }

    private long compacted(Replica replica, Compaction.Scope scope, Compaction.Outcome outcome, Throwable failure) {
        busy.remove(replica.id());
        lag.ended(replica.id(), outcome == Compaction.Outcome.COMPACTED);
        if (failure != null) {
            LOG.error(
                    "{}: compaction failed; retrying in {} minutes; until then the partition grows",
                    replica.name(),
                    LEFT_ALONE_MS / 60_000,
                    failure);
            leftAlone.put(replica.id(), clock.nanoTime() + LEFT_ALONE_MS * 1_000_000);
            uncleanable = leftAlone.size();
        }
        if (outcome == Compaction.Outcome.COMPACTED) {
            lastSeconds = clock.millis() / 1_000;
        }
        // A log postpones tombstones that it cannot remove yet, so it is not chosen again at once.
        boolean postponed = scope == Compaction.Scope.TOMBSTONES && outcome == Compaction.Outcome.NOTHING;
        return outcome == Compaction.Outcome.COMPACTED || postponed ? AT_ONCE_MS : settings.backoffMs();
    }
}
