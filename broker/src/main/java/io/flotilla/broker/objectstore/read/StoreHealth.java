package io.flotilla.broker.objectstore.read;

import io.flotilla.broker.env.Clock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Whether this broker can use the object store. Logs when an outage begins and when it ends. Thread-safe. */
public final class StoreHealth {
    private static final Logger LOG = LoggerFactory.getLogger(StoreHealth.class);

    /** A store that fails some calls and answers others gets one pair of lines in this time. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Clock clock;
    private final MissedObjects missed;
    private volatile @Nullable String problem;

    /** Whether the last line says that the store is down. */
    private final AtomicBoolean loggedOutage = new AtomicBoolean();

    private volatile long loggedNanos;

    public StoreHealth(Clock clock) {
        this.clock = clock;
        this.missed = new MissedObjects(clock);
        this.loggedNanos = clock.nanoTime() - PAUSE_NANOS;
    }

    /** Why the last call to the store failed, or null if a call has succeeded since. */
    public @Nullable String problem() {
        return problem;
    }

    public MissedObjects missed() {
        return missed;
    }

    public void failed(String reason) {
        problem = reason;
        long now = clock.nanoTime();
        if (now - loggedNanos >= PAUSE_NANOS && loggedOutage.compareAndSet(false, true)) {
            loggedNanos = now;
            LOG.warn("Cannot use the object store; uploads and reads of tiered records wait: {}", reason);
        }
    }

    public void succeeded() {
        problem = null;
        if (loggedOutage.compareAndSet(true, false)) {
            LOG.info(
                    "The object store is back after {} s",
                    TimeUnit.NANOSECONDS.toSeconds(clock.nanoTime() - loggedNanos));
        }
    }
}
