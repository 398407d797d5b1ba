package io.flotilla.sim.oracles;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.objectstore.backup.BackupMode;
import io.flotilla.broker.objectstore.undo.DeletedRange;
import io.flotilla.broker.objectstore.undo.UndoList;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.Origin;
import io.flotilla.sim.world.Excuse;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.sim.world.SimWorld;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Checks the delay of deletions in the store. A committed tiered object goes only by way of a merge or the undo list, and no object on that list goes
 * before its time, even by the fastest clock of the run.
 */
@NullMarked
final class UndoOracle {
    private static final class Truth {
        final PartitionId partition;
        final Origin origin;
        final String listPrefix;
        /** Tiered objects that a manifest has named, with their owners. Two restores give their copies of one object the same name. */
        final Map<ObjectName, Origin> committed = new HashMap<>();
        /** By key, when an undo list first said that its records were deleted. */
        final Map<String, Long> deletedMs = new HashMap<>();

        long manifestIndex;
        /** The shortest that a leader has had. */
        long delayMs = Long.MAX_VALUE;

        Truth(PartitionId partition, String clusterId) {
            this.partition = partition;
            this.origin = new Origin(clusterId, partition.topicId(), partition.partition());
            this.listPrefix = UndoList.folder(origin);
        }
    }

    private final SimWorld world;
    private final SimObjectStore store;
    private final Oracle oracle;
    private final Map<CommittedLog, Truth> truths = new LinkedHashMap<>();
    private final Set<UUID> deletedTopics = new HashSet<>();
    private long maxClockLeadMs = Long.MIN_VALUE;

    UndoOracle(SimWorld world, SimObjectStore store, Oracle oracle) {
        this.world = world;
        this.store = store;
        this.oracle = oracle;
        store.afterPut(
                key -> live().filter(truth -> key.startsWith(truth.listPrefix)).forEach(this::readList));
        store.beforeDelete(key -> ObjectName.parse(key.substring(key.lastIndexOf('/') + 1))
                .ifPresent(name -> live().forEach(truth -> checkDeletion(truth, key, name))));
    }

    private Stream<Truth> live() {
        return truths.entrySet().stream()
                .filter(each -> oracle.isNewest(each.getValue().partition, each.getKey()))
                .map(Map.Entry::getValue)
                .filter(truth -> !deletedTopics.contains(truth.origin.topicId()));
    }

    void deleted(Collection<UUID> topicIds) {
        deletedTopics.addAll(topicIds);
    }

    /** The replica's loop has run. */
    void look(SimBroker machine, Replica replica) {
        maxClockLeadMs = Math.max(maxClockLeadMs, machine.process().millis() - world.now() / SimWorld.MILLIS);
        if (!replica.isLeading() || BackupMode.isExcluded(replica.topic())) {
            return;
        }
        MetadataImage image = machine.broker().image();
        Truth truth =
                truths.computeIfAbsent(oracle.historyOf(replica), _ -> new Truth(replica.id(), image.clusterId()));
        truth.delayMs = Math.min(truth.delayMs, replica.config().tiering().deleteDelayMs());
        Manifest manifest = replica.log().manifest();
        if (manifest.index() > truth.manifestIndex) {
            truth.manifestIndex = manifest.index();
            truth.committed.keySet().removeIf(name -> world.excuse(Excuse.MERGE_SOURCE, isMergedAway(name, manifest)));
            manifest.from(replica.log().logStartOffset())
                    .forEach(object -> truth.committed.put(object.name(), object.origin()));
        }
    }

    private static boolean isMergedAway(ObjectName name, Manifest manifest) {
        return manifest.find(name.baseOffset())
                        .filter(object -> object.name().covers(name))
                        .isPresent()
                && !manifest.names(name);
    }

    private void readList(Truth truth) {
        for (DeletedRange range :
                store.inspect(objects -> UndoList.read(objects, truth.origin)).ranges()) {
            range.keys().forEach(key -> truth.deletedMs.putIfAbsent(key, range.deletedMs()));
        }
    }

    private void checkDeletion(Truth truth, String key, ObjectName name) {
        Origin owner = truth.committed.get(name);
        Long deletedMs = truth.deletedMs.get(key);
        boolean isEarly = deletedMs == null
                ? owner != null && key.equals(owner.prefix() + name) && !isRewriteOfListed(truth, name)
                : world.now() / SimWorld.MILLIS + maxClockLeadMs - deletedMs < truth.delayMs;
        if (isEarly && truth.delayMs > 0) {
            world.fail("object " + key + " is deleted before the delay of " + truth.delayMs + " ms has passed", null);
        }
    }

    /** A range lists each offset once. If it has the original, the rewrite without the deleted records adds nothing. */
    private static boolean isRewriteOfListed(Truth truth, ObjectName name) {
        return truth.deletedMs.keySet().stream()
                .flatMap(key -> ObjectName.ofKey(key).stream())
                .anyMatch(listed -> listed.baseOffset() == name.baseOffset() && listed.endOffset() == name.endOffset());
    }
}
