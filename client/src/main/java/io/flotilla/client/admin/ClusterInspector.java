package io.flotilla.client.admin;

import io.flotilla.client.Amounts;
import io.flotilla.client.ClientException;
import io.flotilla.client.Right.Operation;
import io.flotilla.client.admin.ClusterState.Broker;
import io.flotilla.client.admin.ClusterState.Disk;
import io.flotilla.client.admin.ClusterState.Partition;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.groups.BlockedQueue;
import io.flotilla.client.tables.IcebergTable;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.frame.HostPort;
import io.flotilla.wire.message.DescribeBalanceRequest;
import io.flotilla.wire.message.DescribeBalanceResponse;
import io.flotilla.wire.message.DescribeClusterRequest;
import io.flotilla.wire.message.DescribeClusterResponse;
import io.flotilla.wire.message.DescribeConfigsRequest;
import io.flotilla.wire.message.DescribeConfigsResponse;
import io.flotilla.wire.message.DescribeLogDirsRequest;
import io.flotilla.wire.message.DescribeLogDirsResponse;
import io.flotilla.wire.message.DescribeMemoryRequest;
import io.flotilla.wire.message.DescribeMemoryResponse;
import io.flotilla.wire.message.DescribeMirrorsRequest;
import io.flotilla.wire.message.DescribeMirrorsResponse;
import io.flotilla.wire.message.DescribeRemoteRequest;
import io.flotilla.wire.message.DescribeRemoteResponse;
import io.flotilla.wire.message.DescribeReplicasRequest;
import io.flotilla.wire.message.DescribeReplicasResponse;
import io.flotilla.wire.message.DescribeReplicasResponse.Replica;
import io.flotilla.wire.message.MetadataResponse;
import io.flotilla.wire.message.ReplicaCodes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads a {@link ClusterState} from whichever brokers answer. It needs no metadata leader, and retries nothing. For one thread. */
@NullMarked
public final class ClusterInspector {
    private static final String METADATA_TOPIC = "__cluster_metadata";
    private static final String MIN_IN_SYNC = "min.insync.replicas";
    private static final byte TOPIC_RESOURCE = 2;

    private final KafkaClient client;
    private final boolean brief;
    private final List<BlockedQueue> blockedQueues = new ArrayList<>();
    private final List<DescribeMemoryResponse.Problem> memoryProblems = new ArrayList<>();
    private final List<DescribeMirrorsResponse.Link> mirrorReports = new ArrayList<>();
    private final List<IcebergTable> tables = new ArrayList<>();
    private final List<String> unread = new ArrayList<>();

    /** How many replicas each broker that answered has left out of its report. */
    private final Map<Integer, Integer> omitted = new HashMap<>();

    private ClusterInspector(KafkaClient client, boolean brief) {
        this.client = client;
        this.brief = brief;
    }

    /** Reads the state. Throws {@link ClientException} if no broker describes the cluster, or the user may not describe it. */
    public static ClusterState inspect(KafkaClient client) {
        return new ClusterInspector(client, false).read();
    }

    /**
     * Like {@link #inspect} and with the same health, but brokers report only the replicas that need attention. That saves most of the
     * work in a large cluster.
     */
    public static ClusterState inspectBriefly(KafkaClient client) {
        return new ClusterInspector(client, true).read();
    }

    private ClusterState read() {
        List<MetadataResponse.Topic> topics = client.metadata(null, false).topics();
        DescribeClusterResponse cluster = client.call(
                DescribeClusterRequest.builder().includeFencedBrokers(true).build(), DescribeClusterResponse.class);
        client.check(
                cluster.errorCode(), "describing the cluster", cluster.errorMessage(), Operation.DESCRIBE.onCluster());
        List<Broker> brokers = cluster.brokers().stream()
                .sorted(Comparator.comparingInt(DescribeClusterResponse.Broker::brokerId))
                .map(this::ask)
                .toList();
        Partition metadata = metadata(brokers);
        List<Partition> partitions = partitions(topics, brokers);
        Optional<Balancing.Status> balance = brokers.stream()
                .filter(broker -> broker.id() == metadata.leader())
                .findFirst()
                .flatMap(this::balance);
        return new ClusterState(
                cluster.clusterId(),
                brokers,
                metadata,
                partitions,
                balance,
                List.copyOf(blockedQueues),
                List.copyOf(memoryProblems),
                List.copyOf(mirrorReports),
                List.copyOf(tables),
                List.copyOf(unread));
    }

    private Broker ask(DescribeClusterResponse.Broker broker) {
        int id = broker.brokerId();
        HostPort address = new HostPort(broker.host(), broker.port());
        if (broker.isFenced()) {
            return new Broker(id, address, false, List.of(), List.of(), null);
        }
        try {
            DescribeReplicasResponse replicas =
                    client.probe(id, address, new DescribeReplicasRequest(null, brief), DescribeReplicasResponse.class);
            client.check(
                    replicas.errorCode(),
                    "describing the replicas of broker " + id,
                    null,
                    Operation.DESCRIBE.onCluster());
            DescribeLogDirsResponse dirs = client.probe(
                    id, address, new DescribeLogDirsRequest(List.of(), true), DescribeLogDirsResponse.class);
            client.check(
                    dirs.errorCode(),
                    "describing the log directories of broker " + id,
                    null,
                    Operation.DESCRIBE.onCluster());
            List<Disk> disks = dirs.results().stream()
                    .map(dir -> new Disk(
                            dir.logDir(),
                            dir.errorCode() != ErrorCode.NONE.code(),
                            dir.isSlow(),
                            dir.totalBytes(),
                            dir.usableBytes()))
                    .toList();
            blockedQueues.addAll(BlockedQueue.on(client, id, address));
            memoryProblems.addAll(memory(id, address));
            mirrorReports.addAll(mirrors(id, address));
            tables.addAll(IcebergTable.on(client, id, address));
            omitted.put(id, replicas.omitted());
            return new Broker(id, address, true, disks, replicas.replicas(), storeProblem(id, address));
        } catch (ClientException e) {
            if (e.isDenial()) {
                throw e;
            }
            unread.add("broker " + id + ": " + e.getMessage());
            return new Broker(id, address, true, List.of(), List.of(), null);
        }
    }

    private List<DescribeMemoryResponse.Problem> memory(int id, HostPort address) {
        try {
            return client.probe(id, address, DescribeMemoryRequest.builder().build(), DescribeMemoryResponse.class)
                    .problems();
        } catch (ClientException e) {
            // A release without a memory plan closes the connection.
            return List.of();
        }
    }

    private @Nullable String storeProblem(int id, HostPort address) {
        try {
            return client.probe(id, address, new DescribeRemoteRequest(List.of()), DescribeRemoteResponse.class)
                    .problem();
        } catch (ClientException e) {
            // A release without tiered storage closes the connection.
            return null;
        }
    }

    private List<DescribeMirrorsResponse.Link> mirrors(int id, HostPort address) {
        try {
            return client.probe(id, address, new DescribeMirrorsRequest(null), DescribeMirrorsResponse.class)
                    .links();
        } catch (ClientException e) {
            // A release without mirroring closes the connection.
            return List.of();
        }
    }

    /** Metadata responses leave this group out, so its members' own reports stand in for the in-sync set. */
    private static Partition metadata(List<Broker> brokers) {
        SortedMap<Integer, Replica> reports = new TreeMap<>();
        brokers.forEach(broker -> broker.replicas().stream()
                .filter(replica -> replica.topic().equals(METADATA_TOPIC) && replica.state() == ReplicaCodes.OPEN)
                .forEach(replica -> reports.put(broker.id(), replica)));
        Optional<Replica> newest = reports.values().stream()
                .max(Comparator.comparing(Replica::leading).thenComparingInt(Replica::term));
        int leader = newest.filter(Replica::leading).map(Replica::leaderId).orElse(ClusterState.NO_LEADER);
        List<Integer> voters = newest.map(Replica::voters).orElse(List.of());
        List<Integer> inSync = voters.stream()
                .filter(voter -> {
                    Replica report = reports.get(voter);
                    return report != null && !report.forgetful() && report.leaderId() == leader;
                })
                .toList();
        return new Partition(METADATA_TOPIC + "-0", leader, voters, inSync, List.of(), List.of(), 1);
    }

    private List<Partition> partitions(List<MetadataResponse.Topic> topics, List<Broker> brokers) {
        Map<String, Replica> reports = new HashMap<>();
        brokers.stream()
                .flatMap(broker -> broker.replicas().stream())
                .filter(replica ->
                        !replica.assigned().isEmpty() && !replica.topic().equals(METADATA_TOPIC))
                .forEach(replica -> reports.putIfAbsent(replica.topic() + "-" + replica.partition(), replica));
        Map<String, Integer> minInSync = minInSync(topics);
        List<Partition> partitions = new ArrayList<>();
        for (MetadataResponse.Topic topic : topics) {
            for (MetadataResponse.Partition partition : topic.partitions()) {
                String name = topic.name() + "-" + partition.partitionIndex();
                Replica report = reports.remove(name);
                List<Integer> adding = report == null ? List.of() : report.adding();
                partitions.add(new Partition(
                        name,
                        partition.leaderId(),
                        partition.replicaNodes(),
                        partition.isrNodes(),
                        adding,
                        report == null ? List.of() : report.removing(),
                        Math.min(
                                minInSync.getOrDefault(topic.name(), 1),
                                partition.replicaNodes().size() - adding.size())));
            }
        }
        int unlisted = Math.max(reports.size(), brief ? unlisted(brokers, partitions) : 0);
        if (unlisted > 0) {
            unread.add((brief ? "at least " : "") + Amounts.count(unlisted, "partition")
                    + ": their topics were just created or deleted, or the user may not describe them");
        }
        return List.copyOf(partitions);
    }

    /** Returns the most replicas that one broker has beyond those of the listed partitions. A brief report does not name them. */
    private int unlisted(List<Broker> brokers, List<Partition> partitions) {
        Map<Integer, Integer> surplus = new HashMap<>(omitted);
        brokers.forEach(broker -> broker.replicas().stream()
                .filter(replica -> !replica.topic().equals(METADATA_TOPIC))
                .forEach(replica -> surplus.merge(broker.id(), 1, Integer::sum)));
        partitions.forEach(partition -> partition.replicas().forEach(id -> surplus.merge(id, -1, Integer::sum)));
        return surplus.values().stream().reduce(0, Math::max);
    }

    private Map<String, Integer> minInSync(List<MetadataResponse.Topic> topics) {
        Map<String, Integer> byTopic = new HashMap<>();
        DescribeConfigsRequest request = DescribeConfigsRequest.builder()
                .resources(topics.stream()
                        .map(topic ->
                                new DescribeConfigsRequest.Resource(TOPIC_RESOURCE, topic.name(), List.of(MIN_IN_SYNC)))
                        .toList())
                .build();
        try {
            for (DescribeConfigsResponse.Resource topic :
                    client.call(request, DescribeConfigsResponse.class).results()) {
                if (topic.errorCode() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()) {
                    client.check(
                            topic.errorCode(),
                            "topic " + topic.resourceName(),
                            topic.errorMessage(),
                            Operation.DESCRIBE_CONFIGS.onTopic(topic.resourceName()));
                }
                topic.configs().forEach(config -> byTopic.put(topic.resourceName(), Integer.valueOf(config.value())));
            }
        } catch (ClientException e) {
            unread.add(MIN_IN_SYNC + ": " + e.getMessage());
        }
        return byTopic;
    }

    private Optional<Balancing.Status> balance(Broker leader) {
        try {
            return Optional.of(new Balancing(client)
                    .status(client.probe(
                            leader.id(),
                            leader.address(),
                            DescribeBalanceRequest.builder().build(),
                            DescribeBalanceResponse.class)));
        } catch (ClientException e) {
            // An older release closes the connection. The rest is still enough to guide its rolling upgrade.
            return Optional.empty();
        }
    }
}
