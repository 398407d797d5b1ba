package io.flotilla.broker.lifecycle;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Scheduler;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.dir.LogDirectory;
import io.flotilla.log.model.LogId;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas wanted on this broker, each from the moment it is wanted until it is gone, and the places that are being cleared
 * for others of the same name. Used on one loop, except {@link #open}, which any thread may look at.
 */
final class ReplicaSlots {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaSlots.class);
    private static final long RETRY_MS = 1_000;

    /**
     * A replica wanted here.
     *
     * @param wanted false once nobody waits for it any more
     */
    record Slot(LogId logId, LogDirectory directory, AtomicBoolean wanted, CompletableFuture<Replica> opened) {}

    private final EventLoop loop;
    private final Scheduler scheduler;
    private final Map<PartitionId, Slot> slots = new LinkedHashMap<>();
    private final Map<PartitionId, Replica> open = new ConcurrentHashMap<>();

    /** Replicas on their way out, by directory: another topic of the same name, in any case, waits for its place. */
    private final Map<String, CompletableFuture<Void>> removals = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    /** For each replica in {@link #vacateIf} whose log is still open: the answer that it waits for, and when the log has closed. */
    private final Map<CompletableFuture<Boolean>, CompletableFuture<Void>> undecided = new LinkedHashMap<>();

    /** The last replica that {@link #allOpened} found opening, or null. Until it opens, polls need not look at the others. */
    private PartitionId awaited;

    ReplicaSlots(EventLoop loop, Scheduler scheduler) {
        this.loop = loop;
        this.scheduler = scheduler;
    }

    /** Those that are open now. */
    Map<PartitionId, Replica> open() {
        return open;
    }

    Slot get(PartitionId id) {
        return slots.get(id);
    }

    boolean contains(PartitionId id) {
        return slots.containsKey(id);
    }

    void put(PartitionId id, Slot slot) {
        slots.put(id, slot);
    }

    void remove(PartitionId id) {
        slots.remove(id);
    }

    /** Whether each replica is open, has failed to open, or is excused. */
    boolean allOpened(Predicate<PartitionId> isExcused) {
        if (awaited == null || !isOpening(slots.get(awaited)) || isExcused.test(awaited)) {
            awaited = null;
            slots.forEach((id, slot) -> {
                if (isOpening(slot) && !isExcused.test(id)) {
                    awaited = id;
                }
            });
        }
        return awaited == null;
    }

    private static boolean isOpening(Slot slot) {
        return slot != null && !slot.opened().isDone();
    }

    /** Completes once nothing of another topic's is in the way of this log. */
    CompletableFuture<Void> free(LogId logId) {
        return removals.getOrDefault(logId.directoryName(), CompletableFuture.completedFuture(null));
    }

    /** How a replica is closed, on its loop. */
    interface Closing extends Function<Replica, CompletableFuture<Void>> {}

    /**
     * Closes a replica and has its files put away; another log of this name waits until the place is free.
     *
     * @param putAway blocks; throws {@link UncheckedIOException} where no files can be opened now, or there is no room
     */
    void vacate(PartitionId id, Slot slot, Closing closing, Runnable putAway) {
        reserve(slot, close(id, slot, closing).thenCompose(nothing -> inBackground(putAway)));
    }

    /**
     * Takes a replica out of its group, and only then asks whether to delete it. If not, or if the broker stops first, its log
     * closes and stays. Another log of this name waits, as with {@link #vacate}.
     */
    void vacateIf(PartitionId id, Slot slot, Supplier<CompletableFuture<Boolean>> shouldDelete, Runnable delete) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        close(id, slot, ReplicaSlots::leaveGroup)
                .thenCompose(nothing -> shouldDelete.get())
                .thenAccept(answer::complete);
        CompletableFuture<Void> closed =
                answer.thenCompose(deletes -> close(id, slot, deletes ? Replica::discard : Replica::close));
        undecided.put(answer, closed);
        closed.thenRunAsync(() -> undecided.remove(answer), loop);
        reserve(slot, closed.thenCompose(nothing -> answer.join() ? inBackground(delete) : closed));
    }

    private static CompletableFuture<Void> leaveGroup(Replica replica) {
        replica.leave();
        return CompletableFuture.completedFuture(null);
    }

    /** Keeps other logs of this name from opening until a removal ends. */
    private void reserve(Slot slot, CompletableFuture<Void> removal) {
        String name = slot.logId().directoryName();
        CompletableFuture<Void> over = removal.exceptionally(failure -> {
            LOG.error("Failed to remove {}; its files stay: {}", name, failure.toString());
            return null;
        });
        CompletableFuture<Void> all = removals.merge(name, over, CompletableFuture::allOf);
        all.thenRunAsync(() -> removals.remove(name, all), loop);
    }

    /** Runs what puts files away, again and again as long as it cannot: what stays would be in the way of others. */
    private CompletableFuture<Void> inBackground(Runnable putAway) {
        return Retry.run(
                loop,
                RETRY_MS,
                () -> CompletableFuture.runAsync(putAway, scheduler.blocking()),
                failure -> failure.getCause() instanceof UncheckedIOException);
    }

    /** Closes a replica; completes when it is closed, also if it was never open. */
    CompletableFuture<Void> close(PartitionId id, Slot slot) {
        return close(id, slot, Replica::close);
    }

    /** Not through the blocking pool: while a disk hangs, a removed replica would stay in its group and could become a voter again. */
    private CompletableFuture<Void> close(PartitionId id, Slot slot, Closing closing) {
        slot.wanted().set(false);
        return slot.opened()
                .thenComposeAsync(replica -> close(id, replica, closing), loop)
                .handle((nothing, failure) -> null);
    }

    private CompletableFuture<Void> close(PartitionId id, Replica replica, Closing closing) {
        open.remove(id, replica);
        return replica.loop().call(() -> closing.apply(replica)).whenComplete((nothing, failure) -> {
            if (failure != null) {
                LOG.error("Failed to close {} cleanly", replica.name(), failure);
            }
        });
    }

    /** Closes all replicas and completes once their logs are closed. */
    CompletableFuture<Void> closeAll() {
        List<CompletableFuture<Void>> closed = new ArrayList<>(undecided.values());
        slots.forEach((id, slot) -> closed.add(close(id, slot, Replica::close)));
        slots.clear();
        undecided.keySet().forEach(answer -> answer.complete(false));
        return CompletableFuture.allOf(closed.toArray(CompletableFuture[]::new));
    }
}
