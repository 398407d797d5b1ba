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

/** What one client knows about topics: their ids and who leads their partitions, as some broker last told. */
public final class Directory {
    private static final long TIMEOUT_MS = 3_000;

    private final SimClient client;
    private final int brokers;
    private final RandomGenerator random;
    private final Map<Partition, Integer> leaders = new TreeMap<>();
    private final Map<Partition, Integer> epochs = new TreeMap<>();
    private final Map<Partition, List<Integer>> replicas = new TreeMap<>();
    private final Map<String, UUID> ids = new TreeMap<>();
    private boolean asking;

    public Directory(SimClient client, int brokers) {
        this.client = client;
        this.brokers = brokers;
        this.random = client.process().newGenerator();
    }

    /** The leader's broker id, or -1 while none is known. */
    public int leader(Partition partition) {
        return leaders.getOrDefault(partition, -1);
    }

    /** The newest epoch of a leader that was told, or -1. */
    int leaderEpoch(Partition partition) {
        return epochs.getOrDefault(partition, -1);
    }

    /** The broker id of some replica but one, or -1 while none is known. */
    int anyReplica(Partition partition, int except) {
        List<Integer> all = replicas.getOrDefault(partition, List.of()).stream()
                .filter(id -> id != except)
                .toList();
        return all.isEmpty() ? -1 : all.get(random.nextInt(all.size()));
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

    /** Any broker, whether it lives or not. */
    public int anyBroker() {
        return 1 + random.nextInt(brokers);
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
            if (response != null) {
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
