package io.flotilla.sim;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.check.Partition;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.oracles.RecoveryOracle;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.ProduceResponse;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** The steps that scripted simulations take with one partition. Each lets time pass until it is done. */
@NullMarked
final class ScriptedPartition extends ScriptedCluster {
    private final Partition partition;
    private final List<SimBroker> hosts;
    private int writes;

    /** @param hosts the brokers of the partition's replicas */
    ScriptedPartition(SimNetwork network, SimCluster cluster, Partition partition, List<SimBroker> hosts) {
        super(network, cluster);
        this.partition = partition;
        this.hosts = hosts;
    }

    /** Starts the cluster, and creates the partition. */
    PartitionId createPartition() {
        heal();
        SimBroker asked = hosts.getLast();
        var replicas = new CreateTopicsRequest.Assignment(
                0, hosts.stream().map(SimBroker::id).toList());
        var topic = CreateTopicsRequest.Topic.builder()
                .name(partition.topic())
                .numPartitions(-1)
                .replicationFactor((short) -1)
                .assignments(List.of(replicas))
                .build();
        call(
                asked,
                CreateTopicsRequest.builder()
                        .topics(List.of(topic))
                        .timeoutMs(TIMEOUT_MS)
                        .build(),
                CreateTopicsResponse.class);
        pass(1_000);
        return new PartitionId(asked.broker().image().topic(partition.topic()).id(), 0);
    }

    /** Heals the cluster, writes once more, and requires every replica to have the oracle's records. */
    void healAndCheck(PartitionId id, RecoveryOracle oracle) {
        heal();
        write(awaitLeader(id), id, oracle::acknowledged);
        pass(2_000);
        if (!hosts.stream().allMatch(SimBroker::isRunning)) {
            // A broker exits if it learns of its rollback late.
            heal();
        }
        for (SimBroker broker : hosts) {
            await(() -> oracle.hasCaughtUp(broker.broker().replicas().get(id)), broker.name() + " does not catch up");
            oracle.checkRecords(broker.broker().replicas().get(id));
        }
    }

    SimBroker awaitLeader(PartitionId id) {
        Predicate<SimBroker> leads = broker -> broker.isRunning()
                && broker.broker().replicas().get(id) != null
                && broker.broker().replicas().get(id).isLeading();
        await(() -> hosts.stream().anyMatch(leads), partition + " has no leader");
        return hosts.stream().filter(leads).findFirst().orElseThrow();
    }

    /**
     * Offers a broker one record, whether it leads or not.
     *
     * @param acknowledged gets the offset and the value's size, which no other record has
     */
    void write(SimBroker broker, PartitionId id, BiConsumer<Long, Integer> acknowledged) {
        if (!broker.isRunning()) {
            return;
        }
        ProduceResponse response = call(
                broker, PlainRequests.produce(client, id.topicId(), partition, ++writes, 1_000), ProduceResponse.class);
        var result = response == null
                ? null
                : response.responses().get(0).partitionResponses().get(0);
        if (result != null && result.errorCode() == ErrorCode.NONE.code()) {
            acknowledged.accept(result.baseOffset(), writes);
        }
    }
}
