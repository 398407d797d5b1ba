package io.flotilla.sim;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metadata.mirror.MirrorStage;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.check.Partition;
import io.flotilla.log.remote.Origin;
import io.flotilla.sim.RestorePlan.Store;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.cluster.VolumeCopy;
import io.flotilla.sim.faults.PassingFaults;
import io.flotilla.sim.ledger.Ledger.Target;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.pipeline.Contents;
import io.flotilla.sim.pipeline.Onlookers;
import io.flotilla.sim.pipeline.Pipeline;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.sim.world.Subnet;
import io.flotilla.sim.world.Trace;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CreatePartitionsRequest;
import io.flotilla.wire.message.CreatePartitionsResponse;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;

/** Runs the {@link Pipeline} on a primary, fails over to a standby at a random moment, and continues there. Each result must be exact. */
@NullMarked
public final class StandbySimulation {

    private static final long NETWORK_BYTES_PER_SECOND = 10 << 20;
    private static final int RISKY_ONE_IN = 4;
    private static final int NEVER_MS = 3_600_000;

    /** Without trouble, a failover goes back no further than this. */
    private static final int MAX_CUT_AGE_MS = 10_000;

    /** Further away, the source's hasty trims and compaction can overtake the link before each cut. */
    private static final int MAX_PROMPT_ROUND_TRIP_MS = 32;

    /** What a seed did. A test that never reaches one of these proves nothing about it. */
    public enum Reached {
        REMOVED_RECORDS,
        CRASHED_WHILE_OPENING,
        ADDED_INPUT,
        /** The link had not reached its first cut, or could not tell that a topic is newer than its cut. */
        REFUSED,
        ADOPTED,
        RECOPIED,
        RESTORED
    }

    /** How a seed ended. */
    public record Outcome(SimResult result, Set<Reached> reached) {}

    private final SimWorld world;
    private final SimNetwork network;
    private final RandomGenerator random;
    private final StandbyPlan plan;
    private final RestoreOperator primary;
    private final RestoreOperator standby;
    private final List<VolumeCopy> emptyDisks;
    private final MirrorOperator link;
    private final PassingFaults primaryFaults;
    private final PassingFaults standbyFaults;
    private final Pipeline pipeline;
    private final Onlookers onlookers;
    private final List<Partition> lateInputs = new ArrayList<>(Pipeline.LATE_INPUTS);
    private final Set<Reached> reached = EnumSet.noneOf(Reached.class);

    /** Where the pipeline runs. */
    private RestoreOperator active;

    private boolean standbyWasStruck;
    private int statements;

    private StandbySimulation(SimOptions options, Variant variant, StandbyPlan plan) {
        this.world = new SimWorld(options.seed(), new Trace(options.readable()));
        this.network = new SimNetwork(world);
        this.random = world.newRandom();
        this.plan = plan;
        this.primary = newSite(Subnet.PRIMARY, variant);
        this.standby = newSite(Subnet.STANDBY, variant);
        this.active = primary;
        this.emptyDisks = standby.cluster.copyVolumes();
        this.link = new MirrorOperator(standby, StandbyPlan.FORTH);
        this.primaryFaults = new PassingFaults(network, primary.cluster);
        this.standbyFaults = new PassingFaults(network, standby.cluster);
        this.pipeline = new Pipeline(network, plan.primaryBrokers(), plan.trimsInputs(), this::highWatermark);
        this.onlookers = new Onlookers(network, target(Subnet.STANDBY));
    }

    public static Outcome run(SimOptions options, Variant variant, StandbyPlan plan) {
        StandbySimulation run = new StandbySimulation(options, variant, plan);
        SimulationFailure failure =
                Simulation.attempt(run.world, run::play, List.of(run.primary.cluster, run.standby.cluster));
        return new Outcome(SimResult.of(options, failure, run.world, run.statements, 0, 0), run.reached);
    }

    private RestoreOperator newSite(Subnet subnet, Variant variant) {
        var cluster = new SimCluster(
                subnet,
                plan.brokers(subnet),
                1,
                world,
                network,
                new Oracle(world),
                variant,
                true,
                plan.properties(subnet));
        return new RestoreOperator(network, cluster, subnet);
    }

    private Target target(Subnet subnet) {
        return new Target(subnet, plan.brokers(subnet));
    }

    private long highWatermark(Partition partition) {
        long end = active.highWatermark(partition);
        return end < 0 ? Long.MAX_VALUE : end;
    }

    private void play() {
        world.note(plan.toString());
        world.keepBusy();
        setUp();
        for (int i = 0; i < plan.troubles(); i++) {
            disturb();
            standby.pass(random.nextInt(1_000));
        }
        boolean atCut = failOver();
        // Before the pipeline's trims can hide anything.
        onlookers.requireAllIn(Contents.read(world, standby.cluster));
        onlookers.stop();
        if (!atCut) {
            return;
        }
        List<String> promoted = topics().stream().filter(link::isMirror).toList();
        pipeline.partitions().forEach(partition -> ensure(standby, Subnet.STANDBY, partition));
        Contents finished = finishOn(standby, Subnet.STANDBY);
        switch (plan.ending()) {
            case NONE -> {}
            case SWITCH_BACK -> switchBack(finished, promoted);
            case RESTORE -> restore(finished);
        }
    }

    private void setUp() {
        for (SimBroker source : primary.cluster.all()) {
            for (SimBroker copier : standby.cluster.all()) {
                network.setLink(
                        source.host(), copier.host(), plan.roundTripMs() * SimWorld.MILLIS, NETWORK_BYTES_PER_SECOND);
            }
        }
        standby.cluster.all().forEach(SimBroker::start);
        primary.heal();
        standby.heal();
        primary.create(Pipeline.topics(plan.primaryBrokers()), topic -> plan.settings(Subnet.PRIMARY, topic));
        startPipeline();
        primary.pass(random.nextBoolean() ? 0 : random.nextInt(1_500));
        link.create();
        Pipeline.PARTITIONS.forEach(onlookers::follow);
        standby.await(() -> topics().stream().allMatch(link::isMirror), "the link creates no mirrors");
        saveMirrors();
        for (int turn = 0; plan.awaitsCut() && link.cutMs() < 0; turn++) {
            if (turn == MAX_CUT_AGE_MS / 100) {
                if (plan.roundTripMs() > MAX_PROMPT_ROUND_TRIP_MS) {
                    break;
                }
                throw new SimulationFailure("a link that keeps up reaches no cut", null);
            }
            standby.pass(100);
        }
        standby.pass(random.nextInt(2_000));
    }

    private void saveMirrors() {
        if (plan.standbyStore() != Store.NOTHING) {
            topics().forEach(topic ->
                    standby.configure(ConfigRequests.topic(topic, plan.storeSettings(Subnet.STANDBY, topic))));
        }
    }

    private List<String> topics() {
        return pipeline.partitions().stream().map(Partition::topic).distinct().toList();
    }

    private void startPipeline() {
        int purgePauseMs = plan.purges() ? random.nextInt(50, 600) : NEVER_MS;
        pipeline.start(purgePauseMs, plan.riskyClients() ? RISKY_ONE_IN : Integer.MAX_VALUE);
    }

    private void disturb() {
        switch (random.nextInt(8)) {
            case 0 -> primaryFaults.strike();
            case 1, 2 -> {
                standbyWasStruck = true;
                standbyFaults.strike();
            }
            case 3 -> separate(any(primary.cluster.all()), any(standby.cluster.all()));
            case 4 -> addInput();
            case 5 -> link.limit(-1);
            default -> link.limit(4_096L << random.nextInt(4));
        }
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void separate(SimBroker source, SimBroker copier) {
        world.note(copier.name() + " loses its way to " + source.name());
        network.block(source.host(), copier.host());
        network.block(copier.host(), source.host());
        world.after(random.nextLong(2 * SimWorld.SECOND), () -> network.unblock(source.host(), copier.host()));
    }

    private void addInput() {
        if (!lateInputs.isEmpty()) {
            Partition input = lateInputs.remove(random.nextInt(lateInputs.size()));
            ensure(primary, Subnet.PRIMARY, input);
            pipeline.addInput(input);
            onlookers.follow(input);
            reached.add(Reached.ADDED_INPUT);
        }
    }

    /** Creates a partition unless the cluster has it. */
    private void ensure(RestoreOperator site, Subnet subnet, Partition partition) {
        TopicInfo topic = site.newestImage().topic(partition.topic());
        if (topic == null && partition.number() == 0) {
            site.create(partition.topic(), 1, plan.settings(subnet, partition.topic()));
        } else if (topic == null || !topic.hasPartition(partition.number())) {
            var grown = new CreatePartitionsRequest.Topic(partition.topic(), partition.number() + 1, null);
            site.insist(
                    CreatePartitionsRequest.builder()
                            .topics(List.of(grown))
                            .timeoutMs(ScriptedCluster.TIMEOUT_MS)
                            .build(),
                    CreatePartitionsResponse.class,
                    response -> RestoreOperator.unless(
                            ErrorCode.INVALID_PARTITIONS,
                            response.results().getFirst().errorCode()));
        }
    }

    /** Returns false if the standby rightly refuses, and has then taken the newest records. */
    private boolean failOver() {
        world.note("the primary is lost");
        pipeline.moveTo(target(Subnet.STANDBY));
        long lostMs = standby.millis();
        if (plan.primaryDies()) {
            // At times the link has copied everything, but reached no later cut.
            standby.pass(random.nextBoolean() ? 0 : random.nextInt(400));
            killPrimary();
        }
        standby.pass(random.nextInt(500));
        long cutMs = link.cutMs();
        if (plan.awaitsCut()
                && plan.troubles() == 0
                && plan.roundTripMs() <= MAX_PROMPT_ROUND_TRIP_MS
                && lostMs - cutMs > MAX_CUT_AGE_MS) {
            throw new SimulationFailure("without trouble, the cut is " + (lostMs - cutMs) + " ms old", null);
        }
        long worldMs = world.now() / SimWorld.MILLIS;
        pipeline.require(
                cutMs < 0 ? 0 : worldMs - (standby.millis() - cutMs),
                standby.cluster.oracle().highWatermark(Pipeline.NOTES));
        if (link.holdsRecords()) {
            reached.add(Reached.REMOVED_RECORDS);
        }
        planCrashes();
        world.note("the operator fails over");
        Optional<String> refusal = link.failOver(false);
        if (refusal.isPresent()) {
            if (cutMs >= 0 && !concernsOnlyALateTopic(refusal.get())) {
                throw new SimulationFailure(
                        "the failover is refused although the link had reached a cut: " + refusal.get(), null);
            }
            reached.add(Reached.REFUSED);
            link.failOver(true);
        }
        link.awaitOpen();
        link.delete();
        killPrimary();
        return refusal.isEmpty();
    }

    /** A new metadata leader does not know which topics the source had at the stored cut. */
    private boolean concernsOnlyALateTopic(String refusal) {
        return standbyWasStruck
                && Pipeline.PARTITIONS.stream()
                        .map(Partition::topic)
                        .noneMatch(topic -> refusal.matches("(?s).*\\b" + topic + "\\b.*"));
    }

    private void killPrimary() {
        primaryFaults.stop();
        primary.cluster.running().forEach(SimBroker::kill);
    }

    /** Crashes brokers around the request, and just after they have learned that their mirrors open, when they rewrite their logs. */
    private void planCrashes() {
        if (random.nextInt(3) == 0) {
            crashSoon(any(standby.cluster.all()));
        }
        List<SimBroker> doomed = new ArrayList<>(
                standby.cluster.all().stream().filter(_ -> random.nextBoolean()).toList());
        standby.cluster.observe(broker -> {
            if (doomed.contains(broker) && isOpening(broker)) {
                doomed.remove(broker);
                crashSoon(broker);
            }
        });
    }

    private void crashSoon(SimBroker broker) {
        world.after(random.nextLong(SimWorld.MILLIS << random.nextInt(8)), () -> {
            if (isOpening(broker)) {
                reached.add(Reached.CRASHED_WHILE_OPENING);
            } else if (isOpen(broker)) {
                return; // The checks that follow need all brokers.
            }
            standbyWasStruck = true;
            if (random.nextBoolean()) {
                broker.kill();
            } else {
                broker.losePower();
            }
            world.after(random.nextLong(SimWorld.SECOND), broker::start);
        });
    }

    private static boolean isOpening(SimBroker broker) {
        return hasMirror(broker, MirrorStage.OPENING);
    }

    private static boolean isOpen(SimBroker broker) {
        return hasMirror(broker, MirrorStage.PROMOTED);
    }

    private static boolean hasMirror(SimBroker broker, MirrorStage stage) {
        return broker.isRunning()
                && broker.broker().image().mirrors().topics().values().stream()
                        .anyMatch(mirror -> mirror.stage() == stage);
    }

    /** Lets the pipeline finish its work on a cluster, and checks every replica. */
    private Contents finishOn(RestoreOperator site, Subnet subnet) {
        world.note("the pipeline continues on " + subnet);
        active = site;
        pipeline.moveTo(target(subnet));
        startPipeline();
        site.pass(random.nextInt(300));
        statements = pipeline.check();
        return audit(site);
    }

    private Contents audit(RestoreOperator site) {
        Contents contents = Contents.read(world, site.cluster);
        contents.views().forEach(pipeline::audit);
        return contents;
    }

    /** @param promoted the topics that the standby has from the old primary */
    private void switchBack(Contents finished, List<String> promoted) {
        world.note("the old primary returns");
        primary.heal();
        topics().stream().filter(topic -> !promoted.contains(topic)).forEach(primary::delete);
        MetadataImage old = primary.newestImage();
        MirrorOperator back = new MirrorOperator(primary, StandbyPlan.BACK);
        back.mirrorBack(topics(), Pipeline.GROUP);
        back.promote();
        back.delete();
        for (String topic : promoted) {
            boolean same = old.topic(topic)
                    .id()
                    .equals(primary.newestImage().topic(topic).id());
            reached.add(same ? Reached.ADOPTED : Reached.RECOPIED);
        }
        finished.requireSameIn(Contents.read(world, primary.cluster));
        standby.cluster.running().forEach(SimBroker::kill);
        finishOn(primary, Subnet.PRIMARY);
    }

    private void restore(Contents finished) {
        saveMirrors();
        MetadataImage lost = standby.newestImage();
        SimObjectStore store = standby.cluster.objectStore();
        for (int turn = 0; !pipeline.partitions().stream().allMatch(each -> isSaved(lost, each)); turn++) {
            if (turn == 10 * Simulation.PATIENCE_SECONDS) {
                throw new SimulationFailure("the standby does not save its records", null);
            }
            standby.pass(100);
        }
        // A cut follows.
        standby.pass(1_500);
        world.note("the standby loses all disks");
        standby.cluster.running().forEach(SimBroker::kill);
        standby.await(() -> !store.hasLateChanges(), "the store does not come to rest");
        standby.cluster.restore(emptyDisks);
        standby.heal();
        standby.restore(lost, pipeline.partitions());
        standby.heal();
        finished.requireSameIn(audit(standby));
        reached.add(Reached.RESTORED);
    }

    private boolean isSaved(MetadataImage image, Partition partition) {
        TopicInfo topic = Objects.requireNonNull(image.topic(partition.topic()));
        Origin origin = new Origin(image.clusterId(), topic.id(), partition.number());
        long saved = standby.cluster
                .objectStore()
                .inspect(objects -> new RestorePoints(objects).saved(origin).endOffset());
        return saved >= standby.cluster.oracle().highWatermark(partition);
    }
}
