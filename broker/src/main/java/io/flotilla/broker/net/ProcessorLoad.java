package io.flotilla.broker.net;

import com.sun.management.OperatingSystemMXBean;
import io.flotilla.broker.env.Clock;
import io.flotilla.broker.env.Processors;
import io.flotilla.broker.env.SystemClock;
import java.lang.management.ManagementFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;

/**
 * Whether the processors that this process may use are busy, whoever with. Looks at them when asked, at most once a second, because
 * a look takes about a millisecond. Thread-safe.
 */
final class ProcessorLoad {
    private static final long LOOK_NANOS = 1_000_000_000;
    private static final double EXHAUSTED = 0.85;
    /** Much less, for what is done about scarce processors frees a part of them, and would come to an end by that. */
    private static final double FREE = 0.5;

    private final Clock clock;
    private final DoubleSupplier loadSinceLastCall;
    private final AtomicLong lookedNanos;
    private volatile Processors processors = Processors.FREE;

    /** @param loadSinceLastCall 0 to 1, or negative where it is not known */
    ProcessorLoad(Clock clock, DoubleSupplier loadSinceLastCall) {
        this.clock = clock;
        this.loadSinceLastCall = loadSinceLastCall;
        this.lookedNanos = new AtomicLong(clock.nanoTime());
    }

    /** Of this machine, or of the share of it that a container has. */
    static ProcessorLoad ofSystem() {
        DoubleSupplier load = ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                ? system::getCpuLoad
                : () -> -1;
        return new ProcessorLoad(new SystemClock(), load);
    }

    /** As they were between the last two looks. */
    Processors processors() {
        long now = clock.nanoTime();
        long looked = lookedNanos.get();
        if (now - looked >= LOOK_NANOS && lookedNanos.compareAndSet(looked, now)) {
            processors = at(loadSinceLastCall.getAsDouble());
        }
        return processors;
    }

    private Processors at(double load) {
        if (load > EXHAUSTED) {
            return Processors.EXHAUSTED;
        }
        return load > FREE && processors != Processors.FREE ? Processors.SCARCE : Processors.FREE;
    }
}
