package io.flotilla.sim.pipeline;

import io.flotilla.check.Event;
import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.sim.ledger.Deployment;
import io.flotilla.sim.ledger.Ledger.Target;
import io.flotilla.sim.oracles.ClientOracle;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.GroupStart;
import io.flotilla.sim.workloads.PartitionScan;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.sim.workloads.ProducerWorkload;
import io.flotilla.sim.workloads.Workload;
import io.flotilla.sim.workloads.transactions.Copier;
import io.flotilla.sim.workloads.transactions.TransactionalApplication;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.sim.world.Subnet;
import io.flotilla.wire.message.CreateTopicsRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Tellers write transfers between two partitions. A first stage copies their postings to a repartition topic, which is purged once they
 * are processed. A second stage keeps the balances in a compacted changelog, and writes a statement for each posting. An idempotent producer
 * writes notes, without transactions. Call it only between events.
 */
public final class Pipeline {
    public static final List<Partition> TRANSFERS =
            List.of(new Partition("transfers", 0), new Partition("transfers", 1));
    public static final Partition REPARTITION = new Partition("repartition", 0);
    public static final Partition CHANGELOG = new Partition("changelog", 0);
    public static final Partition STATEMENTS = new Partition("statements", 0);
    public static final Partition NOTES = new Partition("notes", 0);
    public static final List<Partition> PARTITIONS = Stream.concat(
                    TRANSFERS.stream(), Stream.of(REPARTITION, CHANGELOG, STATEMENTS, NOTES))
            .toList();

    /** A further partition and a further topic for transfers; see {@link #addInput}. */
    public static final List<Partition> LATE_INPUTS =
            List.of(new Partition("transfers", 2), new Partition("refunds", 0));

    public static final String GROUP = Copier.GROUP;

    private static final int TELLERS = 2;
    private static final int PAUSE_MS = 100;

    private static final int NOTES_PAUSE_MS = 300;
    private static final int PATIENCE_SECONDS = 30;

    private final SimNetwork network;
    private final SimWorld world;
    private final History history;
    private final boolean trimsInputs;
    private final ClientOracle oracle;

    private final Set<String> requiredTransfers = new LinkedHashSet<>();
    private final Set<String> requiredNotes = new LinkedHashSet<>();
    private final List<Partition> inputs = new ArrayList<>(TRANSFERS);
    private Target target;
    private int purgePauseMs;
    private int riskyOneIn;
    private int runs;
    private long startMark;
    private Deployment clients;

    /**
     * @param trimsInputs whether the transfers are purged too
     * @param highWatermarks tell when the stages have read everything
     */
    public Pipeline(SimNetwork network, int brokers, boolean trimsInputs, ToLongFunction<Partition> highWatermarks) {
        this.network = network;
        this.world = network.world();
        this.history = new History(() -> world.now() / SimWorld.MILLIS);
        this.target = new Target(Subnet.PRIMARY, brokers);
        this.trimsInputs = trimsInputs;
        this.clients = deploy();
        this.oracle = new ClientOracle() {
            @Override
            public void given(long producerId) {}

            @Override
            public long highWatermark(Partition partition) {
                return partition.equals(NOTES) ? 0 : highWatermarks.applyAsLong(partition);
            }
        };
    }

    /** Returns the topics to create. */
    public static List<CreateTopicsRequest.Topic> topics(int replicas) {
        return PlainRequests.topicsOf(PARTITIONS, replicas);
    }

    private Deployment deploy() {
        return new Deployment(network, target.subnet(), "run" + runs++);
    }

    /**
     * Starts all clients. They continue at their group's offsets.
     *
     * @param riskyOneIn see {@link TransactionalApplication.Context}
     */
    public void start(int purgePauseMs, int riskyOneIn) {
        startMark = history.mark();
        this.purgePauseMs = purgePauseMs;
        this.riskyOneIn = riskyOneIn;
        for (int i = 1; i <= TELLERS; i++) {
            clients.run(new TransactionalApplication(
                    "teller" + i, context(), (client, directory) -> new Teller(world.newRandom(), inputs)));
        }
        inputs.forEach(this::copy);
        clients.run(new TransactionalApplication(
                "accountant", context(), (client, directory) -> new Accountant(client, history, directory, oracle)));
        purge(REPARTITION);
        clients.run(new ProducerWorkload(
                clients.newClient("clerk"),
                history,
                target.brokers(),
                List.of(NOTES.topic()),
                1,
                NOTES_PAUSE_MS,
                oracle));
    }

    /** Lets the running tellers write to one more partition, which must exist from now on. */
    public void addInput(Partition input) {
        inputs.add(input);
        copy(input);
    }

    /** Returns the {@link #PARTITIONS} and the added inputs. */
    public List<Partition> partitions() {
        return Stream.concat(PARTITIONS.stream(), inputs.stream()).distinct().toList();
    }

    private TransactionalApplication.Context context() {
        return new TransactionalApplication.Context(
                world, clients::newClient, history, oracle, target.brokers(), PAUSE_MS, riskyOneIn);
    }

    private void copy(Partition input) {
        clients.run(new TransactionalApplication(
                "copier" + inputs.indexOf(input),
                context(),
                (client, directory) -> new Copier(
                        client, history, directory, oracle, input, REPARTITION, 1, GroupStart.Reset.EARLIEST)));
        if (trimsInputs) {
            purge(input);
        }
    }

    private void purge(Partition partition) {
        new Purger(clients.newClient("purger-" + partition), target.brokers(), partition, purgePauseMs).start();
    }

    /** Kills all clients. The next ones connect to another cluster. */
    public void moveTo(Target next) {
        target = next;
        stop();
    }

    /** Kills all clients. */
    public void stop() {
        clients.stop();
        clients = deploy();
    }

    /**
     * Says what must survive of the writes that were acknowledged since the last start.
     *
     * @param beforeMs the transfers before this time of the world
     * @param notesEnd the notes below this offset
     */
    public void require(long beforeMs, long notesEnd) {
        for (History.Entry entry : history.entries()) {
            if (entry.number() < startMark) {
                continue;
            }
            if (entry.event() instanceof Event.TransactionCommitAnswered end
                    && end.committed()
                    && end.transaction().contains("teller")
                    && entry.atMs() < beforeMs) {
                requiredTransfers.add(end.transaction());
            } else if (entry.event() instanceof Event.SendAcknowledged sent
                    && sent.partition().equals(NOTES)
                    && sent.offset() < notesEnd) {
                requiredNotes.add(sent.key());
            }
        }
    }

    /**
     * Lets the running clients finish their work, and reads what they wrote. Returns the number of statements.
     *
     * @throws SimulationFailure if a client cannot finish, a transfer is split or lost, a posting has other than one result, a balance is
     *     wrong, or a note is lost
     */
    public int check() {
        List<Workload> running = clients.workloads();
        running.forEach(Workload::conclude);
        world.runUntil(
                () -> unfinished(running).isEmpty(),
                PATIENCE_SECONDS,
                () -> unfinished(running).toString());
        require(Long.MAX_VALUE, Long.MAX_VALUE);
        stop();
        return audit(readAll());
    }

    /**
     * Checks the committed records of a cluster or a broker after {@link #check}, and returns the number of statements.
     *
     * @throws SimulationFailure for the same faults in the records
     */
    public int audit(Map<Partition, List<Event.Read>> read) {
        Books books = Books.of(
                inputs.stream()
                        .flatMap(input -> recordsOf(read, input).stream())
                        .toList(),
                recordsOf(read, STATEMENTS),
                recordsOf(read, CHANGELOG));
        List<String> found = new ArrayList<>(books.violations(requiredTransfers, requestedCommits(), trimsInputs));
        Set<String> lostNotes = new LinkedHashSet<>(requiredNotes);
        recordsOf(read, NOTES).forEach(note -> lostNotes.remove(note.key()));
        lostNotes.forEach(note -> found.add("note " + note + " is lost"));
        if (!found.isEmpty()) {
            throw new SimulationFailure(
                    found.size() + " violations: " + found.stream().limit(3).toList(), null);
        }
        return books.statements().size();
    }

    private static List<String> unfinished(List<Workload> workloads) {
        return workloads.stream()
                .map(Workload::unfinished)
                .filter(Objects::nonNull)
                .toList();
    }

    private Map<Partition, List<Event.Read>> readAll() {
        Map<Partition, List<Event.Read>> read = new HashMap<>();
        for (Partition partition : partitions()) {
            SimClient client = clients.newClient("auditor-" + partition);
            var scan = new PartitionScan(client, history, new Directory(client, target.brokers()), oracle, partition);
            client.after(0, () -> scan.read(records -> read.put(partition, records)));
        }
        world.runUntil(
                () -> read.size() == partitions().size(),
                PATIENCE_SECONDS,
                () -> "only " + read.keySet() + " can be read to the end");
        return read;
    }

    private static List<Event.Read> recordsOf(Map<Partition, List<Event.Read>> read, Partition partition) {
        return Objects.requireNonNull(read.get(partition));
    }

    private Set<String> requestedCommits() {
        Set<String> transactions = new LinkedHashSet<>();
        for (History.Entry entry : history.entries()) {
            if (entry.event() instanceof Event.TransactionCommitInvoked commit) {
                transactions.add(commit.transaction());
            }
        }
        return transactions;
    }
}
