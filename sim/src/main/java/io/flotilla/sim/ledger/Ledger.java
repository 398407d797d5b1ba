package io.flotilla.sim.ledger;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.check.Event;
import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.sim.oracles.ClientOracle;
import io.flotilla.sim.workloads.ConfigRequests;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.GroupStart;
import io.flotilla.sim.workloads.PartitionReader;
import io.flotilla.sim.workloads.PartitionReader.Reads;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.sim.workloads.ProducerWorkload;
import io.flotilla.sim.workloads.Workload;
import io.flotilla.sim.workloads.share.QueueWorker;
import io.flotilla.sim.workloads.transactions.Copier;
import io.flotilla.sim.workloads.transactions.TransactionalApplication;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.sim.world.Subnet;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.IncrementalAlterConfigsRequest;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Transactional producers write debits and credits to the same partitions, a group turns each into a larger result, and a queue works the
 * results off, with some jobs in backoff. Another group lags far behind the entries. Idempotent producers write notes beside them.
 * The entries gain a partition at some moment, and consumers without a position start at the end, as by default.
 *
 * <p>A simulation creates the {@link #topics}, sends the {@link #QUEUE_SETTINGS}, gives the groups their first positions, starts and stops clients around its recovery, and ends with
 * {@link #check}. Call it only between events: {@code check} lets time pass.
 */
public final class Ledger {
    public static final List<Partition> ENTRIES =
            List.of(new Partition("entries", 0), new Partition("entries", 1), new Partition("entries", 2));

    /** The entries before their {@link Growth}. */
    public static final List<Partition> FIRST_ENTRIES = ENTRIES.subList(0, 2);

    public static final Partition RESULTS = new Partition("results", 0);
    public static final Partition NOTES = new Partition("notes", 0);
    public static final List<Partition> PARTITIONS =
            Stream.concat(ENTRIES.stream(), Stream.of(RESULTS, NOTES)).toList();
    public static final String GROUP = Copier.GROUP;
    public static final String LAGGING_GROUP = "reports";

    public static final String QUEUE = "jobs";
    public static final IncrementalAlterConfigsRequest QUEUE_SETTINGS = ConfigRequests.group(
            QUEUE,
            Map.of(
                    "share.isolation.level",
                    "read_committed",
                    "share.redelivery.backoff.ms",
                    "3000",
                    "share.redelivery.backoff.max.ms",
                    "3000",
                    "share.delivery.count.limit",
                    "10"));

    private static final int TELLERS = 3;
    private static final int RESULTS_PER_INPUT = 2;
    private static final int PATIENCE_SECONDS = 30;

    /** The cluster that clients connect to. */
    public record Target(Subnet subnet, int brokers) {}

    private final SimNetwork network;
    private final SimWorld world;
    private final History history;
    private final int pauseMs;
    private final List<Deployment> deployments = new ArrayList<>();
    private final Map<Subnet, ClientOracle> oracles = new EnumMap<>(Subnet.class);
    private final Set<SimClient> survivors = new HashSet<>();
    private final List<Deployment> stranded = new ArrayList<>();
    private final List<SimClient> workers = new ArrayList<>();
    private final Consumed consumed = new Consumed();

    /** @param pauseMs the mean time between two transactions of a producer */
    public Ledger(SimNetwork network, int pauseMs) {
        this.network = network;
        this.world = network.world();
        this.history = new History(() -> world.now() / SimWorld.MILLIS);
        this.pauseMs = pauseMs;
    }

    /** Returns the topics to create. Their settings must keep all records. */
    public static List<CreateTopicsRequest.Topic> topics(int replicas) {
        return PlainRequests.topicsOf(
                Stream.concat(FIRST_ENTRIES.stream(), Stream.of(RESULTS, NOTES)).toList(), replicas);
    }

    /** Starts the producers. They take over the transactional ids of earlier ones. */
    public Deployment startProducers(Target target) {
        Deployment producers = deploy(target);
        Growth growth = new Growth(producers.newClient("administrator"), target.brokers());
        producers.run(growth);
        for (int i = 1; i <= TELLERS; i++) {
            producers.run(new TransactionalApplication(
                    "teller" + i,
                    context(producers, target),
                    (client, directory) -> new Transfers(client, world.newRandom(), growth)));
        }
        producers.run(new ProducerWorkload(
                producers.newClient("clerk"),
                history,
                target.brokers(),
                List.of(NOTES.topic()),
                1,
                pauseMs / 2,
                oracle(target)));
        return producers;
    }

    /** Starts the groups and the queue. Stop them before a recovery that reuses offsets. */
    public Deployment startConsumers(Target target) {
        Deployment consumers = deploy(target);
        for (Partition input : ENTRIES) {
            consumers.run(new TransactionalApplication(
                    "processor" + input.number(),
                    context(consumers, target),
                    (client, directory) -> new Copier(
                            client,
                            history,
                            directory,
                            oracle(target),
                            input,
                            RESULTS,
                            RESULTS_PER_INPUT,
                            GroupStart.Reset.LATEST)));
            consumers.run(new LaggingGroup(
                    consumers.newClient("reporter" + input.number()),
                    history,
                    target.brokers(),
                    input,
                    oracle(target),
                    consumed.reported::add));
        }
        SimClient worker = consumers.newClient("worker");
        workers.add(worker);
        new QueueWorker(worker, target.brokers(), QUEUE, List.of(RESULTS.topic()), RESULTS, new ResultJobs(consumed))
                .start();
        return consumers;
    }

    /** Lets producers run through a recovery that loses their state. Brokers may refuse their writes, but must keep those that they acknowledge. */
    public void keepRunning(Deployment producers) {
        survivors.addAll(producers.clients());
    }

    /** Leaves producers on a primary that a standby replaces. Brokers may refuse their writes, also after they restart. */
    public void strand(Deployment producers) {
        stranded.add(producers);
    }

    /** Stops only the queue's workers, so that jobs wait. */
    public void stopQueue() {
        workers.forEach(SimClient::close);
    }

    /** Stops all clients. */
    public void stop() {
        deployments.forEach(Deployment::stop);
    }

    /** Whether the queue has delivered a job, which also means that the group has committed. */
    public boolean hasWorkedOffAJob() {
        return !consumed.worked.isEmpty();
    }

    /** Returns the partitions that a cluster has. */
    public static List<Partition> partitionsIn(MetadataImage image) {
        return PARTITIONS.stream()
                .filter(partition -> image.topic(partition.topic()).hasPartition(partition.number()))
                .toList();
    }

    /** Returns the present moment, for a {@link Loss}. */
    public long mark() {
        return history.mark();
    }

    /** Returns the records that were acknowledged so far, also those of open and aborted transactions. */
    public List<Event.SendAcknowledged> acknowledged() {
        return history.entries().stream()
                .map(History.Entry::event)
                .filter(Event.SendAcknowledged.class::isInstance)
                .map(Event.SendAcknowledged.class::cast)
                .toList();
    }

    /** Starts to read all partitions from their beginning. The result gets each key with its partition, as time passes. */
    public Map<String, Partition> read(Target target, Reads reads) {
        Map<String, Partition> keys = new LinkedHashMap<>();
        Deployment readers = deploy(target);
        for (Partition partition : PARTITIONS) {
            SimClient client = readers.newClient("auditor-" + partition);
            var reader = new PartitionReader(
                    client, history, new Directory(client, target.brokers()), partition, oracle(target), reads);
            reader.deliverTo(records -> records.forEach(record -> keys.put(record.key(), partition)));
            client.after(0, () -> reader.start(0));
        }
        return keys;
    }

    /**
     * Lets each running producer write once more, waits for the groups and the queue, and stops all clients.
     *
     * @throws SimulationFailure if a client cannot finish, an input lacks its result, a job is dropped or repeated without a loss, the lagging group skips an entry, a partition shows half a transaction,
     *     or an acknowledged record cannot be read
     */
    public void check(Target target, Loss loss) {
        List<Workload> running = deployments.stream()
                .flatMap(deployment -> deployment.workloads().stream())
                .toList();
        conclude(running.stream().filter(Growth.class::isInstance).toList());
        conclude(running);
        // The last writes went to every partition, so no audit passes before the readers have reached the ends.
        Map<String, Partition> read = read(target, Reads.COMMITTED_ANYWHERE);
        awaitNone(() -> {
            Audit audit = new Audit(history);
            List<String> violations = audit.violations(read, consumed, loss);
            // Earlier audits miss what the readers have not reached yet.
            audit.excuses().forEach(excuse -> world.excuse(excuse, violations.isEmpty()));
            return violations;
        });
        stop();
    }

    private void conclude(List<Workload> workloads) {
        workloads.forEach(Workload::conclude);
        awaitNone(() -> workloads.stream()
                .map(Workload::unfinished)
                .filter(Objects::nonNull)
                .toList());
    }

    /** Lets time pass until no problem is left, or throws a {@link SimulationFailure} with the first ones. */
    public void awaitNone(Supplier<List<String>> problems) {
        for (int second = 0; !problems.get().isEmpty(); second++) {
            if (second == PATIENCE_SECONDS) {
                List<String> left = problems.get();
                throw new SimulationFailure(
                        left.size() + " problems remain: "
                                + left.stream().limit(3).toList(),
                        null);
            }
            world.runFor(1);
        }
    }

    private Deployment deploy(Target target) {
        Deployment deployment = new Deployment(network, target.subnet(), "run" + deployments.size());
        deployments.add(deployment);
        return deployment;
    }

    private TransactionalApplication.Context context(Deployment deployment, Target target) {
        return new TransactionalApplication.Context(
                world, deployment::newClient, history, oracle(target), target.brokers(), pauseMs);
    }

    private ClientOracle oracle(Target target) {
        return oracles.computeIfAbsent(target.subnet(), subnet -> new ProducerCheck());
    }

    /** A cluster never repeats a producer id, whatever it has forgotten. */
    private final class ProducerCheck implements ClientOracle {
        private final Set<Long> ids = new HashSet<>();

        @Override
        public void given(long producerId) {
            if (!ids.add(producerId)) {
                world.fail("producer id " + producerId + " was given twice", null);
            }
        }

        @Override
        public boolean hasOutlivedItsState(SimClient client) {
            return survivors.contains(client)
                    || stranded.stream()
                            .anyMatch(producers -> producers.clients().contains(client));
        }
    }
}
