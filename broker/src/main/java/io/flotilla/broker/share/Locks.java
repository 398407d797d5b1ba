package io.flotilla.broker.share;

import io.flotilla.broker.config.GroupConfig.Delivery;
import io.flotilla.broker.metrics.Counter;
import io.flotilla.broker.share.Status.State;
import io.flotilla.wire.frame.ErrorCode;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The ways in which a delivery ends: an acknowledgement, the lock's timeout, or the end of the member's session. Not thread-safe. */
final class Locks {
    /** A series of expiries ends once no lock has expired for this long, plus a lock's duration. */
    private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final Window window;
    private final ShareMetrics metrics;

    /** Locks that expired in the series that lasts until {@link #seriesEndNanos}. */
    private long expiredInSeries;

    private long seriesEndNanos;

    Locks(Window window, ShareMetrics metrics) {
        this.window = window;
        this.metrics = metrics;
    }

    static long deadline(long nowNanos, Delivery config) {
        return nowNanos + TimeUnit.MILLISECONDS.toNanos(config.lockDurationMs());
    }

    /** Applies all acknowledgements, which must be disjoint, or none. As in Kafka, offsets below the window's start pass. */
    AcknowledgeResult acknowledge(String memberId, List<Acknowledgement> all, Delivery config, long nowNanos) {
        for (Acknowledgement ack : all) {
            if (ack.type() == Acknowledgement.Type.RENEW && !config.renewEnabled()) {
                return new AcknowledgeResult(
                        ErrorCode.INVALID_RECORD_STATE, "Renewing acquisition locks is not enabled for the group.");
            }
            if (ack.lastOffset() >= window.end()
                    || !window.overlapping(ack.firstOffset(), ack.lastOffset()).stream()
                            .allMatch(span -> span.status().isHeldBy(memberId))) {
                return notHeld(ack);
            }
        }
        for (Acknowledgement ack : all) {
            window.update(ack.firstOffset(), ack.lastOffset(), span -> apply(ack.type(), span, config, nowNanos));
        }
        return AcknowledgeResult.OK;
    }

    static AcknowledgeResult notHeld(Acknowledgement ack) {
        return new AcknowledgeResult(
                ErrorCode.INVALID_RECORD_STATE,
                "This member does not hold the locks of offsets " + ack.firstOffset() + " to " + ack.lastOffset()
                        + ": they expired, or the partition's leader changed. The records may be delivered again.");
    }

    private Status apply(Acknowledgement.Type type, Span span, Delivery config, long nowNanos) {
        return switch (type) {
            case GAP -> Status.FINISHED;
            case ACCEPT -> counted(metrics.accepted(), span, Status.FINISHED);
            case RELEASE -> counted(metrics.released(), span, retryLater(span, config, nowNanos));
            case REJECT -> counted(metrics.rejected(), span, span.status().unlocked(State.REJECTED));
            case RENEW -> counted(metrics.renewed(), span, span.status().renewed(deadline(nowNanos, config)));
        };
    }

    /**
     * Releases all locks of a member, and returns whether it had any. The deliveries count, for a record may have crashed it. There is no
     * backoff, or every deployment would delay records.
     */
    boolean release(String memberId, Delivery config) {
        return window.updateAll(span -> span.status().isHeldBy(memberId)
                ? counted(metrics.released(), span, retry(span, config))
                : span.status());
    }

    /** Releases the locks whose time is up, and returns whether there were any. */
    boolean expire(long nowNanos, Delivery config) {
        return window.updateAll(span -> span.status().state() == State.ACQUIRED
                        && nowNanos - span.status().timeNanos() >= 0
                ? expired(span, config, nowNanos)
                : span.status());
    }

    private Status expired(Span span, Delivery config, long nowNanos) {
        expiredInSeries = recentlyExpired(nowNanos) + span.size();
        seriesEndNanos = deadline(nowNanos, config) + QUIET_NANOS;
        return counted(metrics.expired(), span, retryLater(span, config, nowNanos));
    }

    /** Returns how many locks have expired since the last quiet period. */
    long recentlyExpired(long nowNanos) {
        return nowNanos - seriesEndNanos < 0 ? expiredInSeries : 0;
    }

    /** Returns the nanoseconds until the next lock expires, or {@link Long#MAX_VALUE} if no member holds one. */
    long nanosToExpiry(long nowNanos) {
        return window.spans().stream()
                .filter(span -> span.status().state() == State.ACQUIRED)
                .mapToLong(span -> span.status().timeNanos() - nowNanos)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private static Status retryLater(Span span, Delivery config, long nowNanos) {
        return Backoff.start(retry(span, config), config.waits(), nowNanos);
    }

    private static Status retry(Span span, Delivery config) {
        return span.status()
                .unlocked(span.status().deliveries() < config.deliveryLimit() ? State.AVAILABLE : State.AT_LIMIT);
    }

    private static Status counted(Counter counter, Span span, Status next) {
        counter.add(span.size());
        return next;
    }
}
