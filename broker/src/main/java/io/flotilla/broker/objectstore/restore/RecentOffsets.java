package io.flotilla.broker.objectstore.restore;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.objectstore.backup.OffsetFolders;
import io.flotilla.broker.objectstore.backup.OffsetFolders.Folder;
import io.flotilla.log.remote.format.CorruptObjectException;
import io.flotilla.wire.message.SavedCut;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps the saved offsets and the cut that a restore has read, because each of its requests needs all of them. A restore's first request calls
 * {@link #forget}, so it never gets an earlier restore's. Offsets that are older than the records only repeat work. Runs on the loop of the
 * {@link StoreJobs}.
 */
public final class RecentOffsets {
    private record Source(String clusterId, long supersededMs) {}

    private final Map<Source, CompletableFuture<List<Folder>>> readings = new HashMap<>();
    private final Map<UUID, CompletableFuture<Optional<SavedCut>>> cuts = new HashMap<>();
    private boolean isUsed;

    /** Reads all folders of a cluster, unless an earlier request has, or still does. */
    public CompletableFuture<List<Folder>> read(StoreJob job, String clusterId, long supersededMs) {
        isUsed = true;
        readings.values().removeIf(CompletableFuture::isCompletedExceptionally);
        return readings.computeIfAbsent(
                new Source(clusterId, supersededMs),
                source -> job.run(store -> OffsetFolders.readAll(store, clusterId, supersededMs)));
    }

    /** Likewise reads a backup's cut, so that all topics end at the same one although its cluster may still run. A corrupt one is none. */
    CompletableFuture<Optional<SavedCut>> cut(StoreJob job, MetadataImage image, String clusterId, UUID backupId) {
        isUsed = true;
        cuts.values().removeIf(CompletableFuture::isCompletedExceptionally);
        return cuts.computeIfAbsent(
                backupId,
                id -> job.run(store -> {
                    try {
                        return new AdoptedCut(store, image, clusterId, id).orNewest();
                    } catch (CorruptObjectException e) {
                        return Optional.empty();
                    }
                }));
    }

    public void forget() {
        cuts.clear();
        readings.clear();
    }

    /** Frees the memory if no request has come since the last call, and none was reading then. */
    public void forgetIfIdle() {
        boolean isReading = !readings.values().stream().allMatch(CompletableFuture::isDone);
        if (!isUsed && !isReading) {
            forget();
        }
        isUsed = isReading;
    }
}
