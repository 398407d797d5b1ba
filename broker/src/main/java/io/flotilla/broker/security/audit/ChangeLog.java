package io.flotilla.broker.security.audit;

import io.flotilla.broker.env.Clock;
import io.flotilla.wire.frame.ErrorCode;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes administrative changes to the broker's own log, and passes every event on to the audit log. Thread-safe. */
public final class ChangeLog implements AuditLog {
    /** Lines per period. One request can change thousands of partitions. */
    static final int MAX_LINES = 100;

    private static final Logger LOG = LoggerFactory.getLogger(ChangeLog.class);
    private static final int PERIOD_SECONDS = 10;

    private final AuditLog next;
    private final Clock clock;
    private final AtomicLong periodEndNanos;
    private final AtomicInteger changes = new AtomicInteger();

    public ChangeLog(AuditLog next, Clock clock) {
        this.next = next;
        this.clock = clock;
        this.periodEndNanos = new AtomicLong(clock.nanoTime());
    }

    @Override
    public void record(AuditEvent event) {
        next.record(event);
        if (event instanceof AuditEvent.Changed changed && LOG.isInfoEnabled()) {
            int count = countInPeriod();
            if (count <= MAX_LINES) {
                LOG.info("{}", line(changed.caller(), changed.change()));
            } else if (count == MAX_LINES + 1) {
                LOG.info(
                        "More than {} administrative changes in {} s; the rest are only in the audit log, if there is one",
                        MAX_LINES,
                        PERIOD_SECONDS);
            }
        }
    }

    private int countInPeriod() {
        long now = clock.nanoTime();
        long end = periodEndNanos.get();
        if (now - end >= 0 && periodEndNanos.compareAndSet(end, now + TimeUnit.SECONDS.toNanos(PERIOD_SECONDS))) {
            changes.set(0);
        }
        return changes.incrementAndGet();
    }

    private static String line(AuditEvent.Caller caller, Change change) {
        ErrorCode error = ErrorCode.of(change.errorCode());
        String resource = change.resource().isEmpty() ? "(default)" : change.resource();
        return AuditLine.escaped(caller.api() + " of " + change.resourceType() + " " + resource + " by "
                + caller.principal() + " from " + caller.address()
                + (error == ErrorCode.NONE ? "" : " failed with " + error)
                + (change.detail().isEmpty() ? "" : ": " + change.detail()));
    }
}
