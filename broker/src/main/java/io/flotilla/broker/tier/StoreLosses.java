package io.flotilla.broker.tier;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Counts the objects that this broker has found missing. Objects rarely disappear alone, so a loss also makes every {@link
 * AuditSchedule} of the broker due. Times are monotonic milliseconds. Thread-safe.
 */
public final class StoreLosses {
    private static final long REPORT_MS = TimeUnit.DAYS.toMillis(1);

    private record Recent(long objects, String lastKey, long lastMs) {}

    private final AtomicReference<Recent> recent = new AtomicReference<>(new Recent(0, "", 0));
    private final AtomicLong fullAuditMs = new AtomicLong(Long.MIN_VALUE);

    void add(int objects, String key, long nowMs) {
        recent.updateAndGet(
                old -> new Recent(objects + (nowMs - old.lastMs() < REPORT_MS ? old.objects() : 0), key, nowMs));
    }

    /** Describes the losses, until a day has passed without one. */
    public Optional<String> describe(long nowMs) {
        Recent now = Objects.requireNonNull(recent.get());
        return now.objects() == 0 || nowMs - now.lastMs() >= REPORT_MS
                ? Optional.empty()
                : Optional.of("found %d of its objects missing or corrupt, most recently %s"
                        .formatted(now.objects(), now.lastKey()));
    }

    /** Schedules an audit of everything, at least {@code pauseMs} after the last one. */
    void requestFullAudit(long nowMs, long pauseMs) {
        fullAuditMs.updateAndGet(last -> last >= nowMs ? last : Math.max(nowMs, last + pauseMs));
    }

    /** When the latest audit of everything was due, or will be. */
    long fullAuditMs() {
        return fullAuditMs.get();
    }
}
