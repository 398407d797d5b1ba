package io.flotilla.broker.balance.plan;

import io.flotilla.broker.config.properties.LeaderPreference;
import io.flotilla.broker.model.PartitionId;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.wire.message.BrokerState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.ToLongFunction;

/** Builds inputs of the planner, and carries out its plans. */
final class Clusters {
    static final long GIB = 1L << 30;
    static final long DISK = 100_000 * GIB;
    static final Planner.Scope EVERYTHING = new Planner.Scope(true, Integer.MAX_VALUE, 0, true);

    private static final List<String> PREFERENCES =
            List.of("none", "racks:rack0,rack1", "ordered_racks:rack2,rack0", "racks:rack1");

    private Clusters() {}

    static BrokerLoad broker(int id, String rack, BrokerState state) {
        return broker(id, rack, state, false, DISK / 2, DISK);
    }

    /** A broker with one log directory, or with none if {@code totalBytes} is 0. */
    static BrokerLoad broker(int id, String rack, BrokerState state, boolean gone, long spareBytes, long totalBytes) {
        DirectoryLoad directory = new DirectoryLoad("/data", totalBytes, totalBytes - spareBytes, 0, 0, Set.of(), true);
        return new BrokerLoad(id, rack, state, gone, totalBytes == 0 ? List.of() : List.of(directory));
    }

    static long spareBytes(BrokerLoad broker) {
        return broker.directories().get(0).totalBytes()
                - broker.directories().get(0).usedBytes();
    }

    static ClusterLoad cluster(List<BrokerLoad> brokers, List<PartitionLoad> partitions) {
        return new ClusterLoad(brokers, partitions, NodeSet.EMPTY, 85);
    }

    /** Active brokers from 0 on, spread over the racks. */
    static List<BrokerLoad> brokers(int count, int racks) {
        List<BrokerLoad> brokers = new ArrayList<>();
        for (int id = 0; id < count; id++) {
            brokers.add(broker(id, "rack" + id % racks, BrokerState.ACTIVE));
        }
        return brokers;
    }

    /** A healthy partition that its preferred replica leads. */
    static PartitionLoad partition(
            int topic, int number, List<Integer> replicas, long bytes, long rate, boolean pinned) {
        return new PartitionLoad(
                new PartitionId(new UUID(1, topic), number),
                replicas,
                replicas.get(0),
                replicas,
                false,
                pinned,
                bytes,
                rate,
                LeaderPreference.NONE,
                false);
    }

    static PartitionLoad preferring(PartitionLoad p, String preference) {
        return new PartitionLoad(
                p.id(),
                p.replicas(),
                p.leader(),
                p.inSync(),
                p.moving(),
                p.pinned(),
                p.bytes(),
                p.bytesPerSecond(),
                LeaderPreference.parse(preference),
                false);
    }

    /** One topic with three replicas, in turn on the first {@code brokers} brokers. */
    static List<PartitionLoad> roundRobin(int topic, int partitions, int brokers, long bytes) {
        List<PartitionLoad> all = new ArrayList<>();
        for (int i = 0; i < partitions; i++) {
            all.add(partition(topic, i, List.of(i % brokers, (i + 1) % brokers, (i + 2) % brokers), bytes, 0, false));
        }
        return all;
    }

    /** Brokers in any state on disks of any fullness, and topics placed without regard to any goal. */
    static ClusterLoad random(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int count = random.nextInt(3, 13);
        int racks = random.nextInt(1, 5);
        List<BrokerLoad> brokers = new ArrayList<>();
        for (int id = 0; id < count; id++) {
            BrokerState state = random.nextInt(5) == 0
                    ? BrokerState.of((byte) random.nextInt(3)).orElseThrow()
                    : BrokerState.ACTIVE;
            long spare = random.nextLong(-10, 1_000) * GIB;
            brokers.add(broker(id, "rack" + random.nextInt(racks), state, false, spare, 1_000 * GIB));
        }
        List<PartitionLoad> partitions = new ArrayList<>();
        for (int topic = random.nextInt(1, 8); topic > 0; topic--) {
            String preference = PREFERENCES.get(seed % 2 == 0 ? 0 : topic % PREFERENCES.size());
            int factor = random.nextInt(1, 4);
            int used = random.nextInt(3, count + 1);
            long maxBytes = (random.nextBoolean() ? GIB : 1_024) << random.nextInt(5);
            for (int i = random.nextInt(1, 30); i > 0; i--) {
                List<Integer> replicas =
                        random.ints(0, used).distinct().limit(factor).boxed().toList();
                long bytes = random.nextLong(maxBytes);
                partitions.add(preferring(
                        partition(topic, i, replicas, bytes, bytes >> 10, random.nextInt(10) == 0), preference));
            }
        }
        return cluster(brokers, partitions);
    }

    /** The cluster once the plan's moves have ended and its transfers have succeeded. */
    static ClusterLoad after(ClusterLoad cluster, Plan plan) {
        Map<PartitionId, PartitionLoad> changed = new HashMap<>();
        Map<Integer, Long> gained = new HashMap<>();
        for (Plan.Move move : plan.moves()) {
            PartitionLoad old = move.partition();
            old.replicas().forEach(broker -> gained.merge(broker, -old.bytes(), Long::sum));
            move.target().forEach(broker -> gained.merge(broker, old.bytes(), Long::sum));
            changed.put(old.id(), with(old, move.target(), move.target().get(0)));
        }
        plan.transfers()
                .forEach(transfer -> changed.put(
                        transfer.id(),
                        with(transfer.partition(), transfer.partition().replicas(), transfer.to())));
        return cluster(
                cluster.brokers().stream()
                        .map(b -> broker(
                                b.id(),
                                b.rack(),
                                b.state(),
                                b.gone(),
                                spareBytes(b) - gained.getOrDefault(b.id(), 0L),
                                b.directories().get(0).totalBytes()))
                        .toList(),
                cluster.partitions().stream()
                        .map(partition -> changed.getOrDefault(partition.id(), partition))
                        .toList());
    }

    static PartitionLoad with(PartitionLoad old, List<Integer> replicas, int leader) {
        return new PartitionLoad(
                old.id(),
                replicas,
                leader,
                replicas,
                false,
                old.pinned(),
                old.bytes(),
                old.bytesPerSecond(),
                old.preference(),
                false);
    }

    /** For each broker, the sum of a weight over its replicas. */
    static List<Long> perBroker(ClusterLoad cluster, ToLongFunction<PartitionLoad> weight) {
        return cluster.brokers().stream()
                .map(broker -> cluster.partitions().stream()
                        .filter(partition -> partition.replicas().contains(broker.id()))
                        .mapToLong(weight)
                        .sum())
                .toList();
    }

    /** For each broker, the sum of a weight over the partitions that it leads. */
    static List<Long> perLeader(ClusterLoad cluster, ToLongFunction<PartitionLoad> weight) {
        return cluster.brokers().stream()
                .map(broker -> cluster.partitions().stream()
                        .filter(partition -> partition.leader() == broker.id())
                        .mapToLong(weight)
                        .sum())
                .toList();
    }
}
