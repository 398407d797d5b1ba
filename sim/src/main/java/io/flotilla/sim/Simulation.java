package io.flotilla.sim;

import io.flotilla.check.Checker;
import io.flotilla.check.Event;
import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.check.Violation;
import io.flotilla.sim.cluster.Health;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.cluster.SlowHardware;
import io.flotilla.sim.faults.CopiedDirectories;
import io.flotilla.sim.faults.Fault;
import io.flotilla.sim.faults.FaultDriver;
import io.flotilla.sim.faults.NewAddresses;
import io.flotilla.sim.faults.TornHoles;
import io.flotilla.sim.faults.UnhealedFault;
import io.flotilla.sim.faults.WrongClock;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.oracles.QueueOracle;
import io.flotilla.sim.workloads.AdminWorkload;
import io.flotilla.sim.workloads.BalanceWorkload;
import io.flotilla.sim.workloads.BulkWorkload;
import io.flotilla.sim.workloads.BystanderWorkload;
import io.flotilla.sim.workloads.ConsumerWorkload;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.DirectoryMoves;
import io.flotilla.sim.workloads.FeatureWorkload;
import io.flotilla.sim.workloads.FinalLogs;
import io.flotilla.sim.workloads.FloodWorkload;
import io.flotilla.sim.workloads.HoldWorkload;
import io.flotilla.sim.workloads.KeyedRecords;
import io.flotilla.sim.workloads.LeaderRackWorkload;
import io.flotilla.sim.workloads.PartitionReader;
import io.flotilla.sim.workloads.PartitionReader.Reads;
import io.flotilla.sim.workloads.ProducerWorkload;
import io.flotilla.sim.workloads.RackConsumer;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.workloads.Workload;
import io.flotilla.sim.workloads.groups.GroupWorkload;
import io.flotilla.sim.workloads.groups.StreamsWorkload;
import io.flotilla.sim.workloads.share.BackoffWorkload;
import io.flotilla.sim.workloads.share.DeadLetterWorkload;
import io.flotilla.sim.workloads.share.DefaultQueueWorkload;
import io.flotilla.sim.workloads.share.ShareWorkload;
import io.flotilla.sim.workloads.transactions.TransactionWorkload;
import io.flotilla.sim.workloads.transactions.TransactionalApplication;
import io.flotilla.sim.world.BrokerLogs;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.sim.world.Trace;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.message.CreateTopicsRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Plays one seed: brokers start, topics are made, clients work while faults happen; then everything heals, and the clients must
 * be able to finish. The clients' history and the replicas' logs are checked at the end, everything else all the time.
 */
public final class Simulation {
    /** Virtual time after which work must be done again once everything has healed. */
    static final int PATIENCE_SECONDS = 60;

    private static final int BOOT_SECONDS = 60;
    private static final int PARTITIONS = 2;
    private static final int REPLICAS = 3;
    private static final int POISON_EVERY = 97;
    private static final int CACHES_WRITES_ONE_IN = 8;
    private static final int LATE_STARTS_ONE_IN = 4;
    private static final int UNHEALED_ONE_IN = 4;
    /** Lets the brokers notice an unhealed fault before the clients begin their last work. */
    private static final int DETECTION_SECONDS = 2;

    private static final int SMALLEST_SEGMENT = 16 << 10;
    private static final String LINEARIZABLE = "odd";
    private static final List<String> TOPICS = List.of("even", LINEARIZABLE);
    private static final List<String> PLAIN_TOPICS = List.of("even", LINEARIZABLE, KeyedRecords.TOPIC);
    private static final List<String> ALL_TOPICS = Stream.concat(
                    PLAIN_TOPICS.stream(), TransactionWorkload.TOPICS.stream())
            .toList();
    /** Something is written to them as long as clients work. */
    private static final List<String> WRITTEN = List.of("even", LINEARIZABLE, KeyedRecords.TOPIC, "__consumer_offsets");

    private static final List<String> COMPRESSIONS =
            List.of("producer", "uncompressed", "gzip", "snappy", "lz4", "zstd");

    /** Epochs end at 32,766, so the first producer id of each transactional id lasts for a few transactions. */
    private static final int LATE_EPOCH = 32_760;

    private final SimOptions options;
    /** For how topics are to be. */
    private final RandomGenerator taste;
    /** Records are acknowledged before they are on disk: then a majority must not lose what it has written. */
    private final boolean cachesWrites;

    private final WorkloadMix mix;
    private final Trace trace;
    private final SimWorld world;
    private final SimNetwork network;
    private final Oracle oracle;
    private final SimCluster cluster;
    private final History history;
    private final List<Workload> workloads = new ArrayList<>();

    /** Workloads that can finish only without an unhealed fault. */
    private final List<Workload> placements = new ArrayList<>();

    private final AdminWorkload admin;
    private final DirectoryMoves moves;
    private final BalanceWorkload balance;
    private final FeatureWorkload features;
    private final FaultDriver faults;
    private final Health health;
    private final List<SimClient> clients = new ArrayList<>();
    private final List<String> missingTopics = new ArrayList<>();

    private Simulation(SimOptions options, Variant variant) {
        this.options = options;
        this.trace = new Trace(options.readable());
        this.world = new SimWorld(options.seed(), trace);
        this.network = new SimNetwork(world);
        this.oracle = new Oracle(world);
        this.history = new History(() -> world.now() / SimWorld.MILLIS);
        RandomGenerator random = world.newRandom();
        this.taste = world.newRandom();
        this.cachesWrites = taste.nextInt(CACHES_WRITES_ONE_IN) == 0;
        this.mix = WorkloadMix.draw(options.seed(), cachesWrites, taste);
        this.cluster = new SimCluster(
                options.brokers(),
                1 + random.nextInt(2),
                world,
                network,
                oracle,
                taste.nextBoolean() ? variant.startingAtEpoch(LATE_EPOCH) : variant,
                mix.tiered(),
                mix.properties(options.seed()));
        this.health = new Health(cluster, network);
        this.admin = new AdminWorkload(newClient("admin"), history, oracle, options.brokers(), ALL_TOPICS, PARTITIONS);
        this.moves = new DirectoryMoves(newClient("moves"), options.brokers());
        this.balance = new BalanceWorkload(newClient("balance"), cluster, health);
        this.features = new FeatureWorkload(newClient("features"), cluster, options.seconds());
        this.faults = new FaultDriver(
                world, network, cluster, admin, balance, allowedFaults(), cachesWrites, variant.mostDrift());
        allowedFaults().stream().filter(options.always()::contains).forEach(faults::force);
    }

    private List<Fault> allowedFaults() {
        return options.faults().stream()
                .filter(fault -> !cachesWrites || fault != Fault.BLACKOUT)
                .filter(mix::allows)
                .toList();
    }

    /** Runs a simulation from its beginning to its end, or to the first thing found wrong. */
    public static SimResult run(SimOptions options) {
        return run(options, Variant.RIGHT);
    }

    public static SimResult run(SimOptions options, Variant variant) {
        if (options.mirrors()) {
            return MirrorSimulation.run(options, variant);
        }
        Simulation simulation = new Simulation(options, variant);
        SimulationFailure failure = attempt(simulation.world, simulation::play, List.of(simulation.cluster));
        SimResult sequel = failure == null ? playSequel(options, variant) : null;
        if (sequel != null) {
            if (!sequel.passed()) {
                return sequel;
            }
            sequel.excuses().forEach(excuse -> simulation.world.excuse(excuse, true));
        }
        return SimResult.of(
                options,
                failure,
                simulation.world,
                simulation.count(event -> event instanceof Event.SendAcknowledged),
                simulation.count(event -> event instanceof Event.TransactionCommitAnswered end && end.committed()),
                simulation.cluster.merges());
    }

    /** Plays the scenario that this seed adds on a cluster of its own. Returns null if it has none. */
    private static SimResult playSequel(SimOptions options, Variant variant) {
        if (RecoverySimulation.isPartOf(options)) {
            return RecoverySimulation.run(options, variant);
        } else if (RebuildSimulation.isPartOf(options)) {
            return RebuildSimulation.run(options, variant, Map.of());
        } else if (FoundingSimulation.isPartOf(options)) {
            return FoundingSimulation.run(options, variant);
        } else if (FollowerReadSimulation.isPartOf(options)) {
            return FollowerReadSimulation.run(options, variant);
        }
        return RestoreSimulation.isPartOf(options) ? RestoreSimulation.run(options, variant) : null;
    }

    /** Returns the first thing found wrong, or null. A readable trace gets the brokers' logs, and after a failure their state. */
    static SimulationFailure attempt(SimWorld world, Runnable play, List<SimCluster> clusters) {
        BrokerLogs logs = world.trace().isReadable() ? new BrokerLogs(world) : null;
        try {
            play.run();
            // No event follows a run's last checks, so nothing has thrown their failure.
            return world.failure();
        } catch (RuntimeException e) {
            if (world.trace().isReadable()) {
                clusters.forEach(cluster ->
                        cluster.describe().forEach(line -> world.trace().say(world.now(), line)));
            }
            return e instanceof SimulationFailure found
                    ? found
                    : new SimulationFailure("the simulator itself has failed: " + e, e);
        } finally {
            if (logs != null) {
                logs.close();
            }
            world.close();
        }
    }

    private void play() {
        if (mix.slow()) {
            SlowHardware.install(cluster, network);
        }
        RandomGenerator starts = world.newRandom();
        int latestStartMs = starts.nextInt(LATE_STARTS_ONE_IN) == 0 ? 5_000 : 100;
        cluster.all().forEach(broker -> world.after(starts.nextInt(latestStartMs) * SimWorld.MILLIS, broker::start));
        createTopics();
        addWorkloads();
        addOptionalWorkloads();
        workloads.forEach(Workload::start);
        placements.forEach(Workload::start);
        balance.start();
        Optional<UnhealedFault> unhealed = taste.nextInt(UNHEALED_ONE_IN) == 0 || options.unhealed()
                ? UnhealedFault.draw(options.faults(), taste)
                : Optional.empty();
        unhealed.ifPresent(fault -> faults.keepThreeVoters());
        if (TornHoles.strikesIn(options.seed())) {
            faults.tearHoles();
        }
        faults.start();
        if (options.faults().contains(Fault.RESTART) && CopiedDirectories.strikesIn(options.seed())) {
            CopiedDirectories.plan(world, cluster, options.seed());
        }
        if (options.faults().contains(Fault.KILL) && NewAddresses.strikesIn(options.seed())) {
            NewAddresses.plan(network, cluster, options.seed(), options.seconds());
        }
        if (options.faults().contains(Fault.CLOCK)
                && (options.always().contains(Fault.CLOCK) || WrongClock.strikesIn(options.seed()))) {
            WrongClock.plan(world, cluster, options.seconds());
        }
        world.runFor(options.seconds());
        world.runUntil(faults::mayHeal, PATIENCE_SECONDS, () -> "an absence does not end");
        faults.heal();
        moves.conclude();
        balance.conclude();
        placements.forEach(Workload::conclude);
        unhealed.ifPresent(this::workDespite);
        history.add(new Event.Healed());
        world.note("all faults are over");
        workloads.forEach(Workload::conclude);
        world.runUntil(() -> unfinished() == null, clientSeconds(), this::unfinished);
        clients.forEach(client -> client.process().die());
        world.runFor(1);
        faults.losePowerEverywhere();
        world.runUntil(() -> cluster.unfinished(oracle) == null, PATIENCE_SECONDS, () -> cluster.unfinished(oracle));
        FinalLogs logs = new FinalLogs(history, world, cluster, () -> cluster.unfinished(oracle) == null);
        logs.read();
        world.runUntil(logs::isDone, PATIENCE_SECONDS, () -> "the logs are still being read");
        List<Violation> violations = Checker.check(history);
        if (!violations.isEmpty()) {
            throw new SimulationFailure(Violation.report(violations, 5), null);
        }
        cluster.requireNoFalseRollback();
        if (cluster.hangingTransactionsEnded() > 0) {
            throw new SimulationFailure("a transaction hung, and its partition's leader had to end it", null);
        }
    }

    /** Waits until every group has all its voters, so that the fault leaves each a majority. Then the clients must finish their work. */
    private void workDespite(UnhealedFault fault) {
        world.runUntil(() -> features.unfinished() == null, PATIENCE_SECONDS, features::unfinished);
        world.runUntil(() -> moves.unfinished() == null, PATIENCE_SECONDS, moves::unfinished);
        world.runUntil(() -> balance.unfinished() == null, PATIENCE_SECONDS, balance::unfinished);
        world.runUntil(() -> cluster.ailing() == null, PATIENCE_SECONDS, cluster::ailing);
        SimBroker broker = faults.expendableBroker();
        Runnable heal = fault.strike(broker, cluster, network, faults);
        world.runFor(DETECTION_SECONDS);
        if (fault == UnhealedFault.HANGING_DISK) {
            world.runUntil(
                    () -> cluster.ledBy(broker, WRITTEN).isEmpty(),
                    PATIENCE_SECONDS,
                    () -> "broker " + broker.id() + ", whose disk hangs, leads " + cluster.ledBy(broker, WRITTEN));
        }
        workloads.forEach(Workload::conclude);
        Supplier<String> stalled = () -> firstUnfinished(workloads, Workload::unfinishedWithMajority);
        world.runUntil(
                () -> stalled.get() == null,
                clientSeconds(),
                () -> "with " + broker.name() + " " + fault + ", " + stalled.get());
        heal.run();
    }

    /** The time for clients to finish. The consumer's readers take turns on a connection, and each turn gets one tiny object. */
    private int clientSeconds() {
        return cluster.objectStore() == null ? PATIENCE_SECONDS : 4 * PATIENCE_SECONDS;
    }

    private void createTopics() {
        ALL_TOPICS.forEach(topic -> createTopic(topic, REPLICAS, configs(topic)));
        createTopic(BystanderWorkload.TOPIC, REPLICAS, List.of());
        if (mix.deadLetters()) {
            createTopic(DeadLetterWorkload.TOPIC, REPLICAS, DeadLetterWorkload.configs(taste));
        }
        if (mix.holds()) {
            createTopic(HoldWorkload.TOPIC, REPLICAS, List.of());
        }
        if (mix.flood()) {
            createTopic(FloodWorkload.TOPIC, FloodWorkload.REPLICAS, FloodWorkload.CONFIGS);
        }
        if (mix.slow()) {
            createTopic(BulkWorkload.TOPIC, REPLICAS, BulkWorkload.CONFIGS);
        }
        world.runUntil(missingTopics::isEmpty, BOOT_SECONDS, () -> "the topics " + missingTopics + " cannot be made");
    }

    private void createTopic(String topic, int replicas, List<CreateTopicsRequest.Config> configs) {
        missingTopics.add(topic);
        world.after(0, () -> admin.createTopic(topic, replicas, configs, () -> missingTopics.remove(topic)));
    }

    private void addWorkloads() {
        // A run spends its time mostly on plain batches or mostly on transactions.
        boolean transactional = taste.nextBoolean();
        int batchPauseMs = transactional ? 200 : 60;
        int transactionPauseMs = transactional ? 150 : 800;
        workloads.add(new TransactionWorkload(
                new TransactionalApplication.Context(
                        world, this::newClient, history, oracle, options.brokers(), transactionPauseMs),
                PARTITIONS));
        for (int i = 1; i <= 2; i++) {
            workloads.add(new ProducerWorkload(
                    newClient("producer" + i),
                    history,
                    options.brokers(),
                    PLAIN_TOPICS,
                    PARTITIONS,
                    batchPauseMs,
                    oracle));
        }
        workloads.add(new GroupWorkload(
                "group",
                GroupWorkload.Protocols.values()[taste.nextInt(3)],
                this::newClient,
                history,
                options.brokers(),
                TOPICS,
                PARTITIONS,
                oracle));
        Map<String, Reads> reads = new TreeMap<>();
        TransactionWorkload.TOPICS.forEach(topic -> reads.put(topic, Reads.COMMITTED_ANYWHERE));
        PLAIN_TOPICS.forEach(
                topic -> reads.put(topic, topic.equals(LINEARIZABLE) ? Reads.CURRENT_ANYWHERE : Reads.ANYWHERE));
        workloads.add(
                new ConsumerWorkload(newClient("consumer"), history, options.brokers(), reads, PARTITIONS, oracle));
        workloads.add(features);
        workloads.add(new BystanderWorkload(this::newClient, cluster, health, PARTITIONS));
    }

    private void addOptionalWorkloads() {
        world.note(mix.toString());
        if (mix.tiered()) {
            List<String> tiered = ALL_TOPICS.stream()
                    .filter(topic -> !KeyedRecords.isKeyed(topic))
                    .toList();
            var run = new TierWorkload.Run(
                    options.brokers(), options.seconds(), !options.faults().isEmpty());
            workloads.add(new TierWorkload(newClient("tiers"), history, cluster.objectStore(), run, tiered));
        }
        if (mix.share()) {
            ShareWorkload group =
                    new ShareWorkload(this::newClient, options.brokers(), TOPICS.get(0), POISON_EVERY, oracle);
            workloads.add(
                    mix.deadLetters()
                            ? new DeadLetterWorkload(this::newClient, cluster, group, PARTITIONS, oracle)
                            : new DefaultQueueWorkload(
                                    newClient("dead-letters"), options.brokers(), group, TOPICS.get(0), oracle));
            if (options.seed() % 2 == 0) {
                workloads.add(new BackoffWorkload(newClient("backoff"), cluster, group));
            }
        }
        if (mix.streams()) {
            var sources = new StreamsWorkload.Sources(TOPICS.get(0), BystanderWorkload.TOPIC);
            workloads.add(new StreamsWorkload(this::newClient, options.brokers(), sources, oracle));
        }
        if (mix.slow()) {
            for (int i = 0; i < PARTITIONS; i++) {
                workloads.add(new BulkWorkload(newClient("bulk" + i), health, i));
            }
            cluster.all().forEach(broker -> new QueueOracle(world, broker, SlowHardware.FOLLOWER_BYTES).check());
        }
        if (mix.holds()) {
            workloads.add(new HoldWorkload(newClient("holders"), options.brokers(), health, oracle));
        }
        if (mix.racks()) {
            placements.add(new LeaderRackWorkload(newClient("racks"), cluster, ALL_TOPICS));
            addRackConsumer(1, TOPICS.get(0), Reads.ANYWHERE);
            addRackConsumer(2, LINEARIZABLE, Reads.CURRENT_ANYWHERE);
            addRackConsumer(3, TransactionWorkload.TOPICS.get(0), Reads.COMMITTED_ANYWHERE);
        }
        if (mix.flood()) {
            workloads.add(new FloodWorkload(this::newClient, health, PARTITIONS));
        }
    }

    private void addRackConsumer(int rack, String topic, Reads reads) {
        SimClient client = newClient("nearby" + rack);
        Directory directory = new Directory(client, options.brokers());
        var reader = new PartitionReader(client, history, directory, new Partition(topic, 0), oracle, reads);
        workloads.add(new RackConsumer(reader, LeaderRackWorkload.RACK + rack, RackConsumer.Rule.JAVA, health));
    }

    private List<CreateTopicsRequest.Config> configs(String topic) {
        List<CreateTopicsRequest.Config> configs = new ArrayList<>(KeyedRecords.configs(topic));
        configs.add(new CreateTopicsRequest.Config(
                "follower.read", topic.equals(LINEARIZABLE) ? "linearizable" : "committed"));
        configs.add(new CreateTopicsRequest.Config(
                "compression.type", COMPRESSIONS.get(taste.nextInt(COMPRESSIONS.size()))));
        configs.add(new CreateTopicsRequest.Config("write.caching", String.valueOf(cachesWrites)));
        // In large ones what is read is partly in memory; of small ones there are many.
        int segmentBytes = SMALLEST_SEGMENT << Math.max(0, taste.nextInt(10) - 4);
        configs.add(new CreateTopicsRequest.Config("segment.bytes", String.valueOf(segmentBytes)));
        return configs;
    }

    private SimClient newClient(String name) {
        SimClient client = new SimClient(name, "10.0.1." + (clients.size() + 1), world, network);
        clients.add(client);
        return client;
    }

    private String unfinished() {
        String clients = firstUnfinished(workloads, Workload::unfinished);
        return clients != null ? clients : unfinishedByBrokers();
    }

    private static String firstUnfinished(List<Workload> workloads, Function<Workload, String> unfinished) {
        return workloads.stream()
                .map(unfinished)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private String unfinishedByBrokers() {
        String move = moves.unfinished() != null ? moves.unfinished() : balance.unfinished();
        move = move != null ? move : firstUnfinished(placements, Workload::unfinished);
        return move != null ? move : cluster.unfinished(oracle);
    }

    private long count(Predicate<Event> wanted) {
        return history.entries().stream()
                .filter(entry -> wanted.test(entry.event()))
                .count();
    }
}
