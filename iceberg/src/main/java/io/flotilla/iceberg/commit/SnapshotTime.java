package io.flotilla.iceberg.commit;

import io.flotilla.broker.env.Clock;

/**
 * Iceberg's library stamps a snapshot by the system clock, not by the cluster's time. If a catalog accepts one from the future, the
 * library refuses all later commits until that time has come.
 */
public final class SnapshotTime {
    /** What the library tolerates. */
    private static final long MAX_AHEAD_MS = 60_000;

    private SnapshotTime() {}

    /** Throws {@link IllegalStateException} with advice if a new snapshot could block the table. */
    public static void requireNotAhead(Clock clock) {
        // A reading detects a fresh jump.
        clock.millis();
        if (clock.skewMs() > MAX_AHEAD_MS) {
            throw new IllegalStateException("The clock of the committing broker is over a minute ahead; correct it");
        }
    }
}
