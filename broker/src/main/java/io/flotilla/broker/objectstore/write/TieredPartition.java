package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.config.properties.Tiering;
import io.flotilla.broker.env.Backoff;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.objectstore.backup.BackupMode;
import io.flotilla.broker.objectstore.generation.SavedGeneration;
import io.flotilla.broker.objectstore.generation.Slots;
import io.flotilla.broker.objectstore.undo.Undoable;
import io.flotilla.broker.objectstore.write.BackupAlert.Kind;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.log.remote.Manifest;
import io.flotilla.wire.message.TakeCutResponse.Mark;
import io.flotilla.wire.record.BatchCursor;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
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
    record Gauges(long lagBytes, long lagMs, long storedBytes, long backupLagMs) {
        static final Gauges NONE = new Gauges(0, 0, 0, 0);

        Gauges plus(Gauges other) {
            return new Gauges(
                    lagBytes + other.lagBytes,
                    Math.max(lagMs, other.lagMs),
                    storedBytes + other.storedBytes,
                    Math.max(backupLagMs, other.backupLagMs));
        }
    }

    private static final class Turn {
        final Job job;
        final Backoff backoff;

        /** The pause after its last run; 0 if that succeeded. */
        long backoffMs;

        long notBeforeMs = Long.MIN_VALUE;
        /** Why its last run failed, or null. */
        @Nullable
        String problem;

        Turn(Job job, TierSettings settings) {
            this.job = job;
            this.backoff = new Backoff(settings.pollMs(), settings.maxBackoffMs());
        }
    }

    private final Leadership leader;
    private final TierServices services;
    private final CopyPermit permit;
    private final UndoWindow undo;
    private final Uploads uploads;
    private final ManifestBackup manifestBackup;
    private final PartitionCopy copy;
    private final DeletionGate gate;
    private final ErasureCheck erasure;
    private final Takeover takeover;
    private final SupersededHistories superseded;
    private final TieredRepair repair;
    private final PartitionAudit tieredAudit;
    private final List<PartitionAudit> audits;
    private final BackupLag backupLag = new BackupLag();
    private final StableOffsets stable = new StableOffsets();
    private final PendingCut cut = new PendingCut();

    /** The job that ran last is at the end. */
    private final Deque<Turn> turns = new ArrayDeque<>();

    private boolean busy;

    /** No setting has mentioned the store in this term. That ends no backup: a broker may just have lost a line of its properties. */
    volatile boolean dormant;

    /** The manifest whose size {@link #storedBytes} is. */
    private Manifest measured = Manifest.EMPTY;

    private long storedBytes;
    private volatile Gauges gauges = Gauges.NONE;
    private volatile List<BackupAlert> alerts = List.of();
    private volatile boolean canSpotCheck;

    /** The high watermark at the start of the term; -1 once the lag accounts for earlier leaders. */
    private long inheritedOffset;

    /** @param outageMs for how long this broker has been unable to reach the store */
    TieredPartition(Leadership leader, TierServices services, Slots copySlots, Slots mergeSlots, long outageMs) {
        this.leader = leader;
        this.services = services;
        this.permit = new CopyPermit(
                services.copyRate(), services.copyTurns(), leader.replica().loop(), this::poll);
        this.undo = new UndoWindow(leader, services, this::sweepCopies, this::gate);
        this.uploads = new Uploads(leader, cut, services);
        this.manifestBackup = new ManifestBackup(leader, undo, stable, cut, services);
        this.copy = new PartitionCopy(leader, undo, services);
        this.gate = new DeletionGate(leader, undo, manifestBackup.replaced(), copy, services);
        this.takeover = new Takeover(leader, copy, undo, services, this::usesStore);
        this.superseded = new SupersededHistories(leader, takeover, gate, copy, services);
        this.repair = new TieredRepair(leader, uploads, manifestBackup, services);
        this.tieredAudit = new PartitionAudit(leader, repair, services);
        this.audits = List.of(tieredAudit, new PartitionAudit(leader, new AuditedCopy(leader, copy), services));
        this.inheritedOffset = leader.replica().highWatermark();
        backupLag.inherit(inheritedOffset, services.elapsedMs() - outageMs);
        add(takeover);
        audits.forEach(this::add);
        add(repair);
        add(uploads);
        add(new LocalRetention(leader, tieredAudit, repair, services));
        add(manifestBackup);
        add(new Expiry(leader, undo, manifestBackup, gate, services.store()));
        add(new Sweep(leader, undo, gate, services));
        add(new CopyUploads(leader, copy, stable, cut, services, copySlots));
        add(new CopySweep(leader, gate, copy, manifestBackup, services));
        add(undo);
        add(superseded);
        MergedTiers tiers = new MergedTiers(leader, repair, manifestBackup);
        MergedCopy copies = new MergedCopy(leader, copy);
        add(new MergeRecovery(leader, repair, tieredAudit, tiers, services));
        add(new Merges(leader, tiers, services, mergeSlots));
        add(new Merges(leader, copies, services, mergeSlots));
        Rewrites tierRewrites = new Rewrites(leader, tiers, services, mergeSlots);
        Rewrites copyRewrites = new Rewrites(leader, copies, services, mergeSlots);
        add(tierRewrites);
        add(copyRewrites);
        this.erasure = new ErasureCheck(leader, gate, undo, tierRewrites, copyRewrites, services);
    }

    private void add(Job job) {
        turns.add(new Turn(job, services.settings()));
    }

    /** The replica's settings may be newer than {@link #dormant}. */
    private boolean usesStore() {
        return !dormant || leader.replica().mayHaveObjects() || copy.mode().isSaved();
    }

    private DeletionGate gate() {
        return gate;
    }

    private void sweepCopies() {
        copy.hasGarbage = true;
    }

    List<Undoable> undoable() {
        return undo.undoable();
    }

    /** Any thread. */
    CompletableFuture<ErasureCheck.Result> checkErasure() {
        return leader.replica().ask(erasure::run);
    }

    /** Any thread. */
    Leadership leader() {
        return leader;
    }

    /** As of the last poll. Any thread. */
    Gauges gauges() {
        return gauges;
    }

    /** As of the last poll. Any thread. */
    List<BackupAlert> alerts() {
        return alerts;
    }

    /** As of the last poll. Any thread. */
    boolean canSpotCheck() {
        return canSpotCheck;
    }

    /** See {@link PartitionAudit#spotCheck}. Any thread. */
    CompletableFuture<?> spotCheck() {
        return leader.replica().ask(() -> Futures.gather(audits, PartitionAudit::spotCheck));
    }

    /** Starts the next job that is due, unless one is running. */
    void poll() {
        if (!leader.isCurrent()) {
            permit.release();
            return;
        }
        stable.sample(leader.log());
        stable.forgetBelow(copy.mode().isSaved() ? savedOffset() : Long.MAX_VALUE);
        cut.check(savedOffset());
        uploads.refresh();
        repair.refresh();
        // With known losses, readers miss them all the time, and audits already come early.
        if (!repair.hasLosses()
                && !repair.hasUnsearched()
                && services.store().missed().takeFrom(leader.log().manifest())) {
            tieredAudit.request();
        }
        inheritLag();
        measure();
        if (!busy) {
            long now = services.elapsedMs();
            turns.stream()
                    .filter(turn -> turn.job instanceof Takeover || !takeover.isDue())
                    .filter(turn -> !dormant || !copy.saved().exists())
                    .filter(turn -> now >= turn.notBeforeMs && turn.job.isDue())
                    .filter(turn -> !turn.job.copiesRecords() || permit.request())
                    .findFirst()
                    .ifPresentOrElse(this::run, permit::release);
        }
    }

    private void inheritLag() {
        if (inheritedOffset < 0) {
            return;
        }
        SavedGeneration saved = copy.saved();
        if (copy.mode() == BackupMode.TIERED) {
            takeover.lastSaved().ifPresent(last -> inheritLag(last.endOffset(), last.uploadedMs()));
        } else if (saved.exists()) {
            inheritLag(saved.generation().endOffset(), saved.savedMs());
        }
    }

    /** Dates the first unsaved record by its timestamp. Producers choose those, so the time of the last save is the limit. */
    private void inheritLag(long savedOffset, long savedMs) {
        long end = inheritedOffset;
        inheritedOffset = -1;
        long first = Math.max(savedOffset, leader.log().localStartOffset());
        if (first < end) {
            // If the read fails, the lag counts from the start of the term.
            var _ = leader.replica().readCommitted(first, 1).thenAccept(bytes -> {
                BatchCursor cursor = new BatchCursor().wrap(bytes);
                long writtenMs =
                        cursor.next() == BatchCursor.Step.BATCH ? cursor.batch().maxTimestamp() : savedMs;
                bytes.release();
                long ageMs = services.environment().clock().millis() - Math.max(writtenMs, savedMs);
                backupLag.inherit(end, services.elapsedMs() - Math.max(0, ageMs));
            });
        }
    }

    private void measure() {
        Manifest manifest = leader.log().manifest();
        if (manifest.index() != measured.index()) {
            measured = manifest;
            storedBytes = manifest.sizeInBytes();
        }
        long lagMs = backupLagMs();
        gauges = new Gauges(
                uploads.lagBytes(),
                uploads.lagMs(),
                storedBytes + copy.savedBytes(),
                leader.replica().config().tiering().lagsByChoice() ? 0 : lagMs);
        Optional<BackupAlert> problem = dormant ? stopped() : loss().or(this::delay);
        alerts = Stream.concat(problem.stream(), superseded.alerts().stream()).toList();
        canSpotCheck = audits.stream().anyMatch(PartitionAudit::canSpotCheck);
    }

    private Optional<BackupAlert> stopped() {
        return copy.saved().exists()
                ? Optional.of(new BackupAlert(
                        Kind.BACKUP_STOPPED,
                        leader.replica().name(),
                        "the store has an old backup, which gets no new records and never expires"))
                : Optional.empty();
    }

    private Optional<BackupAlert> loss() {
        String name = leader.replica().name();
        if (repair.hasLosses()) {
            return Optional.of(new BackupAlert(
                    repair.hasLostRecords() ? Kind.TIERED_RECORDS_LOST : Kind.BACKUP_LOST,
                    name,
                    repair.describeLoss()));
        }
        return copy.mode() == BackupMode.COPIED && (copy.missingKey != null || copy.isListLost)
                ? Optional.of(new BackupAlert(Kind.BACKUP_LOST, name, BackupAlert.SAVING_AGAIN))
                : Optional.empty();
    }

    /** A job counts as failing once its retries have reached the longest pause. */
    private Optional<BackupAlert> delay() {
        String name = leader.replica().name();
        long lagMs = gauges.backupLagMs();
        return failure(services.settings().maxBackoffMs())
                .map(failure -> new BackupAlert(Kind.BACKUP_FAILING, name, failure))
                .or(() -> lagMs > services.settings().maxLagMs()
                        ? Optional.of(BackupAlert.behind(
                                name, lagMs, services.copyRate().isExceeded()))
                        : Optional.empty());
    }

    /** Empty unless a majority confirms the leader, because a deposed one has not seen its successor's records. */
    CompletableFuture<Optional<BackupStatus>> confirmedStatus() {
        return leader.confirm()
                .handle((confirmed, failure) -> failure == null ? Optional.of(status()) : Optional.empty());
    }

    /** Marks the log for a cut. The mark counts only after {@link #confirmMark}. */
    Optional<CutUpload> markForCut() {
        return leader.isCurrent() ? Optional.of(cut.mark(leader, savedOffset())) : Optional.empty();
    }

    /** Begins to upload the marked log. Empty unless a majority confirms the leader, which then had no successor at the mark. */
    CompletableFuture<Optional<CutUpload>> confirmMark(CutUpload upload) {
        return leader.confirm().handle((confirmed, failure) -> {
            poll();
            return failure == null ? Optional.of(upload) : Optional.empty();
        });
    }

    /** Whether a restore from a cut with this mark would lack nothing of the log, and revive nothing. */
    boolean isUnchangedSince(@Nullable Mark mark) {
        ReplicaView replica = leader.replica();
        return mark != null
                && mark.startOffset() == replica.logStartOffset()
                && (mark.endOffset() == replica.highWatermark()
                        || !leader.log().backup().hasTransactions());
    }

    /** How far the partition is saved now. */
    BackupStatus status() {
        ReplicaView replica = leader.replica();
        Optional<String> loss = loss().map(BackupAlert::message);
        return new BackupStatus(
                replica.id(),
                savedOffset(),
                stable.at(savedOffset()),
                replica.highWatermark(),
                Math.max(backupLagMs(), isInDoubt() ? 1 : 0),
                storedBytes + copy.savedBytes(),
                loss.isPresent() ? loss.get() + failure(0).map("; "::concat).orElse("") : problem(),
                loss.isPresent(),
                replica.leaderId());
    }

    private boolean isInDoubt() {
        return repair.hasUnsearched() || audits.stream().anyMatch(PartitionAudit::isInDoubt);
    }

    private long savedOffset() {
        long copied = copy.saved().exists() && copy.missingKey == null && !copy.isListLost
                ? copy.saved().generation().endOffset()
                : -1;
        return copy.mode() == BackupMode.TIERED ? Math.max(copied, manifestBackup.savedEndOffset()) : copied;
    }

    private long backupLagMs() {
        return backupLag.measure(
                leader.replica().highWatermark(),
                copy.mode().isSaved() ? savedOffset() : Long.MAX_VALUE,
                services.elapsedMs());
    }

    private @Nullable String problem() {
        Tiering tiering = leader.replica().config().tiering();
        if (tiering.enabled() && !tiering.uploads()) {
            return "new records are not saved, because the topic is tiered and has remote.log.copy.disable=true or is compacted";
        }
        return failure(0).orElse(null);
    }

    private Optional<String> failure(long minBackoffMs) {
        return turns.stream()
                .filter(turn -> turn.problem != null && turn.backoffMs >= minBackoffMs && turn.job.isDue())
                .map(turn -> "failed to " + turn.job.action() + ": " + turn.problem)
                .findFirst();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The callback handles every outcome.
    private void run(Turn turn) {
        busy = true;
        turns.remove(turn);
        turns.add(turn);
        boolean usesPermit = turn.job.copiesRecords();
        CompletableFuture.completedFuture(turn.job)
                .thenCompose(Job::run)
                .whenComplete((result, failure) -> leader.replica().loop().execute(() -> {
                    if (usesPermit) {
                        permit.release();
                    }
                    finished(turn, failure);
                }));
    }

    private void finished(Turn turn, @Nullable Throwable failure) {
        busy = false;
        if (failure == null) {
            turn.backoff.reset();
            turn.backoffMs = 0;
            turn.problem = null;
        } else if (leader.isCurrent()) {
            turn.backoffMs = turn.backoff.nextMs();
            turn.notBeforeMs = services.elapsedMs() + turn.backoffMs;
            Throwable cause = Futures.cause(failure);
            turn.problem = cause.getMessage();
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
