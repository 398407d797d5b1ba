package io.flotilla.sim;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.CutFolder;
import io.flotilla.broker.objectstore.backup.FolderWriter;
import io.flotilla.broker.objectstore.backup.OffsetFolders;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.backup.Superseded;
import io.flotilla.broker.replica.Replica;
import io.flotilla.check.Partition;
import io.flotilla.log.remote.Origin;
import io.flotilla.sim.BucketOwner.Setting;
import io.flotilla.sim.RestorePlan.Store;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.cluster.VolumeCopy;
import io.flotilla.sim.ledger.Ledger;
import io.flotilla.sim.ledger.Loss;
import io.flotilla.sim.oracles.ErasureOracle;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.sim.world.Subnet;
import io.flotilla.sim.world.Trace;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.message.RestoreTopicResponse;
import io.flotilla.wire.message.SavedOffsets;
import io.flotilla.wire.message.StartRuns;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Runs the {@link Ledger} through the loss of all disks, and a restore of the empty cluster from the object store. */
@NullMarked
public final class LostClusterSimulation {
    /** So short that the transactions of several producers overlap. */
    private static final int PAUSE_MS = 400;

    /**
     * What a seed does.
     *
     * @param oldFormat whether the store loses its cut, and its lists and offsets what format version 8 added, before the restore
     */
    public record Plan(int brokers, Store store, boolean oldFormat, Set<Setting> bucket) {
        public Plan(int brokers, Store store, boolean oldFormat) {
            this(brokers, store, oldFormat, Set.of());
        }

        public static Plan draw(long seed) {
            RandomGenerator random = new SplittableRandom(~seed);
            return new Plan(
                    random.nextBoolean() ? 1 : 3,
                    random.nextBoolean() ? Store.TIERS : Store.BACKUPS,
                    random.nextInt(4) == 0,
                    Setting.draw(random));
        }
    }

    /**
     * How a seed ended.
     *
     * @param warned whether a restore warned that the offsets may have passed aborted output
     */
    public record Outcome(SimResult result, boolean warned) {}

    private final SimWorld world;
    private final RandomGenerator random;
    private final Plan plan;
    private final SimCluster cluster;
    private final SimObjectStore store;
    private final BucketOwner owner;
    private final RestoreOperator operator;
    private final Ledger ledger;
    private final Ledger.Target target;
    private final List<VolumeCopy> emptyDisks;
    private boolean warned;

    private LostClusterSimulation(SimOptions options, Variant variant, Plan plan) {
        this.world = new SimWorld(options.seed(), new Trace(options.readable()));
        SimNetwork network = new SimNetwork(world);
        this.random = world.newRandom();
        this.plan = plan;
        Map<String, String> properties = RestorePlan.properties(plan.store(), plan.brokers());
        properties.put("remote.storage.backup.interval.ms", String.valueOf(250 << random.nextInt(3)));
        // Small objects also end between two batches of one transaction.
        properties.put("remote.storage.object.bytes", random.nextBoolean() ? "2048" : "65536");
        this.cluster = new SimCluster(plan.brokers(), 1, world, network, new Oracle(world), variant, true, properties);
        this.store = cluster.objectStore();
        this.owner = new BucketOwner(world, random, store, plan.bucket());
        this.operator = new RestoreOperator(network, cluster);
        this.ledger = new Ledger(network, PAUSE_MS);
        this.target = new Ledger.Target(Subnet.PRIMARY, plan.brokers());
        this.emptyDisks = cluster.copyVolumes();
    }

    public static Outcome run(SimOptions options, Variant variant, Plan plan) {
        LostClusterSimulation run = new LostClusterSimulation(options, variant, plan);
        SimWorld world = run.world;
        SimulationFailure failure = Simulation.attempt(world, run::play, List.of(run.cluster));
        SimResult result =
                SimResult.of(options, failure, world, run.ledger.acknowledged().size(), 0, run.cluster.merges());
        return new Outcome(result, run.warned);
    }

    private void play() {
        world.keepBusy();
        owner.configure();
        operator.setUp(plan.brokers(), RestorePlan.topicSettings(plan.store()));
        startClients();
        operator.pass(1_500);
        owner.archiveSoon();
        owner.expireCredentialsSoon();
        long saved = ledger.mark();
        operator.pass(1_000); // The markers of the transactions so far are written.
        awaitSaved();
        loseAndRestore();
        if (random.nextInt(4) == 0) {
            startClients();
            awaitSaved();
            loseAndRestore();
        }
        long restored = ledger.mark();
        if (warned && !plan.oldFormat()) {
            throw new SimulationFailure("the restore warns of offsets that waited for their markers", null);
        }
        startClients();
        operator.pass(1_000);
        ledger.check(target, plan.oldFormat() ? new Loss(saved, restored) : Loss.atCut(saved, restored));
        trimAndAwaitErasure();
    }

    /** Trims the restored partitions anywhere: in the objects that they borrow, or in their own. */
    private void trimAndAwaitErasure() {
        ledger.stop();
        for (SimBroker broker : cluster.all()) {
            for (Replica replica : broker.broker().replicas().all()) {
                if (replica.isLeading()
                        && Ledger.PARTITIONS.stream().map(Partition::toString).anyMatch(replica.name()::equals)) {
                    long offset = random.nextLong(replica.highWatermark() + 1);
                    replica.loop()
                            .execute(() -> replica.retention().deleteBelow(offset, Long.MAX_VALUE / 2, result -> {}));
                }
            }
        }
        operator.pass(500);
        store.bucket().unlock();
        ErasureOracle erasure = new ErasureOracle(store);
        ledger.awaitNone(
                () -> Stream.ofNullable(erasure.unfinished(cluster.all())).toList());
    }

    private void startClients() {
        ledger.startProducers(target);
        ledger.startConsumers(target);
    }

    /** Waits until the store has the topics, and a cut after the records that this cluster has now. */
    private void awaitSaved() {
        MetadataImage image = cluster.broker(1).broker().image();
        List<Replica> replicas = cluster.all().stream()
                .flatMap(broker -> broker.broker().replicas().all().stream())
                .toList();
        Map<Origin, Long> ends = new LinkedHashMap<>();
        for (Partition partition : Ledger.partitionsIn(image)) {
            replicas.stream()
                    .filter(replica -> replica.name().equals(partition.toString()))
                    .forEach(replica -> ends.merge(origin(image, partition), replica.highWatermark(), Math::max));
        }
        ledger.awaitNone(() -> ends.entrySet().stream()
                .filter(end -> !isSaved(image, end.getKey(), end.getValue()))
                .map(end -> "the store lacks records of " + end.getKey())
                .toList());
    }

    /** A cut is saved after its topics and records. */
    private boolean isSaved(MetadataImage image, Origin origin, long end) {
        String folder = CutFolder.prefix(image.clusterId(), image.backupId());
        return store.inspect(objects -> CutFolder.read(objects, folder)).stream()
                .flatMap(cut -> cut.topics().stream())
                .filter(topic -> topic.topicId().equals(origin.topicId()))
                .flatMap(topic ->
                        topic.partitions().stream().skip(origin.partition()).limit(1))
                .anyMatch(partition -> partition.endOffset() >= end);
    }

    private void loseAndRestore() {
        MetadataImage image = cluster.broker(1).broker().image();
        disturb();
        world.note("all disks are lost");
        cluster.running().forEach(SimBroker::kill);
        ledger.stop();
        store.heal();
        owner.rehydrate();
        operator.await(() -> !store.hasLateChanges(), "the store does not come to rest");
        if (plan.oldFormat()) {
            saveInOldFormat(image);
        }
        cluster.restore(emptyDisks);
        owner.expireCredentialsSoon();
        operator.heal();
        warned |=
                operator.restoreFromStore(image).stream().anyMatch(RestoreTopicResponse.Partition::abortsPassedOutput);
        operator.heal();
    }

    /** Lets the partitions' saved logs end at different moments. */
    private void disturb() {
        owner.expireCredentialsSoon();
        switch (random.nextInt(4)) {
            case 0 -> store.slowDown(random.nextInt(50, 300) * SimWorld.MILLIS);
            case 1 -> store.fail(0.2);
            case 2 -> {
                SimBroker broker = cluster.broker(1 + random.nextInt(plan.brokers()));
                broker.kill();
                operator.pass(random.nextInt(1_000));
                broker.start();
            }
            default -> {}
        }
        operator.pass(random.nextInt(3_000));
    }

    private void saveInOldFormat(MetadataImage image) {
        store.expire(key -> key.startsWith(CutFolder.prefix(image.clusterId(), image.backupId())));
        Revision newest = new Revision(Integer.MAX_VALUE, 0);
        store.inspect(objects -> {
            Backups backups = new Backups(objects);
            for (Partition partition :
                    plan.store() == Store.TIERS ? Ledger.partitionsIn(image) : List.<Partition>of()) {
                Origin origin = origin(image, partition);
                backups.savePartition(origin, newest, backups.partition(origin));
            }
            for (OffsetFolders.Folder folder : OffsetFolders.readAll(objects, image.clusterId(), Superseded.NONE)) {
                SavedOffsets saved = folder.saved();
                OffsetFolders.save(
                        objects,
                        new FolderWriter(0),
                        folder.prefix(),
                        newest,
                        new SavedOffsets(offsetsWithStarts(folder, image), saved.savedMs(), true, false, 0, List.of()));
            }
            return true;
        });
    }

    /** Old formats have no starts. Release 0.9.0 saved an offset for each group and added partition instead. */
    private static List<SavedOffsets.Offset> offsetsWithStarts(OffsetFolders.Folder folder, MetadataImage image) {
        SavedOffsets saved = folder.saved();
        Map<List<Object>, SavedOffsets.Offset> offsets = new LinkedHashMap<>();
        saved.offsets().forEach(offset -> offsets.put(keyOf(offset), offset));
        for (SavedOffsets.Start start : saved.starts()) {
            StartRuns runs = new StartRuns(start.runs());
            for (Partition partition : Ledger.PARTITIONS) {
                UUID topicId = origin(image, partition).topicId();
                OptionalLong first = runs.at(partition.number());
                if (topicId.equals(start.topicId()) && start.shared() == folder.shared() && first.isPresent()) {
                    start.groups().stream()
                            .map(group -> new SavedOffsets.Offset(
                                    group, topicId, partition.number(), first.getAsLong(), "", 0, ""))
                            .forEach(offset -> offsets.putIfAbsent(keyOf(offset), offset));
                }
            }
        }
        return List.copyOf(offsets.values());
    }

    private static List<Object> keyOf(SavedOffsets.Offset offset) {
        return List.of(offset.group(), offset.topicId(), offset.partition());
    }

    private static Origin origin(MetadataImage image, Partition partition) {
        return new Origin(image.clusterId(), image.topic(partition.topic()).id(), partition.number());
    }
}
