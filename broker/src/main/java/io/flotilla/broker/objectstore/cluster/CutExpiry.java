package io.flotilla.broker.objectstore.cluster;

import static io.flotilla.wire.message.Message.ZERO_UUID;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.flotilla.broker.config.properties.LogProperties;
import io.flotilla.broker.config.properties.UploadProperties;
import io.flotilla.broker.config.read.ConfigLayers;
import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.objectstore.backup.CutHistory;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.wire.format.FormatGate;
import java.util.concurrent.CompletableFuture;

/** Has the metadata leader delete the kept cuts that are older than the delete delay, and knows the oldest. Runs on the metadata loop. */
final class CutExpiry {
    private final BackupContext context;

    /** The term of the last sweep. */
    private int term = -1;
    /** In monotonic time. */
    private long sweptMs;
    /** Whether the last sweep has deleted all that was due. */
    private boolean isComplete;
    /** The time of the oldest cut in the store, in milliseconds since the epoch; 0 if there is none. */
    private long oldestMs;

    CutExpiry(BackupContext context) {
        this.context = context;
    }

    /** From when on a restore to a time is possible, in milliseconds since the epoch. 0 without a kept cut, and on other brokers. */
    long oldestMs() {
        Revision revision = context.revision(context.image());
        if (revision == null || revision.term() != term || oldestMs == 0) {
            return 0;
        }
        // The store may refuse to delete older cuts, but the undo lists forget their records.
        return isComplete ? oldestMs : Math.max(oldestMs, expiredBeforeMs());
    }

    void saved(long takenMs) {
        oldestMs = oldestMs == 0 ? takenMs : Math.min(oldestMs, takenMs);
    }

    /** Sweeps if that is due. Calls must not overlap with each other, or with the save of a cut. */
    CompletableFuture<Void> poll() {
        MetadataImage image = context.image();
        Revision revision = context.revision(image);
        if (revision == null
                || image.backupId().equals(ZERO_UUID)
                || !image.features().allows(FormatGate.CUT_HISTORY)) {
            return completedFuture(null);
        }
        long beforeMs = expiredBeforeMs();
        long sinceMs = context.tier().elapsedMs() - sweptMs;
        boolean hasExpired = isComplete && oldestMs != 0 && oldestMs < beforeMs;
        if (revision.term() == term
                && !hasExpired
                && sinceMs < context.tier().settings().sweepIntervalMs()) {
            return completedFuture(null);
        }
        return context.call(store -> sweep(store, image, beforeMs)).thenAccept(oldest -> {
            term = revision.term();
            sweptMs = context.tier().elapsedMs();
            oldestMs = oldest;
            isComplete = oldest == 0 || oldest >= beforeMs;
        });
    }

    private static long sweep(ObjectStore store, MetadataImage image, long beforeMs) throws ObjectStoreException {
        CutHistory history = new CutHistory(store, image.clusterId(), image.backupId());
        try {
            history.deleteBefore(beforeMs);
        } catch (ObjectStoreException e) {
            // The FolderWriter reports a store that refuses deletions.
            if (e.isRetriable()) {
                throw e;
            }
        }
        return history.oldest().orElse(0);
    }

    /** While cleanup is paused, the delay may be outdated, and the undo lists keep their records too. */
    private long expiredBeforeMs() {
        ConfigLayers layers = context.layers().apply(context.image());
        return layers.value(LogProperties.CLEANUP_PAUSED)
                ? 0
                : Math.max(0, context.nowMs() - layers.value(UploadProperties.DELETE_DELAY_MS));
    }
}
