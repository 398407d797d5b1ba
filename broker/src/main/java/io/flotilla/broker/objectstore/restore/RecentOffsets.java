package io.flotilla.broker.objectstore.restore;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.objectstore.backup.OffsetFolders;
import io.flotilla.broker.objectstore.backup.OffsetFolders.Folder;
import io.flotilla.broker.replica.RestoreRules;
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

    private record CutName(String clusterId, UUID backupId, long cutMs) {}

    private final Map<Source, CompletableFuture<List<Folder>>> readings = new HashMap<>();
    private final Map<UUID, CompletableFuture<Optional<SavedCut>>> cuts = new HashMap<>();
    /** Has one entry at most, because each holds all groups' offsets. */
    private final Map<CutName, CompletableFuture<ChosenCut>> chosen = new HashMap<>();

    private final RestoreRules rules;
    private boolean isUsed;

    public RecentOffsets(RestoreRules rules) {
        this.rules = rules;
    }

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

    /** Likewise reads the cut of a restore to a time. */
    CompletableFuture<ChosenCut> chosen(
            StoreJob job, MetadataImage image, String clusterId, UUID backupId, long cutMs) {
        CutChoice.requireFormat(image);
        isUsed = true;
        CutName name = new CutName(clusterId, backupId, cutMs);
        chosen.entrySet()
                .removeIf(each -> !each.getKey().equals(name) || each.getValue().isCompletedExceptionally());
        return chosen.computeIfAbsent(
                name, absent -> job.run(store -> ChosenCut.read(store, clusterId, backupId, cutMs, rules)));
    }

    /** The same for topics that return under their own names. Fails if others of the backup have returned at another time. */
    public CompletableFuture<ChosenCut> chosenForOwnNames(
            StoreJob job, MetadataImage image, String clusterId, UUID backupId, long cutMs) {
        if (backupId.equals(image.backupId())) {
            // New records would get the offsets of those that readers have seen.
            throw ChosenCut.refusal("This cluster's own topics return to a time only under new names; use --as");
        }
        return chosen(job, image, clusterId, backupId, cutMs).thenApply(cut -> {
            if (rules.refusesSecondCut()) {
                EarlierRestores.requireSameTime(
                        image, backupId, cutMs, cut.kept().topics().keySet());
            }
            return cut;
        });
    }

    public void forget() {
        chosen.clear();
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
