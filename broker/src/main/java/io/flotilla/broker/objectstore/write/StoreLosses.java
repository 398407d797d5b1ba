package io.flotilla.broker.objectstore.write;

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

    /** Limits audits of everything to ten partitions a second on average, however often objects disappear. */
    private static final long PAUSE_PER_AUDIT_MS = 100;

    /** When the last two audits of everything were due. Only the latest can lie in the future. */
    private record FullAudits(long previousMs, long latestMs, AtomicLong joined) {}

    private record Recent(long objects, String lastKey, long lastMs) {}

    private final AtomicReference<Recent> recent = new AtomicReference<>(new Recent(0, "", 0));
    private final AtomicReference<FullAudits> fullAudits =
            new AtomicReference<>(new FullAudits(Long.MIN_VALUE, Long.MIN_VALUE, new AtomicLong()));

    void add(int objects, String key, long nowMs) {
        recent.updateAndGet(old ->
                new Recent(objects + (nowMs - old.lastMs() < REPORT_MS ? old.objects() : 0), key, nowMs));
    }

    /** Describes the losses, until a day has passed without one. */
    public Optional<String> describe(long nowMs) {
        Recent now = Objects.requireNonNull(recent.get());
        return now.objects() == 0 || nowMs - now.lastMs() >= REPORT_MS
                ? Optional.empty()
                : Optional.of("found %d of its objects missing or corrupt, most recently %s"
                        .formatted(now.objects(), now.lastKey()));
    }

    /** Schedules an audit of everything, unless one is waiting. */
    void requestFullAudit(long nowMs) {
        fullAudits.updateAndGet(old -> old.latestMs() > nowMs
                ? old
                : new FullAudits(
                        old.latestMs(),
                        Math.max(nowMs, old.latestMs() + old.joined().get() * PAUSE_PER_AUDIT_MS),
                        new AtomicLong()));
    }

    /** When the last audit of everything up to a time is due. */
    long fullAuditMs(long untilMs) {
        FullAudits now = Objects.requireNonNull(fullAudits.get());
        return now.latestMs() <= untilMs ? now.latestMs() : now.previousMs();
    }

    /** Counts an audit towards the pause that follows. */
    void joinFullAudit() {
        Objects.requireNonNull(fullAudits.get()).joined().incrementAndGet();
    }
}
