package io.flotilla.sim.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.replica.Replica;
import io.flotilla.check.Event;
import io.flotilla.check.Partition;
import io.flotilla.log.PartitionLog;
import io.flotilla.sim.txn.TransactionCluster;
import io.flotilla.sim.workloads.TierWorkload;
import io.flotilla.sim.workloads.transactions.TransactionalProducer.Protocol;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimObjectStore;
import io.flotilla.sim.world.Variant;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.IncrementalAlterConfigsResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** A {@link TransactionCluster} with an object store, and one tiered partition, by default on brokers 1 to 3. */
final class TierCluster {
    final TransactionCluster cluster;
    final SimObjectStore store;
    final Partition partition;

    TierCluster(int size, Variant variant) {
        this(size, variant, List.of(1, 2, 3));
    }

    TierCluster(int size, Variant variant, List<Integer> replicas) {
        this(size, variant, replicas, "tiered", TierWorkload.TIERED);
    }

    TierCluster(int size, Variant variant, List<Integer> replicas, String topic, Map<String, String> settings) {
        this(new TransactionCluster(size, variant, Protocol.V2, true), replicas, topic, settings);
    }

    TierCluster(TransactionCluster cluster, List<Integer> replicas, String topic, Map<String, String> settings) {
        this.cluster = cluster;
        store = cluster.brokers.objectStore();
        partition = cluster.create(topic, replicas);
        assertThat(set(settings)).isEqualTo(ErrorCode.NONE);
    }

    /** Three brokers with frequent cuts, for whose sake deleted records stay only 3 s in the store. */
    static TransactionCluster quickCuts(Variant variant) {
        Map<String, String> properties = new HashMap<>(TierWorkload.PROPERTIES);
        properties.put("remote.storage.backup.interval.ms", "200");
        return new TransactionCluster(3, variant, Protocol.V2, properties);
    }

    static TierCluster withQuickCuts() {
        return new TierCluster(quickCuts(Variant.RIGHT), List.of(1, 2, 3), "tiered", TierWorkload.TIERED);
    }

    ErrorCode set(Map<String, String> values) {
        return ErrorCode.of(
                cluster.call(1, TierWorkload.setting(partition.topic(), values), IncrementalAlterConfigsResponse.class)
                        .responses()
                        .get(0)
                        .errorCode());
    }

    /** Writes transactions of three records into a segment each, and aborts every third. */
    void write(int transactions) {
        for (int i = 1; i <= transactions; i++) {
            cluster.write(partition);
            if (i % 3 == 0) {
                cluster.abort();
            } else {
                cluster.commit();
            }
            cluster.run(350);
        }
    }

    /** Writes records, and waits until some are only in the store. */
    void writeHistory() {
        write(6);
        cluster.settle();
        await(() -> log().localStartOffset() > log().logStartOffset());
    }

    /** Tells the checker that records may go. */
    void allowDeletion() {
        cluster.history.add(new Event.DeletionAllowed(partition, Long.MAX_VALUE));
    }

    int leader() {
        await(() -> cluster.leaderOf(partition.toString()) != 0);
        return cluster.leaderOf(partition.toString());
    }

    Replica replica(int broker) {
        return TransactionCluster.replica(cluster.brokers.broker(broker), partition.toString());
    }

    /** The leader's log. */
    PartitionLog log() {
        return replica(leader()).log();
    }

    /** Cuts a broker off from the others, but not from the store. */
    void isolate(int broker) {
        for (int other = 1; other <= cluster.brokers.size(); other++) {
            if (other != broker) {
                cluster.network.block(SimBroker.host(broker), SimBroker.host(other));
                cluster.network.block(SimBroker.host(other), SimBroker.host(broker));
            }
        }
    }

    void reconnect(int broker, List<Integer> others) {
        others.forEach(other -> cluster.network.unblock(SimBroker.host(broker), SimBroker.host(other)));
    }

    /** Waits for another leader, and lets the isolated one back in. */
    void failOver(int isolated) {
        await(() -> !List.of(0, isolated).contains(cluster.leaderOf(partition.toString())));
        cluster.network.unblockAll();
    }

    void await(BooleanSupplier condition) {
        cluster.runUntil(condition);
    }

    /** Waits until everything is uploaded and no orphan is left, and has the checker compare the logs with the history. */
    void check() {
        assertThat(cluster.check()).isEmpty();
    }
}
