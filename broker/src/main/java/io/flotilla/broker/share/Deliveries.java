package io.flotilla.broker.share;

import io.flotilla.broker.config.GroupConfig.Delivery;
import io.flotilla.broker.config.GroupConfig.Waits;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.sharestate.ShareStateStore;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.MeasureLagResponse.Queue;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A share partition whose state is loaded: it hands out records, takes them back, and stores each change. Lives on the partition's loop.
 */
final class Deliveries {
    private static final Logger LOG = LoggerFactory.getLogger(Deliveries.class);

    private final String groupId;
    private final ReplicaView replica;
    private final ShareServices services;
    private final Runnable wake;
    private final Window window;
    private final Locks locks;
    private final Backoff backoff;
    private final DeliveryDelay delay;
    private final Alarm alarm;
    private final ChunkReader reader;
    private final StateWrites writes;
    private final List<DeadLetterMover> deadLetters;

    /** Writes in flight that will tell whether the window is still the stored one. Nothing goes out until they do. */
    private int verifications;

    private boolean retentionTooShort;
    private boolean closed;

    /**
     * Starts from a state that has a start offset.
     *
     * @param wake runs when a waiting member should try again
     * @param onFailure runs when a write fails, which makes this object useless
     */
    Deliveries(
            String groupId,
            ReplicaView replica,
            ShareStateStore.Loaded loaded,
            ShareServices services,
            Runnable wake,
            Consumer<Throwable> onFailure) {
        this.groupId = groupId;
        this.replica = replica;
        this.services = services;
        this.wake = wake;
        this.window =
                new Window(loaded.state(), services.configs().apply(groupId).deliveryLimit());
        this.locks = new Locks(window, services.metrics());
        this.reader = new ChunkReader(replica, services.blocking(), services.responses(), wake);
        this.writes = new StateWrites(window, loaded.writer(), replica.loop(), this::committed, onFailure);
        this.deadLetters = Stream.of(false, true)
                .map(rejected -> new DeadLetterMover(
                        rejected, groupId, replica, window, services, this::changed, this::committed))
                .toList();
        this.backoff = new Backoff(window);
        this.delay = new DeliveryDelay(services.clock());
        this.alarm = new Alarm(replica.loop(), services.clock(), this::endWaits);
        Waits waits = config().waits();
        backoff.restart(waits, now());
        setAlarm(waits);
    }

    Delivery config() {
        return services.configs().apply(groupId);
    }

    /** Stores the window before anything more goes out. That fails if an administrator has reset or deleted the state. */
    void verify() {
        verifications++;
        writes.store().thenRun(() -> verifications--);
    }

    Acquired acquire(Demand demand, Delivery config) {
        delay.observe(replica.highWatermark(), config.waits().delayMs());
        if (window.skip(window.start(), replica.logStartOffset() - 1)) {
            writes.store();
        }
        while (hasAcquirable(config)) {
            long offset = window.nextAcquirable();
            if (reader.lacksBytes(offset, demand.minBytes(), config.readCommitted())) {
                break;
            }
            Chunk chunk = reader.get(offset, window.end(), demand, config.readCommitted());
            if (chunk == null) {
                return reader.obstacle();
            }
            if (chunk.end() >= reader.readableEnd(config.readCommitted())
                    && chunk.bytesFrom(offset) < demand.minBytes()) {
                break;
            }
            Acquisition acquisition = new Acquisition(window, delay, chunk, demand, config);
            Acquired.Records records = acquisition.run(offset, Locks.deadline(now(), config), replica.term());
            alarm.runWithin(delay.nanosToNext(config.waits().delayMs()));
            reader.dropBelow(window.nextAcquirable());
            if (acquisition.hasSkipped()) {
                writes.store();
            }
            if (records != null) {
                services.metrics().acquired().add(records.count());
                replica.traffic().fetched(records.batches().readableBytes());
                return records;
            }
            if (!acquisition.hasSkipped()) {
                break;
            }
        }
        return Acquired.Later.WAITING;
    }

    private boolean hasAcquirable(Delivery config) {
        long offset = window.nextAcquirable();
        return verifications == 0
                && offset < reader.readableEnd(config.readCommitted())
                && (offset < window.end() || (!delay.isWithheld(offset) && window.unfinished() < config.maxLocks()));
    }

    /** Wakes the waiting members if there is something for them, and returns whether there is. Sets the alarm for what waits. */
    boolean offer() {
        Delivery config = config();
        delay.observe(replica.highWatermark(), config.waits().delayMs());
        setAlarm(config.waits());
        boolean acquirable = hasAcquirable(config);
        if (acquirable) {
            wake.run();
        }
        return acquirable;
    }

    /** Completes once the acknowledgements are committed. Renewals alone write nothing. */
    CompletionStage<AcknowledgeResult> acknowledge(String memberId, List<Acknowledgement> acknowledgements) {
        AcknowledgeResult result = locks.acknowledge(memberId, acknowledgements, config(), now());
        if (result.error() != ErrorCode.NONE
                || acknowledgements.stream().allMatch(ack -> ack.type() == Acknowledgement.Type.RENEW)) {
            return CompletableFuture.completedFuture(result);
        }
        return changed().thenApply(AcknowledgeResult::of);
    }

    void release(String memberId) {
        if (locks.release(memberId, config())) {
            changed();
        }
    }

    /** Expires locks and retries what failed. Returns the nanoseconds until the next lock expires, as {@link Locks#nanosToExpiry}. */
    long tick() {
        if (locks.expire(now(), config())) {
            changed();
        }
        endWaits(); // The settings or the time of day may have changed.
        warnOfShortRetention();
        reader.tick();
        deadLetters.forEach(DeadLetterMover::tick);
        return locks.nanosToExpiry(now());
    }

    private void endWaits() {
        Waits waits = config().waits();
        delay.observe(replica.highWatermark(), waits.delayMs());
        boolean redeliveryDue = backoff.endDue(waits, now());
        if (delay.endDue(waits.delayMs()) || redeliveryDue) {
            offer();
        } else {
            setAlarm(waits);
        }
    }

    private void setAlarm(Waits waits) {
        if (!closed) {
            long redelivery = waits.backoffMs() == 0 ? Long.MAX_VALUE : backoff.nanosToNext(waits, now());
            alarm.runWithin(Math.min(redelivery, delay.nanosToNext(waits.delayMs())));
        }
    }

    private void warnOfShortRetention() {
        Waits waits = config().waits();
        boolean warned = retentionTooShort;
        retentionTooShort = waits.outlasts(replica.config());
        if (retentionTooShort && !warned) {
            services.logThrottle()
                    .log(
                            LOG.atWarn(),
                            "{}: retention.ms={} may delete records before share group {} gets them; raise it above share.delivery.delay.ms={}",
                            replica.name(),
                            replica.config().retentionMs(),
                            groupId,
                            waits.delayMs());
        }
    }

    /** Returns null if the stored start offset is ahead of the window, which an administrator's reset has then replaced. */
    @Nullable
    CompletableFuture<Queue> count(long startOffset) {
        return startOffset > window.start()
                ? null
                : QueueCounts.of(
                        replica,
                        window,
                        locks.recentlyExpired(now()),
                        delay,
                        config(),
                        services.clock().millis());
    }

    /** Returns why dead letters cannot be written, or null. */
    @Nullable
    String blockedBy() {
        return deadLetters.stream()
                .map(DeadLetterMover::blockedBy)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Whether the stored state is all there is to know. */
    boolean isIdle() {
        return writes.isIdle()
                && deadLetters.stream().allMatch(DeadLetterMover::isIdle)
                && locks.nanosToExpiry(now()) == Long.MAX_VALUE
                && !hasWaits();
    }

    /** Waits that have ended count too: a load restarts them, so a worker that only comes now and then would never get the records. */
    private boolean hasWaits() {
        Waits waits = config().waits();
        return (waits.backoffMs() > 0 && window.unfinished() > 0)
                || (waits.delayMs() > 0 && window.end() < replica.highWatermark());
    }

    /** Writes that were requested still complete; the store fences them once anybody reads the state again. */
    void close() {
        closed = true;
        reader.close();
        alarm.cancel();
        deadLetters.forEach(DeadLetterMover::close);
    }

    private CompletionStage<ErrorCode> changed() {
        CompletionStage<ErrorCode> stored = writes.store();
        offer();
        return stored;
    }

    private void committed() {
        if (!closed) {
            deadLetters.forEach(DeadLetterMover::move);
            offer();
        }
    }

    private long now() {
        return services.clock().nanoTime();
    }
}
