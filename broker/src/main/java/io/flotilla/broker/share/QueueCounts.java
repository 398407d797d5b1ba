package io.flotilla.broker.share;

import io.flotilla.broker.config.GroupConfig.Delivery;
import io.flotilla.broker.replica.ReplicaView;
import io.flotilla.broker.share.Status.State;
import io.flotilla.wire.message.MeasureLagResponse.Queue;
import java.util.concurrent.CompletableFuture;

/** Counts the unfinished records of a share partition that are not ready for delivery. Runs on the partition's loop. */
final class QueueCounts {
    private QueueCounts() {}

    static CompletableFuture<Queue> of(
            ReplicaView replica, Window window, long expiredLocks, DeliveryDelay delay, Delivery config, long nowMs) {
        Queue.Builder counts = Queue.builder()
                .inFlight(window.count(status -> status.state() == State.ACQUIRED))
                .backingOff(window.count(status -> status.state() == State.WAITING))
                .undeliverable(window.count(Status::isUndeliverable))
                .expiredLocks(expiredLocks)
                .locksFull(window.unfinished() >= config.maxLocks())
                .retentionTooShort(config.waits().outlasts(replica.config()));
        int delayMs = config.waits().delayMs();
        long end = replica.highWatermark();
        long first = Math.max(window.end(), delay.dueEnd());
        if (delayMs == 0 || first >= end) {
            return CompletableFuture.completedFuture(counts.build());
        }
        if (delay.isWithheld(first)) {
            return CompletableFuture.completedFuture(counts.delayed(end - first).build());
        }
        // A scrape must not wait for the object store, so tiered records count as delayed if the first local one is.
        long localStart = replica.offsets().localStartOffset();
        return replica.reads()
                .findLocalByTimestamp(Math.max(0, nowMs - delayMs + 1), end)
                .thenApply(young -> young.offset() < 0 ? end : young.offset())
                .thenApply(young -> counts.delayed(end - (young <= localStart ? first : Math.max(first, young)))
                        .build());
    }
}
