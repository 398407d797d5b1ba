package io.flotilla.sim.pipeline;

import io.flotilla.check.Event;
import io.flotilla.check.Event.ReplicaLog;
import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.sim.ledger.Deployment;
import io.flotilla.sim.ledger.Ledger.Target;
import io.flotilla.sim.workloads.Directory;
import io.flotilla.sim.workloads.PartitionReader;
import io.flotilla.sim.workloads.PartitionReader.Reads;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.SimulationFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** Consumers that follow a standby's mirrors on any replica, at either isolation level. What they have read must stay. */
public final class Onlookers {

    private record Seen(boolean committed, List<Event.Read> records) {}

    private final History history;
    private final RandomGenerator random;
    private final Deployment clients;
    private final int brokers;
    private final Map<Partition, Seen> seen = new TreeMap<>();

    public Onlookers(SimNetwork network, Target standby) {
        SimWorld world = network.world();
        this.history = new History(() -> world.now() / SimWorld.MILLIS);
        this.random = world.newRandom();
        this.clients = new Deployment(network, standby.subnet(), "onlookers");
        this.brokers = standby.brokers();
    }

    /** Reads a partition from the moment it exists. */
    public void follow(Partition partition) {
        // Compaction removes aborted records without a trace.
        boolean committed = partition.equals(Pipeline.CHANGELOG) || random.nextBoolean();
        List<Event.Read> records = new ArrayList<>();
        seen.put(partition, new Seen(committed, records));
        SimClient client = clients.newClient(partition.toString());
        var reader = new PartitionReader(
                client,
                history,
                new Directory(client, brokers),
                partition,
                producerId -> {},
                committed ? Reads.COMMITTED_ANYWHERE : Reads.ANYWHERE);
        reader.deliverTo(records::addAll);
        client.after(0, () -> reader.start(0));
    }

    public void stop() {
        clients.stop();
    }

    /**
     * Checks that every replica has each record that was read, unless a trim or compaction has taken it.
     *
     * @throws SimulationFailure if one has not
     */
    public void requireAllIn(Contents contents) {
        for (ReplicaLog log : contents.logs()) {
            Seen read = seen.getOrDefault(log.partition(), new Seen(true, List.of()));
            Set<Event.Read> kept = log.records().stream()
                    .filter(record -> !read.committed() || record.visibility() == Event.Visibility.VISIBLE)
                    .map(record -> new Event.Read(record.offset(), record.key()))
                    .collect(Collectors.toSet());
            for (Event.Read record : read.records()) {
                if (record.offset() >= log.logStart() && !kept.contains(record) && !isReplaced(log, record)) {
                    throw new SimulationFailure("a consumer has read " + record + ", which is gone from " + log, null);
                }
            }
        }
    }

    private static boolean isReplaced(ReplicaLog log, Event.Read change) {
        return log.partition().equals(Pipeline.CHANGELOG)
                && Accountant.balancesIn(Contents.committed(log, change.offset()))
                        .containsKey(Posting.in(change.key()).account());
    }
}
