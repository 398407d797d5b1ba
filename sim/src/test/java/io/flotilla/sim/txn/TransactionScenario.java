package io.flotilla.sim.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Replica;
import io.flotilla.check.Partition;
import io.flotilla.check.Violation;
import io.flotilla.check.Violation.Kind;
import io.flotilla.sim.WrongVariant;
import io.flotilla.sim.workloads.KeyedRecords;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Protocol;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Status;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.Variant;
import java.util.List;
import java.util.stream.IntStream;

/** For each safety rule of transactions, the race that a broker without it loses. Random faults arrange some of these only rarely. */
public enum TransactionScenario {
    /** The coordinator is cut off from its followers when the commit arrives, but still reaches one of two partitions. */
    COORDINATOR_LOSES_ITS_PREPARE_RECORD(WrongVariant.MARKERS_BEFORE_PREPARE_COMMITS, Kind.TORN_TRANSACTION, 5) {
        @Override
        void play(TransactionCluster cluster) {
            int coordinator = cluster.leaderOf(TransactionCluster.COORDINATOR);
            List<Integer> replicas = cluster.replicasOf(TransactionCluster.COORDINATOR);
            List<Integer> followers =
                    replicas.stream().filter(id -> id != coordinator).toList();
            cluster.write(cluster.create("near", othersThan(replicas, 5)), cluster.create("far", followers));
            followers.forEach(id -> cluster.network.block(SimBroker.host(coordinator), SimBroker.host(id)));
            cluster.startCommit();
            cluster.run(100);
            cluster.producer.close();
            cluster.brokers.broker(coordinator).losePower();
            cluster.runUntil(() -> cluster.leaderOf(TransactionCluster.COORDINATOR) != 0);
            cluster.network.unblockAll();
            cluster.brokers.broker(coordinator).start();
        }
    },

    /** The abort marker overtakes the coordinator's answer to the partition's check (KAFKA-14884), and the next transaction commits. */
    ABORT_OVERTAKES_A_VERIFIED_BATCH(WrongVariant.LATE_BATCH_NOT_CHECKED, Kind.ABORTED_READ, 3) {
        @Override
        void play(TransactionCluster cluster) {
            int coordinator = cluster.leaderOf(TransactionCluster.COORDINATOR);
            Partition partition = cluster.create("plain", othersThan(List.of(coordinator), 3));
            cluster.write(partition);
            cluster.commit();
            int leader = cluster.leaderOf(partition.toString());
            cluster.network.blockResponses(SimBroker.host(coordinator), SimBroker.host(leader));
            assertThat(cluster.write(100, partition)).isEqualTo(Status.ABORTABLE);
            cluster.abort();
            cluster.network.unblockAll();
            cluster.write(partition);
            cluster.commit();
        }
    },

    CONSUMER_MEETS_AN_OPEN_TRANSACTION(WrongVariant.STABLE_OFFSET_AHEAD, Kind.ABORTED_READ, 3) {
        @Override
        void play(TransactionCluster cluster) {
            Partition partition = cluster.create("plain", List.of(1, 2, 3));
            cluster.read(partition);
            cluster.write(partition);
            cluster.run(1_000);
            cluster.abort();
        }
    },

    /** The segment with an aborted transaction is closed, so a restart takes its aborted range from the snapshot. */
    REPLICA_RESTARTS_AFTER_AN_ABORT(WrongVariant.ABORTED_RANGES_MISSING_FROM_SNAPSHOT, Kind.ABORTED_READ, 3) {
        @Override
        void play(TransactionCluster cluster) {
            Partition partition = cluster.create("plain", List.of(1, 2, 3));
            cluster.write(partition);
            cluster.abort();
            commitMany(cluster, partition, 20, 0);
            cluster.run(200);
            cluster.brokers.broker(1).kill();
            cluster.brokers.broker(1).start();
        }
    },

    /** A follower has a transaction's records, and is down from before the abort until the others have compacted twice. */
    FOLLOWER_MISSES_AN_ABORT_MARKER(WrongVariant.MARKER_COMPACTED_TOO_EARLY, Kind.ABORTED_READ, 3) {
        @Override
        void play(TransactionCluster cluster) {
            Partition partition = cluster.create(KeyedRecords.TRANSACTIONAL_TOPIC, List.of(1, 2, 3));
            cluster.write(partition);
            cluster.run(200);
            List<Integer> leaders =
                    List.of(cluster.leaderOf(partition.toString()), cluster.leaderOf(TransactionCluster.COORDINATOR));
            SimBroker follower = cluster.brokers.broker(othersThan(leaders, 3).get(0));
            follower.kill();
            cluster.abort();
            commitMany(cluster, partition, 12, 400);
            follower.start();
        }
    },

    /** A new replica copies a transaction's records. It is no member while the others purge the abort marker, and then is added again. */
    PARTIAL_COPY_MISSES_AN_ABORT_MARKER(WrongVariant.STALE_LOG_REJOINS, Kind.ABORTED_READ, 3) {
        @Override
        void play(TransactionCluster cluster) {
            List<Integer> leaders =
                    List.of(cluster.leaderOf("__cluster_metadata-0"), cluster.leaderOf(TransactionCluster.COORDINATOR));
            SimBroker learner = cluster.brokers.broker(othersThan(leaders, 3).get(0));
            List<Integer> voters = othersThan(List.of(learner.id()), 3);
            // The distance keeps the learner's admission from following its copy at once.
            voters.forEach(
                    id -> cluster.network.setLink(SimBroker.host(id), learner.host(), 20 * SimWorld.MILLIS, 1L << 30));
            Partition partition = cluster.create(KeyedRecords.TRANSACTIONAL_TOPIC, voters);
            cluster.write(partition);
            cluster.reassign(partition, List.of(1, 2, 3));
            cluster.runUntil(() -> {
                Replica copy = TransactionCluster.replica(learner, partition.toString());
                return copy != null
                        && copy.logEndOffset() > 0
                        && copy.log().durableIndex() == copy.log().lastIndex();
            });
            learner.kill();
            cluster.reassign(partition, voters);
            cluster.abort();
            commitMany(cluster, partition, 12, 400);
            cluster.reassign(partition, List.of(1, 2, 3));
            learner.start();
        }
    };

    public final WrongVariant wrong;

    /** What the checker reports for the wrong broker. */
    public final Kind finding;

    private final int brokers;

    TransactionScenario(WrongVariant wrong, Kind finding, int brokers) {
        this.wrong = wrong;
        this.finding = finding;
        this.brokers = brokers;
    }

    abstract void play(TransactionCluster cluster);

    public List<Violation> run(Variant variant, Protocol protocol) {
        TransactionCluster cluster = new TransactionCluster(brokers, variant, protocol);
        play(cluster);
        return cluster.check();
    }

    private static List<Integer> othersThan(List<Integer> excluded, int brokers) {
        return IntStream.rangeClosed(1, brokers)
                .boxed()
                .filter(id -> !excluded.contains(id))
                .toList();
    }

    private static void commitMany(TransactionCluster cluster, Partition partition, int count, long pauseMs) {
        for (int i = 0; i < count; i++) {
            cluster.write(partition);
            cluster.commit();
            cluster.run(pauseMs);
        }
    }
}
