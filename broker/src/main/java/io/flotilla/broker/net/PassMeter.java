package io.flotilla.broker.net;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Measures the CPU time of an event loop's passes over its sockets and tasks. Unlike elapsed time, it does not grow when other processes
 * take the processors. The loop reports; any thread reads.
 */
@NullMarked
final class PassMeter {
    static final long LONG_PASS_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Reading the CPU time is a system call, so short passes share one. A result is therefore up to this much too high. */
    static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final LongSupplier cpuNanos;
    private final AtomicLong longPasses = new AtomicLong();
    private volatile long longestNanos;
    private long sampledAtNanos;
    private long sampledCpuNanos;

    /** @param cpuNanos returns the CPU time of the loop's thread, which starts at 0 */
    PassMeter(LongSupplier cpuNanos, long nowNanos) {
        this.cpuNanos = cpuNanos;
        this.sampledAtNanos = nowNanos;
    }

    void passEnded(long nowNanos) {
        if (nowNanos - sampledAtNanos < SAMPLE_NANOS) {
            return;
        }
        long cpu = cpuNanos.getAsLong();
        long usedNanos = cpu - sampledCpuNanos;
        sampledAtNanos = nowNanos;
        sampledCpuNanos = cpu;
        if (usedNanos > longestNanos) {
            longestNanos = usedNanos;
        }
        if (usedNanos > LONG_PASS_NANOS) {
            longPasses.incrementAndGet();
        }
    }

    long longestNanos() {
        return longestNanos;
    }

    /** Returns how many passes took over {@link #LONG_PASS_NANOS} since the last call. */
    long takeLongPasses() {
        return longPasses.getAndSet(0);
    }
}
