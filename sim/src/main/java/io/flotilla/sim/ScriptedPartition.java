package io.flotilla.sim;

import io.flotilla.broker.model.PartitionId;
import io.flotilla.broker.replica.Replica;
import io.flotilla.check.Partition;
import io.flotilla.sim.cluster.SimCluster;
import io.flotilla.sim.oracles.RecoveryOracle;
import io.flotilla.sim.workloads.PlainRequests;
import io.flotilla.sim.world.SimBroker;
import io.flotilla.sim.world.SimClient;
import io.flotilla.sim.world.SimNetwork;
import io.flotilla.sim.world.SimWorld;
import io.flotilla.sim.world.SimulationFailure;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ApiMessage;
import io.flotilla.wire.message.CreateTopicsRequest;
import io.flotilla.wire.message.CreateTopicsResponse;
import io.flotilla.wire.message.ForceReplicaRequest;
import io.flotilla.wire.message.ForceReplicaResponse;
import io.flotilla.wire.message.ProduceResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The steps that scripted simulations take with one partition. Each lets time pass until it is done. */
@NullMarked
final class ScriptedPartition {
    private static final int TIMEOUT_MS = 15_000;

    private final SimWorld world;
    private final SimCluster cluster;
    private final SimClient client;
    private final Partition partition;
    private final List<SimBroker> hosts;
    private int writes;

    /** @param hosts the brokers of the partition's replicas */
    ScriptedPartition(SimNetwork network, SimCluster cluster, Partition partition, List<SimBroker> hosts) {
        this.world = network.world();
        this.cluster = cluster;
        this.client = new SimClient("operator", "10.0.1.1", world, network);
        this.partition = partition;
        this.hosts = hosts;
    }

    /** Starts the cluster, and creates the partition. */
    PartitionId createPartition() {
        heal();
        SimBroker asked = hosts.get(hosts.size() - 1);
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

    /** Starts all brokers, and restarts those that ask for it, until every replica votes. */
    void heal() {
        heal(() -> {});
    }

    /** @param operator acts once a second until then, and may let time pass */
    void heal(Runnable operator) {
        for (int second = 0; cluster.ailing() != null; second++) {
            if (second == Simulation.PATIENCE_SECONDS) {
                throw new SimulationFailure(
                        "the cluster of " + partition + " does not heal: " + cluster.ailing(), null);
            }
            for (SimBroker broker : cluster.running()) {
                Replica metadata = broker.broker().replicas().metadata();
                if (metadata != null
                        && metadata.isFailed()
                        && metadata.failure().contains("Restart this broker")) {
                    broker.stop();
                }
            }
            operator.run();
            cluster.all().forEach(SimBroker::start);
            pass(1_000);
        }
    }

    /** Forces a group to continue from one broker's replica, and returns the new term. */
    int force(SimBroker broker, Replica replica) {
        PartitionId id = replica.id();
        var request = new ForceReplicaRequest(
                id.topicId(), id.partition(), replica.term(), replica.log().lastIndex(), 0);
        ForceReplicaResponse response = call(broker, request, ForceReplicaResponse.class);
        if (response == null || response.errorCode() != ErrorCode.NONE.code()) {
            throw new SimulationFailure("the recovery of " + replica.name() + " failed: " + response, null);
        }
        return response.term();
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

    <R extends ApiMessage> @Nullable R call(SimBroker broker, ApiMessage request, Class<R> type) {
        CompletableFuture<R> answer = new CompletableFuture<>();
        client.after(0, () -> {
            client.disconnect(broker.id());
            client.call(broker.id(), request, type, TIMEOUT_MS, answer::complete);
        });
        await(answer::isDone, "a request does not end");
        return answer.join();
    }

    void pass(long ms) {
        long end = world.now() + ms * SimWorld.MILLIS;
        await(() -> world.now() >= end, "time stands still");
    }

    void await(BooleanSupplier goal, String otherwise) {
        world.runUntil(goal, Simulation.PATIENCE_SECONDS, () -> otherwise);
    }
}
