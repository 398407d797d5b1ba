package io.flotilla.broker.objectstore.write;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.objectstore.generation.Slots;
import io.flotilla.broker.objectstore.write.Hold.Reason;
import io.flotilla.log.remote.ObjectLookup;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.flotilla.log.remote.format.ErasedCopy;
import io.flotilla.log.remote.format.ObjectReader;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the object that straddles the log start with an {@link ErasedCopy}, in a manifest or in a copy. To the lists, that is a merge
 * of one object. The undo list keeps the old object until its delay ends, and a sweep deletes it otherwise.
 *
 * <p>An object first waits for a sweep interval, because the log start of a busy topic passes it sooner.
 */
final class Rewrites implements Job {
    private final Leadership leader;
    private final Merges.Subject subject;
    private final TierServices services;
    private final Slots slots;

    /** Counts up from a random number, so that each attempt has its own key. */
    private int attempt;

    /** The object that waits for {@link #dueMs}, or null. */
    private @Nullable RemoteObject waiting;

    private long dueMs;

    /** How long the next object waits. The term's first may have waited under an earlier leader. */
    private long waitMs;

    /** Why the last attempt has left the waiting object alone, or null. */
    private @Nullable Reason obstacle;

    /** The stored copy, or else why there is none. */
    private record Outcome(
            @Nullable RemoteObject copy, @Nullable Reason obstacle) {}

    Rewrites(Leadership leader, Merges.Subject subject, TierServices services, Slots slots) {
        this.leader = leader;
        this.subject = subject;
        this.services = services;
        this.slots = slots;
        RandomGenerator random = services.environment().random().newGenerator();
        this.attempt = random.nextInt();
        // Spread out, because a broker often gains many leaderships at once.
        this.waitMs = random.nextLong(services.settings().sweepIntervalMs());
    }

    @Override
    public String action() {
        return "rewrite an object without its deleted records";
    }

    @Override
    public boolean isDue() {
        long startOffset = leader.log().logStartOffset();
        RemoteObject straddling = subject.objectsFrom(startOffset).stream()
                .limit(1)
                .filter(object -> object.name().hasRecordsBelow(startOffset))
                .findAny()
                .orElse(null);
        if (straddling != null && !straddling.equals(waiting)) {
            dueMs = services.elapsedMs() + waitMs;
            waitMs = services.settings().sweepIntervalMs();
            obstacle = null;
        }
        waiting = straddling;
        return waiting != null
                && services.elapsedMs() >= dueMs
                && !awaitsSave()
                && slots.running() < Merges.MAX_RUNNING
                && !leader.replica().isCleanupPaused()
                && subject.mayMerge();
    }

    /** Whether the undo list has yet to take the records below the log start. */
    boolean awaitsSave() {
        return subject.savedStartOffset() != leader.log().logStartOffset();
    }

    /** Why the object that straddles the log start will not be rewritten, as far as the leader knows. */
    Optional<Reason> obstacle() {
        return !leader.replica().isCleanupPaused() && subject.acceptsUploads()
                ? Optional.ofNullable(obstacle)
                : Optional.of(Reason.REWRITES_OFF);
    }

    @Override
    public CompletableFuture<?> run() {
        long startOffset = subject.savedStartOffset();
        RemoteObject source = Objects.requireNonNull(waiting);
        long nonce = ObjectName.erasedNonce(attempt++, startOffset);
        EventLoop loop = leader.replica().loop();
        return slots.run(loop, () -> services.store().run(loop, store -> put(store, source, startOffset, nonce)))
                .thenCompose(outcome -> {
                    obstacle = outcome.obstacle();
                    dueMs = services.elapsedMs() + services.settings().sweepIntervalMs();
                    RemoteObject copy = outcome.copy();
                    return copy == null ? completedFuture(null) : subject.replace(copy);
                });
    }

    /** Blocks. */
    private Outcome put(ObjectStore store, RemoteObject source, long startOffset, long nonce) throws IOException {
        leader.requireCurrent();
        if (new ObjectLookup(store).isCold(subject.prefix(source.origin()) + source.name())) {
            return new Outcome(null, Reason.STORAGE_CLASS);
        }
        try {
            ErasedCopy content =
                    new ErasedCopy(new ObjectReader(store, subject::prefix), source, startOffset, leader.origin());
            RemoteObject copy = content.toObject(leader.origin(), leader.term(), nonce);
            store.put(subject.prefix(leader.origin()) + copy.name(), content);
            return new Outcome(copy, null);
        } catch (CorruptObjectException e) {
            return new Outcome(null, Reason.UNREADABLE);
        } catch (ObjectStoreException e) {
            if (!e.concernsOneObject()) {
                throw e;
            }
            return new Outcome(
                    null, e.kind() == ObjectStoreException.Kind.ARCHIVED ? Reason.STORAGE_CLASS : Reason.UNREADABLE);
        }
    }
}
