package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.metadata.TopicNames;
import io.flotilla.broker.objectstore.backup.Superseded;
import io.flotilla.broker.objectstore.generation.SupersededHistory;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.log.remote.ObjectStore.Listed;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Reports a partition's superseded histories, and deletes each once retention would have deleted all its records. */
final class SupersededHistories implements Job {
    private static final long MIN_KEEP_MS = TimeUnit.DAYS.toMillis(1);

    /** A restore that finds a history at the last moment has this long to borrow its objects. */
    private static final long GRACE_MS = 60_000;

    private static final long FOREVER = Long.MAX_VALUE / 2;

    private final Leadership leader;
    private final ReplicaView replica;
    private final Takeover takeover;
    private final DeletionGate gate;
    private final PartitionCopy copy;
    private final TierServices services;

    /** By the time at which they were superseded, as of the last listing. */
    private NavigableMap<Long, Listed> histories = new TreeMap<>();

    private long nextListingMs = Long.MIN_VALUE;
    private long nextDeletionMs = Long.MIN_VALUE;

    SupersededHistories(
            Leadership leader, Takeover takeover, DeletionGate gate, PartitionCopy copy, TierServices services) {
        this.leader = leader;
        this.replica = leader.replica();
        this.takeover = takeover;
        this.gate = gate;
        this.copy = copy;
        this.services = services;
    }

    /** The histories that were superseded up to this time have expired. A restored retention may be too short, hence the pause. */
    static long expiredUpToMs(ReplicaView replica, long nowMs) {
        return replica.isCleanupPaused() ? Long.MIN_VALUE : nowMs - keepMs(replica) - GRACE_MS;
    }

    /** The hold of a history that was superseded at a time. */
    static Hold hold(long timeMs, long keepMs) {
        return new Hold(
                Hold.Reason.SUPERSEDED_HISTORY, keepMs == FOREVER ? Hold.INDEFINITE : timeMs + keepMs + GRACE_MS);
    }

    static long keepMs(ReplicaView replica) {
        long retentionMs = replica.config().retentionMs();
        long atLeastMs = Math.max(MIN_KEEP_MS, replica.config().tiering().deleteDelayMs());
        return replica.config().delete() && retentionMs >= 0
                ? Math.min(FOREVER, Math.max(retentionMs, atLeastMs))
                : FOREVER;
    }

    List<BackupAlert> alerts() {
        return histories.keySet().stream()
                .map(timeMs -> BackupAlert.superseded(replica.name(), timeMs, describe(timeMs)))
                .toList();
    }

    private String describe(long timeMs) {
        long keepMs = keepMs(replica);
        String until = keepMs == FOREVER
                ? "you delete " + Objects.requireNonNull(histories.get(timeMs)).key()
                : Superseded.format(timeMs + keepMs);
        String time = Superseded.format(timeMs);
        String command = replica.topic().equals(TopicNames.SCHEMAS)
                ? Superseded.clusterCommand(timeMs)
                : "run `flotilla topic restore %1$s --as %1$s-%2$s --superseded-at %3$s`"
                        .formatted(replica.topic(), time.replaceAll("[-:]", ""), time);
        return "the object store keeps its history from before a restore or recovery until " + until
                + ". To get those records back, " + command;
    }

    @Override
    public String action() {
        return "check its superseded histories";
    }

    @Override
    public boolean isDue() {
        return takeover.isDone() && (services.elapsedMs() >= nextListingMs || hasExpired());
    }

    private boolean hasExpired() {
        return !histories.isEmpty()
                && services.elapsedMs() >= nextDeletionMs
                && histories.firstKey()
                        <= expiredUpToMs(replica, services.environment().clock().millis());
    }

    @Override
    public CompletableFuture<?> run() {
        if (services.elapsedMs() < nextListingMs) {
            return copy.isLoaded() ? delete(histories.firstKey()).thenAccept(this::deleted) : copy.load();
        }
        return copy.call(store -> SupersededHistory.list(store, leader.origin()))
                .thenAccept(found -> {
                    histories = found;
                    // Only a takeover adds one, but an operator may delete one.
                    nextListingMs = found.isEmpty()
                            ? Long.MAX_VALUE
                            : services.elapsedMs() + services.settings().recheckMs();
                });
    }

    /** Sweeps may spare the objects as another history's, so the history stays until they are gone. */
    private CompletableFuture<Boolean> delete(long timeMs) {
        return copy.call(store -> SupersededHistory.read(store, leader.origin(), timeMs))
                .thenCompose(history -> leader.confirm()
                        .thenCompose(confirmed ->
                                gate.delete(history.keys().toList(), DeletionGate.Source.SUPERSEDED_HISTORY)))
                .thenCompose(deleted -> deleted
                        ? copy.call(store -> SupersededHistory.delete(store, leader.origin(), timeMs))
                        : CompletableFuture.completedFuture(false));
    }

    private void deleted(boolean isGone) {
        nextListingMs = Long.MIN_VALUE;
        if (!isGone) {
            nextDeletionMs = services.elapsedMs() + services.settings().sweepIntervalMs();
        }
    }
}
