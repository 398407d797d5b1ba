package io.flotilla.broker.objectstore.write;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.objectstore.backup.Folders;
import io.flotilla.broker.objectstore.generation.Generations;
import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.broker.objectstore.generation.SavedGeneration;
import io.flotilla.broker.objectstore.generation.SupersededHistory;
import io.flotilla.broker.objectstore.undo.UndoList;
import io.flotilla.broker.objectstore.write.Hold.Reason;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.raft.core.RecoveryTerms;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The only class that deletes objects with records. Others propose keys, and the gate deletes those without a {@link Hold}. An instance
 * serves one leader of a partition, on the replica's loop. The static methods serve deleted topics, which have no leader.
 *
 * <p>A bucket may refuse to delete. That fails no call here: the object stays as an orphan, and each sweep proposes it again.
 */
public final class DeletionGate {
    private static final Logger LOG = LoggerFactory.getLogger(DeletionGate.class);

    /** Where a caller has found the keys that it proposes. */
    enum Source {
        /** In the manifest, below the log start. The undo list has taken those that it wants. */
        MANIFEST,
        /** In a range of the undo list. */
        UNDO_LIST,
        /** In a superseded history. The leader has confirmed its leadership since it read that. */
        SUPERSEDED_HISTORY,
        /** In a listing, which also shows the objects of other leaders and histories. */
        LISTING
    }

    private final Leadership leader;
    private final UndoWindow undo;
    private final ReplacedObjects replacedTiers;
    private final PartitionCopy copy;
    private final TierServices services;

    /** The manifest as this term's first call found it, without objects. Its epochs outlast those that expiry drops. */
    private @Nullable Manifest firstManifest;

    /** Until this monotonic time, the last refusal counts as current. */
    private long refusedUntilMs = Long.MIN_VALUE;

    DeletionGate(
            Leadership leader,
            UndoWindow undo,
            ReplacedObjects replacedTiers,
            PartitionCopy copy,
            TierServices services) {
        this.leader = leader;
        this.undo = undo;
        this.replacedTiers = replacedTiers;
        this.copy = copy;
        this.services = services;
    }

    /** Deletes those of the keys that nothing holds. Call it only from a {@link Job}. Completes with false if the store has refused. */
    CompletableFuture<Boolean> delete(List<String> keys, Source source) {
        leader.requireCurrent();
        List<String> unlisted = without(keys, leaderHolds(keys, source).keySet());
        return storedHolds(unlisted)
                .thenCompose(holds -> remove(services, leader.replica().loop(), without(unlisted, holds.keySet())))
                .thenApply(deleted -> {
                    if (!deleted) {
                        refusedUntilMs = retriedByMs(services);
                    }
                    return deleted;
                });
    }

    /** Whether the store has refused a deletion that no sweep has made up for yet. */
    boolean hasLeftovers() {
        return services.elapsedMs() < refusedUntilMs;
    }

    /** Returns the longest hold on each of these listed keys that has any. */
    CompletableFuture<Map<String, Hold>> holds(List<String> keys) {
        Map<String, Hold> holds = leaderHolds(keys, Source.LISTING);
        return storedHolds(keys).thenApply(stored -> {
            stored.forEach((key, hold) -> holds.merge(key, hold, Hold::max));
            return holds;
        });
    }

    /** Whether the manifest or the copy lists one of the partition's own objects. */
    boolean isInUse(String key) {
        return leaderHold(key, Source.LISTING, firstManifest())
                .filter(hold -> hold.reason() == Reason.IN_USE)
                .isPresent();
    }

    /** The holds that the leader knows without a request. */
    private Map<String, Hold> leaderHolds(List<String> keys, Source source) {
        Manifest history = firstManifest();
        Map<String, Hold> holds = new HashMap<>();
        for (String key : keys) {
            leaderHold(key, source, history).ifPresent(hold -> holds.put(key, hold));
        }
        return holds;
    }

    private Manifest firstManifest() {
        if (firstManifest == null) {
            firstManifest = leader.log().manifest().withObjects(List.of());
        }
        return firstManifest;
    }

    private Optional<Hold> leaderHold(String key, Source source, Manifest history) {
        ObjectName name = ObjectName.ofKey(key).orElse(null);
        String folder = key.substring(0, key.lastIndexOf('/') + 1);
        boolean isTiered = folder.equals(leader.origin().prefix());
        if (name == null || !(isTiered || folder.equals(leader.origin().copyPrefix()))) {
            return Optional.of(Hold.indefinite(Reason.OTHER_OWNER));
        } else if (isTiered ? isInManifest(name, source) : copy.mayNeed(name)) {
            return Optional.of(
                    new Hold(Reason.IN_USE, nowMs() + services.settings().sweepIntervalMs() + spareMs()));
        } else if (source == Source.SUPERSEDED_HISTORY) {
            return Optional.empty();
        } else if (name.term() > leader.term() || (isTiered && source == Source.LISTING && mayBeLost(name, history))) {
            return Optional.of(Hold.indefinite(Reason.OTHER_HISTORY));
        }
        boolean isSpared = isTiered
                ? replacedTiers.spares(
                        name, leader.log().manifest().from(leader.log().logStartOffset()))
                : copy.replaced().spares(name, copy.saved().generation().objects());
        return isSpared ? Optional.of(new Hold(Reason.REPLACED, nowMs() + spareMs())) : Optional.empty();
    }

    private boolean isInManifest(ObjectName name, Source source) {
        List<RemoteObject> expired =
                source == Source.MANIFEST ? leader.log().tiering().expiredObjects() : List.of();
        return leader.log().manifest().names(name)
                && RemoteObject.endingAfter(expired, name.baseOffset()).isEmpty();
    }

    /**
     * Whether only the history that a forced recovery gave up may need an object. No superseded history names all of those. This log has
     * the object's records if it has the last offset from the uploader's term or an earlier one. Even then the old volumes may return
     * and name the object, so it stays until a merge can stand in for it or the log start passes it.
     */
    private boolean mayBeLost(ObjectName name, Manifest history) {
        if (!predatesRecovery(name.term())) {
            return false;
        }
        int epoch = name.endOffset() <= history.endOffset() ? history.epochAt(name.endOffset() - 1) : -1;
        boolean isReplaced = name.baseOffset() < leader.log().logStartOffset()
                || leader.log()
                        .manifest()
                        .find(name.baseOffset())
                        .filter(object ->
                                object.name().isMerged() && object.name().covers(name))
                        .isPresent();
        return epoch < 0 || epoch > name.term() || !isReplaced;
    }

    /** Whether a forced recovery lies between a term and the leader's. */
    boolean predatesRecovery(int term) {
        return RecoveryTerms.isRecoveryBetween(term, leader.term());
    }

    /** How long {@link ReplacedObjects} spares an object at most, if saves succeed. */
    private long spareMs() {
        return services.settings().backupIntervalMs() + services.settings().sweepIntervalMs();
    }

    /** The holds of the undo list, borrowers and superseded histories. Other brokers write those too, so each call reads them. */
    private CompletableFuture<Map<String, Hold>> storedHolds(List<String> keys) {
        if (keys.isEmpty()) {
            return completedFuture(Map.of());
        }
        return undo.read().thenCompose(list -> {
            List<UndoWindow.HeldRange> ranges = undo.holds(list);
            long keepMs = SupersededHistories.keepMs(leader.replica());
            long expiredMs = SupersededHistories.expiredUpToMs(leader.replica(), nowMs());
            return copy.call(store -> {
                Map<String, Hold> holds = new HashMap<>();
                BiConsumer<String, Hold> add = (key, hold) -> holds.merge(key, hold, Hold::max);
                ranges.forEach(held -> held.range().keys().forEach(key -> add.accept(key, held.hold())));
                services.loans(store)
                        .lentKeys(leader.origin())
                        .forEach(key -> add.accept(key, Hold.indefinite(Reason.LOAN)));
                readHistories(store, expiredMs, keepMs, add);
                readOldFormatCopy(store, keys, add);
                holds.keySet().retainAll(Set.copyOf(keys));
                return holds;
            });
        });
    }

    private void readHistories(ObjectStore store, long expiredMs, long keepMs, BiConsumer<String, Hold> add)
            throws IOException {
        for (long timeMs : SupersededHistory.times(store, leader.origin())) {
            if (timeMs > expiredMs) {
                Hold hold = SupersededHistories.hold(timeMs, keepMs);
                SupersededHistory.read(store, leader.origin(), timeMs).keys().forEach(key -> add.accept(key, hold));
            }
        }
    }

    /** A copy that was superseded before format version 8 holds all objects up to its term. */
    private void readOldFormatCopy(ObjectStore store, List<String> keys, BiConsumer<String, Hold> add)
            throws IOException {
        List<String> copies = keys.stream()
                .filter(key -> key.startsWith(leader.origin().copyPrefix()))
                .toList();
        if (!copies.isEmpty()) {
            int term = new Generations(store, leader.origin())
                    .superseded()
                    .orElse(SavedGeneration.NONE)
                    .lastUploadTerm();
            copies.stream()
                    .filter(key -> ObjectName.ofKey(key)
                            .filter(name -> name.term() <= term)
                            .isPresent())
                    .forEach(key -> add.accept(key, Hold.indefinite(Reason.SUPERSEDED_HISTORY)));
        }
    }

    private long nowMs() {
        return services.environment().clock().millis();
    }

    /** Deletes keys of a deleted topic whose waiting time is over, unless they are on loan. Completes with whether all are gone. */
    static CompletableFuture<Boolean> deleteReleased(
            TierServices services, EventLoop loop, UUID topic, List<String> keys) {
        return services.store()
                .run(loop, store -> without(keys, services.loans(store).lentKeys(topic)))
                .thenCompose(free ->
                        remove(services, loop, free).thenApply(deleted -> deleted && free.size() == keys.size()));
    }

    /** Deletes the objects of a deleted partition that its undeleted heir no longer needs. Completes on the loop. */
    public static CompletableFuture<?> deleteInherited(
            TierServices services, EventLoop loop, Origin deleted, Origin heir) {
        return services.store()
                .run(loop, store -> uninherited(services, store, deleted, heir))
                .thenCompose(keys -> remove(services, loop, keys));
    }

    /** Goes by what the heir has saved, so the heir's own backup stays whole. */
    private static List<String> uninherited(TierServices services, ObjectStore store, Origin deleted, Origin heir)
            throws IOException {
        RestorePoint saved = new RestorePoints(store).saved(heir);
        if (!saved.problems().isEmpty()) {
            return List.of();
        }
        boolean hasOwnCopy = saved.isCopy()
                && saved.objects().stream().allMatch(object -> object.origin().equals(heir));
        Set<String> needed = services.loans(store).lentKeys(deleted);
        // An heir from before format version 6 has no loan.
        UndoList.read(store, heir).keys().forEach(needed::add);
        saved.objects().forEach(object -> needed.add(saved.key(object)));
        return new Folders(store)
                .listAll(hasOwnCopy ? deleted.copyPrefix() : deleted.prefix()).stream()
                        .map(ObjectStore.Listed::key)
                        .filter(key -> !needed.contains(key))
                        .filter(key -> ObjectName.ofKey(key)
                                .filter(name -> hasOwnCopy || name.baseOffset() < saved.startOffset())
                                .isPresent())
                        .toList();
    }

    private static List<String> without(List<String> keys, Set<String> held) {
        return keys.stream().filter(key -> !held.contains(key)).toList();
    }

    /** Completes with false if the store has refused any key. */
    private static CompletableFuture<Boolean> remove(TierServices services, EventLoop loop, List<String> keys) {
        return keys.isEmpty()
                ? completedFuture(true)
                : services.store().run(loop, store -> {
                    boolean deleted = true;
                    for (int from = 0; from < keys.size(); from += ObjectStore.MAX_KEYS) {
                        deleted &= removePage(
                                services,
                                store,
                                keys.subList(from, Math.min(keys.size(), from + ObjectStore.MAX_KEYS)));
                    }
                    return deleted;
                });
    }

    /** The monotonic time by which a sweep has proposed again what the store refuses now. */
    private static long retriedByMs(TierServices services) {
        return services.elapsedMs() + 2 * services.settings().sweepIntervalMs();
    }

    private static boolean removePage(TierServices services, ObjectStore store, List<String> keys)
            throws ObjectStoreException {
        try {
            store.delete(keys);
            services.metrics().deletedObjects.add(keys.size());
            return true;
        } catch (ObjectStoreException e) {
            if (e.kind() != ObjectStoreException.Kind.REFUSED) {
                throw e;
            }
            services.metrics().errors.increment();
            services.refusals().add(String.valueOf(e.getMessage()), retriedByMs(services));
            services.logThrottle()
                    .log(
                            LOG.atWarn(),
                            "The store refuses to delete objects; each sweep tries again: {}",
                            e.getMessage());
            return false;
        }
    }
}
