package io.flotilla.sim.combined;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.objectstore.backup.CutFolder;
import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.check.Partition;
import io.flotilla.log.remote.Origin;
import io.flotilla.sim.combined.CombinedPlan.Step;
import io.flotilla.sim.combined.CombinedPlan.Store;
import io.flotilla.sim.ledger.Ledger;
import io.flotilla.wire.message.SavedCut;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Reads the object store as a restore would: it must have each saved topic's records and dead letters, and a recent cut. */
final class BackupCheck {
    private final Stage stage;
    private final CombinedPlan plan;

    BackupCheck(Stage stage) {
        this.stage = stage;
        this.plan = stage.plan();
    }

    /** Returns when the saved cut was taken, in milliseconds since 1970; 0 without one. */
    long cutMs(MetadataImage image) {
        return cut(image).map(SavedCut::takenMs).orElse(0L);
    }

    /** Judges a healthy cluster that has had ample time for a cut. */
    void requireCutSince(MetadataImage image, long sinceMs) {
        if (cutMs(image) >= sinceMs) {
            stage.findings().reach(Reached.SAVED_CUT);
        } else {
            stage.findings().object("the healed cluster saves no cut");
        }
    }

    /** Judges what the store lacks of a cluster without clients. */
    Findings unsaved(MetadataImage image, List<Partition> shop) {
        Findings unsaved = new Findings();
        List<Partition> sources = new ArrayList<>(Ledger.PARTITIONS);
        sources.addAll(shop);
        for (Partition partition : sources) {
            if (!isSaved(image, partition)) {
                unsaved.object("the store lacks records of " + partition);
            }
        }
        if (plan.store() == Store.TIERS || plan.has(Step.LATE_STORE)) {
            unsaved.reach(plan.store() == Store.TIERS ? Reached.TIERED : Reached.BACKED_UP_LATE);
        }
        for (Partition letters : Shop.BUILT_IN_LETTERS) {
            if (stage.oracle().highWatermark(letters) == 0) {
                continue;
            }
            // Redrives have deleted the letters by now, but a backup that follows them still ends where they did.
            if (saved(image, letters).endOffset() >= stage.oracle().highWatermark(letters)) {
                unsaved.reach(Reached.SAVED_LETTERS);
            } else {
                unsaved.object("the store lacks the dead letters in " + letters);
            }
        }
        return unsaved;
    }

    private boolean isSaved(MetadataImage image, Partition partition) {
        long end = stage.oracle().highWatermark(partition);
        return stage.oracle().logStart(partition) == end
                || saved(image, partition).endOffset() >= end;
    }

    /** Judges the cut after the clients, and then all brokers, have stopped in good order. */
    void requireLastCut(MetadataImage image) {
        for (Partition partition : Ledger.ENTRIES) {
            UUID topicId = image.topic(partition.topic()).id();
            long end = cut(image).stream()
                    .flatMap(cut -> cut.topics().stream())
                    .filter(topic -> topic.topicId().equals(topicId)
                            && topic.partitions().size() > partition.number())
                    .mapToLong(
                            topic -> topic.partitions().get(partition.number()).endOffset())
                    .findFirst()
                    .orElse(0);
            if (end < saved(image, partition).endOffset()) {
                stage.findings().object("after a clean stop, a restore would end " + partition + " at " + end);
            }
        }
    }

    private Optional<SavedCut> cut(MetadataImage image) {
        String folder = CutFolder.prefix(image.clusterId(), image.backupId());
        return stage.cluster().objectStore().inspect(objects -> CutFolder.read(objects, folder));
    }

    private RestorePoint saved(MetadataImage image, Partition partition) {
        var origin =
                new Origin(image.clusterId(), image.topic(partition.topic()).id(), partition.number());
        return stage.cluster().objectStore().inspect(objects -> new RestorePoints(objects).saved(origin));
    }
}
