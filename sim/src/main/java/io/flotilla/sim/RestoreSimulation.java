package io.flotilla.sim;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.check.Partition;
import io.flotilla.log.fs.memory.MemoryFileSystem;
import io.flotilla.raft.core.QuorumView;
import io.flotilla.raft.core.RaftStatus;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.faults.CopiedDirectories;
import io.flotilla.sim.faults.Fault;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.oracles.RecoveryOracle;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.sim.world.Trace;
import io.flotilla.sim.world.Variant;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/**
 * Restores all three brokers from earlier copies, and requires them to continue by themselves. It has a cluster of its own, because the
 * other oracles allow no loss of committed entries.
 */
@NullMarked
final class RestoreSimulation {
    private static final int ONE_SEED_IN = 4;
    private static final int BROKERS = 3;
    private static final Partition PARTITION = new Partition("restored", 0);

    /** After this time of writes, every peer has stored a later count than a snapshot has. */
    private static final int DETECTED_AFTER_MS = 4_000;

    /** What the brokers are restored from. */
    enum Copies {
        /** Archives of the visible files after one stop. The hidden files of the later run stay. */
        ARCHIVES,
        /** Snapshots of running brokers, so far apart that the older two learn of their rollback. */
        DISTANT_SNAPSHOTS,
        /** Snapshots of running brokers, so close together that they may not learn of it. */
        CLOSE_SNAPSHOTS
    }

    /** @param end the copy has the partition's records below this offset */
    private record Copy(SimBroker broker, MemoryFileSystem files, long end) {}

    private final SimWorld world;
    private final RandomGenerator random;
    private final SimCluster cluster;
    private final RecoveryOracle oracle;
    private final ScriptedPartition script;
    private final Copies kind;

    /** By offset, the size of each value that was acknowledged before the restore. */
    private final NavigableMap<Long, Integer> written = new TreeMap<>();

    private RestoreSimulation(SimOptions options, Variant variant, Copies kind) {
        this.world = new SimWorld(options.seed(), new Trace(options.readable()));
        SimNetwork network = new SimNetwork(world);
        this.random = world.newRandom();
        this.cluster = new SimCluster(
                BROKERS,
                1 + random.nextInt(2),
                world,
                network,
                new Oracle(world),
                variant,
                false,
                Map.of("feature.auto.upgrade.enable", "true"));
        this.oracle = new RecoveryOracle(world);
        this.script = new ScriptedPartition(network, cluster, PARTITION, cluster.all());
        this.kind = kind;
        cluster.stopObserving();
    }

    /** Whether a seed plays a restore after its ordinary run. */
    static boolean isPartOf(SimOptions options) {
        return options.seed() % ONE_SEED_IN == 2 && options.faults().size() == Fault.values().length;
    }

    static SimResult run(SimOptions options, Variant variant) {
        return run(options, variant, Copies.values()[Math.floorMod(options.seed(), Copies.values().length)]);
    }

    static SimResult run(SimOptions options, Variant variant, Copies kind) {
        RestoreSimulation run = new RestoreSimulation(options, variant, kind);
        SimWorld world = run.world;
        SimulationFailure failure = Simulation.attempt(world, run::play, List.of(run.cluster));
        return new SimResult(
                options,
                failure,
                world.trace().hash(),
                world.happened(),
                world.now(),
                run.oracle.acknowledgements(),
                0,
                world.trace().notes());
    }

    /** The world checks a goal only every few dozen events, which in a quiet cluster would be seconds apart. */
    private void keepBusy() {
        world.after(SimWorld.MILLIS, this::keepBusy);
    }

    private void play() {
        keepBusy();
        PartitionId id = script.createPartition();
        writeFor(id, 2_000);
        List<Copy> copies = kind == Copies.ARCHIVES ? archive() : snapshot(id);
        writeFor(id, random.nextInt(2 * DETECTED_AFTER_MS));
        restore(copies);
        written.headMap(keptEnd(copies)).forEach(oracle::acknowledged);
        if (kind != Copies.ARCHIVES) {
            // A broker stops if it learns of its rollback late, or if a recovery supersedes its metadata.
            cluster.all().forEach(broker -> broker.onDecommission(() -> true, () -> {}));
        }
        for (SimBroker broker : shuffledBrokers()) {
            broker.start();
            script.pass(random.nextInt(random.nextBoolean() ? 10 : 3_000));
        }
        if (kind == Copies.CLOSE_SNAPSHOTS) {
            removeContradictedLogs();
            script.heal(() -> List.of(PartitionId.METADATA, id).forEach(this::recoverIfSplit));
        }
        script.healAndCheck(id, oracle);
        if (kind == Copies.ARCHIVES && cluster.all().stream().anyMatch(SimBroker::hasReportedRollback)) {
            throw new SimulationFailure("copies of one stop count as rolled back", null);
        }
    }

    /**
     * The two older copies may elect a leader that lacks what the newest knows to be committed. That replica stops, and an operator
     * removes its log. Runs every second from now on.
     */
    private void removeContradictedLogs() {
        world.after(SimWorld.SECOND, this::removeContradictedLogs);
        for (SimBroker broker : cluster.running()) {
            List<String> logs = broker.broker().replicas().all().stream()
                    .filter(replica -> replica.isFailed() && replica.failure().contains("is committed here"))
                    .map(Replica::name)
                    .toList();
            if (!logs.isEmpty()) {
                world.note("the operator removes " + logs + " from " + broker.name());
                broker.kill();
                logs.forEach(broker.disk()::lose);
                broker.start();
            }
        }
    }

    /**
     * The two older copies may also learn of their rollback after that election. Both histories can then have acknowledged records, so
     * the group waits, and an operator continues from the longer log.
     */
    private void recoverIfSplit(PartitionId id) {
        for (SimBroker broker : cluster.running()) {
            Replica newest = broker.broker().replicas().get(id);
            List<Replica> others = cluster.running().stream()
                    .filter(other -> other.id() != broker.id())
                    .map(other -> other.broker().replicas().get(id))
                    .filter(other -> other != null)
                    .toList();
            if (newest != null
                    && others.size() == BROKERS - 1
                    && (others.stream().allMatch(other -> hasElectedWithout(other, newest))
                            || isLastVoter(newest, others))) {
                world.note("the operator recovers " + newest.name() + " from " + broker.name());
                script.force(broker, newest);
                return;
            }
        }
    }

    /** One of the others may learn of its rollback just as the operator removes the third's log. That loses the majority. */
    private static boolean isLastVoter(Replica replica, List<Replica> others) {
        return replica.leaderId() == QuorumView.NO_NODE
                && !replica.isRolledBack()
                && replica.quorum().status().lastIndex() > 0
                && others.stream().anyMatch(Replica::isRolledBack)
                && others.stream().anyMatch(other -> other.quorum().status().lastIndex() == 0);
    }

    private static boolean hasElectedWithout(Replica older, Replica newest) {
        RaftStatus elected = older.quorum().status();
        RaftStatus missed = newest.quorum().status();
        return older.isRolledBack()
                && older.leaderId() == QuorumView.NO_NODE
                && elected.lastTerm() > missed.lastTerm()
                && elected.lastIndex() < missed.lastIndex();
    }

    private List<Copy> archive() {
        stopAll();
        long end = written.lastKey() + 1;
        List<Copy> copies = cluster.all().stream()
                .map(broker -> new Copy(broker, broker.disk().copy(), end))
                .toList();
        script.heal();
        return copies;
    }

    private List<Copy> snapshot(PartitionId id) {
        List<Copy> copies = new ArrayList<>();
        for (SimBroker broker : shuffledBrokers()) {
            writeFor(id, kind == Copies.CLOSE_SNAPSHOTS ? random.nextInt(500) : DETECTED_AFTER_MS);
            Replica replica = broker.broker().replicas().get(id);
            long end = replica.log().offsetAfter(replica.group().core().status().durableIndex());
            world.note("a snapshot of " + broker.name() + " holds the offsets below " + end);
            copies.add(new Copy(broker, broker.disk().snapshot(), end));
        }
        return copies;
    }

    private void restore(List<Copy> copies) {
        stopAll();
        for (Copy copy : copies) {
            Map<Path, byte[]> leftovers =
                    CopiedDirectories.hiddenFiles(copy.broker().disk());
            copy.broker().disk().restore(copy.files());
            if (kind == Copies.ARCHIVES) {
                CopiedDirectories.replaceHiddenFiles(copy.broker().disk(), leftovers);
            }
        }
        world.note("all brokers are restored");
    }

    /** The most complete copy counts. Brokers that know of no rollback hold an ordinary election, which keeps what a majority has. */
    private long keptEnd(List<Copy> copies) {
        long[] ends = copies.stream().mapToLong(Copy::end).sorted().toArray();
        return ends[kind == Copies.CLOSE_SNAPSHOTS ? BROKERS / 2 : BROKERS - 1];
    }

    private void writeFor(PartitionId id, long ms) {
        long end = world.now() + ms * SimWorld.MILLIS;
        while (world.now() < end) {
            script.write(script.awaitLeader(id), id, written::put);
            script.pass(random.nextInt(200));
        }
    }

    private void stopAll() {
        cluster.all().forEach(SimBroker::stopAtOnce);
        script.await(() -> cluster.running().isEmpty(), "the brokers do not stop");
    }

    private List<SimBroker> shuffledBrokers() {
        List<SimBroker> shuffled = new ArrayList<>();
        cluster.all().forEach(broker -> shuffled.add(random.nextInt(shuffled.size() + 1), broker));
        return shuffled;
    }
}
