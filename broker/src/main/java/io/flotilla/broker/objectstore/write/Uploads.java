package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.config.properties.Tiering;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.log.LogTiering;
import io.flotilla.log.PlannedUpload;
import io.flotilla.log.model.DamagedLogException;
import io.flotilla.log.remote.EpochStart;
import io.flotilla.log.remote.ManifestChange;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.ErasedCopy;
import io.flotilla.log.remote.format.PreparedObject;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Uploads the records that follow the manifest, one object at a time: first the object, then the entry that names it. */
final class Uploads implements Job {
    private static final long NOT_WAITING = Long.MAX_VALUE;

    private final Leadership leader;
    private final ReplicaView replica;
    private final PendingCut cut;
    private final TierServices services;
    private final RandomGenerator nonces;

    /** The log without the records that wait for the topic's copy lag, as of the last {@link #refresh}. */
    private @Nullable LogTiering log;

    /** When this leader first saw the oldest record that it has not uploaded. */
    private long waitingSinceMs = NOT_WAITING;

    /** The bytes that waited when the last upload began. */
    private long lastBacklog;

    private long pausedUntilMs = Long.MIN_VALUE;

    Uploads(Leadership leader, PendingCut cut, TierServices services) {
        this.cut = cut;
        this.leader = leader;
        this.replica = leader.replica();
        this.services = services;
        this.nonces = services.environment().random().newGenerator();
    }

    /** The constructor runs on another loop, and so must not touch the log. */
    private LogTiering log() {
        return log == null ? replica.stored().tiering() : log;
    }

    @Override
    public String action() {
        return "upload records";
    }

    /** Finds the records that have reached the copy lag. Call it before each poll. */
    void refresh() {
        Tiering tiering = replica.config().tiering();
        if (tiering.uploads()) {
            log = replica.stored()
                    .tiering()
                    .delayedBy(
                            tiering.copyLagMs(),
                            tiering.copyLagBytes(),
                            services.environment().clock().millis());
        }
    }

    private boolean hasWork() {
        return replica.config().tiering().uploads() && log().canUpload();
    }

    /** About how many bytes wait for their upload. */
    long lagBytes() {
        return hasWork() ? log().uploadableBytes() : 0;
    }

    /** For how many milliseconds records have waited. The first call that finds any starts the count. */
    long lagMs() {
        long now = services.elapsedMs();
        waitingSinceMs = hasWork() ? Math.min(waitingSinceMs, now) : NOT_WAITING;
        return waitingSinceMs == NOT_WAITING ? 0 : now - waitingSinceMs;
    }

    @Override
    public boolean isDue() {
        TierSettings settings = services.settings();
        return hasWork()
                && !yieldsToProducers()
                && (lagMs() >= settings.uploadIntervalMs()
                        || cut.urges(log().uploadOffset())
                        || log().completesSegment()
                        || log().uploadableBytes() >= settings.objectBytes());
    }

    @Override
    public boolean copiesRecords() {
        return true;
    }

    /** A busy disk slows down only the reduction of a backlog. If uploads fell behind the producers, the disk would fill. */
    private boolean yieldsToProducers() {
        return services.elapsedMs() < pausedUntilMs && log().uploadableBytes() < lastBacklog;
    }

    @Override
    public CompletableFuture<?> run() {
        long plannedMs = services.elapsedMs();
        long backlog = log().uploadableBytes();
        pausedUntilMs = plannedMs + replica.directory().background().record(Math.max(0, lastBacklog - backlog));
        lastBacklog = backlog;
        long stableOffset = Math.min(replica.lastStableOffset(), log().ceiling());
        PlannedUpload upload = log().nextUpload(
                        leader.origin(),
                        leader.term(),
                        nonces.nextLong(),
                        services.copyRate().limit(services.settings().objectBytes()),
                        services.environment().clock().millis());
        return put(upload, object -> true)
                .thenCompose(stored -> commit(stored.orElseThrow()))
                .thenRun(() -> {
                    if (log().uploadOffset() >= stableOffset) {
                        waitingSinceMs = plannedMs;
                    }
                });
    }

    /** An object in the store, and the leader epochs of its records. */
    record Stored(RemoteObject object, List<EpochStart> epochs) {}

    /** Whether an upload from this offset would leave out deleted records, and so get another name than planned. */
    boolean erasesFrom(long baseOffset) {
        return baseOffset < eraseBelow();
    }

    private long eraseBelow() {
        return replica.isCleanupPaused() ? 0 : replica.logStartOffset();
    }

    /** Builds an object. If that is wanted, stores it without the records below the log's start. */
    CompletableFuture<Optional<Stored>> put(PlannedUpload upload, Predicate<RemoteObject> wanted) {
        long eraseBelow = eraseBelow();
        return services.store().run(replica.loop(), store -> put(store, upload, eraseBelow, wanted));
    }

    private Optional<Stored> put(
            ObjectStore store, PlannedUpload upload, long eraseBelow, Predicate<RemoteObject> wanted)
            throws IOException {
        // It may have waited for a thread for long.
        leader.requireCurrent();
        try {
            PreparedObject prepared = upload.prepare();
            if (!wanted.test(prepared.object())) {
                return Optional.empty();
            }
            ErasedCopy erased =
                    prepared.object().baseOffset() < eraseBelow ? new ErasedCopy(prepared, eraseBelow) : null;
            RemoteObject object = erased == null ? prepared.object() : erased.toObject();
            store.put(object.key(), erased == null ? prepared : erased);
            services.copyRate().record(object.size());
            services.metrics().uploadedBytes.add(object.size());
            services.metrics().uploadedObjects.increment();
            return Optional.of(new Stored(object, prepared.epochs()));
        } catch (DamagedLogException e) {
            replica.loop().execute(() -> reportCorruption(upload, e));
            throw e;
        }
    }

    /** Files that retention or another leader's snapshot took away meanwhile are not corrupt. */
    private void reportCorruption(PlannedUpload upload, DamagedLogException corruption) {
        if (leader.isCurrent() && upload.fromOffset() >= replica.offsets().localStartOffset()) {
            replica.damaged(corruption.damage());
        }
    }

    private CompletableFuture<Void> commit(Stored stored) {
        ManifestChange change = new ManifestChange.Uploaded(stored.object(), stored.epochs(), replica.logStartOffset());
        if (leader.isCurrent() && !replica.stored().manifest().accepts(change)) {
            throw new IllegalStateException(stored.object().key() + " does not continue the manifest");
        }
        return leader.commit(change);
    }
}
