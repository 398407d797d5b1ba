package io.flotilla.broker.balance.plan;

import static io.flotilla.broker.balance.plan.Clusters.GIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.raft.quorum.NodeSet;
import io.flotilla.wire.message.BrokerState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Draws clusters and reshapes them. The test keeps its own account of the disks, and ends moves late and in any order. */
@Tag("ci")
class CeilingPropertyTest {
    private static final int SEEDS = Integer.getInteger("flotilla.planner.seeds", 150);
    private static final int CEILING = 85;

    @Test
    void theLossOfABroker() {
        forAnyCluster(cluster -> cluster.anyBroker().gone = true);
    }

    @Test
    void theLossOfAZone() {
        forAnyCluster(cluster -> {
            String zone = cluster.anyBroker().rack;
            cluster.brokers.forEach(broker -> broker.gone = !zone.isEmpty() && broker.rack.equals(zone));
        });
    }

    @Test
    void aDecommission() {
        forAnyCluster(cluster -> cluster.anyBroker().state = BrokerState.DECOMMISSIONING);
    }

    @Test
    void racksThatArriveBrokerByBroker() {
        forAnyCluster(cluster -> {
            cluster.brokers.forEach(broker -> broker.rack = "");
            for (Broker broker : cluster.brokers) {
                broker.rack = "zone" + broker.id % 3;
                cluster.round();
            }
        });
    }

    @Test
    void aClusterThatFollowsTheSizingRuleRepairsALostBrokerFully() {
        for (long seed = 0; seed < SEEDS; seed++) {
            Cluster cluster = new Cluster(seed, true);
            cluster.runToTheEnd();
            assertThat(Shortfalls.of(cluster.load())).as("seed %d", seed).isEmpty();
            Broker lost = cluster.anyBroker();
            lost.gone = true;

            cluster.runToTheEnd();

            for (PartitionLoad partition : cluster.partitions.values()) {
                assertThat(partition.replicas()).as("seed %d", seed).doesNotContain(lost.id);
                assertThat(partition.replicas().stream()
                                .map(id -> cluster.brokers.get(id).rack)
                                .filter(rack -> !rack.isEmpty()))
                        .as("seed %d", seed)
                        .doesNotHaveDuplicates();
            }
        }
    }

    private static void forAnyCluster(Consumer<Cluster> change) {
        for (long seed = 0; seed < SEEDS; seed++) {
            Cluster cluster = new Cluster(seed, false);
            change.accept(cluster);
            cluster.runToTheEnd();
        }
    }

    private static final class Disk {
        final Set<PartitionId> replicas = new HashSet<>();
        long total;
        long used;
        long arriving;
        long leaving;
    }

    private static final class Broker {
        final List<Disk> disks = new ArrayList<>();
        int id;
        String rack;
        BrokerState state = BrokerState.ACTIVE;
        boolean gone;
    }

    private record Copy(PartitionLoad partition, List<Disk> from, List<Disk> to) {}

    private static final class Cluster {
        final List<Broker> brokers = new ArrayList<>();
        final Map<PartitionId, PartitionLoad> partitions = new LinkedHashMap<>();
        private final List<Copy> copies = new ArrayList<>();
        private final long seed;
        private final Random random;

        /** @param sized whether racks and disks follow the manual: racks of equal size, and at least the rule's space */
        Cluster(long seed, boolean sized) {
            this.seed = seed;
            this.random = new Random(seed * 0x9E3779B97F4A7C15L);
            int racks = sized ? List.of(0, 3, 3, 4).get(random.nextInt(4)) : random.nextInt(5);
            int count = !sized
                    ? random.nextInt(3, 31)
                    : racks == 0 ? random.nextInt(4, 31) : racks * random.nextInt(2, 30 / racks + 1);
            for (int id = 0; id < count; id++) {
                Broker broker = new Broker();
                broker.id = id;
                broker.rack = racks == 0 ? "" : "zone" + (sized ? id % racks : random.nextInt(racks));
                IntStream.rangeClosed(0, random.nextInt(3)).forEach(i -> broker.disks.add(new Disk()));
                brokers.add(broker);
            }
            long bytes = addPartitions(sized);
            double rule = bytes / 0.8 / (count - Math.max(1, racks));
            for (Broker broker : brokers) {
                for (Disk disk : broker.disks) {
                    disk.total = sized
                            ? (long) (rule / broker.disks.size() * (random.nextBoolean() ? 1 : random.nextDouble(1, 2)))
                            : (long) (Math.max(GIB, disk.used) / random.nextDouble(0.3, 0.97));
                }
            }
        }

        /** Returns the bytes of all replicas. In a sized cluster, none takes more than about 5% of a disk. */
        private long addPartitions(boolean sized) {
            long bytes = 0;
            for (int i = 0; i < brokers.size() * (sized ? 30 : 6); i++) {
                List<Broker> hosts = new ArrayList<>(brokers);
                Collections.shuffle(hosts, random);
                hosts = hosts.subList(0, 3);
                long size = random.nextLong(GIB << (sized ? 1 + i / 20 % 2 : i / 20 % 6));
                PartitionLoad partition = Clusters.partition(
                        i / 20, i % 20, hosts.stream().map(host -> host.id).toList(), size, size >> 12, false);
                partitions.put(partition.id(), partition);
                for (Broker host : hosts) {
                    Disk disk = host.disks.get(random.nextInt(host.disks.size()));
                    disk.replicas.add(partition.id());
                    disk.used += size;
                    bytes += size;
                }
            }
            return bytes;
        }

        Broker anyBroker() {
            return brokers.get(random.nextInt(brokers.size()));
        }

        void runToTheEnd() {
            for (int rounds = 0; round(); rounds++) {
                assertThat(rounds).as("rounds of seed %d", seed).isLessThan(partitions.size() + 20);
            }
        }

        /** Starts a plan's moves, and ends some of all that are in progress. Returns whether there were any. */
        boolean round() {
            Plan plan = Planner.plan(load(), new Planner.Scope(true, 5 * brokers.size() - copies.size(), 0, true));
            Map<List<Object>, Disk> chosen = new HashMap<>();
            for (Plan.Placement placement : plan.placements()) {
                Disk disk = brokers.get(placement.brokerId()).disks.get(Integer.parseInt(placement.path()));
                chosen.put(List.of(placement.id(), placement.brokerId()), disk);
                if (placement.isLocal()) {
                    start(placement.partition(), List.of(placement.brokerId()), List.of(disk));
                }
            }
            for (Plan.Move move : plan.moves()) {
                PartitionLoad old = move.partition();
                List<Disk> to = move.target().stream()
                        .filter(id -> !old.replicas().contains(id))
                        .map(id -> brokers.get(id).disks.size() == 1
                                ? brokers.get(id).disks.get(0)
                                : chosen.get(List.of(old.id(), id)))
                        .toList();
                start(
                        old,
                        old.replicas().stream()
                                .filter(id -> !move.target().contains(id))
                                .toList(),
                        to);
                partitions.put(
                        old.id(),
                        Clusters.with(old, move.target(), move.target().get(0)));
            }
            boolean busy = !copies.isEmpty();
            copies.removeIf(copy -> random.nextInt(3) > 0 && end(copy));
            return busy;
        }

        private void start(PartitionLoad partition, List<Integer> leaving, List<Disk> to) {
            List<Disk> from = leaving.stream()
                    .flatMap(id -> brokers.get(id).disks.stream())
                    .filter(disk -> disk.replicas.remove(partition.id()))
                    .toList();
            from.forEach(disk -> disk.leaving += partition.bytes());
            for (Disk disk : to) {
                disk.arriving += partition.bytes();
                assertThat(100.0 * (disk.used + disk.arriving) / disk.total)
                        .as("seed %d", seed)
                        .isLessThanOrEqualTo(CEILING);
            }
            copies.add(new Copy(partition, from, to));
        }

        private static boolean end(Copy copy) {
            long bytes = copy.partition().bytes();
            for (Disk disk : copy.from()) {
                disk.leaving -= bytes;
                disk.used -= bytes;
            }
            for (Disk disk : copy.to()) {
                disk.arriving -= bytes;
                disk.used += bytes;
                disk.replicas.add(copy.partition().id());
            }
            return true;
        }

        ClusterLoad load() {
            Set<PartitionId> moving = new HashSet<>();
            copies.forEach(copy -> moving.add(copy.partition().id()));
            return new ClusterLoad(
                    brokers.stream().map(Cluster::load).toList(),
                    partitions.values().stream()
                            .map(p -> load(p, moving.contains(p.id())))
                            .toList(),
                    NodeSet.EMPTY,
                    CEILING);
        }

        /** A partition that is moving takes no second move here, so that the test's account stays simple. */
        private PartitionLoad load(PartitionLoad p, boolean moving) {
            List<Integer> alive =
                    p.replicas().stream().filter(id -> !brokers.get(id).gone).toList();
            int leader = alive.size() < 2 || moving ? -1 : alive.get(0);
            return new PartitionLoad(
                    p.id(),
                    p.replicas(),
                    leader,
                    alive,
                    moving,
                    false,
                    p.bytes(),
                    p.bytesPerSecond(),
                    p.preference(),
                    false);
        }

        private static BrokerLoad load(Broker broker) {
            List<DirectoryLoad> directories = new ArrayList<>();
            for (Disk disk : broker.gone ? List.<Disk>of() : broker.disks) {
                directories.add(new DirectoryLoad(
                        "" + directories.size(),
                        disk.total,
                        disk.used,
                        disk.arriving,
                        disk.leaving,
                        disk.replicas,
                        true));
            }
            return new BrokerLoad(broker.id, broker.rack, broker.state, broker.gone, directories);
        }
    }
}
