package io.flotilla.broker.objectstore.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.lifecycle.Replicas;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.objectstore.backup.Folders;
import io.flotilla.broker.objectstore.backup.Listings;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.backup.Superseded;
import io.flotilla.broker.objectstore.write.BackupAlert;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.request.ApiException;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStore.Listed;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.wire.frame.ErrorCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Prepares a folder of the cluster's state for a leader's first save, by the rule that partitions follow: a revision that the leader's
 * log cannot explain stays as superseded, and the leader's saves become the newest. Runs on the metadata loop.
 */
final class StateTakeover {
    /** The revisions are small and never expire, so only their report ends. */
    private static final long REPORT_MS = TimeUnit.DAYS.toMillis(7);

    /** @param outranking the revisions that would hide this leader's saves */
    private record Found(List<Listed> current, List<Listed> outranking) {}

    private final BackupContext context;
    private final Replicas replicas;

    /** By folder, the last term in which this broker has taken it over. */
    private final Map<String, Integer> terms = new HashMap<>();

    /** When the revisions in those folders were superseded. */
    private final NavigableSet<Long> times = new TreeSet<>();

    StateTakeover(BackupContext context, Replicas replicas) {
        this.context = context;
        this.replicas = replicas;
    }

    /** Does the work once in each term. Fails if this broker no longer leads the log whose state the folder holds. */
    CompletableFuture<Void> ensure(String folder, PartitionId log, int term) {
        return ensure(folder, log, term, () -> true);
    }

    /** The same for a topic's folder. If the topic is deleted meanwhile, this leader's record of that would look like another history's. */
    CompletableFuture<Void> ensureUnlessDeleted(String folder, UUID topicId, int term) {
        return ensure(folder, PartitionId.METADATA, term, () -> context.image().topic(topicId) != null);
    }

    /** @param isNeeded asked once the folder is listed */
    private CompletableFuture<Void> ensure(String folder, PartitionId log, int term, BooleanSupplier isNeeded) {
        if (isDone(folder, term)) {
            return completedFuture(null);
        }
        return context.call(store -> list(store, folder, term))
                .thenCompose(found -> isNeeded.getAsBoolean() ? takeOver(found, log, term) : completedFuture(null))
                .thenRun(() -> terms.put(folder, term));
    }

    private static Found list(ObjectStore store, String folder, int term) throws ObjectStoreException {
        List<Listed> current = Listings.current(store, folder);
        boolean isOutranked = current.stream()
                .flatMap(object -> Revision.ofKey(object.key()).stream())
                .anyMatch(revision -> revision.term() >= term);
        return new Found(current, isOutranked ? new Folders(store).fromTerm(folder, term) : List.of());
    }

    boolean isDone(String folder, int term) {
        return terms.getOrDefault(folder, -1) == term;
    }

    /** Forgets the folders of deleted topics. */
    void forget(String folder) {
        terms.remove(folder);
    }

    private CompletableFuture<?> takeOver(Found found, PartitionId log, int term) {
        List<Listed> listed = found.current();
        listed.forEach(revision -> times.add(Superseded.timeOf(revision)));
        Optional<Revision> saved = listed.isEmpty()
                ? Optional.empty()
                : Revision.ofKey(listed.getLast().key());
        if (saved.isEmpty()) {
            return completedFuture(null);
        }
        return isForeign(saved.get(), log, term)
                .thenComposeAsync(
                        foreign -> foreign ? supersede(found, saved.get(), term) : completedFuture(null),
                        context.loop());
    }

    /** A successor's revision looks foreign too, so the leader confirms that it had none when it listed the folder. */
    private CompletableFuture<Boolean> isForeign(Revision saved, PartitionId log, int term) {
        ReplicaView replica = replicas.get(log);
        if (replica == null) {
            throw notLeader();
        }
        // The metadata's position is the offset of its last record.
        long endOffset = saved.position() + (log.equals(PartitionId.METADATA) ? 1 : 0);
        return replica.ask(() -> replica.stored().backup().isForeign(saved.term(), endOffset, term)
                ? replica.confirm().thenApply(confirmed -> {
                    if (!confirmed || replica.term() != term) {
                        throw notLeader();
                    }
                    return true;
                })
                : completedFuture(false));
    }

    private static ApiException notLeader() {
        return new ApiException(ErrorCode.NOT_LEADER_OR_FOLLOWER, "The leader has changed");
    }

    private CompletableFuture<Void> supersede(Found found, Revision saved, int term) {
        long nowMs = context.nowMs();
        Revision first = context.tier().revision(term, 0);
        return context.call(store -> {
                    Folders folders = new Folders(store);
                    folders.keep(found.current().getLast(), saved, nowMs);
                    folders.demote(found.outranking(), first);
                    return nowMs;
                })
                .thenAccept(times::add);
    }

    /** One for each superseded revision of the last days; the health check merges those of one restore. */
    List<BackupAlert> alerts() {
        times.headSet(Math.max(Superseded.NONE, context.nowMs() - REPORT_MS), true)
                .clear();
        return times.stream()
                .map(timeMs -> timeMs - timeMs % 1_000)
                .distinct()
                .map(timeMs -> BackupAlert.superseded(
                        "",
                        timeMs,
                        "the object store keeps the settings, users, ACLs and group offsets from before a restore or recovery until"
                                + " you delete them. To get them back with the records, "
                                + Superseded.clusterCommand(timeMs)))
                .toList();
    }
}
