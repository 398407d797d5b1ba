package io.flotilla.sim.mirror;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.metadata.TopicInfo;
import io.flotilla.broker.replica.Replica;
import io.flotilla.check.Checker;
import io.flotilla.check.History;
import io.flotilla.check.Violation;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.faults.Fault;
import io.flotilla.sim.faults.FaultDriver;
import io.flotilla.sim.oracles.Oracle;
import io.flotilla.sim.workloads.AdminWorkload;
import io.flotilla.sim.workloads.FinalLogs;
import io.flotilla.sim.workloads.Workload;
import io.flotilla.sim.workloads.transactions.TransactionWorkload;
import io.flotilla.sim.workloads.transactions.TransactionalApplication;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.sim.world.Subnet;
import io.flotilla.sim.world.Variant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One of the two clusters, with the checks, administrator and faults that every simulated cluster has. */
public final class Site {
    /** A replica of a topic of the clients. */
    record Hosted(int broker, Replica replica) {}

    private final Subnet subnet;
    private final SimWorld world;
    private final SimNetwork network;
    private final Oracle oracle;
    private final History history;
    private final SimCluster cluster;
    private final AdminWorkload admin;
    private final int partitions;
    private final List<SimClient> transactionalClients = new ArrayList<>();
    private int clients;
    private MetadataImage newest = MetadataImage.EMPTY;

    public Site(Subnet subnet, SimNetwork network, MirrorPlan plan, Variant variant) {
        this.subnet = subnet;
        this.world = network.world();
        this.network = network;
        this.oracle = new Oracle(world);
        this.history = new History(() -> world.now() / SimWorld.MILLIS);
        this.partitions = plan.partitions();
        boolean tiered = subnet == Subnet.STANDBY && plan.tiered();
        int loops = 1 + world.newRandom().nextInt(2);
        this.cluster = new SimCluster(
                subnet, plan.brokers(subnet), loops, world, network, oracle, variant, tiered, plan.properties(subnet));
        this.admin =
                new AdminWorkload(newClient("admin"), history, oracle, cluster.size(), MirrorPlan.LASTING, partitions);
    }

    public SimCluster cluster() {
        return cluster;
    }

    public History history() {
        return history;
    }

    public AdminWorkload admin() {
        return admin;
    }

    Oracle oracle() {
        return oracle;
    }

    public SimClient newClient(String name) {
        String host = (subnet == Subnet.PRIMARY ? "10.0.1." : "10.0.3.") + ++clients;
        return new SimClient(subnet == Subnet.PRIMARY ? name : "standby-" + name, host, subnet, world, network);
    }

    /** Neither decommissions nor maintenance may be among the faults. */
    public FaultDriver newFaults(List<Fault> allowed) {
        return new FaultDriver(world, network, cluster, admin, null, allowed, false, Variant.SAFE_DRIFT);
    }

    public Workload newTransactions(int pauseMs) {
        return new TransactionWorkload(
                new TransactionalApplication.Context(
                        world, this::newTransactionalClient, history, oracle, cluster.size(), pauseMs),
                partitions);
    }

    private SimClient newTransactionalClient(String name) {
        SimClient client = newClient(name);
        transactionalClients.add(client);
        return client;
    }

    /** Call it once they have finished, or one would answer mirrored records with more writes. */
    public void stopTransactions() {
        transactionalClients.forEach(SimClient::close);
    }

    /** The newest metadata that any broker has had. */
    MetadataImage image() {
        for (SimBroker broker : cluster.running()) {
            MetadataImage image = broker.broker().image();
            newest = image.offset() > newest.offset() ? image : newest;
        }
        return newest;
    }

    /** The names of the clients' topics, in order. */
    public List<String> topics() {
        return image().topics().stream()
                .map(TopicInfo::name)
                .filter(Site::isOfClients)
                .sorted()
                .toList();
    }

    static boolean isOfClients(String name) {
        return !name.startsWith("__");
    }

    /** The replicas on running brokers, in an order that depends only on the seed. */
    List<Hosted> replicas() {
        List<Hosted> all = new ArrayList<>();
        for (SimBroker broker : cluster.running()) {
            for (Replica replica : broker.broker().replicas().all()) {
                if (isOfClients(replica.name())) {
                    all.add(new Hosted(broker.id(), replica));
                }
            }
        }
        return all;
    }

    /** What is not as it should be in a cluster at rest, in words, or null. */
    public @Nullable String unfinished() {
        String what = cluster.unfinished(oracle);
        return what == null ? null : subnet + ": " + what;
    }

    /** Compares the replicas with each other. The {@link CopyOracle} knows where their records came from; the history does not. */
    public void checkReplicas(int patienceSeconds) {
        FinalLogs logs = new FinalLogs(history, world, cluster, () -> unfinished() == null);
        logs.read();
        world.runUntil(logs::isDone, patienceSeconds, () -> "the logs are still being read");
        List<Violation> violations = Checker.check(history).stream()
                .filter(violation -> violation.kind() == Violation.Kind.REPLICAS_DIFFER)
                .toList();
        if (!violations.isEmpty()) {
            throw new SimulationFailure(subnet + ": " + Violation.report(violations, 5), null);
        }
    }
}
