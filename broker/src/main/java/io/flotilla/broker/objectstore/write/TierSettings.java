package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.config.BrokerConfig;
import io.flotilla.broker.config.properties.UploadProperties;
import java.util.concurrent.TimeUnit;

/** A broker's settings for uploads and sweeps; see {@link UploadProperties}. */
public record TierSettings(
        int objectBytes,
        int mergeObjects,
        long uploadIntervalMs,
        long sweepIntervalMs,
        long backupIntervalMs,
        long generationMaxAgeMs,
        int threads) {
    private static final long MAX_POLL_MS = 1_000;

    public static TierSettings of(BrokerConfig config) {
        return new TierSettings(
                config.get(UploadProperties.OBJECT_BYTES),
                config.get(UploadProperties.MERGE_OBJECTS),
                config.get(UploadProperties.INTERVAL_MS),
                config.get(UploadProperties.SWEEP_INTERVAL_MS),
                config.get(UploadProperties.BACKUP_INTERVAL_MS),
                config.get(UploadProperties.GENERATION_MAX_AGE_MS),
                config.get(UploadProperties.THREADS));
    }

    /** How often a broker looks for work, in milliseconds. */
    public long pollMs() {
        return Math.min(uploadIntervalMs / 2, MAX_POLL_MS);
    }

    /** The time between two rounds of {@link CopyUploads}, in milliseconds. */
    long copyIntervalMs() {
        return Math.min(uploadIntervalMs, backupIntervalMs);
    }

    /** The time between two cuts, in milliseconds. Each cut uploads all saved partitions, so it comes no sooner than they would. */
    public long cutIntervalMs() {
        return Math.max(uploadIntervalMs, backupIntervalMs);
    }

    /** For how long after a cut records are normally saved before the next cut is, in milliseconds: 2 minutes by default. */
    public long cutFreshMs() {
        return Math.max(TimeUnit.MINUTES.toMillis(1), 2 * cutIntervalMs());
    }

    /** How long undo lists keep the records of a cut even without a delete delay, in milliseconds: 15 minutes by default. */
    public long cutKeepMs() {
        return 15 * cutIntervalMs();
    }

    /** The time between two spot checks for lost objects, in milliseconds: 30 s by default. */
    public long spotCheckMs() {
        return Math.max(maxBackoffMs(), sweepIntervalMs / 120);
    }

    /** The time between two audits while objects are missing, in milliseconds: 5 minutes by default. */
    long recheckMs() {
        return Math.max(pollMs(), sweepIntervalMs / 12);
    }

    /** The lag from which a backup is far behind, in milliseconds. */
    public long maxLagMs() {
        return Math.max(TimeUnit.MINUTES.toMillis(15), 2 * (uploadIntervalMs + backupIntervalMs));
    }

    /** The longest pause after failures, and the time between two probes of the store, in milliseconds. */
    long maxBackoffMs() {
        return 30 * pollMs();
    }
}
