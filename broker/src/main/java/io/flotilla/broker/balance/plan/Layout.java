package io.flotilla.broker.balance.plan;

import io.flotilla.broker.balance.plan.Plan.Move;
import io.flotilla.broker.balance.plan.Plan.Reason;
import io.flotilla.broker.config.properties.LeaderPreference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * The placement that the planner works on, with its sums per broker. Brokers, partitions and topics are named by their positions
 * in the {@link ClusterLoad}.
 */
final class Layout {
    static final int NONE = -1;

    private final ClusterLoad cluster;
    private final int maxMoves;
    private final Space space;
    private final Node[] nodes;
    private final int[] available;
    private final boolean hasRacks;
    private final Part[] parts;
    /** By partition, a bit for each broker, modulo 64, that has held it. It answers most calls of {@link #holds} without a cache miss. */
    private final long[] brokerBits;

    private final List<Topic> topics = new ArrayList<>();
    /** The partitions that a step has changed, with the reason of the first such step. */
    private final Map<Integer, Reason> changed = new LinkedHashMap<>();

    private long steps;

    /** A broker's sums. Leaders and traffic count preferred leaders. */
    private static final class Node {
        /** Negative and unique for a broker without a rack. */
        int rack;

        /** Its partitions are the first {@code count} entries, in no order. */
        int[] hosted = new int[16];

        int count;
        int leaders;
        long bytes;
        long traffic;
    }

    /** A partition; {@code replicas} changes with the plan. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Part(int[] replicas, Topic topic, long bytes, long traffic, boolean settled) {}

    /** A topic's partitions, and its replicas and preferred leaders by broker. A topic has at most 10,000 partitions. */
    static final class Topic {
        final int first;
        int end;
        final short[] replicas;
        final short[] leaders;

        /** By broker, its {@link LeaderPreference#rank}; empty if the topic has no preference. */
        final int[] ranks;

        private Topic(int first, int brokers, int[] ranks) {
            this.ranks = ranks;
            this.first = first;
            this.replicas = new short[brokers];
            this.leaders = new short[brokers];
        }

        boolean hasPreference() {
            return ranks.length > 0;
        }

        int rank(int broker) {
            return hasPreference() ? ranks[broker] : LeaderPreference.UNLISTED;
        }
    }

    Layout(ClusterLoad cluster, int maxMoves) {
        this.cluster = cluster;
        this.maxMoves = maxMoves;
        this.space = new Space(cluster, maxMoves == Planner.Scope.UNLIMITED);
        this.nodes = new Node[cluster.brokers().size()];
        this.parts = new Part[cluster.partitions().size()];
        this.brokerBits = new long[parts.length];
        this.available = IntStream.range(0, nodes.length)
                .filter(broker -> cluster.brokers().get(broker).isAvailable())
                .toArray();
        Map<String, Integer> racks = new HashMap<>();
        Map<Integer, Integer> positions = new HashMap<>();
        for (BrokerLoad broker : cluster.brokers()) {
            Node node = new Node();
            node.rack = broker.rack().isEmpty()
                    ? -1 - positions.size()
                    : racks.computeIfAbsent(broker.rack(), name -> racks.size());
            nodes[positions.size()] = node;
            positions.put(broker.id(), positions.size());
        }
        this.hasRacks = racks.size() > 1;
        for (int partition = 0; partition < parts.length; partition++) {
            add(partition, positions);
        }
    }

    private void add(int partition, Map<Integer, Integer> positions) {
        PartitionLoad load = partition(partition);
        if (partition == 0
                || !partition(partition - 1).id().topicId().equals(load.id().topicId())) {
            topics.add(new Topic(partition, nodes.length, ranks(load.preference())));
        }
        Topic topic = topics.getLast();
        topic.end = partition + 1;
        int[] replicas = load.replicas().stream()
                .mapToInt(id -> Objects.requireNonNull(positions.get(id)))
                .toArray();
        parts[partition] = new Part(replicas, topic, load.bytes(), load.bytesPerSecond(), load.isSettled());
        for (int broker : replicas) {
            host(partition, broker);
        }
        countLeader(partition, 1);
    }

    private int[] ranks(LeaderPreference preference) {
        return preference.isNone()
                ? new int[0]
                : cluster.brokers().stream()
                        .mapToInt(broker -> preference.rank(broker.rack()))
                        .toArray();
    }

    BrokerLoad broker(int broker) {
        return cluster.brokers().get(broker);
    }

    PartitionLoad partition(int partition) {
        return cluster.partitions().get(partition);
    }

    int brokers() {
        return nodes.length;
    }

    int partitions() {
        return parts.length;
    }

    /** The brokers that take part in balancing. Do not change the array. */
    int[] available() {
        return available;
    }

    boolean hasRacks() {
        return hasRacks;
    }

    boolean hasRack(int broker) {
        return nodes[broker].rack >= 0;
    }

    Space space() {
        return space;
    }

    List<Topic> topics() {
        return topics;
    }

    Topic topic(int partition) {
        return parts[partition].topic;
    }

    /** The preferred leader first. Do not change the array. */
    int[] replicas(int partition) {
        return parts[partition].replicas;
    }

    int preferred(int partition) {
        return parts[partition].replicas[0];
    }

    long size(int partition) {
        return parts[partition].bytes;
    }

    long rate(int partition) {
        return parts[partition].traffic;
    }

    boolean isSettled(int partition) {
        return parts[partition].settled;
    }

    int count(int broker) {
        return nodes[broker].count;
    }

    /** One of a broker's partitions; {@code index} is below its {@link #count}. */
    int hosted(int broker, int index) {
        return nodes[broker].hosted[index];
    }

    /** A copy of a broker's partitions. */
    List<Integer> hostedBy(int broker) {
        return Arrays.stream(nodes[broker].hosted, 0, count(broker)).boxed().toList();
    }

    int leaders(int broker) {
        return nodes[broker].leaders;
    }

    long bytes(int broker) {
        return nodes[broker].bytes;
    }

    long traffic(int broker) {
        return nodes[broker].traffic;
    }

    boolean holds(int broker, int partition) {
        return (brokerBits[partition] & (1L << broker)) != 0 && position(parts[partition].replicas, broker) != NONE;
    }

    /** How many replicas of a partition, without that on {@code except}, share a rack with {@code broker}. */
    int rackmates(int partition, int broker, int except) {
        int mates = 0;
        for (int replica : parts[partition].replicas) {
            mates += replica != except && nodes[replica].rack == nodes[broker].rack ? 1 : 0;
        }
        return mates;
    }

    /** Whether moving a replica leaves the partition spread over racks at least as well. */
    boolean keepsRacks(int partition, int from, int to) {
        return rackmates(partition, to, from) <= rackmates(partition, from, from);
    }

    /** Whether a replica may move without leaving one of its topic's leader racks empty for a worse one. */
    boolean keepsLeaderRack(int partition, int from, int to) {
        return topic(partition).rank(to) <= topic(partition).rank(from) || rackmates(partition, from, from) > 0;
    }

    /** Whether the plan has room for another move. */
    boolean isOpen() {
        return changed.size() < maxMoves;
    }

    long steps() {
        return steps;
    }

    /** Moves a replica; the new broker takes the old one's place in the order. */
    void move(int partition, int from, int to, Reason reason) {
        Part part = parts[partition];
        countLeader(partition, -1);
        part.replicas[position(part.replicas, from)] = to;
        countLeader(partition, 1);
        Node source = nodes[from];
        source.hosted[position(source.hosted, partition)] = source.hosted[--source.count];
        source.bytes -= part.bytes;
        part.topic.replicas[from]--;
        host(partition, to);
        space.move(partition, from, to);
        record(partition, reason);
    }

    /** Makes one of a partition's replicas its preferred leader. */
    void prefer(int partition, int broker, Reason reason) {
        int[] replicas = parts[partition].replicas;
        countLeader(partition, -1);
        replicas[position(replicas, broker)] = replicas[0];
        replicas[0] = broker;
        countLeader(partition, 1);
        record(partition, reason);
    }

    /** The differences to the input, the most urgent first. */
    List<Move> moves() {
        List<Move> moves = new ArrayList<>();
        changed.forEach((partition, reason) -> {
            List<Integer> target = Arrays.stream(replicas(partition))
                    .mapToObj(broker -> broker(broker).id())
                    .toList();
            if (!target.equals(partition(partition).replicas())) {
                moves.add(new Move(partition(partition), target, reason));
            }
        });
        moves.sort(Comparator.comparing(Move::reason));
        return moves;
    }

    private void record(int partition, Reason reason) {
        changed.putIfAbsent(partition, reason);
        steps++;
    }

    private void host(int partition, int broker) {
        Node node = nodes[broker];
        if (node.count == node.hosted.length) {
            node.hosted = Arrays.copyOf(node.hosted, 2 * node.count);
        }
        node.hosted[node.count++] = partition;
        brokerBits[partition] |= 1L << broker;
        node.bytes += parts[partition].bytes;
        parts[partition].topic.replicas[broker]++;
    }

    private void countLeader(int partition, int change) {
        Part part = parts[partition];
        int leader = part.replicas[0];
        nodes[leader].leaders += change;
        nodes[leader].traffic += change * part.traffic;
        part.topic.leaders[leader] += (short) change;
    }

    private static int position(int[] values, int value) {
        for (int i = 0; i < values.length; i++) {
            if (values[i] == value) {
                return i;
            }
        }
        return NONE;
    }
}
