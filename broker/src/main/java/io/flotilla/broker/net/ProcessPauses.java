package io.flotilla.broker.net;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Finds pauses of the whole process by how late a thread that only sleeps wakes up. A probe in a loop's queue cannot, because its sender
 * pauses too. For one thread.
 */
@NullMarked
final class ProcessPauses {
    private final long periodNanos;
    private final long minNanos;
    private final LongSupplier nanoTime;
    private final LongSupplier collectorMs;
    private long lastNanos;
    private long lastCollectorMs;

    /** @param collectorMs the garbage collector's part of it */
    record Pause(long nanos, long collectorMs) {
        long ms() {
            return NANOSECONDS.toMillis(nanos);
        }

        /** A sentence without a full stop. */
        String cause() {
            return collectorMs >= ms() / 2
                    ? "The garbage collector caused it, with " + collectorMs + " ms; check the heap"
                    : "The garbage collector did not cause it; look for a stopped process or machine, swapping, or a limit on CPU";
        }
    }

    /**
     * @param periodMs the time between two calls of {@link #poll}
     * @param minMs ignores shorter pauses
     * @param collectorMs how long collections have paused the process so far
     */
    ProcessPauses(long periodMs, long minMs, LongSupplier nanoTime, LongSupplier collectorMs) {
        this.periodNanos = MILLISECONDS.toNanos(periodMs);
        this.minNanos = MILLISECONDS.toNanos(minMs);
        this.nanoTime = nanoTime;
        this.collectorMs = collectorMs;
        this.lastNanos = nanoTime.getAsLong();
        this.lastCollectorMs = collectorMs.getAsLong();
    }

    /** Reads this JVM's collectors. ZGC and Shenandoah also report their cycles, which pause nothing. */
    static LongSupplier collectorsOfThisJvm() {
        List<GarbageCollectorMXBean> pausing = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> !collector.getName().endsWith("Cycles"))
                .toList();
        return () -> pausing.stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                .sum();
    }

    /** Returns the pause since the last call, if there was one. */
    Optional<Pause> poll() {
        long now = nanoTime.getAsLong();
        long collected = collectorMs.getAsLong();
        Pause pause = new Pause(now - lastNanos - periodNanos, collected - lastCollectorMs);
        lastNanos = now;
        lastCollectorMs = collected;
        return pause.nanos() < minNanos ? Optional.empty() : Optional.of(pause);
    }
}
