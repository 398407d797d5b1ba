package io.flotilla.sim;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.replica.Replica;
import io.flotilla.sim.RestorePlan.Copies;
import io.flotilla.sim.RestorePlan.Undo;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.cluster.VolumeCopy;
import io.flotilla.sim.faults.CopiedDirectories;
import io.flotilla.sim.faults.Fault;
import io.flotilla.sim.ledger.Deployment;
import io.flotilla.sim.ledger.Ledger;
import io.flotilla.sim.ledger.Loss;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.workloads.PartitionReader.Reads;
import io.flotilla.sim.world.Excuse;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.sim.world.StopReason;
import io.flotilla.sim.world.Subnet;
import io.flotilla.sim.world.Trace;
import io.flotilla.sim.world.Variant;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Runs the {@link Ledger} through a restore of all brokers from earlier copies. */
@NullMarked
public final class RestoreSimulation {
    private static final int ONE_SEED_IN = 4;
    private static final int PAUSE_MS = 1_000;

    /** After this time of writes, every peer has stored a later count than a snapshot has. */
    private static final int DETECTED_AFTER_MS = 4_000;

    private final SimWorld world;
    private final RandomGenerator random;
    private final RestorePlan plan;

    private final SimCluster cluster;
    private final RestoreOperator operator;
    private final Ledger ledger;
    private final Ledger.Target target;

    /** By the key of an acknowledged record, how many copies have it. */
    private final Map<String, Integer> copied = new TreeMap<>();

    /** The oldest snapshot may predate the added partition, which then needs a forced recovery. */
    private boolean mayLackPartition;

    /** A snapshot has a replica that was still joining. It looks like one that has lost its disk, and needs a forced recovery too. */
    private boolean hasJoiningReplica;

    private RestoreSimulation(SimOptions options, Variant variant, RestorePlan plan) {
        this.world = new SimWorld(options.seed(), new Trace(options.readable()));
        SimNetwork network = new SimNetwork(world);
        this.random = world.newRandom();
        this.plan = plan;

        this.cluster = new SimCluster(
                plan.brokers(),
                1 + random.nextInt(2),
                world,
                network,
                new Oracle(world),
                variant,
                plan.store() != RestorePlan.Store.NOTHING,
                RestorePlan.properties(plan.store(), plan.replicas()));
        this.operator = new RestoreOperator(network, cluster);
        this.ledger = new Ledger(network, PAUSE_MS);
        this.target = new Ledger.Target(Subnet.PRIMARY, plan.brokers());
    }

    /** Whether a seed plays a restore after its ordinary run. */
    static boolean isPartOf(SimOptions options) {
        return options.seed() % ONE_SEED_IN == 2 && options.faults().size() == Fault.values().length;
    }

    static SimResult run(SimOptions options, Variant variant) {
        return run(options, variant, RestorePlan.draw(options.seed()));
    }

    public static SimResult run(SimOptions options, Variant variant, RestorePlan plan) {
        RestoreSimulation run = new RestoreSimulation(options, variant, plan);
        SimWorld world = run.world;
        SimulationFailure failure = Simulation.attempt(world, run::play, List.of(run.cluster));
        return SimResult.of(options, failure, world, run.ledger.acknowledged().size(), 0, run.cluster.merges());
    }

    private void play() {
        world.keepBusy();
        operator.setUp(plan.replicas(), RestorePlan.topicSettings(plan.store()));
        MetadataImage image = cluster.broker(1).broker().image();
        startClients();
        operator.pass(random.nextInt(2_000, 6_000));
        long firstCopy = ledger.mark();
        mayLackPartition = !plan.isOneMoment() && !isAddedPartitionStored();
        List<VolumeCopy> copies = plan.copies() == Copies.ARCHIVES ? archive() : snapshot();

        ledger.stop();
        Deployment producers = ledger.startProducers(target);
        Deployment consumers = ledger.startConsumers(target);
        operator.pass(random.nextInt(5_000));
        consumers.stop();
        if (!plan.keepsProducers()) {
            producers.stop();
        }
        operator.stop(cluster.all());
        operator.pass(100); // The last responses arrive.
        ledger.keepRunning(producers);
        List<VolumeCopy> originals = cluster.copyVolumes();
        Set<String> stored = SavedRecords.keys(cluster, image, false);
        long restored = ledger.mark();

        restore(copies);
        operator.pass(plan.keepsProducers() ? 2_000 : 0);
        producers.stop();
        if (plan.undo() == Undo.NEVER) {
            check(
                    new Loss(firstCopy, restored, !plan.isOneMoment() || plan.keepsProducers(), !plan.isOneMoment()),
                    image,
                    stored);
        } else {
            ledger.startProducers(target);
            operator.pass(random.nextInt(4_000));
            ledger.stop();
            undo(originals);
            check(new Loss(restored, ledger.mark()), image, stored);
        }
    }

    private boolean isAddedPartitionStored() {
        String added = Ledger.ENTRIES.get(Ledger.FIRST_ENTRIES.size()).toString();
        return plan.replicas()
                == cluster.all().stream()
                        .flatMap(broker -> broker.broker().replicas().all().stream())
                        .filter(replica -> replica.name().equals(added)
                                && replica.quorum().status().durableIndex() > 0)
                        .count();
    }

    private void startClients() {
        ledger.startProducers(target);
        ledger.startConsumers(target);
    }

    private List<VolumeCopy> archive() {
        operator.stop(cluster.all());
        ledger.acknowledged().forEach(record -> copied.merge(record.key(), 1, Integer::sum));
        List<VolumeCopy> copies = cluster.copyVolumes();
        operator.heal();
        return copies;
    }

    /** Returns the snapshots, the oldest first. */
    private List<VolumeCopy> snapshot() {
        List<VolumeCopy> copies = new ArrayList<>();
        for (SimBroker broker : shuffledBrokers()) {
            if (!copies.isEmpty()) {
                awaitNextSnapshot();
            }
            world.note("a snapshot of " + broker.name());
            copies.add(cluster.snapshot(broker));
            for (Replica replica : broker.broker().replicas().all()) {
                hasJoiningReplica |= !replica.quorum().trust().votes();
                long end = replica.log().offsetAfter(replica.quorum().status().durableIndex());
                ledger.acknowledged().stream()
                        .filter(record -> record.offset() < end
                                && record.partition().toString().equals(replica.name()))
                        .forEach(record -> copied.merge(record.key(), 1, Integer::sum));
            }
        }
        return copies;
    }

    private void awaitNextSnapshot() {
        if (plan.copies() == Copies.CLOSE_SNAPSHOTS) {
            operator.pass(random.nextInt(1_500));
        } else if (plan.copies() == Copies.DISTANT_SNAPSHOTS) {
            if (random.nextInt(8) == 0) {
                ledger.stop(); // Idle minutes are cheap.
                IntStream.rangeClosed(0, random.nextInt(5)).forEach(step -> operator.pass(30_000));
                startClients();
            }
            operator.pass(DETECTED_AFTER_MS);
        }
    }

    private void restore(List<VolumeCopy> copies) {
        world.note("all brokers are restored: " + plan);
        Map<SimBroker, Map<Path, byte[]>> leftovers = new LinkedHashMap<>();
        cluster.all().forEach(broker -> leftovers.put(broker, CopiedDirectories.hiddenFiles(broker.disk())));
        cluster.restore(copies);
        if (plan.copies() == Copies.ARCHIVES) {
            leftovers.forEach((broker, files) -> CopiedDirectories.replaceHiddenFiles(broker.disk(), files));
        }
        if (!plan.isOneMoment()) {
            cluster.all().forEach(broker -> broker.expectStop(StopReason.SUPERSEDED_METADATA));
        }
        List<SimBroker> newestFirst =
                copies.reversed().stream().map(VolumeCopy::broker).toList();
        // Against the runbook, an older snapshot may start first, unless producers would write to it.
        for (SimBroker broker : plan.keepsProducers() ? newestFirst : shuffledBrokers()) {
            broker.start();
            operator.pass(random.nextInt(random.nextBoolean() ? 10 : 3_000));
        }
        if (plan.copies() == Copies.CLOSE_SNAPSHOTS || mayLackPartition || hasJoiningReplica) {
            operator.healByHand(histories -> histories.get(0));
            operator.pass(2_000); // A broker exits if it learns of its rollback late.
            operator.healByHand(histories -> histories.get(0));
        } else {
            operator.heal();
        }
        if (plan.isOneMoment() && cluster.all().stream().anyMatch(SimBroker::hasReportedRollback)) {
            throw new SimulationFailure("copies of one moment count as rolled back", null);
        }
    }

    private void undo(List<VolumeCopy> originals) {
        if (plan.undo() == Undo.TOGETHER) {
            operator.stop(cluster.all());
        }
        SimObjectStore store = cluster.objectStore();
        if (store != null) {
            // The restored brokers may have swept the originals' last objects, which those then upload again.
            store.expire(key -> !store.objects().containsKey(key));
        }
        if (plan.undo() == Undo.TOGETHER) {
            world.note("all brokers get their original volumes back");
            cluster.restore(originals);
            shuffledBrokers().forEach(SimBroker::start);
            operator.heal();
        } else {
            returnOneByOne(originals);
            operator.healByHand(histories -> histories.getLast());
        }
    }

    private void returnOneByOne(List<VolumeCopy> originals) {
        List<VolumeCopy> returned = new ArrayList<>();
        for (SimBroker broker : shuffledBrokers()) {
            operator.stop(List.of(broker));
            world.note(broker.name() + " gets its original volume back");
            VolumeCopy original = originals.get(broker.id() - 1);
            cluster.restore(List.of(original), returned);
            returned.add(original);
            broker.start();
            for (int seconds = random.nextInt(2, 10); seconds > 0; seconds--) {
                operator.stopBrokersThatAsk();
                operator.pass(1_000);
                cluster.all().forEach(SimBroker::start);
            }
        }
    }

    /** @param stored the keys that the store had before the restore */
    private void check(Loss loss, MetadataImage image, Set<String> stored) {
        operator.resumeCleanup();
        startClients();
        operator.pass(1_000);
        ledger.check(target, loss);
        Set<String> served = ledger.read(target, Reads.LEADER).keySet();
        operator.pass(500);
        // Brokers that know of no rollback hold an ordinary election, which keeps what a majority has.
        copied.entrySet()
                .removeIf(record -> !served.contains(record.getKey())
                        && world.excuse(
                                Excuse.CLOSE_SNAPSHOTS,
                                plan.copies() == Copies.CLOSE_SNAPSHOTS && record.getValue() == 1));
        ledger.awaitNone(() -> missing(copied.keySet(), served, Set.of(), "a copy had %s, which is lost"));
        if (cluster.objectStore() != null) {
            ledger.awaitNone(
                    () -> missing(served, SavedRecords.keys(cluster, image, false), Set.of(), "%s is not uploaded"));
            ledger.awaitNone(() -> missing(
                    stored, served, SavedRecords.keys(cluster, image, true), "the store had %s, which is lost"));
        }
        ledger.stop();
        ledger.awaitNone(() -> Stream.ofNullable(cluster.ailing()).toList());
    }

    private static List<String> missing(Set<String> keys, Set<String> here, Set<String> orHere, String problem) {
        return keys.stream()
                .filter(key -> !here.contains(key) && !orHere.contains(key))
                .map(problem::formatted)
                .toList();
    }

    private List<SimBroker> shuffledBrokers() {
        List<SimBroker> shuffled = new ArrayList<>();
        cluster.all().forEach(broker -> shuffled.add(random.nextInt(shuffled.size() + 1), broker));
        return shuffled;
    }
}
