package io.flotilla.sim.oracles;

import io.flotilla.broker.Broker;
import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.log.PartitionLog;
import io.flotilla.log.remote.Manifest;
import io.flotilla.log.remote.ObjectName;
import io.flotilla.log.remote.RemoteObject;
import io.flotilla.sim.world.Excuse;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Checks tiered storage after every event: replicas agree on the manifest, its objects have no gap or overlap, and every record from the
 * log start on is in a segment or in an object that exists. At rest, the store holds nothing else, apart from the backups that {@link BackupOracle} checks.
 */
@NullMarked
public final class TierOracle {
    private final SimWorld world;
    private final SimObjectStore store;
    private final Oracle oracle;
    private final BackupOracle backups;
    private final UndoOracle undo;
    private final ErasureOracle erasure;
    private final Map<CommittedLog, Truth> truths = new LinkedHashMap<>();

    /** By key, the event in which the store deleted an object. */
    private final Map<String, Long> deletedAt = new HashMap<>();

    private long merges;

    /** The merged objects by folder since the cluster first came to rest; null before that. */
    private @Nullable Map<String, List<ObjectName>> lateMerges;

    /** What any replica knows to be committed in one history of a partition. */
    private static final class Truth {
        final PartitionId partition;

        /** The event in which a replica first showed this history. */
        final long since;

        final Map<Long, Manifest> byIndex = new HashMap<>();
        /** Manifests are immutable, so each instance needs one comparison. */
        final Set<Manifest> compared = Collections.newSetFromMap(new IdentityHashMap<>());

        Manifest newest = Manifest.EMPTY;
        long logStart;
        boolean topicDeleted;

        Truth(PartitionId partition, long since) {
            this.since = since;
            this.partition = partition;
        }

        List<RemoteObject> needed() {
            return topicDeleted ? List.of() : newest.from(logStart);
        }
    }

    public TierOracle(SimWorld world, SimObjectStore store, Oracle oracle) {
        this.world = world;
        this.store = store;
        this.oracle = oracle;
        this.backups = new BackupOracle(world, store, oracle);
        store.beforeDelete(this::checkDeletion);
        store.afterPut(this::notePut);
        this.undo = new UndoOracle(world, store, oracle);
        this.erasure = new ErasureOracle(store);
    }

    /** A broker has done something. */
    public void look(SimBroker machine) {
        Broker broker = machine.broker();
        EventLoop loop = broker == null ? null : machine.process().lastLoop();
        if (broker == null || loop == null) {
            return;
        }
        for (Replica replica : broker.replicas().all()) {
            if (loop.equals(replica.loop())) {
                undo.look(machine, replica);
                backups.look(replica, broker.image().clusterId());
            }
            if (replica.isTiered() && loop.equals(replica.loop())) {
                look(machine, replica, oracle.historyOf(replica));
            }
        }
        if (!broker.image().remoteDeletions().isEmpty()) {
            undo.deleted(broker.image().remoteDeletions());
            backups.deleted(broker.image().remoteDeletions());
            truths.values()
                    .forEach(truth -> truth.topicDeleted |= broker.image().isDeleted(truth.partition.topicId()));
        }
    }

    private void look(SimBroker machine, Replica replica, CommittedLog history) {
        Truth truth = truths.computeIfAbsent(history, _ -> new Truth(replica.id(), world.happened()));
        PartitionLog log = replica.log();
        Manifest manifest = log.manifest();
        truth.logStart = Math.max(truth.logStart, log.logStartOffset());
        String problem = null;
        // A replica that has lost its newest snapshot learns again from its leader which uploads are committed.
        long uploaded = Math.max(manifest.endOffset(), truth.newest.endOffset());
        if (log.localStartOffset() > Math.max(log.logStartOffset(), uploaded)) {
            problem = "has dropped the records below " + log.localStartOffset()
                    + ", but uploads are committed only up to " + uploaded;
        }
        Manifest known = truth.compared.add(manifest) ? truth.byIndex.put(manifest.index(), manifest) : null;
        if (known != null && !known.equals(manifest)) {
            problem = "has " + manifest + ", but another replica had " + known;
        } else if (manifest.index() > truth.newest.index()) {
            truth.newest = manifest;
            problem = problem != null || !oracle.isNewest(replica.id(), history) ? problem : problemOf(truth);
        }
        if (problem != null) {
            world.fail(replica.name() + " on broker " + machine.id() + " " + problem, null);
        }
    }

    /** How many merged objects the store has received. */
    public long merges() {
        return merges;
    }

    private void notePut(String key) {
        String folder = folderOf(key);
        ObjectName name = ObjectName.parse(key.substring(folder.length())).orElse(null);
        if (name != null && isMerged(folder, name)) {
            merges++;
            if (lateMerges != null) {
                lateMerges.computeIfAbsent(folder, _ -> new ArrayList<>()).add(name);
            }
        }
    }

    private static String folderOf(String key) {
        return key.substring(0, key.lastIndexOf('/') + 1);
    }

    /** A client that keeps writing causes further merges, and sweeps spare what those have just replaced. */
    private static boolean isReplacedBy(Map<String, List<ObjectName>> merged, String key) {
        String folder = folderOf(key);
        ObjectName name = ObjectName.parse(key.substring(folder.length())).orElseThrow();
        return merged.getOrDefault(folder, List.of()).stream().anyMatch(each -> each.covers(name));
    }

    /** Whether an object spans exactly two or more stored ones. */
    private boolean isMerged(String folder, ObjectName name) {
        Set<Long> reached = new HashSet<>(Set.of(name.baseOffset()));
        store.objects().subMap(folder, folder + "~").keySet().stream()
                .flatMap(other -> ObjectName.parse(other.substring(folder.length())).stream())
                .filter(other -> !other.covers(name) && reached.contains(other.baseOffset()))
                .forEach(other -> reached.add(other.endOffset()));
        return name.baseOffset() > 0 && reached.contains(name.endOffset());
    }

    private @Nullable String problemOf(Truth truth) {
        long next = -1;
        for (RemoteObject object : truth.needed()) {
            if (next < 0 ? object.baseOffset() > truth.logStart : object.baseOffset() != next) {
                return "has a gap or an overlap before " + object.key();
            } else if (!store.objects().containsKey(object.key())
                    && !world.excuse(Excuse.LOST_OBJECT, store.hasExpired(object.key()))
                    && !world.excuse(
                            Excuse.OUTDATED_MANIFEST,
                            deletedAt.getOrDefault(object.key(), Long.MAX_VALUE) < truth.since)) {
                return "names " + object.key() + ", which is not in the store";
            }
            next = object.endOffset();
        }
        return !truth.topicDeleted && Math.max(next, truth.logStart) < truth.newest.endOffset()
                ? "has no object for the offsets below " + truth.newest.endOffset()
                : null;
    }

    private void checkDeletion(String key) {
        deletedAt.put(key, world.happened());
        // Formatting every object's key would take much of a seed's time.
        ObjectName name =
                ObjectName.parse(key.substring(key.lastIndexOf('/') + 1)).orElse(null);
        truths.forEach((history, truth) -> {
            if (oracle.isNewest(truth.partition, history)
                    && truth.needed().stream()
                            .anyMatch(object ->
                                    object.name().equals(name) && object.key().equals(key))) {
                world.fail("object " + key + " is deleted, but the committed log start is " + truth.logStart, null);
            }
        });
    }

    /** What is not as it should be in a cluster at rest, in words, or null. */
    public @Nullable String unfinished(List<SimBroker> brokers) {
        if (store.objects().keySet().stream().anyMatch(key -> key.contains("superseded"))) {
            return "a leader has taken its own history for another one, and superseded it";
        }
        for (SimBroker machine : brokers) {
            if (!machine.broker().image().remoteDeletions().isEmpty()) {
                return "the objects of deleted topics are still to be deleted";
            }
            for (Replica replica : machine.broker().replicas().all()) {
                PartitionLog log = replica.log();
                String unsaved = backups.unfinished(replica);
                if (unsaved != null) {
                    return unsaved;
                } else if (replica.config().tiering().uploads() && log.tiering().canUpload()) {
                    return replica.name() + " is uploaded only up to "
                            + log.tiering().uploadOffset();
                } else if (!log.tiering().expiredObjects().isEmpty()) {
                    return replica.name() + " still has expired objects";
                }
            }
        }
        if (store.hasLateChanges()) {
            return "the store has yet to carry out calls that timed out";
        }
        Set<String> orphans = orphans(brokers);
        Map<String, List<ObjectName>> merged = lateMerges == null ? new HashMap<>() : lateMerges;
        lateMerges = merged;
        orphans.removeIf(key -> world.excuse(Excuse.MERGE_SOURCE, isReplacedBy(merged, key)));
        return orphans.isEmpty() ? erasure.unfinished(brokers) : "no manifest names " + orphans;
    }

    /** Returns the objects that no manifest and no backup names. */
    private Set<String> orphans(List<SimBroker> brokers) {
        Set<String> orphans = new TreeSet<>(store.objects().keySet());
        orphans.removeIf(key -> !key.endsWith(".records"));
        for (SimBroker machine : brokers) {
            for (Replica replica : machine.broker().replicas().all()) {
                backups.keys(replica).forEach(orphans::remove);
                replica.log().manifest().objects().forEach(object -> orphans.remove(object.key()));
            }
        }
        return orphans;
    }
}
