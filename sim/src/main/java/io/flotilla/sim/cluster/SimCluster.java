package io.flotilla.sim.cluster;

import io.flotilla.broker.Broker;
import io.flotilla.broker.config.properties.AuthorizerProperties;
import io.flotilla.broker.metadata.Assignment;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.sim.oracles.Checkpoint;
import io.flotilla.sim.oracles.MetadataOracle;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.oracles.TierOracle;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.sim.world.Subnet;
import io.flotilla.sim.world.Variant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The brokers of a simulation, numbered from 1. */
public final class SimCluster {
    /** Each broker's {@code log.dir.min.free.bytes}. */
    public static final long RESERVE_BYTES = 128 << 10;

    private final List<SimBroker> brokers = new ArrayList<>();

    private static final String DIRECTORY = "/data";
    /** Some machines have this one as well. */
    private static final String SECOND_DIRECTORY = "/data2";

    private final Subnet subnet;
    private final SimNetwork network;
    private final Oracle oracle;
    private final boolean twoDirectories;
    private final int maxOpenSegments;
    private final boolean holdsLevels;
    private final boolean hasAcls;
    /** 0 for a cluster that writes no metadata snapshots. */
    private final int snapshotIntervalMs;

    /** Both are null in a cluster without tiered storage. */
    private final SimObjectStore objectStore;

    private final TierOracle tiers;
    private final MetadataOracle metadata;
    private final Metrics metrics = new Metrics();
    private Consumer<SimBroker> observer = broker -> {};

    /** Gives all brokers the properties in {@code overrides}; see also {@link #numberRack}. */
    public SimCluster(
            int size,
            int loops,
            SimWorld world,
            SimNetwork network,
            Oracle oracle,
            Variant variant,
            boolean tiered,
            Map<String, String> overrides) {
        this(Subnet.PRIMARY, size, loops, world, network, oracle, variant, tiered, overrides);
    }

    public SimCluster(
            Subnet subnet,
            int size,
            int loops,
            SimWorld world,
            SimNetwork network,
            Oracle oracle,
            Variant variant,
            boolean tiered,
            Map<String, String> overrides) {
        this.subnet = subnet;
        this.network = network;
        this.oracle = oracle;
        objectStore = tiered ? new SimObjectStore(world) : null;
        tiers = tiered ? new TierOracle(world, objectStore, oracle) : null;
        RandomGenerator random = world.newRandom();
        boolean prompt = random.nextBoolean();
        int leaseMs = random.nextBoolean() ? 0 : 100 << random.nextInt(5);
        twoDirectories = random.nextBoolean();
        // From none to one that is never full.
        long redoBytes = random.nextInt(4) == 0 ? 0 : 4096L << 2 * random.nextInt(5);
        // So few that nearly every append closes another file, or the default.
        maxOpenSegments = random.nextInt(3) == 0 ? 1 + random.nextInt(3) : 0;
        holdsLevels = random.nextInt(3) == 0;
        snapshotIntervalMs = random.nextInt(5) == 0 ? 0 : 1 << 2 * random.nextInt(6);
        // Some of the clusters that write snapshots. No wrong variant concerns ACLs.
        hasAcls = variant.equals(Variant.RIGHT) && (snapshotIntervalMs == 16 || snapshotIntervalMs == 256);
        for (int id = 1; id <= size; id++) {
            Map<String, String> properties = properties(id, size, prompt, leaseMs, redoBytes, twoDirectories);
            properties.putAll(overrides);
            numberRack(properties, id);
            // Between brokers with equally many loops, no frame changes its loop.
            int ownLoops = loops > 1 && id == 3 ? loops + 1 : loops;
            Variant own = id == 2 ? variant.switchingJournal() : variant;
            SimBroker broker = new SimBroker(subnet, id, world, network, metrics, ownLoops, properties, own);
            // Half of the disks are quick; the slowest of the others take some ten milliseconds for a sync.
            broker.setDiskDelay(random.nextBoolean() ? 100_000L : 100_000L << random.nextInt(8));
            broker.setObjectStore(objectStore);
            broker.letStepsTakeTime();
            broker.observe(() -> {
                oracle.lookAfterEvent(broker);
                if (tiered) {
                    tiers.look(broker);
                }
                observer.accept(broker);
            });
            brokers.add(broker);
        }
        String maxLagMs = overrides.getOrDefault("replica.lag.time.max.ms", String.valueOf(MetadataOracle.MAX_LAG_MS));
        metadata = new MetadataOracle(world, network, brokers, oracle, Long.parseLong(maxLagMs));
        metadata.check();
    }

    private Map<String, String> properties(
            int id, int size, boolean prompt, int leaseMs, long redoBytes, boolean twoDirectories) {
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put("node.id", String.valueOf(id));
        properties.put(
                "controller.quorum.voters",
                IntStream.rangeClosed(1, size)
                        .mapToObj(node -> node + "@" + subnet.host(node) + ":9092")
                        .collect(Collectors.joining(",")));
        properties.put("listeners", "PLAINTEXT://" + subnet.host(id) + ":9092");
        properties.put("log.dirs", twoDirectories ? DIRECTORY + "," + SECOND_DIRECTORY : DIRECTORY);
        properties.put("default.replication.factor", "3");
        properties.put("auto.create.topics.enable", "false");
        properties.put("log.dir.min.free.bytes", String.valueOf(RESERVE_BYTES));
        properties.put("log.segment.bytes", "16384");
        // A simulated disk shows at once what it has changed; a real one only what its system does not hold in memory.
        properties.put("log.recheck.interval.ms", "0");
        properties.put("log.redo.journal.bytes", String.valueOf(redoBytes));
        if (maxOpenSegments > 0) {
            properties.put("log.max.open.segments", String.valueOf(maxOpenSegments));
        }
        properties.put("log.index.interval.bytes", "1024");
        properties.put("log.retention.check.interval.ms", "1000");
        properties.put("log.scrub.interval.ms", "2000");
        properties.put("replica.lag.time.max.ms", String.valueOf(MetadataOracle.MAX_LAG_MS));
        properties.put("raft.lease.ms", String.valueOf(leaseMs));
        properties.put("log.cleaner.backoff.ms", "400");
        properties.put("log.cleaner.max.compaction.lag.ms", "2000");
        properties.put("offsets.topic.num.partitions", "1");
        properties.put("transaction.state.log.num.partitions", "1");
        properties.put("transaction.state.log.segment.bytes", "16384");
        properties.put("transaction.abort.timed.out.transaction.cleanup.interval.ms", "300");
        properties.put("group.min.session.timeout.ms", "1000");
        properties.put("group.initial.rebalance.delay.ms", "100");
        properties.put("group.consumer.min.session.timeout.ms", "1000");
        properties.put("group.consumer.session.timeout.ms", "3000");
        properties.put("group.consumer.min.heartbeat.interval.ms", "100");
        properties.put("group.consumer.heartbeat.interval.ms", "400");
        properties.put("group.consumer.assignment.interval.ms", "300");
        properties.put("leader.imbalance.check.interval.seconds", "1");
        properties.put("replica.rebuild.delay.ms", "2000");
        properties.put("feature.auto.upgrade.enable", String.valueOf(!holdsLevels));
        properties.put("metadata.log.max.snapshot.interval.ms", String.valueOf(snapshotIntervalMs));
        if (hasAcls) {
            properties.put("authorizer.class.name", AuthorizerProperties.STANDARD);
            properties.put("super.users", "User:ANONYMOUS");
            properties.put("inter.broker.secret", "known-to-the-brokers-only");
        }
        if (prompt) {
            properties.put("raft.election.timeout.ms", "400");
        }
        return properties;
    }

    /** A log directory that all machines have, drawn anew each time; null if they have only one. */
    public String anyDirectory(RandomGenerator random) {
        String drawn = random.nextBoolean() ? DIRECTORY : SECOND_DIRECTORY;
        return twoDirectories ? drawn : null;
    }

    public boolean hasTwoDirectories() {
        return twoDirectories;
    }

    /** Adds a check that runs after each event of a broker. */
    public void observe(Consumer<SimBroker> check) {
        observer = observer.andThen(check);
    }

    public Oracle oracle() {
        return oracle;
    }

    /** Returns a snapshot of a broker's volume, which holds what a power loss would leave now. */
    public VolumeCopy snapshot(SimBroker broker) {
        return new VolumeCopy(broker, broker.disk().snapshot(), oracle.checkpoint(broker));
    }

    /** Returns a copy of each broker's files as they are, synced or not. */
    public List<VolumeCopy> copyVolumes() {
        return brokers.stream()
                .map(broker -> new VolumeCopy(broker, broker.disk().copy(), oracle.checkpoint(broker)))
                .toList();
    }

    /** Rolls back the volumes of stopped brokers, and gives the oracles their new base. */
    public void restore(List<VolumeCopy> copies) {
        restore(copies, List.of());
    }

    /** The same for a restore that goes step by step; {@code earlier} are the volumes of its former steps. */
    public void restore(List<VolumeCopy> copies, List<VolumeCopy> earlier) {
        copies.forEach(copy -> copy.broker().disk().restore(copy.files()));
        oracle.restored(checkpoints(copies), checkpoints(earlier));
    }

    private static List<Checkpoint> checkpoints(List<VolumeCopy> copies) {
        return copies.stream().map(VolumeCopy::checkpoint).toList();
    }

    /** Null in a cluster without tiered storage. */
    public SimObjectStore objectStore() {
        return objectStore;
    }

    public boolean hasAcls() {
        return hasAcls;
    }

    /** Whether feature levels rise only on request. */
    public boolean holdsLevels() {
        return holdsLevels;
    }

    /** How many transactions partition leaders have ended on their own. Only an unsafe recovery may make that necessary. */
    public long hangingTransactionsEnded() {
        return metrics.counter("flotilla_transactions_hanging_ended", "unused").value();
    }

    /** Fails if a running broker has ever reported a rollback of a disk that nobody has restored, replaced or damaged. */
    public void requireNoFalseRollback() {
        for (SimBroker broker : running()) {
            if (broker.hasReportedRollback() && !broker.disk().mayBeOutdated()) {
                throw new SimulationFailure(broker.name() + " has reported a rollback that never happened", null);
            }
        }
    }

    public int size() {
        return brokers.size();
    }

    public SimBroker broker(int id) {
        return brokers.get(id - 1);
    }

    public List<SimBroker> all() {
        return brokers;
    }

    public List<SimBroker> running() {
        return brokers.stream().filter(SimBroker::isRunning).toList();
    }

    /** Blocks both directions between a broker and all others. */
    public void cutOff(SimBroker broker) {
        for (SimBroker other : brokers) {
            if (other.id() != broker.id()) {
                network.block(broker.host(), other.host());
                network.block(other.host(), broker.host());
            }
        }
    }

    /** The partitions of these topics that a broker leads. */
    public List<String> ledBy(SimBroker broker, List<String> topics) {
        return broker.broker().replicas().all().stream()
                .filter(Replica::isLeading)
                .map(Replica::name)
                .filter(name -> topics.contains(name.substring(0, name.lastIndexOf('-'))))
                .toList();
    }

    /** Every replica as it is now, a line each. */
    public List<String> describe() {
        List<String> lines = new ArrayList<>();
        for (SimBroker broker : brokers) {
            if (!broker.isRunning()) {
                lines.add(broker.name() + " does not run");
                continue;
            }
            for (Replica replica : broker.broker().replicas().all()) {
                lines.add(broker.name() + " " + replica.name() + (replica.isFailed() ? " STOPPED" : "") + ": "
                        + " SHORT=" + replica.directory().isShortOfSpace() + " q="
                        + replica.directory().queuedBytes() + " disk="
                        + broker.disk().isShort() + " " + replica.group().core().status());
            }
        }
        lines.sort(null);
        return lines;
    }

    /** What is not as it should be in a cluster at rest, in words, or null. */
    public String unfinished(Oracle oracle) {
        String ailing = ailing();
        String behind = ailing != null ? ailing : behind(oracle);
        String untiered = behind != null || tiers == null ? behind : tiers.unfinished(brokers);
        return untiered != null ? untiered : metadata.unfinished();
    }

    /** Like {@link #unfinished}, but only for the logs. */
    public String unsettled() {
        String ailing = ailing();
        return ailing != null ? ailing : behind(oracle);
    }

    /** What is not as it should be in a cluster that is at work, in words, or null. */
    public String ailing() {
        for (SimBroker broker : brokers) {
            if (!broker.isReady()) {
                return "broker " + broker.id() + " is not ready";
            }
            if (broker.isStopping()) {
                return "broker " + broker.id() + " is still stopping";
            }
            for (Replica replica : broker.broker().replicas().all()) {
                if (replica.isFailed()) {
                    return replica.name() + " on broker " + broker.id() + " has stopped";
                }
            }
            if (!broker.broker().replicas().damaged().isEmpty()) {
                return "broker " + broker.id() + " has damaged replicas: "
                        + broker.broker().replicas().damaged();
            }
            String misplaced = misplaced(broker.id(), broker.broker());
            if (misplaced != null) {
                return misplaced;
            }
        }
        return leaderless();
    }

    /** A group without a leader: one of its replicas may be on an earlier disk, which it hears of only from those who know. */
    private String leaderless() {
        List<Replica> replicas = brokers.stream()
                .flatMap(broker -> broker.broker().replicas().all().stream())
                .toList();
        Set<PartitionId> led =
                replicas.stream().filter(Replica::isLeading).map(Replica::id).collect(Collectors.toSet());
        return replicas.stream()
                .filter(replica -> !led.contains(replica.id()))
                .findFirst()
                .map(replica -> replica.name() + " has no leader")
                .orElse(null);
    }

    /** A replica that does not know all that is committed, or has an undecided transaction: there is always one while clients write. */
    private String behind(Oracle oracle) {
        for (SimBroker broker : brokers) {
            for (Replica replica : broker.broker().replicas().all()) {
                if (replica.log().committedIndex() < oracle.committed(replica)) {
                    return replica.name() + " on broker " + broker.id() + " knows "
                            + replica.log().committedIndex() + " to be committed, not " + oracle.committed(replica);
                }
                if (replica.highWatermark() < replica.committedOffset()) {
                    return replica.name() + " on broker " + broker.id() + " holds its records from "
                            + replica.highWatermark();
                }
                if (replica.lastStableOffset() < replica.highWatermark()) {
                    return "the last stable offset of " + replica.name() + " on broker " + broker.id()
                            + " stands still at " + replica.lastStableOffset() + ": "
                            + replica.log().producers().openTransactions();
                }
            }
        }
        return null;
    }

    /** What a broker has and should not, or should have and has not, by what all of them know. */
    private String misplaced(int id, Broker broker) {
        List<TopicInfo> topics = List.copyOf(broker.image().topics());
        if (!topics.equals(List.copyOf(brokers.get(0).broker().image().topics()))) {
            return "brokers 1 and " + id + " know different topics";
        }
        Set<PartitionId> wanted = new HashSet<>(Set.of(PartitionId.METADATA));
        for (TopicInfo topic : topics) {
            for (int partition = 0; partition < topic.partitions(); partition++) {
                Assignment assignment = topic.assignments().get(partition);
                if (assignment.isPending()) {
                    return topic.name() + "-" + partition + " is still on the move: " + assignment;
                }
                if (assignment.isHostedBy(id)) {
                    wanted.add(new PartitionId(topic.id(), partition));
                }
            }
        }
        Set<PartitionId> open =
                broker.replicas().all().stream().map(Replica::id).collect(Collectors.toSet());
        if (!open.equals(wanted)) {
            return "broker " + id + " has the replicas " + open + ", not " + wanted;
        }
        for (Replica replica : broker.replicas().all()) {
            RaftCore core = replica.group().core();
            if (core.isForgetful() || replica.membership().isPending()) {
                return replica.name() + " on broker " + id + " waits for " + replica.membership();
            }
            if (core.isIncomplete()) {
                return replica.name() + " on broker " + id + " may lack what it had acknowledged";
            }
        }
        return null;
    }

    /** If the properties have a {@code broker.rack}, appends 1, 2 or 3 to it, so that brokers take turns in three racks. */
    public static void numberRack(Map<String, String> properties, int broker) {
        properties.computeIfPresent("broker.rack", (name, prefix) -> prefix + (1 + (broker - 1) % 3));
    }

    /** How many merged objects the store has received. */
    public long merges() {
        return tiers == null ? 0 : tiers.merges();
    }
}
