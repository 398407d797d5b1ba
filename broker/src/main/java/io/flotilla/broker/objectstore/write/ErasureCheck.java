package io.flotilla.broker.objectstore.write;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.broker.objectstore.undo.UndoList;
import io.flotilla.broker.objectstore.write.Hold.Reason;
import io.flotilla.log.remote.ObjectLookup;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStore.Listed;
import io.flotilla.log.remote.Origin;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Finds the objects that still hold records below a partition's log start, and asks the {@link DeletionGate} why they stay. It changes
 * nothing and reads no records, so jobs may run meanwhile. Used on the replica's loop.
 */
public final class ErasureCheck {
    /**
     * The objects that stay for one reason.
     *
     * @param hold ends when the last of them is gone, if the store works and no further trim falls within them
     * @param key of the one that stays longest
     */
    public record Remnant(Hold hold, int objects, String key) {
        Remnant plus(Remnant other) {
            Remnant longer = other.hold.untilMs() > hold.untilMs() ? other : this;
            return new Remnant(longer.hold, objects + other.objects, longer.key);
        }
    }

    /** The erasure of all records below {@code logStartOffset} is complete if there are no remnants. */
    public record Result(long logStartOffset, List<Remnant> remnants) {}

    private final Leadership leader;
    private final DeletionGate gate;
    private final UndoWindow undo;
    private final Rewrites tierRewrites;
    private final Rewrites copyRewrites;
    private final TierServices services;

    ErasureCheck(
            Leadership leader,
            DeletionGate gate,
            UndoWindow undo,
            Rewrites tierRewrites,
            Rewrites copyRewrites,
            TierServices services) {
        this.leader = leader;
        this.gate = gate;
        this.undo = undo;
        this.tierRewrites = tierRewrites;
        this.copyRewrites = copyRewrites;
        this.services = services;
    }

    CompletableFuture<Result> run() {
        long startOffset = leader.log().logStartOffset();
        if (startOffset == 0) {
            return completedFuture(new Result(0, List.of()));
        }
        return services.store()
                .run(leader.replica().loop(), store -> list(store, startOffset))
                .thenCompose(found -> gate.holds(found.stream().map(Listed::key).toList())
                        .thenApply(holds -> new Result(startOffset, summarize(found, holds, startOffset))));
    }

    /** The partition's own objects, and those that it was restored from. Blocks. */
    private List<Listed> list(ObjectStore store, long startOffset) throws IOException {
        ObjectLookup lookup = new ObjectLookup(store);
        List<Listed> found =
                new ArrayList<>(lookup.startingBelow(leader.origin().prefix(), startOffset));
        found.addAll(lookup.startingBelow(leader.origin().copyPrefix(), startOffset));
        for (String key : borrowedKeys(store)) {
            if (ObjectName.ofKey(key).orElseThrow().baseOffset() < startOffset) {
                lookup.find(key).ifPresent(found::add);
            }
        }
        found.removeIf(object -> !nameOf(object).hasRecordsBelow(startOffset));
        return found;
    }

    /** An undeleted partition also takes over the undo list. */
    private NavigableSet<String> borrowedKeys(ObjectStore store) throws IOException {
        Origin origin = leader.origin();
        NavigableSet<String> keys = new TreeSet<>();
        new RestorePoints(store)
                .base(origin)
                .ifPresent(base -> base.objects().forEach(object -> keys.add(base.key(object))));
        UndoList.read(store, origin).keys().forEach(keys::add);
        keys.removeIf(key -> key.startsWith(origin.prefix()) || key.startsWith(origin.copyPrefix()));
        return keys;
    }

    private static ObjectName nameOf(Listed object) {
        return ObjectName.ofKey(object.key()).orElseThrow();
    }

    private List<Remnant> summarize(List<Listed> found, Map<String, Hold> holds, long startOffset) {
        Map<Reason, Remnant> byReason = new EnumMap<>(Reason.class);
        for (Listed object : found) {
            // Once no hold is left, the next sweep takes the object.
            Hold hold = explain(object, holds.get(object.key()), startOffset)
                    .extendedBy(services.settings().sweepIntervalMs());
            byReason.merge(hold.reason(), new Remnant(hold, 1, object.key()), Remnant::plus);
        }
        return List.copyOf(byReason.values());
    }

    /** Adds what the gate cannot know: whether a rewrite will succeed, and what the undo list is about to take. */
    private Hold explain(Listed object, @Nullable Hold held, long startOffset) {
        if (held == null) {
            return gate.hasLeftovers()
                    ? Hold.indefinite(Reason.DELETION_REFUSED)
                    : new Hold(Reason.SWEEP, services.environment().clock().millis());
        } else if (!gate.isInUse(object.key())) {
            return held;
        }
        boolean isTiered = object.key().startsWith(leader.origin().prefix());
        Rewrites rewrites = isTiered ? tierRewrites : copyRewrites;
        Optional<Reason> obstacle = object.storageClass() == ObjectStore.StorageClass.STANDARD
                ? rewrites.obstacle()
                : Optional.of(Reason.STORAGE_CLASS);
        if (obstacle.isPresent() && nameOf(object).endOffset() > startOffset) {
            return Hold.indefinite(obstacle.get());
        }
        return undo.nextHold()
                .filter(next -> rewrites.awaitsSave())
                .map(held::max)
                .orElse(held);
    }
}
