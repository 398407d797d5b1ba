package io.flotilla.sim.workloads;

import io.flotilla.check.Event;
import io.flotilla.check.History;
import io.flotilla.check.Partition;
import io.flotilla.sim.oracles.ClientOracle;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.record.Compression;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** Producers on one machine that write to every partition of some topics, and try each batch until it is acknowledged. */
public final class ProducerWorkload implements Workload {
    private static final int LAST_BATCHES = 3;

    private final SimClient client;
    private final History history;
    private final Directory directory;
    private final List<String> topics;
    private final ClientOracle oracle;
    private final Map<Partition, ProducerLane> lanes = new TreeMap<>();
    private final RandomGenerator random;
    private final int pauseMs;
    private int batchesLeft = Integer.MAX_VALUE;

    /** @param pauseMs time between batches to one partition, about */
    public ProducerWorkload(
            SimClient client,
            History history,
            int brokers,
            List<String> topics,
            int partitions,
            int pauseMs,
            ClientOracle oracle) {
        this.client = client;
        this.history = history;
        this.topics = topics;
        this.pauseMs = pauseMs;
        this.oracle = oracle;
        this.directory = new Directory(client, brokers);
        this.random = client.process().newGenerator();
        for (String topic : topics) {
            for (int i = 0; i < partitions; i++) {
                addLane(new Partition(topic, i));
            }
        }
    }

    private ProducerLane addLane(Partition partition) {
        ProducerLane lane = new ProducerLane(this, partition);
        lanes.put(partition, lane);
        return lane;
    }

    @Override
    public void start() {
        client.after(random.nextInt(50), () -> {
            refresh();
            lanes.values().forEach(ProducerLane::start);
        });
    }

    @Override
    public void conclude() {
        batchesLeft = LAST_BATCHES * lanes.size();
    }

    @Override
    public String unfinished() {
        for (ProducerLane lane : lanes.values()) {
            if (batchesLeft > 0 || !lane.isEmpty()) {
                return client.name() + " still writes to " + lane.partition() + ": " + lane.trouble();
            }
        }
        return null;
    }

    /** Whether there is another batch to be written. */
    boolean takeTurn() {
        return batchesLeft == Integer.MAX_VALUE || batchesLeft-- > 0;
    }

    SimClient client() {
        return client;
    }

    Directory directory() {
        return directory;
    }

    RandomGenerator random() {
        return random;
    }

    ClientOracle oracle() {
        return oracle;
    }

    /** Mostly none, as it costs time. */
    Compression anyCompression() {
        Compression[] all = Compression.values();
        return random.nextInt(4) > 0 ? Compression.NONE : all[random.nextInt(all.length)];
    }

    int pauseMs() {
        return pauseMs / 2 + random.nextInt(pauseMs);
    }

    /** Asks about the topics, and writes to the partitions that were found new by the answers so far. */
    void refresh() {
        directory.refresh(topics);
        for (Partition partition : directory.partitions(topics)) {
            if (!lanes.containsKey(partition)) {
                addLane(partition).start();
            }
        }
    }

    void record(Event event) {
        history.add(event);
    }
}
