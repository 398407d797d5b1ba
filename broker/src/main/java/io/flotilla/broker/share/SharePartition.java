package io.flotilla.broker.share;

import io.flotilla.broker.config.GroupConfig.Delivery;
import io.flotilla.broker.config.properties.ShareStart;
import io.flotilla.broker.coordinator.CoordinatorException;
import io.flotilla.broker.env.Futures;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.replica.Waiters;
import io.flotilla.broker.sharestate.ShareKey;
import io.flotilla.broker.sharestate.ShareState;
import io.flotilla.broker.sharestate.ShareStateStore.Loaded;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.MeasureLagResponse.Queue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * One group's share partition during one leadership term: it loads the state, keeps the waiting members and runs the timer. It closes
 * when the term ends, a write fails or nobody uses it, and the next fetch starts a new one from the stored state. Lives on the
 * partition's loop.
 */
final class SharePartition {
    private static final Logger LOG = LoggerFactory.getLogger(SharePartition.class);

    /** No lock is shorter, so the tick after an acquisition is in time to schedule its expiry. */
    private static final long TICK_MS = 1_000;

    /** Longer than any fetch waits. */
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final ShareKey key;
    private final ReplicaView replica;
    private final int term;
    private final ShareServices services;
    private final Consumer<SharePartition> onClose;
    private final Waiters.Wait nextRecord = new NextRecord();

    /** By member id, longest waiting first. Each runs once. */
    private final Map<String, Runnable> watchers = new LinkedHashMap<>();

    /** Null until the state is loaded. */
    private @Nullable Deliveries deliveries;

    /** As of the last tick. */
    private volatile @Nullable String blockedBy;

    /** As of the last {@link #followPause}. */
    private boolean paused;

    private boolean loading;
    private boolean closed;
    private long lastFetchNanos;

    SharePartition(ShareKey key, ReplicaView replica, ShareServices services, Consumer<SharePartition> onClose) {
        this.key = key;
        this.replica = replica;
        this.term = replica.term();
        this.services = services;
        this.onClose = onClose;
        this.lastFetchNanos = services.clock().nanoTime();
    }

    void start() {
        load();
        replica.loop().schedule(this::tick, TICK_MS);
    }

    /** Any thread. */
    ReplicaView replica() {
        return replica;
    }

    /** Returns why dead letters cannot be written, or null. Any thread. */
    @Nullable
    String blockedBy() {
        return blockedBy;
    }

    boolean isCurrent() {
        return replica.isLeading() && replica.term() == term;
    }

    private void load() {
        loading = true;
        // This broker may not know yet that the group is paused. Without a metadata leader, deliveries must go on.
        CompletableFuture<Void> settings = services.refreshed().get().exceptionally(unconfirmed -> null);
        CompletionStage<Loaded> state =
                services.store().read(key, term).thenCombine(settings, (loaded, done) -> loaded);
        Futures.then(state, replica.loop(), this::position, this::loadFailed);
    }

    private void position(Loaded loaded) {
        if (closed) {
            return;
        }
        if (loaded.state().isStarted()) {
            serve(loaded);
            return;
        }
        // The start is stored first, or the next leader could choose a later one and skip records.
        CompletionStage<Loaded> started = firstOffset().thenCompose(offset -> {
            ShareState state = ShareState.startingAt(offset);
            return loaded.writer().write(state).thenApply(done -> new Loaded(state, loaded.writer()));
        });
        Futures.then(started, replica.loop(), this::position, this::loadFailed);
    }

    private CompletionStage<Long> firstOffset() {
        ShareStart start = services.configs().apply(key.groupId()).start();
        long end = replica.highWatermark();
        if (start instanceof ShareStart.ByDuration duration) {
            return replica.reads()
                    .findByTimestamp(Math.max(0, services.clock().millis() - duration.ageMs()), end)
                    .thenApply(found -> found.offset() < 0 ? end : found.offset());
        }
        return CompletableFuture.completedFuture(start instanceof ShareStart.Earliest ? replica.logStartOffset() : end);
    }

    private void serve(Loaded loaded) {
        deliveries = new Deliveries(key.groupId(), replica, loaded, services, this::wake, this::writeFailed);
        loading = false;
        wake();
    }

    /** Members just wait for the next attempt: Java's consumer throws on most errors in a fetch, and spins on the others. */
    private void loadFailed(Throwable cause) {
        loading = false;
        report("{}: share group {} failed to load its state, and will retry: {}", cause);
    }

    private void writeFailed(Throwable cause) {
        report(
                "{}: share group {} failed to store its state, so its locks end and it loads the state again: {}",
                cause);
        close();
    }

    private void report(String text, Throwable cause) {
        boolean routine =
                cause instanceof CoordinatorException refusal && refusal.error() != ErrorCode.COORDINATOR_NOT_AVAILABLE;
        services.logThrottle()
                .log(
                        LOG.atLevel(routine ? Level.INFO : Level.WARN),
                        text,
                        replica.name(),
                        key.groupId(),
                        cause.getMessage());
    }

    /** Returns null unless the current state is loaded. */
    @Nullable
    CompletableFuture<Queue> count(long startOffset) {
        followPause();
        return deliveries == null ? null : deliveries.count(startOffset);
    }

    /** Notices the start or end of a pause. A seek may have replaced the stored state during one. */
    private void followPause() {
        followPause(services.configs().apply(key.groupId()));
    }

    private void followPause(Delivery config) {
        boolean wasPaused = paused;
        paused = config.pause().appliesAt(services.clock().millis());
        if (wasPaused && !paused) {
            verify();
        }
    }

    void verify() {
        if (deliveries != null) {
            deliveries.verify();
        }
    }

    Acquired acquire(Demand demand, Runnable watcher) {
        lastFetchNanos = services.clock().nanoTime();
        watchers.remove(demand.memberId());
        if (deliveries == null) {
            watchers.put(demand.memberId(), watcher);
            return Acquired.Later.WAITING;
        }
        Delivery config = deliveries.config();
        followPause(config);
        Acquired acquired = paused ? Acquired.Later.WAITING : deliveries.acquire(demand, config);
        if (acquired instanceof Acquired.Later) {
            watchers.put(demand.memberId(), watcher);
            awaitRecord(config.readCommitted());
        }
        return acquired;
    }

    private void awaitRecord(boolean readCommitted) {
        nextRecord.cancel();
        long deadlineNanos = lastFetchNanos + IDLE_NANOS;
        if (readCommitted) {
            replica.waiters().awaitStableRecord(replica.lastStableOffset(), deadlineNanos, nextRecord);
        } else {
            replica.waiters().awaitRecord(replica.highWatermark(), deadlineNanos, nextRecord);
        }
    }

    CompletionStage<AcknowledgeResult> acknowledge(String memberId, List<Acknowledgement> acknowledgements) {
        return deliveries == null
                ? CompletableFuture.completedFuture(Locks.notHeld(acknowledgements.get(0)))
                : deliveries.acknowledge(memberId, acknowledgements);
    }

    void release(String memberId) {
        Runnable watcher = watchers.remove(memberId);
        if (watcher != null) {
            watcher.run();
        }
        if (deliveries != null && !closed) {
            deliveries.release(memberId);
        }
    }

    private void wake() {
        watchers.values().forEach(Runnable::run);
        watchers.clear();
    }

    private void tick() {
        boolean unused = services.clock().nanoTime() - lastFetchNanos > IDLE_NANOS;
        if (closed || !isCurrent() || (unused && (deliveries == null || deliveries.isIdle()))) {
            close();
            return;
        }
        followPause();
        long delayMs = TICK_MS;
        if (deliveries != null) {
            if (unused) {
                // Only a write notices that the group was deleted. Its dead letters would otherwise wait for ever.
                lastFetchNanos = services.clock().nanoTime();
                deliveries.verify();
            }
            blockedBy = deliveries.blockedBy();
            delayMs = Math.min(delayMs, TimeUnit.NANOSECONDS.toMillis(deliveries.tick()) + 1);
        } else if (!loading && !watchers.isEmpty()) {
            load();
        }
        replica.loop().schedule(this::tick, delayMs);
    }

    void close() {
        if (closed) {
            return;
        }
        closed = true;
        nextRecord.cancel();
        if (deliveries != null) {
            deliveries.close();
        }
        onClose.accept(this);
        wake();
    }

    private final class NextRecord extends Waiters.Wait {
        @Override
        protected void reached() {
            if (deliveries != null && !watchers.isEmpty() && !deliveries.offer()) {
                // The record is below the group's start, or no lock is free.
                awaitRecord(deliveries.config().readCommitted());
            }
        }

        @Override
        protected void failed(ErrorCode error) {
            wake();
        }
    }
}
