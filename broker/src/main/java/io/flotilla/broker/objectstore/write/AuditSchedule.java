package io.flotilla.broker.objectstore.write;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when to check that the store still has what was saved: at the start, once per sweep interval, and after a loss anywhere on
 * this broker. Not thread-safe.
 */
public final class AuditSchedule {
    private static final Logger LOG = LoggerFactory.getLogger(AuditSchedule.class);

    private final TierServices services;
    private long nextPauseMs;
    private long dueMs = Long.MIN_VALUE;

    /** The broker's last full audit that this schedule has joined. */
    private long joinedMs;

    private boolean isPartOfFullAudit;
    private boolean requested = true;
    private boolean runsOnRequest;

    public AuditSchedule(TierServices services) {
        this.services = services;
        this.joinedMs = services.losses().fullAuditMs(services.elapsedMs());
        // Spread out, because a broker often gains many leaderships at once.
        this.nextPauseMs = services.environment()
                .random()
                .newGenerator()
                .nextLong(services.settings().sweepIntervalMs());
    }

    public boolean isDue() {
        return requested || runsOnRequest || isFullAuditDue() || services.elapsedMs() >= dueMs;
    }

    /** Whether the backup must not count as caught up before an audit ends. A routine audit raises no doubt. */
    public boolean isInDoubt() {
        return requested || runsOnRequest || services.losses().fullAuditMs(Long.MAX_VALUE) > joinedMs;
    }

    private boolean isFullAuditDue() {
        return services.losses().fullAuditMs(services.elapsedMs()) > joinedMs;
    }

    /** A spot check has failed. */
    public void request() {
        requested = true;
    }

    public void begin() {
        runsOnRequest = isInDoubt();
        requested = false;
        isPartOfFullAudit = isFullAuditDue();
        if (isPartOfFullAudit) {
            joinedMs = services.losses().fullAuditMs(services.elapsedMs());
            services.losses().joinFullAudit();
        }
    }

    /** Reports newly found losses, with the key of one. */
    public void lost(String owner, int objects, String key) {
        services.metrics().lostObjects.add(objects);
        services.losses().add(objects, key, services.elapsedMs());
        services.logThrottle()
                .log(
                        LOG.atWarn(),
                        "{}: the object store has lost {} of its objects, such as {}. The broker saves again what it still has. Check the bucket's lifecycle rules",
                        owner,
                        objects,
                        key);
        if (!isPartOfFullAudit && !isFullAuditDue()) {
            services.losses().requestFullAudit(services.elapsedMs());
        }
    }

    /** Ends an audit. If a problem remains, the next one comes early, to notice its repair. */
    public void end(boolean hasProblem) {
        runsOnRequest = false;
        dueMs = services.elapsedMs() + (hasProblem ? services.settings().recheckMs() : nextPauseMs);
        nextPauseMs = services.settings().sweepIntervalMs();
    }
}
