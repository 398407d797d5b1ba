package io.flotilla.broker.net;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;

/** The {@code max.connections} slots of a broker, and the connections that wait for one, oldest first. Thread-safe. */
@NullMarked
final class ConnectionSlots {
    private final AtomicInteger free;
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

    ConnectionSlots(int count) {
        this.free = new AtomicInteger(count);
    }

    /** Takes a slot if one is free and no connection waits for it. */
    boolean tryTake() {
        return waiting.isEmpty() && takeFree();
    }

    /** Runs the task, on any thread, once a slot is taken for it. */
    void await(Runnable admit) {
        waiting.add(admit);
        admitWaiting();
    }

    /** Ends a wait, or releases the slot that it got meanwhile. */
    void cancel(Runnable admit) {
        if (!waiting.remove(admit)) {
            release();
        }
    }

    void release() {
        free.incrementAndGet();
        admitWaiting();
    }

    private boolean takeFree() {
        return free.getAndUpdate(count -> Math.max(0, count - 1)) > 0;
    }

    private void admitWaiting() {
        while (!waiting.isEmpty() && takeFree()) {
            Runnable admit = waiting.poll();
            if (admit == null) {
                free.incrementAndGet();
            } else {
                admit.run();
            }
        }
    }
}
