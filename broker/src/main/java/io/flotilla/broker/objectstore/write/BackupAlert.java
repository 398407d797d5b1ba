package io.flotilla.broker.objectstore.write;

import io.flotilla.broker.config.properties.UploadProperties;

/**
 * A problem of the backup that needs an operator's attention.
 *
 * @param partition such as {@code orders-0}; empty for the cluster's state and the groups' offsets
 * @param supersededMs when the history that it names was superseded, in milliseconds since the epoch; 0 for other alerts
 */
public record BackupAlert(Kind kind, String partition, String message, long supersededMs) {
    static final String SAVING_AGAIN = "the store has lost objects, and the leader is saving them again";

    /** DescribeBackup sends these names, which are those of the health check's findings. */
    public enum Kind {
        TIERED_RECORDS_LOST,
        BACKUP_LOST,
        BACKUP_FAILING,
        BACKUP_BEHIND,
        BACKUP_CUT_OLD,
        BACKUP_STOPPED,
        STORE_CREDENTIAL_EXPIRING,
        STORE_LOST_OBJECTS,
        STORE_REFUSES_DELETIONS,
        HISTORY_SUPERSEDED,
        TOPIC_ONLY_IN_STORE
    }

    public BackupAlert(Kind kind, String partition, String message) {
        this(kind, partition, message, 0);
    }

    public static BackupAlert superseded(String partition, long supersededMs, String message) {
        return new BackupAlert(Kind.HISTORY_SUPERSEDED, partition, message, supersededMs);
    }

    public static BackupAlert behind(String partition, long lagMs) {
        return behind(partition, lagMs, false);
    }

    static BackupAlert behind(String partition, long lagMs, boolean waitsForCopyRate) {
        String cause = waitsForCopyRate ? "; raise " + UploadProperties.COPY_RATE : "";
        return new BackupAlert(
                Kind.BACKUP_BEHIND,
                partition,
                "a change has waited " + lagMs / 60_000 + " minutes for its backup" + cause);
    }

    /** Whether objects are missing now. */
    public boolean isLoss() {
        return kind == Kind.TIERED_RECORDS_LOST || kind == Kind.BACKUP_LOST;
    }
}
