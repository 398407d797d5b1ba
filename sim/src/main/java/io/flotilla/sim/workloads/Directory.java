package io.flotilla.sim.workloads;

import io.flotilla.check.Partition;
import io.flotilla.sim.world.SimClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.MetadataRequest;
import io.flotilla.wire.message.MetadataResponse;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * What one client knows about brokers, topics and leaders. Like Java's clients before 4.0, it knows only the brokers of its last Metadata
 * response, never returns to its bootstrap list, and prefers a broker that it is connected to.
 */
public final class Directory {
    private static final long TIMEOUT_MS = 3_000;

    private final SimClient client;
    private final RandomGenerator random;
    private final Map<Partition, Integer> leaders = new TreeMap<>();
    private final Map<Partition, Integer> epochs = new TreeMap<>();
    private final Map<Partition, List<Integer>> replicas = new TreeMap<>();
    private final Map<String, UUID> ids = new TreeMap<>();
    private List<Integer> brokers;
    private boolean asking;

    /** Bootstraps from brokers 1 to {@code brokers}. */
    public Directory(SimClient client, int brokers) {
        this.client = client;
        this.brokers = IntStream.rangeClosed(1, brokers).boxed().toList();
        this.random = client.process().newGenerator();
    }

    /** The leader's broker id, or -1 while none is known. */
    public int leader(Partition partition) {
        int leader = leaders.getOrDefault(partition, -1);
        return brokers.contains(leader) ? leader : -1;
    }

    /** The newest epoch of a leader that was told, or -1. */
    int leaderEpoch(Partition partition) {
        return epochs.getOrDefault(partition, -1);
    }

    /** A known broker with a replica, other than {@code except}; the leader if there is none. */
    int anyReplica(Partition partition, int except) {
        List<Integer> all = replicas.getOrDefault(partition, List.of()).stream()
                .filter(id -> id != except && brokers.contains(id))
                .toList();
        return all.isEmpty() ? leader(partition) : all.get(random.nextInt(all.size()));
    }

    /** The partitions of some topics that were told of so far. */
    public List<Partition> partitions(Collection<String> topics) {
        return replicas.keySet().stream()
                .filter(partition -> topics.contains(partition.topic()))
                .toList();
    }

    /** The topic's id, or null while it is not known. */
    public UUID topicId(String topic) {
        return ids.get(topic);
    }

    /** Whether it is known where to ask for a partition; if not, some broker is asked about it. */
    public boolean knows(Partition partition) {
        boolean known = leader(partition) > 0 && topicId(partition.topic()) != null;
        if (!known) {
            refresh(List.of(partition.topic()));
        }
        return known;
    }

    /** The leader turned out to be another one. */
    public void forget(Partition partition) {
        leaders.remove(partition);
    }

    /** A known broker with an open connection, or else any known one. */
    public int anyBroker() {
        List<Integer> connected = brokers.stream().filter(client::isConnected).toList();
        List<Integer> candidates = connected.isEmpty() ? brokers : connected;
        return candidates.get(random.nextInt(candidates.size()));
    }

    /** Asks some broker about topics, unless that is under way. */
    public void refresh(List<String> topics) {
        if (asking) {
            return;
        }
        asking = true;
        MetadataRequest request = MetadataRequest.builder()
                .topics(topics.stream()
                        .map(name -> MetadataRequest.Topic.builder().name(name).build())
                        .toList())
                .allowAutoTopicCreation(false)
                .build();
        client.call(anyBroker(), request, MetadataResponse.class, TIMEOUT_MS, response -> {
            asking = false;
            if (response != null && !response.brokers().isEmpty()) {
                brokers = response.brokers().stream()
                        .map(MetadataResponse.Broker::nodeId)
                        .toList();
                response.topics().forEach(this::learn);
            }
        });
    }

    private void learn(MetadataResponse.Topic topic) {
        if (topic.errorCode() != ErrorCode.NONE.code()) {
            return;
        }
        ids.put(topic.name(), topic.topicId());
        for (MetadataResponse.Partition partition : topic.partitions()) {
            Partition name = new Partition(topic.name(), partition.partitionIndex());
            // Brokers that lag behind tell of leaders that are past.
            if (partition.leaderEpoch() >= leaderEpoch(name)) {
                leaders.put(name, partition.leaderId());
                epochs.put(name, partition.leaderEpoch());
            }
            replicas.put(name, partition.replicaNodes());
        }
    }
}
