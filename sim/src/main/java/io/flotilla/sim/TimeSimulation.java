package io.flotilla.sim;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.objectstore.backup.CutHistory;
import io.flotilla.broker.objectstore.backup.KeptCut;
import io.flotilla.check.Partition;
import io.flotilla.sim.TimeWorkload.Entry;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.cluster.VolumeCopy;
import io.flotilla.sim.faults.PassingFaults;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.sim.world.Trace;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.format.FormatGate;
import io.flotilla.wire.message.DescribeCutRequest;
import io.flotilla.wire.message.DescribeCutResponse;
import io.flotilla.wire.message.Message;
import io.flotilla.wire.message.RescueTopicRequest;
import io.flotilla.wire.message.RescueTopicResponse;
import io.flotilla.wire.message.RestoreClusterRequest;
import io.flotilla.wire.message.RestoreClusterResponse;
import io.flotilla.wire.message.RestoreTopicRequest;
import io.flotilla.wire.message.RestoreTopicResponse;
import io.flotilla.wire.message.SavedCut;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Notes every cut while a {@link TimeWorkload} runs, and then restores random times: twice under new names, and twice after the loss of
 * all disks. Each result must equal the state at its cut, or be refused. Without faults, no refusal may fall within the delete delay.
 */
@NullMarked
public final class TimeSimulation {
    /** What a seed did. A test that never reaches one of these proves nothing about it. */
    public enum Reached {
        NEW_NAME,
        OWN_NAME,
        DELETED_TOPIC,
        REFUSED_EXPIRED_CUT,
        REFUSED_FORGOTTEN_RECORDS,
        REFUSED_SECOND_TIME
    }

    /** How a seed ended. */
    public record Outcome(SimResult result, Set<Reached> reached) {}

    private final SimWorld world;
    private final SimNetwork network;
    private final RandomGenerator random;
    private final TimePlan plan;
    private final SimCluster cluster;
    private final SimObjectStore store;
    private final RestoreOperator operator;
    private final TimeWorkload workload;
    private final NavigableMap<Long, NotedCut> cuts = new TreeMap<>();
    private final Map<String, byte[]> cutObjects = new HashMap<>();
    private final Set<Reached> reached = EnumSet.noneOf(Reached.class);
    private String clusterId = "";
    private UUID backupId = Message.ZERO_UUID;
    /** The source deletes nothing after this simulated time. */
    private long lostNanos = Long.MAX_VALUE;

    private int comparedRecords;

    private TimeSimulation(SimOptions options, Variant variant, TimePlan plan) {
        this.world = new SimWorld(options.seed(), new Trace(options.readable()));
        this.network = new SimNetwork(world);
        this.random = world.newRandom();
        this.plan = plan;
        this.cluster = new SimCluster(
                plan.brokers(), 1, world, network, new Oracle(world), variant, true, plan.properties(random));
        this.store = cluster.objectStore();
        this.operator = new RestoreOperator(network, cluster);
        this.workload = new TimeWorkload(operator, plan);
    }

    public static Outcome run(SimOptions options, Variant variant, TimePlan plan) {
        TimeSimulation run = new TimeSimulation(options, variant, plan);
        SimulationFailure failure = Simulation.attempt(run.world, run::play, List.of(run.cluster));
        return new Outcome(
                SimResult.of(options, failure, run.world, run.comparedRecords, 0, run.cluster.merges()), run.reached);
    }

    private void play() {
        List<VolumeCopy> emptyDisks = cluster.copyVolumes();
        world.keepBusy();
        operator.heal();
        store.afterPut(this::note);
        workload.setUp();
        operator.await(() -> !cuts.isEmpty(), "no cut is kept");
        PassingFaults faults = new PassingFaults(network, cluster);
        for (int step = 0; step < plan.steps(); step++) {
            if (plan.faults() && step % 15 == 0) {
                faults.strike();
            }
            workload.step();
        }
        faults.stop();
        operator.heal();
        operator.pass(random.nextInt(1_000));
        if (plan.mistakes()) {
            restoreUnderNewName();
            restoreUnderNewName();
        }
        loseCluster(emptyDisks);
        restoreTwice();
    }

    private void note(String key) {
        if (!key.contains("/cuts/") || lostNanos != Long.MAX_VALUE) {
            return;
        }
        if (cuts.isEmpty()) {
            MetadataImage image = operator.newestImage();
            clusterId = image.clusterId();
            backupId = image.backupId();
        }
        long takenMs = Long.parseLong(key.substring(key.lastIndexOf('/') + 1));
        KeptCut kept = store.inspect(objects -> new CutHistory(objects, clusterId, backupId).before(takenMs))
                .orElseThrow();
        Set<UUID> compacted =
                kept.topics().keySet().stream().filter(workload::wasCompacted).collect(Collectors.toSet());
        cutObjects.put(key, Objects.requireNonNull(store.objects().get(key)));
        cuts.putIfAbsent(takenMs, new NotedCut(kept, world.now(), compacted));
    }

    private void loseCluster(List<VolumeCopy> emptyDisks) {
        world.note("all disks are lost");
        cluster.running().forEach(SimBroker::kill);
        operator.await(() -> !store.hasLateChanges(), "the store does not come to rest");
        lostNanos = world.now();
        cluster.restore(emptyDisks);
        operator.heal();
        operator.await(() -> operator.newestImage().features().allows(FormatGate.CUT_HISTORY), "the format stays old");
    }

    /** Asks for the cut of a random time, and returns null after a refusal. Late times come more often, because more of them work. */
    private @Nullable NotedCut choose() {
        if (plan.cutsLinger()) {
            store.objects().putAll(cutObjects);
        }
        long spanMs = cuts.lastKey() - cuts.firstKey() + 1;
        long untilMs = cuts.lastKey()
                - (plan.mistakes()
                        ? random.nextLong(1 + random.nextLong(spanMs))
                        : random.nextLong(spanMs / 4, spanMs / 2));
        NotedCut cut = Objects.requireNonNull(cuts.floorEntry(untilMs)).getValue();
        var request = new DescribeCutRequest(clusterId, backupId, untilMs, false, TimeWorkload.GROUPS);
        DescribeCutResponse chosen = operator.ask(request, DescribeCutResponse.class, DescribeCutResponse::errorCode);
        if (isRefused(cut, chosen.errorMessage())) {
            return null;
        }
        cut.checkEqual("the time", chosen.cutMs(), cut.takenMs());
        for (SavedCut.Topic topic : cut.topics()) {
            Map<String, Long> offsets = new TreeMap<>();
            chosen.offsets().stream()
                    .filter(each -> each.topicId().equals(topic.topicId()))
                    .forEach(each -> offsets.put(NotedCut.reader(each.group(), each.partition()), each.offset()));
            cut.checkEqual("the list of offsets", offsets, cut.offsets(topic, workload));
        }
        return cut;
    }

    private boolean isRefused(NotedCut cut, @Nullable String why) {
        if (why == null) {
            return false;
        }
        world.note("the cut of " + cut.takenMs() + " is refused: " + why);
        // The cut began after its predecessor was saved.
        Map.Entry<Long, NotedCut> previous = cuts.lowerEntry(cut.takenMs());
        long sinceNanos = previous == null ? 0 : previous.getValue().savedNanos();
        long ageMs = (Math.min(world.now(), lostNanos) - sinceNanos) / SimWorld.MILLIS;
        // A live topic's last tenth of the delay is a margin, and clocks drift by less than another.
        if (!plan.faults() && ageMs < workload.shortestDelaySince(sinceNanos) * 0.8) {
            throw new SimulationFailure("a cut that is at most " + ageMs + " ms old is refused: " + why, null);
        }
        reached.add(why.contains("no longer keeps") ? Reached.REFUSED_FORGOTTEN_RECORDS : Reached.REFUSED_EXPIRED_CUT);
        return true;
    }

    private void restoreUnderNewName() {
        NotedCut cut = choose();
        List<SavedCut.Topic> topics = cut == null ? List.of() : originals(cut);
        if (cut == null || topics.isEmpty()) {
            return;
        }
        SavedCut.Topic topic = topics.get(random.nextInt(topics.size()));
        String name = "copy" + world.now();
        var request = RescueTopicRequest.builder()
                .name(cut.definition(topic).name())
                .clusterId(clusterId)
                .topicId(topic.topicId())
                .newName(name)
                .cutMs(cut.takenMs())
                .build();
        RescueTopicResponse response = operator.ask(request, RescueTopicResponse.class, RescueTopicResponse::errorCode);
        if (!isRefused(cut, response.errorMessage())) {
            compare(
                    cut,
                    topic,
                    name,
                    response.partitions().stream()
                            .map(RescueTopicResponse.Partition::startOffset)
                            .toList());
            reached.add(Reached.NEW_NAME);
        }
    }

    private static List<SavedCut.Topic> originals(NotedCut cut) {
        return cut.topics().stream()
                .filter(topic -> !cut.definition(topic).name().startsWith("copy"))
                .toList();
    }

    private void restoreTwice() {
        NotedCut first = choose();
        List<String> restored = first == null ? List.of() : restore(first);
        NotedCut second = plan.mistakes() ? choose() : null;
        if (second == null) {
            return;
        }
        if (first != null && !restored.isEmpty() && second.takenMs() != first.takenMs() && refusesState(second)) {
            reached.add(Reached.REFUSED_SECOND_TIME);
            restored.forEach(operator::delete);
        }
        restore(second);
    }

    private boolean refusesState(NotedCut cut) {
        return state(cut).errorMessage() != null;
    }

    private RestoreClusterResponse state(NotedCut cut) {
        var request = RestoreClusterRequest.builder()
                .clusterId(clusterId)
                .backupId(backupId)
                .cutMs(cut.takenMs())
                .build();
        return operator.ask(request, RestoreClusterResponse.class, RestoreClusterResponse::errorCode);
    }

    /** Returns the names of the restored topics. */
    private List<String> restore(NotedCut cut) {
        cut.checkEqual(
                "the list of topics",
                state(cut).topics().stream()
                        .map(RestoreClusterResponse.Topic::topicId)
                        .collect(Collectors.toSet()),
                cut.kept().topics().keySet());
        List<String> restored = new ArrayList<>();
        for (SavedCut.Topic topic : originals(cut)) {
            String name = cut.definition(topic).name();
            var request = RestoreTopicRequest.builder()
                    .name(name)
                    .clusterId(clusterId)
                    .topicId(topic.topicId())
                    .keepExpired(true)
                    .cutMs(cut.takenMs())
                    .build();
            RestoreTopicResponse response =
                    operator.ask(request, RestoreTopicResponse.class, RestoreTopicResponse::errorCode);
            if (!isRefused(cut, response.errorMessage())) {
                restored.add(name);
                compare(
                        cut,
                        topic,
                        name,
                        response.partitions().stream()
                                .map(RestoreTopicResponse.Partition::startOffset)
                                .toList());
                compareGroups(cut, topic, response);
                reached.add(Reached.OWN_NAME);
            }
        }
        return restored;
    }

    private void compare(NotedCut cut, SavedCut.Topic topic, String name, List<Long> startOffsets) {
        cut.checkEqual(
                "the number of partitions",
                startOffsets.size(),
                topic.partitions().size());
        long sum = 0;
        for (int number = 0; number < startOffsets.size(); number++) {
            List<Entry> found = operator.readCommitted(new Partition(name, number), startOffsets.get(number));
            cut.checkRecords(topic, number, workload.log(topic.topicId(), number), found);
            comparedRecords += found.size();
            sum += found.stream()
                    .mapToLong(entry -> entry.value() == null ? 0 : Long.parseLong(entry.value()))
                    .sum();
        }
        if (!plan.mistakes()) {
            cut.checkEqual("the sum of all accounts", sum, 0L);
        }
        if (!cuts.lastEntry().getValue().kept().topics().containsKey(topic.topicId())) {
            reached.add(Reached.DELETED_TOPIC);
        }
    }

    /** A group without an offset at the cut may get the log's start, and so may one whose offset lay below it. */
    private void compareGroups(NotedCut cut, SavedCut.Topic topic, RestoreTopicResponse response) {
        Map<String, Long> expected = cut.offsets(topic, workload);
        for (RestoreTopicResponse.Offset each : response.offsets()) {
            if (each.starts().isEmpty() && each.startsOf() == null) {
                Long then = expected.remove(NotedCut.reader(each.group(), each.partition()));
                long start = topic.partitions().get(each.partition()).startOffset();
                cut.checkEqual(
                        "the offset " + each,
                        each.offset(),
                        then == null || (then < start && each.offset() == start) ? start : then);
            }
        }
        cut.checkEqual("the list of groups without their offset", expected, Map.of());
    }
}
