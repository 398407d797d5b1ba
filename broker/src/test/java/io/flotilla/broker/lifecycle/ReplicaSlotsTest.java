package io.flotilla.broker.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.coordinator.OneLoop;
import io.flotilla.broker.coordinator.TestLoop;
import io.flotilla.broker.lifecycle.ReplicaSlots.Slot;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.model.LogId;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ReplicaSlotsTest {
    private final TestLoop loop = new TestLoop();
    private final ReplicaSlots slots = new ReplicaSlots(loop, new OneLoop(loop, loop::execute));

    /** A topic is made, deleted, made again and deleted again before the first one is gone. */
    @Test
    void aPlaceIsFreeOnceAllAreGoneThatHadItsName() {
        CompletableFuture<Replica> first = vacate(1);
        CompletableFuture<Replica> second = vacate(2);
        endUnopened(first);
        assertThat(slots.free(log(3))).isNotDone();
        endUnopened(second);
        assertThat(slots.free(log(3))).isDone();
    }

    private static LogId log(long topic) {
        return new LogId("orders", new UUID(0, topic), 0);
    }

    private CompletableFuture<Replica> vacate(long topic) {
        CompletableFuture<Replica> opened = new CompletableFuture<>();
        Slot slot = new Slot(log(topic), null, new AtomicBoolean(true), opened);
        slots.vacate(new PartitionId(new UUID(0, topic), 0), slot, Replica::discard, () -> {});
        return opened;
    }

    private void endUnopened(CompletableFuture<Replica> opened) {
        opened.completeExceptionally(new IllegalStateException("not wanted any more"));
        loop.run();
    }
}
