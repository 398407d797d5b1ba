package io.flotilla.sim;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.objectstore.backup.Backups;
import io.flotilla.broker.objectstore.backup.CutFolder;
import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.check.Partition;
import io.flotilla.log.remote.Origin;
import io.flotilla.sim.CutPlan.Trouble;
import io.flotilla.sim.cluster.Health;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.cluster.VolumeCopy;
import io.flotilla.sim.faults.PassingFaults;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.pipeline.Pipeline;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.sim.world.Trace;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.message.SavedCut;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/** Runs the {@link Pipeline} through the loss of all disks at a random moment, and a restore that ends at the saved cut. */
@NullMarked
public final class CutSimulation {
    private static final int MAX_TRANSACTION_MS = 600;
    /**
     * In a calm cluster, a transfer is in a saved cut after three intervals and this time. The cut that is under way and the next one each
     * wait for an open transaction.
     */
    private static final int SLACK_MS = 2 * MAX_TRANSACTION_MS;

    /** A transaction that hangs holds up all later stages, so most must be harmless. */
    private static final int RISKY_ONE_IN = 4;

    /** What a restore did. A test that never reaches one of these proves nothing about it. */
    public enum Reached {
        ENDED_AT_CUT,
        JOINED_PURGED_RECORDS,
        TOOK_EARLIER_GENERATION,
        REFUSED_WITHOUT_CUT,
        REFUSED_OLD_CUT
    }

    /** How a seed ended. */
    public record Outcome(SimResult result, Set<Reached> reached) {}

    private final SimWorld world;
    private final SimNetwork network;
    private final RandomGenerator random;
    private final CutPlan plan;
    private final SimCluster cluster;
    private final SimObjectStore store;
    private final List<VolumeCopy> emptyDisks;
    private final RestoreOperator operator;
    private final Pipeline pipeline;
    private final Set<Reached> reached = EnumSet.noneOf(Reached.class);
    private int statements;

    private CutSimulation(SimOptions options, Variant variant, CutPlan plan) {
        this.world = new SimWorld(options.seed(), new Trace(options.readable()));
        this.network = new SimNetwork(world);
        this.random = world.newRandom();
        this.plan = plan;
        this.cluster = new SimCluster(
                plan.brokers(), 1, world, network, new Oracle(world), variant, true, plan.properties(random));
        this.store = cluster.objectStore();
        this.emptyDisks = cluster.copyVolumes();
        this.operator = new RestoreOperator(network, cluster);
        this.pipeline = new Pipeline(network, plan.brokers(), plan.trimsInputs(), this::highWatermark);
    }

    public static Outcome run(SimOptions options, Variant variant, CutPlan plan) {
        CutSimulation run = new CutSimulation(options, variant, plan);
        SimulationFailure failure = Simulation.attempt(run.world, run::play, List.of(run.cluster));
        return new Outcome(
                SimResult.of(options, failure, run.world, run.statements, 0, run.cluster.merges()), run.reached);
    }

    private void play() {
        world.keepBusy();
        operator.heal();
        operator.create(Pipeline.topics(plan.brokers()), plan::settingsOf);
        for (int i = 0; i < plan.losses(); i++) {
            startPipeline();
            if (!loseAndRestore()) {
                return;
            }
        }
        startPipeline();
        operator.pass(random.nextInt(300));
        statements = pipeline.check();
    }

    private void startPipeline() {
        pipeline.start(random.nextInt(50, MAX_TRANSACTION_MS), plan.riskyClients() ? RISKY_ONE_IN : Integer.MAX_VALUE);
    }

    /** Returns false if the restore rightly refuses. */
    private boolean loseAndRestore() {
        long startMs = nowMs();
        operator.pass(random.nextInt(1_000, 2_500));
        MetadataImage lost = cluster.broker(1).broker().image();
        operator.await(() -> areSaved(lost), "the topics are not saved");
        disturb(lost);
        long inCutMs = plan.trouble() == Trouble.NONE ? nowMs() - 3L * plan.intervalMs() - SLACK_MS : startMs;
        world.note("all disks are lost");
        long lostMs = operator.millis();
        cluster.running().forEach(SimBroker::kill);
        pipeline.stop();
        operator.await(() -> !store.hasLateChanges(), "the store does not come to rest");
        cluster.restore(emptyDisks);
        operator.heal();

        List<String> objections = operator.checkRestore(lost, Pipeline.PARTITIONS);
        if (!objections.isEmpty()) {
            Optional<SavedCut> cut = store.inspect(objects -> CutFolder.read(objects, cutFolder(lost)));
            if (cut.isEmpty() ? inCutMs > startMs : lostMs < cut.get().keptUntilMs()) {
                throw new SimulationFailure("the restore refuses: " + objections, null);
            }
            reached.add(cut.isEmpty() ? Reached.REFUSED_WITHOUT_CUT : Reached.REFUSED_OLD_CUT);
            return false;
        }
        pipeline.require(inCutMs, saved(lost, Pipeline.NOTES).endOffset());
        operator.restore(lost, Pipeline.PARTITIONS);
        operator.heal();
        Pipeline.PARTITIONS.forEach(partition -> compare(partition, saved(lost, partition)));
        return true;
    }

    private long nowMs() {
        return world.now() / SimWorld.MILLIS;
    }

    private RestorePoint saved(MetadataImage image, Partition partition) {
        return store.inspect(objects -> new RestorePoints(objects).saved(origin(image, partition)));
    }

    private boolean areSaved(MetadataImage image) {
        return Pipeline.PARTITIONS.stream()
                .map(partition -> origin(image, partition))
                .allMatch(origin -> store.inspect(objects -> new Backups(objects)
                        .topic(origin.clusterId(), origin.topicId())
                        .isPresent()));
    }

    private void disturb(MetadataImage image) {
        PassingFaults faults = new PassingFaults(network, cluster);
        if (plan.trouble() == Trouble.FAULTS) {
            faults.start();
        } else if (plan.trouble() == Trouble.UNSAVED_CUTS) {
            String cuts = cutFolder(image);
            store.refusePuts(key -> key.startsWith(cuts));
        }
        operator.pass(random.nextInt(plan.trouble().maxMs + 1));
        faults.stop();
    }

    private static String cutFolder(MetadataImage image) {
        return CutFolder.prefix(image.clusterId(), image.backupId());
    }

    /** Finds out what the restore made of a saved log. */
    private void compare(Partition partition, RestorePoint saved) {
        Origin target = origin(cluster.broker(1).broker().image(), partition);
        RestorePoint base = store.inspect(objects -> new RestorePoints(objects).restored(target));
        world.note("%s was saved from %d to %d, and returns from %d to %d"
                .formatted(partition, saved.startOffset(), saved.endOffset(), base.startOffset(), base.endOffset()));
        if (!base.problems().isEmpty()) {
            throw new SimulationFailure(partition + " returns with " + base.problems(), null);
        }
        if (base.endOffset() < saved.endOffset()) {
            reached.add(Reached.ENDED_AT_CUT);
        }
        if (base.startOffset() < saved.startOffset()) {
            reached.add(Reached.JOINED_PURGED_RECORDS);
        }
        if (partition.equals(Pipeline.CHANGELOG) && !saved.objects().containsAll(base.objects())) {
            reached.add(Reached.TOOK_EARLIER_GENERATION);
        }
    }

    private long highWatermark(Partition partition) {
        Health.Leader leader = new Health(cluster, network).leader(partition);
        return leader == null ? Long.MAX_VALUE : leader.replica().highWatermark();
    }

    private static Origin origin(MetadataImage image, Partition partition) {
        return new Origin(image.clusterId(), image.topic(partition.topic()).id(), partition.number());
    }
}
